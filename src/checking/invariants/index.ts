import { configIntersection } from './config-intersection.ts';
import { durableAcknowledgement } from './durable-acknowledgement.ts';
import { electionQuorum } from './election-quorum.ts';
import { electionSafety } from './election-safety.ts';
import { equalHash } from './equal-hash.ts';
import type { Invariant } from './invariant.ts';
import { leaderAppendOnly } from './leader-append-only.ts';
import { leaderCompleteness } from './leader-completeness.ts';
import { leaseCheckpoints } from './lease-checkpoints.ts';
import { logMatching } from './log-matching.ts';
import { monotoneCommit } from './monotone-commit.ts';
import { monotoneTerm } from './monotone-term.ts';
import { oneVotePerTerm } from './one-vote-per-term.ts';
import { stateMachineSafety } from './state-machine-safety.ts';

export { type CheckLevel, type Invariant, milliseconds } from './invariant.ts';
export { panicOf, SafetyMonitor, type Violation, ViolationError, violationText } from './safety-monitor.ts';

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
