import type { Claim } from './claim.ts';
import { electionClaims } from './elections.ts';
import { membershipClaims } from './membership.ts';
import { paperClaims } from './paper.ts';
import { readClaims } from './reads.ts';
import { replicationClaims } from './replication.ts';
import { roleClaims } from './roles.ts';
import { snapshotClaims } from './snapshots.ts';
import { storageClaims } from './storage.ts';
import { transferClaims } from './transfer.ts';

/** All claims, grouped by subject. Each seeded bug is checked against them. */
export const allClaims: Readonly<Record<string, readonly Claim[]>> = {
  'the Raft paper': paperClaims,
  elections: electionClaims,
  'a change of role': roleClaims,
  replication: replicationClaims,
  storage: storageClaims,
  snapshots: snapshotClaims,
  membership: membershipClaims,
  transfer: transferClaims,
  reads: readClaims,
};
