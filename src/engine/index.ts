export { BatchWriter } from './batch-writer.ts';
export { ByNumber } from './by-number.ts';
export { Cpu } from './cpu.ts';
export * from './distributions.ts';
export { Disturbances, type DisturbedSettings, either, type Worse } from './disturbances.ts';
export { exp, log, pow } from './elementary.ts';
export { EventQueue } from './event-queue.ts';
export { Fifo } from './fifo.ts';
export type { HistogramBucket } from './histogram.ts';
export { InvariantError, invariant, violated } from './invariant.ts';
export { memoized } from './memoized.ts';
export { NumberPairs } from './number-pairs.ts';
export type * from './options/declaration.ts';
export { declarationProblem } from './options/declaration-problem.ts';
export { describeOptions, type OptionDescription } from './options/describe.ts';
export { nearest } from './options/nearest.ts';
export { type Quantity, quantityOf } from './options/quantity.ts';
export { NAME_PATTERN } from './options/read.ts';
export { quantityPattern, withoutUnitGap } from './options/unit-names.ts';
export {
  isMap,
  OptionError,
  type OptionProblem,
  optionProblems,
  optionValues,
  readValue,
  valueName,
} from './options/values.ts';
export { partitionPoint, partitionPointOf } from './partition-point.ts';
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
} from './process.ts';
export { Program } from './program.ts';
export type { Quota } from './quota.ts';
export type { WakeUp } from './run-queue.ts';
export { type Handler, NO_TIMER, Simulator, setPeriodicCheck, type Timer } from './simulator.ts';
export { Stream, Streams } from './streams.ts';
