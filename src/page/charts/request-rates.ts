/*
 * Counts a run's requests and errors in equal time buckets, for bar charts.
 * A long recording keeps only a sample of the successful requests (`error` is -1); each then counts `eachStandsFor` times.
 */
import { sum } from 'd3-array';
import { countedIn } from '../../run/recording/counted.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { lengthSec, secondsAt } from './time.ts';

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

/** Requests that each member received per second (the thesis's figure 6.2), in the order of the members. Every attempt counts. */
export function requestRates(recording: Recording, widthSec: number): Rates {
  const { columns, otherAttempts, eachStandsFor = 1 } = recording.requests;
  const { rates, add } = rateCounter(recording, { series: recording.members.length, widthSec });
  const countOf = (row: number): number => (columns.error[row] === -1 ? eachStandsFor : 1);
  for (const [row, atUs] of columns.receivedUs.entries())
    add(row, { atUs, series: columns.member[row]!, count: countOf(row) });
  for (const [i, row] of otherAttempts.request.entries()) {
    add(row, { atUs: otherAttempts.receivedUs[i]!, series: otherAttempts.member[i]!, count: countOf(row) });
  }
  return rates;
}

/** Requests that failed per second, by the kind of error. */
export function errorRates(recording: Recording, widthSec: number): Rates {
  const { endedUs, error } = recording.requests.columns;
  const { rates, add } = rateCounter(recording, { series: recording.requests.errors.length, widthSec });
  for (const [row, atUs] of endedUs.entries()) add(row, { atUs, series: error[row]!, count: 1 });
  return rates;
}

/** Empty rates, and a function that adds an event of the request in a row. A series that is out of range is not counted. */
function rateCounter(recording: Recording, { series, widthSec }: Record<'series' | 'widthSec', number>) {
  const bucketCount = Math.max(1, Math.ceil(lengthSec(recording) / widthSec));
  const rates: Rates = { widthSec, perSec: Array.from({ length: series }, () => new Float64Array(bucketCount)) };
  const isCounted = countedIn(recording);
  const add = (row: number, event: Record<'atUs' | 'series' | 'count', number>): void => {
    const bucket = Math.floor(secondsAt(recording, event.atUs) / widthSec);
    const own = rates.perSec[event.series];
    if (own !== undefined && bucket >= 0 && isCounted(row))
      own[Math.min(bucket, bucketCount - 1)]! += event.count / widthSec;
  };
  return { rates, add };
}

/** The sum of all series in each bucket. */
export function totalRates({ perSec }: Rates): number[] {
  return Array.from(perSec[0] ?? [], (_, i) => sum(perSec, (series) => series[i]!));
}
