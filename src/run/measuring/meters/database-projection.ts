/*
 * Extrapolates the size of an etcd database beyond the end of a run, to find when it reaches its quota:
 *
 *     in use(t) = live data at the start + new keys(t) + history(t) - history freed by the latest compaction before t
 *
 * *History* is the outdated versions of keys. Live keys stay, so with regular compactions the size is a sawtooth.
 */

import { exp } from '../../../engine/index.ts';
import type { CompactionSchedule } from '../../../model/etcd/auto-compaction.ts';

/** A database at one moment, and how it grows from there. Sizes are those in the file. */
export interface DatabaseTrend {
  readonly atUs: number;
  readonly inUseBytes: number;
  /** The part of `inUseBytes` that a compaction would free. */
  readonly outdatedBytes: number;
  /** The rate at which writes add bytes. */
  readonly bytesPerUs: number;
  /** The part of `bytesPerUs` that creates new keys. */
  readonly createdBytesPerUs: number;
  /** The total size of the permanent keys that the workload has yet to create. May be infinite. */
  readonly missingKeysBytes: number;
  /** The share of the key-creating writes that write nothing if their key exists. The other writes then become updates. */
  readonly ceasingRatio: number;
  readonly compactions: readonly CompactionSchedule[];
}

/**
 * Each step of the search is at least this share of the time so far. Otherwise a size just below the target would stall the
 * search.
 */
const MIN_STEP_RATIO = 0.001;

/** The time at which the size in use reaches `bytes`, µs; undefined if that is not before `untilUs`. */
export function timeOfSize(
  trend: DatabaseTrend,
  { bytes, untilUs }: { readonly bytes: number; readonly untilUs: number },
): number | undefined {
  for (let us = trend.atUs; us < untilUs;) {
    // The database cannot grow faster than it is written, so the search can skip ahead by this time.
    const soonestUs = (bytes - inUseAt(trend, us)) / trend.bytesPerUs;
    const stepUs = MIN_STEP_RATIO * us;
    if (soonestUs <= 0) return us;
    us += Math.max(soonestUs, stepUs);
  }
  return undefined;
}

function inUseAt(trend: DatabaseTrend, us: number): number {
  let freedBytes = 0;
  for (const { firstUs, everyUs, keptUs } of trend.compactions) {
    const lastCompactionUs = us - ((us - firstUs) % everyUs);
    if (us >= firstUs && lastCompactionUs > trend.atUs)
      freedBytes = Math.max(freedBytes, historyBytesAt(trend, lastCompactionUs - keptUs));
  }
  const keptBytes = trend.inUseBytes - trend.outdatedBytes + newKeyBytesAt(trend, us);
  return keptBytes + historyBytesAt(trend, us) - freedBytes;
}

/**
 * The size of the keys that are created from `atUs` to `us`. Writes draw their keys at random, so new keys become ever rarer:
 * writing b bytes while m bytes of keys are missing creates m * (1 - e^(-b / m)) bytes.
 */
function newKeyBytesAt({ atUs, createdBytesPerUs, missingKeysBytes }: DatabaseTrend, us: number): number {
  const bytes = createdBytesPerUs * (us - atUs);
  if (bytes <= 0 || missingKeysBytes <= 0) return 0;
  return Number.isFinite(missingKeysBytes) ? missingKeysBytes * (1 - exp(-bytes / missingKeysBytes)) : bytes;
}

/** The size of the history at the time `us`, without further compactions. `us` may be earlier than `trend.atUs`. */
function historyBytesAt(trend: DatabaseTrend, us: number): number {
  const { atUs, outdatedBytes, bytesPerUs, createdBytesPerUs, ceasingRatio } = trend;
  const updatedBytes = (bytesPerUs - createdBytesPerUs) * (us - atUs);
  const rewrittenBytes = (1 - ceasingRatio) * (createdBytesPerUs * (us - atUs) - newKeyBytesAt(trend, us));
  return Math.max(outdatedBytes + updatedBytes + rewrittenBytes, 0);
}
