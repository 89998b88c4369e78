export { BatchWriter } from './batch-writer.js';
export { ByNumber } from './by-number.js';
export { Cpu } from './cpu.js';
export * from './distributions.js';
export { Disturbances, type DisturbedSettings, either, type Worse } from './disturbances.js';
export { exp, log, pow } from './elementary.js';
export { EventQueue } from './event-queue.js';
export { Fifo } from './fifo.js';
export { groupBy } from './group-by.js';
export type { HistogramBucket } from './histogram.js';
export { InvariantError, invariant, violated } from './invariant.js';
export { memoized } from './memoized.js';
export { NumberPairs } from './number-pairs.js';
export type * from './options/declaration.js';
export { declarationProblem } from './options/declaration-problem.js';
export { describeOptions, type OptionDescription } from './options/describe.js';
export { nearest } from './options/nearest.js';
export { type Quantity, quantityOf } from './options/quantity.js';
export { NAME_PATTERN } from './options/read.js';
export { quantityPattern, withoutUnitGap } from './options/unit-names.js';
export {
  isMap,
  OptionError,
  type OptionProblem,
  optionProblems,
  optionValues,
  readValue,
  valueName,
} from './options/values.js';
export { partitionPoint, partitionPointOf } from './partition-point.js';
export {
  all,
  currentContext,
  inContext,
  type Process,
  replaceContext,
  type Start,
  sleep,
  spawn,
  wait,
} from './process.js';
export { Program } from './program.js';
export type { WakeUp } from './run-queue.js';
export { type Handler, NO_TIMER, Simulator, setPeriodicCheck, type Timer } from './simulator.js';
export { Stream, Streams } from './streams.js';
