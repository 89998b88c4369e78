/* Names that only programs of earlier releases use. They keep working: see docs/reference/compatibility.md. */

export type { /** @deprecated */ CellResult } from '../analysis/judging/cell.js';
export {
  /** @deprecated */ type Comparison,
  /** @deprecated */ leastValues,
  /** @deprecated */ pairedDifferences,
} from '../analysis/sweep/paired-differences.js';
// Up to 0.3.0, this named what an invariant gets, which has since come to include messages.
export type {
  /** @deprecated Use `InvariantEvent`. */ InvariantEvent as MemberEvent,
} from '../checking/invariants/invariant.js';
export {
  /** @deprecated */ BadTrace,
  /** @deprecated */ readTrace,
  /** @deprecated */ withTrace,
} from '../host/files/trace-file.js';
export { /** @deprecated */ describePlugIns } from '../host/jobs/describe.js';
export {
  /** @deprecated */ choicesWith,
  /** @deprecated */ description,
  /** @deprecated */ loadPlugIns,
  /** @deprecated */ type PlugInDescription,
  /** @deprecated */ type PlugInKind,
  /** @deprecated */ PlugInUse,
  /** @deprecated */ Watchdog as Pulse,
} from '../host/plug-ins/index.js';
export {
  /** @deprecated */ PATIENCE_MS,
} from '../host/plug-ins/supervise.js';
export type {
  /** @deprecated */ BalancerConfig,
  /** @deprecated */ ClientConfig,
} from '../model/client/index.js';
export type {
  /** @deprecated */ FaultConfig,
} from '../model/faults/index.js';
export { /** @deprecated */ numbered, /** @deprecated */ UntraceableError } from '../run/index.js';
export {
  /** @deprecated */ type MetricDescription,
  /** @deprecated */ memberMetrics,
} from '../run/measuring/member-metrics.js';
export type {
  /** @deprecated */ BarFigureSpec,
  /** @deprecated */ DifferenceRow,
  /** @deprecated */ FigureSeries,
  /** @deprecated */ FigureSpec,
  /** @deprecated */ LeastRow,
  /** @deprecated */ ReproduceRow,
  /** @deprecated */ SuiteResult,
} from '../run/result.js';
export {
  /** @deprecated */ formatScenarioError,
  /** @deprecated */ type ResolvedScenario,
} from '../scenario/index.js';
export type {
  /** @deprecated */ RuleVerdict,
} from '../tools/check/contract/suite.js';
export {
  /** @deprecated */ balancerNames,
  /** @deprecated */ checkShippedBalancer,
  /** @deprecated */ type Parsed,
  /** @deprecated */ SweepAborted,
  /** @deprecated */ watchPulse,
} from './library.js';
