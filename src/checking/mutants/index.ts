import { bookkeepingMutants } from './bookkeeping.ts';
import { electionMutants } from './elections.ts';
import { equivalentMutants } from './equivalent.ts';
import { membershipMutants } from './membership.ts';
import type { Mutant } from './mutant.ts';
import { replicationMutants } from './replication.ts';
import { serverMutants } from './server.ts';
import { serviceMutants } from './service.ts';

export type { ClientMutation, Mutant } from './mutant.ts';

/** All seeded bugs, followed by changes that are not bugs. To add one, add an entry to one of these lists. */
export const mutants: readonly Mutant[] = [
  ...electionMutants,
  ...replicationMutants,
  ...bookkeepingMutants,
  ...membershipMutants,
  ...serviceMutants,
  ...serverMutants,
  ...equivalentMutants,
];
