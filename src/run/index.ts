export { commandCache } from './cache/cache.js';
export { type Collector, type Observer, type SimulationJob, simulate } from './jobs/simulate.js';
export { type MetricDescription, memberMetrics } from './measuring/member-metrics.js';
export type { ProbeName, ProbeSamples } from './measuring/probes/index.js';
export * from './plug-ins/index.js';
export * from './result.js';
export { type RunOptions, type RunOutput, runScenario } from './run.js';
export type { ScrapedMetrics } from './scrapes/scrape-record.js';
export type { ScrapeOptions } from './scrapes/scraping.js';
export type { CellResult } from './sweep/cell.js';
export { errorForAll, isSignificant, readTogether, withError } from './sweep/many-comparisons.js';
export { type Comparison, leastValues, pairedDifferences } from './sweep/paired-differences.js';
export { type PlannedRun, plannedRuns } from './sweep/planned-runs.js';
export { BadPrecision, type Precision, readPrecision } from './sweep/precision.js';
export { MAX_REPLICATIONS, type Shortfall, shortfalls } from './sweep/replicate-until.js';
export { type Selection, type SelectionOptions, selectLowest, type Wanted } from './sweep/selection.js';
export { confidenceInterval, type Interval, mean, published } from './sweep/statistics.js';
export { summaries } from './sweep/summaries.js';
export {
  runSweep,
  type SweepOptions,
  type SweepOutput,
} from './sweep/sweep.js';
export { UntraceableError } from './tla/tla-trace.js';
export { numbered } from './tla/trace-line.js';
export { BadTrace, readTrace, withTrace } from './trace-file.js';
