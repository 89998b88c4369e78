/*
 * Estimates the time between two saved /metrics scrapes. They usually have no timestamps, but request rates need the interval.
 *
 * In order of preference, the estimate comes from Go's garbage collection metrics, the files' modification times, or the number
 * of backend commits. Each estimate is checked against bounds that follow from the member's periodic work (`limitsOf`).
 */

import { median } from '../../run/statistics/statistics.ts';
import { spanText } from '../../words/duration.ts';
import { endingLeasesAt } from './facts/leases.ts';
import { OBSERVE_SEC, PROBE } from './facts/probes.ts';
import type { MemberScrape } from './parsed-input.ts';
import type { Samples } from './samples.ts';

const COMMITS = 'etcd_disk_backend_commit_duration_seconds';
const START = 'process_start_time_seconds';
const LAST_GC = 'go_memstats_last_gc_time_seconds';

/** etcd, server/storage/backend/backend.go: defaultBatchInterval. */
export const BATCH_INTERVAL_SEC = 0.1;

/** A process's latest scrape (`now`), and how much each metric rose (`gained`) since its first scrape or since its start. */
export interface Gained {
  readonly now: Samples;
  readonly gained: Samples;
  readonly isSinceStart: boolean;
}

/** A member whose scrapes have no timestamps. */
export interface Untimed extends Gained {
  readonly scrapes: readonly Pick<MemberScrape, 'savedSec'>[];
}

/** The time between two scrapes, and any conflicting evidence. */
export interface Elapsed {
  /** Undefined if no source has it. */
  readonly seconds: number | undefined;
  readonly warning: string | undefined;
}

/** Differences below this are within the estimates' error. */
const TOLERANCE = 0.25;

/**
 * Finds the time between two scrapes without timestamps.
 *
 * @param givenSec the value of `--for`, which overrides the estimates
 */
export function elapsedBetween(members: readonly Untimed[], givenSec?: number): Elapsed {
  const limits = limitsOf(members);
  const isPossible = (seconds: number): boolean => seconds >= limits.minSec && seconds <= limits.maxSec;
  const range = `${Math.round(limits.minSec)} to ${spanText(limits.maxSec)}`;
  if (givenSec !== undefined) {
    const warning = isPossible(givenSec) ? undefined : `the scrapes seem to cover ${range}, not ${spanText(givenSec)}`;
    return { seconds: givenSec, warning };
  }
  const byGcSec = medianOf(members, ({ now, gained }) => byCollections(now, gained));
  const savedSec = medianOf(members, byFileTimes);
  const hasUsableFileTimes = savedSec !== undefined && isPossible(savedSec);
  if (byGcSec !== undefined && isPossible(byGcSec)) {
    const isDoubtful = hasUsableFileTimes && Math.abs(savedSec / byGcSec - 1) > TOLERANCE;
    const warning = `the scrapes seem to cover ${spanText(byGcSec)}, but the files' times differ by ${spanText(savedSec ?? 0)}; if you know the time, pass --for`;
    return { seconds: byGcSec, warning: isDoubtful ? warning : undefined };
  }
  if (hasUsableFileTimes) return { seconds: savedSec, warning: undefined };
  const roughSec = medianOf(members, byCommits) ?? byGcSec;
  if (roughSec === undefined || isPossible(roughSec)) return { seconds: roughSec, warning: undefined };
  const seconds = Math.min(Math.max(roughSec, limits.minSec), limits.maxSec);
  return {
    seconds,
    warning: `guessed that ${spanText(seconds)} passed between the scrapes; it may be ${range}. If you know the time, pass --for`,
  };
}

function medianOf(members: readonly Untimed[], secondsOf: (member: Untimed) => number | undefined): number | undefined {
  const found = members.map(secondsOf).filter((each) => each !== undefined);
  return found.length === 0 ? undefined : median(found);
}

/** Modification times that are closer together suggest that the files were copied or unpacked. */
const MIN_SAVED_SEC = 5;

function byFileTimes({ scrapes }: Untimed): number | undefined {
  const seconds = (scrapes.at(-1)?.savedSec ?? 0) - (scrapes[0]?.savedSec ?? 0);
  return seconds >= MIN_SAVED_SEC ? seconds : undefined;
}

/** The Go runtime collects garbage at least this often. Source: Go, runtime/proc.go: forcegcperiod. */
const MAX_WITHOUT_COLLECTION_SEC = 120;

/** The latest Unix time at which a scrape can have been taken; undefined if the scrape does not show it. */
export function latestTimeSec({ samples, atSec }: Pick<MemberScrape, 'samples' | 'atSec'>): number | undefined {
  const collectedSec = samples.value(LAST_GC);
  return atSec ?? (collectedSec ? collectedSec + MAX_WITHOUT_COLLECTION_SEC : undefined);
}

interface Limits {
  readonly minSec: number;
  readonly maxSec: number;
}

/**
 * Bounds on the time between two scrapes. A member records two RTTs per peer every 30 s, and collects garbage at least every two
 * minutes.
 */
function limitsOf(members: readonly Untimed[]): Limits {
  // Each entry is [estimate, margin of error], in seconds.
  const limits = members.flatMap(({ now, gained }) => {
    // A removed member is no longer probed, but its series remain.
    const observed = gained
      .series(`${PROBE}_count`)
      .filter(({ value }) => value > 0)
      .map(({ value }) => [(value / 2) * OBSERVE_SEC, OBSERVE_SEC] as const);
    const collectedSec = gained.value(LAST_GC);
    const isKnown = collectedSec !== undefined && collectedSec !== now.value(LAST_GC);
    return isKnown ? [...observed, [collectedSec, MAX_WITHOUT_COLLECTION_SEC] as const] : observed;
  });
  const minSec = Math.max(...limits.map(([seconds, marginSec]) => seconds - marginSec), 1);
  const maxSec = Math.min(
    ...limits.map(([seconds, marginSec]) => seconds * SLACK + marginSec),
    Number.POSITIVE_INFINITY,
  );
  // Damaged scrapes may contradict each other.
  return minSec < maxSec ? { minSec, maxSec } : { minSec: 0, maxSec: Number.POSITIVE_INFINITY };
}

/** Tolerance for the timers of a busy process, which fire late. */
const SLACK = 1.05;

/** With fewer garbage collections, the memory in use does not grow evenly enough between two. */
const MIN_COLLECTIONS = 8;

/**
 * Estimates the interval from Go's time of the last garbage collection. The memory allocated since tells how long ago that was:
 * interval = time up to the last collection / (1 - bytes allocated since that collection / all bytes allocated).
 *
 * The next collection begins when the memory in use has grown by GOGC percent, so that limit tells how much the last one left.
 * In six clusters (measurements/pairs/), this is right to within 0.5 %, by the number of requests that their clients counted.
 * Source: Go, "A Guide to the Go Garbage Collector".
 *
 * @param startSec what the times of collections count from: the start of the process, or 0 if two scrapes are compared
 */
function byCollections(now: Samples, gained: Samples, startSec = 0): number | undefined {
  const value = (name: string): number => gained.value(name) ?? 0;
  const allocatedBytes = value('go_memstats_alloc_bytes_total');
  const toLastSec = value(LAST_GC) - startSec;
  if (value('go_gc_duration_seconds_count') < MIN_COLLECTIONS || allocatedBytes <= 0 || toLastSec <= 0)
    return undefined;
  const growth = 1 + (now.value('go_gc_gogc_percent') ?? 100) / 100;
  const bytesSinceGc = value('go_memstats_heap_alloc_bytes') - value('go_memstats_next_gc_bytes') / growth;
  return toLastSec / (1 - Math.min(bytesSinceGc / allocatedBytes, 0.5));
}

/** Minimum number of commits for an estimate. */
const MIN_COMMITS = 50;

/**
 * After each commit, etcd's database waits for 100 ms, and then commits again if anything was written meanwhile. So the number and
 * the duration of the commits give the elapsed time. With few writes, some intervals have no commit; their share follows from
 * the number of writes, which are assumed to be a Poisson process.
 */
function byCommits({ now, gained }: Gained): number | undefined {
  const commits = gained.value(`${COMMITS}_count`) ?? 0;
  const committingSec = gained.value(`${COMMITS}_sum`) ?? 0;
  const writes = gained.value('etcd_server_proposals_applied_total') ?? 0;
  if (commits < MIN_COMMITS || writes < commits) return undefined;
  // Fixed-point iteration of: seconds = committingSec + 0.1 * commits / P(an interval has a write).
  let seconds = committingSec + BATCH_INTERVAL_SEC * commits;
  for (let step = 0; step < 50; step++) {
    const perInterval = (writes * BATCH_INTERVAL_SEC) / seconds;
    seconds = committingSec + (BATCH_INTERVAL_SEC * commits) / (1 - Math.exp(-perInterval));
  }
  // A commit after a lease has ended does not wait for the interval.
  return endingLeasesAt({ now, gained, seconds })?.outnumberRegularCommits ? undefined : seconds;
}

/** How long a process had been running when it wrote its scrape. */
export function uptimeSec({ samples, atSec }: Pick<MemberScrape, 'samples' | 'atSec'>): number | undefined {
  const startSec = samples.value(START);
  if (startSec === undefined) return undefined;
  if (atSec !== undefined) return Math.max(atSec - startSec, 1);
  const collectedSec = samples.value(LAST_GC);
  if (collectedSec === undefined || collectedSec <= startSec) return undefined;
  return byCollections(samples, samples, startSec) ?? collectedSec - startSec;
}
