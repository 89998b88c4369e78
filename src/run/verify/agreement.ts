import type { ReproduceRow } from '../result.js';
import { median } from '../sweep/statistics.js';
import { unitOf, type Values } from './observed.js';

/** By how much the simulated range is widened: the share or the amount, whichever is more. They are never changed for a scenario. */
export const TOLERANCES = {
  ms: { share: 0.1, least: 1 },
  s: { share: 0.2, least: 1 },
  count: { share: 0.35, least: 10 },
} as const;

/** Enough for a range that a further run leaves only once in ten times. */
export const REPLICATIONS = 20;

/** How long the simulator takes for a call that a member answers at once, without any delay. A test checks it. */
export const SIMULATED_CALL_MS = 0.9;

/** The simulated values of one metric. */
export interface Range {
  readonly median: number;
  readonly least: number;
  readonly most: number;
}

/** @param values at least one */
export function rangeOf(values: readonly number[]): Range {
  return { median: median(values), least: Math.min(...values), most: Math.max(...values) };
}

/** The measured values that agree with the simulation. */
export function acceptedRange(metric: string, { least, most }: Range): { readonly from: number; readonly to: number } {
  const { share, least: amount } = TOLERANCES[unitOf(metric)];
  return { from: Math.max(0, least - Math.max(share * least, amount)), to: most + Math.max(share * most, amount) };
}

/** How far a measured value lies outside the simulated range, in tolerances. They agree up to 1. */
export function distanceOf(metric: string, measured: number, range: Range): number {
  const { share, least } = TOLERANCES[unitOf(metric)];
  const nearest = Math.min(Math.max(measured, range.least), range.most);
  return Math.abs(measured - nearest) / Math.max(share * nearest, least);
}

/** A row like those of `reproduce`. `simulated` is the median, and `ciLow` and `ciHigh` are the ends of the simulated range. */
export function rowOf(metric: string, measured: number, range: Range): Omit<ReproduceRow, 'suite' | 'cell'> {
  const unit = unitOf(metric);
  const { from, to } = acceptedRange(metric, range);
  const absolute = unit === 'count' || measured === 0;
  const scale = absolute ? 1 : measured;
  return {
    name: metric,
    unit,
    measured,
    simulated: range.median,
    ciLow: range.least,
    ciHigh: range.most,
    error: (range.median - measured) / scale,
    tolerance: (measured < range.median ? range.median - from : to - range.median) / scale,
    status: measured >= from && measured <= to ? 'ok' : 'miss',
    role: 'validation',
    absolute,
  };
}

/** The values of one metric in all runs that have it. A kind of request that never succeeded has no latency. */
export function valuesIn(runs: readonly Values[], metric: string): readonly number[] {
  return runs.flatMap((values) => values[metric] ?? []);
}
