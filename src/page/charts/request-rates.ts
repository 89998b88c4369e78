import { sum } from 'd3-array';
import type { Recording } from '../../run/recording/recording.js';
import { lengthS, secondsAt } from './time.js';

const WIDTHS_S = [0.001, 0.01, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300, 600, 3600];
const MAX_BARS = 75;

/** How often something happened in equal stretches of time. */
export interface Rates {
  /** Length of a stretch; a round number. */
  readonly widthS: number;
  /** For each series, one rate per stretch, in 1/s. */
  readonly perS: readonly Float64Array[];
}

/** Seconds per bar, so that a time axis of this length has enough bars and not too many. */
export function barWidthS(endS: number): number {
  return WIDTHS_S.find((width) => endS / width <= MAX_BARS) ?? WIDTHS_S.at(-1)!;
}

/** From this length on, a run is counted in whole seconds, s. */
const LONG_S = 8;

/** Seconds per bar of a rate. Twelve requests at once are not 60 per second, so bars are a second long if they can be. */
export function rateWidthS(endS: number): number {
  return endS < LONG_S ? barWidthS(endS) : Math.max(1, barWidthS(endS));
}

/** Requests that each member received per second (the thesis's figure 6.2), in the order of the members. */
export function requestRates(recording: Recording, widthS: number): Rates {
  const { columns, eachStandsFor = 1 } = recording.requests;
  const { receivedUs, member, error } = columns;
  return countPerS(recording, receivedUs, {
    series: recording.members.length,
    seriesOf: (row) => member[row]!,
    countOf: (row) => (error[row] === -1 ? eachStandsFor : 1),
    widthS,
  });
}

/** Requests that failed per second, by the kind of error. */
export function errorRates(recording: Recording, widthS: number): Rates {
  const { endedUs, error } = recording.requests.columns;
  return countPerS(recording, endedUs, {
    series: recording.requests.errors.length,
    seriesOf: (row) => error[row]!,
    widthS,
  });
}

interface Counting {
  readonly series: number;
  /** The place of the series that a row belongs to; a row outside of all does not count. */
  readonly seriesOf: (row: number) => number;
  /** How many requests a row stands for; default: one. */
  readonly countOf?: (row: number) => number;
  readonly widthS: number;
}

function countPerS(
  recording: Recording,
  timesUs: Float64Array,
  { series, seriesOf, countOf, widthS }: Counting,
): Rates {
  const stretches = Math.max(1, Math.ceil(lengthS(recording) / widthS));
  const perS = Array.from({ length: series }, () => new Float64Array(stretches));
  for (let row = 0; row < timesUs.length; row++) {
    const place = Math.floor(secondsAt(recording, timesUs[row]!) / widthS);
    const own = perS[seriesOf(row)];
    if (own !== undefined && place >= 0) own[Math.min(place, stretches - 1)]! += (countOf?.(row) ?? 1) / widthS;
  }
  return { widthS, perS };
}

/** The sum of all series in each stretch. */
export function totalRates({ perS }: Rates): number[] {
  return Array.from(perS[0] ?? [], (_, i) => sum(perS, (series) => series[i]!));
}
