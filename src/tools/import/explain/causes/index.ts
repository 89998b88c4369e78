import type { CandidateCause } from './cause.js';
import { busyCpu, largeLists } from './cpu.js';
import { compaction, defragmentation, fullQuota } from './database.js';
import { noisyNeighbour, slowFollowerDisk, slowLeaderDisk } from './disks.js';
import { distantMembers } from './distance.js';
import { lostContact, restlessLeader, shortElectionTimeout } from './elections.js';
import { farMember } from './far-member.js';
import { expiringLeases } from './leases.js';
import { lossyNetwork } from './lossy-network.js';
import { hangingMember } from './standstill.js';
import { tooManyClients } from './too-many-clients.js';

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
