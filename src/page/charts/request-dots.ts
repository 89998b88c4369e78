import type { Recording } from '../../run/recording/recording.js';
import { lengthS, secondsAt } from './time.js';

/** The plot area in pixels, and the values at its ends. */
export interface DotArea {
  readonly width: number;
  readonly height: number;
  readonly endS: number;
  /** Slower requests are drawn at the upper edge. */
  readonly limitMs: number;
}

/** Milliseconds that each request took; NaN for one without an end. */
export function latenciesMs({ requests }: Recording): Float64Array {
  const { issuedUs, endedUs } = requests.columns;
  return endedUs.map((ended, row) => (ended - issuedUs[row]!) / 1000);
}

/** A request that is drawn. */
export interface Dot {
  /** Its row in `Recording.requests`. */
  readonly row: number;
  /** The number of requests that it represents. */
  readonly count: number;
}

/**
 * The requests that can be seen: of those that fall on the same pixel in the same colour, only the slowest.
 *
 * So the number of dots depends on the size of the chart and not on the run, and no outlier is lost.
 */
export function visibleRequests(recording: Recording, { width, height, endS, limitMs }: DotArea): readonly Dot[] {
  const { issuedUs, endedUs, member, error } = recording.requests.columns;
  const lines = Math.ceil(height) + 1;
  const colors = recording.members.length + 2;
  const cells = (Math.ceil(width) + 1) * lines * colors;
  const kept = new Int32Array(cells).fill(-1);
  const counts = new Uint32Array(cells);
  const perS = width / endS;
  const perMs = height / limitMs;
  for (let row = 0; row < issuedUs.length; row++) {
    const ms = (endedUs[row]! - issuedUs[row]!) / 1000;
    const atS = secondsAt(recording, issuedUs[row]!);
    if (Number.isNaN(ms) || atS < 0 || atS > endS) continue;
    const color = error[row]! >= 0 ? colors - 1 : Number.isNaN(member[row]!) ? colors - 2 : member[row]!;
    const cell = (Math.round(atS * perS) * lines + Math.round(Math.min(ms, limitMs) * perMs)) * colors + color;
    const other = kept[cell]!;
    counts[cell]!++;
    if (other < 0 || ms > (endedUs[other]! - issuedUs[other]!) / 1000) kept[cell] = row;
  }
  const dots: Dot[] = [];
  kept.forEach((row, cell) => {
    if (row >= 0) dots.push({ row, count: counts[cell]! });
  });
  return dots;
}

const sorted = new WeakMap<Recording, Float64Array>();

/** The latency that a share of the requests does not exceed, in ms; 0 without requests. */
export function latencyQuantile(recording: Recording, share: number): number {
  let all = sorted.get(recording);
  if (all === undefined) {
    // Large runs take a while to sort, and charts ask several times.
    all = latenciesMs(recording)
      .filter((ms, row) => !Number.isNaN(ms) && recording.requests.columns.issuedUs[row]! >= recording.startUs)
      .sort();
    sorted.set(recording, all);
  }
  return quantile(all, share);
}

function quantile(ascending: Float64Array, share: number): number {
  return ascending[Math.min(ascending.length - 1, Math.floor(share * ascending.length))] ?? 0;
}

export interface LatencyLines {
  /** The middle of each stretch of time. */
  readonly atS: readonly number[];
  readonly medianMs: readonly number[];
  readonly p99Ms: readonly number[];
}

/** Median and 99th percentile in equal stretches of time. Stretches with fewer than `least` answers are left out. */
export function latencyLines(recording: Recording, { stretches = 60, least = 20 } = {}): LatencyLines {
  const { issuedUs, error } = recording.requests.columns;
  const latencies = latenciesMs(recording);
  const width = lengthS(recording) / stretches;
  const groups = Array.from({ length: stretches }, (): number[] => []);
  latencies.forEach((ms, row) => {
    if (Number.isNaN(ms) || error[row]! >= 0) return;
    const place = Math.floor(secondsAt(recording, issuedUs[row]!) / width);
    groups[Math.min(place, stretches - 1)]?.push(ms);
  });
  const lines = { atS: [] as number[], medianMs: [] as number[], p99Ms: [] as number[] };
  groups.forEach((group, i) => {
    if (group.length < least) return;
    const ascending = Float64Array.from(group).sort();
    lines.atS.push((i + 0.5) * width);
    lines.medianMs.push(quantile(ascending, 0.5));
    lines.p99Ms.push(quantile(ascending, 0.99));
  });
  return lines;
}
