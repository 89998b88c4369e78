/*
 * Looks up by time in the recording of a run, whose tables have one typed array per column, in chronological order.
 */

import type { ChangeSeries } from './recording.ts';

/** The index of the last of the ascending `times` that is not after `atUs`; -1 if all are. */
export function lastIndexUntil(times: Float64Array, atUs: number): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (times[middle]! <= atUs) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** The value of a series at `atUs`; `before` if its first change is later. */
export function valueAt({ atUs: times, values }: ChangeSeries, atUs: number, before = 0): number {
  return values[lastIndexUntil(times, atUs)] ?? before;
}

/** When a log reached this entry, at `fromUs` or later; NaN if it never did. */
export function reachedUs({ atUs, values }: ChangeSeries, entry: number, fromUs: number): number {
  let row = Math.max(0, lastIndexUntil(atUs, fromUs));
  while (row < values.length && values[row]! < entry) row++;
  return atUs[row] ?? Number.NaN;
}

const ROWS_PER_BLOCK = 256;

/**
 * An index of time intervals, one per row. It finds the rows that are active at a given time, such as the messages in flight.
 *
 * Rows are in the order of their start. For each block of rows the latest end is known, so that most blocks can be skipped.
 */
export class Spans {
  private readonly from: Float64Array;
  private readonly to: Float64Array;
  private readonly latestEndByBlock: Float64Array;

  /** @param from the start of each row @param to the end of each row, or NaN if it never ends */
  constructor(from: Float64Array, to: Float64Array) {
    this.from = from;
    this.to = to;
    this.latestEndByBlock = new Float64Array(Math.ceil(from.length / ROWS_PER_BLOCK)).fill(Number.NEGATIVE_INFINITY);
    for (let row = 0; row < to.length; row++) {
      const block = Math.floor(row / ROWS_PER_BLOCK);
      this.latestEndByBlock[block] = Math.max(this.latestEndByBlock[block]!, endOf(to[row]!));
    }
  }

  /** The rows with `from <= atUs < to`, at most `maxRows`, the latest first. */
  at(atUs: number, maxRows = Number.POSITIVE_INFINITY): number[] {
    return this.during(atUs, atUs, maxRows);
  }

  /** The rows that overlap the time from `sinceUs` to `untilUs`, at most `maxRows`, the latest first. */
  during(sinceUs: number, untilUs: number, maxRows = Number.POSITIVE_INFINITY): number[] {
    const rows: number[] = [];
    let row = lastIndexUntil(this.from, untilUs);
    while (row >= 0 && rows.length < maxRows) {
      const block = Math.floor(row / ROWS_PER_BLOCK);
      if (this.latestEndByBlock[block]! <= sinceUs) {
        row = block * ROWS_PER_BLOCK - 1;
        continue;
      }
      if (endOf(this.to[row]!) > sinceUs) rows.push(row);
      row--;
    }
    return rows;
  }
}

function endOf(value: number): number {
  return Number.isNaN(value) ? Number.POSITIVE_INFINITY : value;
}
