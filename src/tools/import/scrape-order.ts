/* Puts the /metrics scrapes of one member in order, even if they have no timestamps. */

import type { MemberScrape } from './parsed-input.ts';
import { FSYNC } from './samples.ts';

/** Counters that are monotonic within one process. */
const MONOTONIC_COUNTERS = [
  'process_cpu_seconds_total',
  'go_memstats_alloc_bytes_total',
  `${FSYNC}_count`,
  `${FSYNC}_bucket`,
];

/** Compares scrapes by timestamp, or else by the start time of the process and then by its counters. */
export function byTime(a: MemberScrape, b: MemberScrape): number {
  if (a.atSec !== undefined && b.atSec !== undefined) return a.atSec - b.atSec;
  const difference = (name: string): number => (a.samples.value(name) ?? 0) - (b.samples.value(name) ?? 0);
  const names = ['process_start_time_seconds', ...MONOTONIC_COUNTERS];
  return names.map(difference).find((each) => each !== 0) ?? 0;
}
