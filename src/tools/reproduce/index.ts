import type { AnySuite } from './suite.ts';
import { apiserverInit } from './suites/apiserver-init.ts';
import { availsim } from './suites/availsim.ts';
import { clientv3 } from './suites/clientv3.ts';
import { costs } from './suites/costs.ts';
import { crossover } from './suites/crossover.ts';
import { disks } from './suites/disks.ts';
import { failures } from './suites/failures.ts';
import { kubernetes } from './suites/kubernetes.ts';
import { kubernetes134 } from './suites/kubernetes-1-34.ts';
import { latency } from './suites/latency.ts';
import { leaderAware } from './suites/leader-aware.ts';
import { leaderKill } from './suites/leader-kill.ts';
import { leaderTransfer } from './suites/leader-transfer.ts';
import { leaseExpiry } from './suites/lease-expiry.ts';
import { links } from './suites/links.ts';
import { loadedEpisodes } from './suites/loaded-episodes.ts';
import { maintenance } from './suites/maintenance.ts';
import { memory } from './suites/memory.ts';
import { operations } from './suites/operations.ts';
import { overload } from './suites/overload.ts';
import { packetLoss } from './suites/packet-loss.ts';
import { pairs } from './suites/pairs.ts';
import { paused } from './suites/paused.ts';
import { published } from './suites/published.ts';
import { raftPaper } from './suites/raft-paper.ts';
import { readIndex } from './suites/read-index.ts';
import { stability } from './suites/stability.ts';
import { thesisInit } from './suites/thesis-init.ts';
import { throughput } from './suites/throughput.ts';
import { twins } from './suites/twins.ts';
import { verify } from './suites/verify.ts';

export { runSuite, type SuiteOptions, type SuiteOutcome } from './runner.ts';
export type { AnySuite, RawDataSuite, Suite } from './suite.ts';

/** Every suite of `etcdsim reproduce`, in running order. A suite compares measurements of one phenomenon with the simulation. */
export const suites: readonly AnySuite[] = [
  thesisInit,
  apiserverInit,
  kubernetes,
  kubernetes134,
  failures,
  latency,
  readIndex,
  leaderKill,
  leaderTransfer,
  stability,
  paused,
  verify,
  clientv3,
  leaderAware,
  pairs,
  twins,
  throughput,
  crossover,
  costs,
  overload,
  loadedEpisodes,
  operations,
  maintenance,
  memory,
  leaseExpiry,
  published,
  raftPaper,
  availsim,
  packetLoss,
  disks,
  links,
];
