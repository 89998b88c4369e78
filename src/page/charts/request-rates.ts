/*
 * Counts a run's requests and errors in equal time buckets, for bar charts.
 * A long recording keeps only a sample of the successful requests (`error` is -1); each then counts `eachStandsFor` times.
 */
import { sum } from 'd3-array';
import { countedIn } from '../../run/recording/counted.js';
import type { Recording } from '../../run/recording/recording.js';
import { lengthSec, secondsAt } from './time.js';

const WIDTHS_SEC = [0.001, 0.01, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300, 600, 3600];
const MAX_BARS = 75;

/** Event rates in equal time buckets. */
export interface Rates {
  /** The length of a bucket; a round number. */
  readonly widthSec: number;
  /** For each series, one rate per bucket, in 1/s. */
  readonly perSec: readonly Float64Array[];
}

/** Seconds per bar, so that a time axis of this length has enough bars and not too many. */
export function barWidthSec(endSec: number): number {
  return WIDTHS_SEC.find((width) => endSec / width <= MAX_BARS) ?? WIDTHS_SEC.at(-1)!;
}

/** A run of at least this length has buckets of a second or more. */
const LONG_RUN_SEC = 8;

/**
 * Seconds per bar of a rate: at least 1 unless the run is short. In 0.2 s, a burst of 12 requests would read as 60 per
 * second.
 */
export function rateWidthSec(endSec: number): number {
  return endSec < LONG_RUN_SEC ? barWidthSec(endSec) : Math.max(1, barWidthSec(endSec));
}

/** Requests that each member received per second (the thesis's figure 6.2), in the order of the members. */
export function requestRates(recording: Recording, widthSec: number): Rates {
  const { columns, eachStandsFor = 1 } = recording.requests;
  const { receivedUs, member, error } = columns;
  return countPerSec(recording, receivedUs, {
    series: recording.members.length,
    seriesOf: (row) => member[row]!,
    countOf: (row) => (error[row] === -1 ? eachStandsFor : 1),
    widthSec,
  });
}

/** Requests that failed per second, by the kind of error. */
export function errorRates(recording: Recording, widthSec: number): Rates {
  const { endedUs, error } = recording.requests.columns;
  return countPerSec(recording, endedUs, {
    series: recording.requests.errors.length,
    seriesOf: (row) => error[row]!,
    widthSec,
  });
}

interface Counting {
  readonly series: number;
  /** The index of the series that a row belongs to. A row whose index is out of range is not counted. */
  readonly seriesOf: (row: number) => number;
  /** How many requests a row stands for; default: one. */
  readonly countOf?: (row: number) => number;
  readonly widthSec: number;
}

function countPerSec(
  recording: Recording,
  timesUs: Float64Array,
  { series, seriesOf, countOf, widthSec }: Counting,
): Rates {
  const bucketCount = Math.max(1, Math.ceil(lengthSec(recording) / widthSec));
  const perSec = Array.from({ length: series }, () => new Float64Array(bucketCount));
  const isCounted = countedIn(recording);
  for (let row = 0; row < timesUs.length; row++) {
    if (!isCounted(row)) continue;
    const bucket = Math.floor(secondsAt(recording, timesUs[row]!) / widthSec);
    const own = perSec[seriesOf(row)];
    if (own !== undefined && bucket >= 0) own[Math.min(bucket, bucketCount - 1)]! += (countOf?.(row) ?? 1) / widthSec;
  }
  return { widthSec, perSec };
}

/** The sum of all series in each bucket. */
export function totalRates({ perSec }: Rates): number[] {
  return Array.from(perSec[0] ?? [], (_, i) => sum(perSec, (series) => series[i]!));
}
