import type { CandidateCause } from './cause.ts';
import { busyCpu, largeLists } from './cpu.ts';
import { compaction, defragmentation, fullQuota } from './database.ts';
import { noisyNeighbour, slowFollowerDisk, slowLeaderDisk } from './disks.ts';
import { distantMembers } from './distance.ts';
import { lostContact, restlessLeader, shortElectionTimeout } from './elections.ts';
import { farMember } from './far-member.ts';
import { expiringLeases } from './leases.ts';
import { lossyNetwork } from './lossy-network.ts';
import { hangingMember } from './standstill.ts';
import { tooManyClients } from './too-many-clients.ts';

/** Causes of latency that have metrics of their own. `import --explain` estimates these first. */
export const DIRECT_CAUSES: readonly CandidateCause[] = [
  fullQuota,
  tooManyClients,
  defragmentation,
  compaction,
  expiringLeases,
  slowLeaderDisk,
  slowFollowerDisk,
  noisyNeighbour,
  hangingMember,
  distantMembers,
  farMember,
  shortElectionTimeout,
  restlessLeader,
  lostContact,
];

/** Causes that are inferred from the latency that the direct causes leave unexplained. */
export const RESIDUAL_CAUSES: readonly CandidateCause[] = [largeLists, busyCpu, lossyNetwork];
