import type { AnySuite } from './suite.js';
import { apiserverInit } from './suites/apiserver-init.js';
import { availsim } from './suites/availsim.js';
import { clientv3 } from './suites/clientv3.js';
import { costs } from './suites/costs.js';
import { crossover } from './suites/crossover.js';
import { disks } from './suites/disks.js';
import { failures } from './suites/failures.js';
import { kubernetes } from './suites/kubernetes.js';
import { kubernetes134 } from './suites/kubernetes-1-34.js';
import { latency } from './suites/latency.js';
import { leaderAware } from './suites/leader-aware.js';
import { leaderKill } from './suites/leader-kill.js';
import { leaderTransfer } from './suites/leader-transfer.js';
import { leaseExpiry } from './suites/lease-expiry.js';
import { links } from './suites/links.js';
import { loadedEpisodes } from './suites/loaded-episodes.js';
import { maintenance } from './suites/maintenance.js';
import { memory } from './suites/memory.js';
import { operations } from './suites/operations.js';
import { overload } from './suites/overload.js';
import { packetLoss } from './suites/packet-loss.js';
import { pairs } from './suites/pairs.js';
import { paused } from './suites/paused.js';
import { published } from './suites/published.js';
import { raftPaper } from './suites/raft-paper.js';
import { readIndex } from './suites/read-index.js';
import { stability } from './suites/stability.js';
import { thesisInit } from './suites/thesis-init.js';
import { throughput } from './suites/throughput.js';
import { twins } from './suites/twins.js';
import { verify } from './suites/verify.js';

export { runSuite, type SuiteOptions, type SuiteOutcome } from './runner.js';
export type { AnySuite, RawDataSuite, Suite } from './suite.js';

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
