import { configIntersection } from './config-intersection.js';
import { durableAcknowledgement } from './durable-acknowledgement.js';
import { electionQuorum } from './election-quorum.js';
import { electionSafety } from './election-safety.js';
import { equalHash } from './equal-hash.js';
import type { Invariant } from './invariant.js';
import { leaderAppendOnly } from './leader-append-only.js';
import { leaderCompleteness } from './leader-completeness.js';
import { leaseCheckpoints } from './lease-checkpoints.js';
import { logMatching } from './log-matching.js';
import { monotoneCommit } from './monotone-commit.js';
import { monotoneTerm } from './monotone-term.js';
import { oneVotePerTerm } from './one-vote-per-term.js';
import { stateMachineSafety } from './state-machine-safety.js';

export { type CheckLevel, type Invariant, milliseconds } from './invariant.js';
export { panicOf, SafetyMonitor, type Violation, ViolationError, violationText } from './safety-monitor.js';

/** If one event violates several of them, the first one is reported. */
export const invariants: readonly Invariant[] = [
  electionSafety,
  oneVotePerTerm,
  monotoneTerm,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  electionQuorum,
  monotoneCommit,
  stateMachineSafety,
  durableAcknowledgement,
  configIntersection,
  equalHash,
  leaseCheckpoints,
];
