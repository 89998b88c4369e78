export { commandCache } from './cache/cache.js';
export { type Collector, type Observer, type SimulationJob, simulate } from './jobs/simulate.js';
export type { ProbeName, ProbeSamples } from './measuring/probes/index.js';
export * from './plug-ins/index.js';
export * from './result.js';
export { type RunOptions, type RunOutput, runScenario } from './run.js';
export type { ScrapedMetrics } from './scrapes/scrape-record.js';
export type { ScrapeOptions } from './scrapes/scraping.js';
export type { CellResult } from './sweep/cell.js';
export {
  adjustedSignificanceLevel,
  atSignificanceLevel,
  isSignificant,
  withAdjustedIntervals,
} from './sweep/many-comparisons.js';
export { BadPrecision, type Precision, readPrecision } from './sweep/precision.js';
export { confidenceInterval, type Interval, mean, withoutMisleadingInterval } from './sweep/statistics.js';
export { UntraceableError } from './tla/tla-trace.js';
export { numbered } from './tla/trace-line.js';
export { BadTrace, readTrace, withTrace } from './trace-file.js';
