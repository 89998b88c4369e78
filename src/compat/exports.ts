/* Names that only programs of earlier releases use. They keep working: see docs/reference/compatibility.md. */

// Up to 0.3.0, this named what an invariant gets, which has since come to include messages.
export type {
  /** @deprecated Use `InvariantEvent`. */ InvariantEvent as MemberEvent,
} from '../checking/invariants/invariant.js';
export type {
  /** @deprecated */ BalancerConfig,
  /** @deprecated */ ClientConfig,
} from '../model/client/index.js';
export type {
  /** @deprecated */ FaultConfig,
} from '../model/faults/index.js';
export {
  /** @deprecated */ BadTrace,
  /** @deprecated */ type CellResult,
  /** @deprecated */ choicesWith,
  /** @deprecated */ describePlugIns,
  /** @deprecated */ description,
  /** @deprecated */ loadPlugIns,
  /** @deprecated */ numbered,
  /** @deprecated */ type PlugInDescription,
  /** @deprecated */ type PlugInKind,
  /** @deprecated */ PlugInUse,
  /** @deprecated */ readTrace,
  /** @deprecated */ UntraceableError,
  /** @deprecated */ Watchdog as Pulse,
  /** @deprecated */ withTrace,
} from '../run/index.js';
export {
  /** @deprecated */ type MetricDescription,
  /** @deprecated */ memberMetrics,
} from '../run/measuring/member-metrics.js';
export {
  /** @deprecated */ PATIENCE_MS,
} from '../run/plug-ins/supervise.js';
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
  /** @deprecated */ type Comparison,
  /** @deprecated */ leastValues,
  /** @deprecated */ pairedDifferences,
} from '../run/sweep/paired-differences.js';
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
