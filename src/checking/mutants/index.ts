import { bookkeepingMutants } from './bookkeeping.js';
import { electionMutants } from './elections.js';
import { equivalentMutants } from './equivalent.js';
import { membershipMutants } from './membership.js';
import type { Mutant } from './mutant.js';
import { replicationMutants } from './replication.js';
import { serverMutants } from './server.js';
import { serviceMutants } from './service.js';

export type { ClientMutation, Mutant } from './mutant.js';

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
