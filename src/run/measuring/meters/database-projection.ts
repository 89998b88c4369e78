import { exp } from '../../../engine/index.js';
import type { CompactionSchedule } from '../../../model/etcd/auto-compaction.js';

/** A database at one moment, and how it grows from there. Sizes are those in the file. */
export interface DatabaseTrend {
  readonly atUs: number;
  readonly inUseBytes: number;
  /** The part of it that a compaction would free. */
  readonly outdatedBytes: number;
  /** All writes. */
  readonly bytesPerUs: number;
  /** The part of them that creates keys. */
  readonly createdPerUs: number;
  /** The total size of the permanent keys that the workload has yet to create. May be infinite. */
  readonly missingKeysBytes: number;
  /** Share of the creating writes that cease when their keys exist; the others become updates. */
  readonly ceasingRatio: number;
  readonly compactions: readonly CompactionSchedule[];
}

/** The steps of the search are at least this share of the time so far, so that a size just below the quota does not hold it up. */
const MIN_STEP_RATIO = 0.001;

/**
 * When a database reaches a size.
 *
 * Keys stay, and all else that is written is history, which compactions free. With them, the size is a sawtooth.
 *
 * @returns undefined if not before `untilUs`
 */
export function timeOfSize(
  trend: DatabaseTrend,
  { bytes, untilUs }: { readonly bytes: number; readonly untilUs: number },
): number | undefined {
  for (let us = trend.atUs; us < untilUs; ) {
    // It cannot grow faster than it is written.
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

/** Keys are drawn at random, so new ones become ever rarer. */
function newKeyBytesAt({ atUs, createdPerUs, missingKeysBytes }: DatabaseTrend, us: number): number {
  const bytes = createdPerUs * (us - atUs);
  if (bytes <= 0 || missingKeysBytes <= 0) return 0;
  return Number.isFinite(missingKeysBytes) ? missingKeysBytes * (1 - exp(-bytes / missingKeysBytes)) : bytes;
}

/** The outdated versions that were written up to a time, which may lie before the trend's own. */
function historyBytesAt(trend: DatabaseTrend, us: number): number {
  const { atUs, outdatedBytes, bytesPerUs, createdPerUs, ceasingRatio } = trend;
  const updatedBytes = (bytesPerUs - createdPerUs) * (us - atUs);
  const rewrittenBytes = (1 - ceasingRatio) * (createdPerUs * (us - atUs) - newKeyBytesAt(trend, us));
  return Math.max(outdatedBytes + updatedBytes + rewrittenBytes, 0);
}
