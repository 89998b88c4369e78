/*
 * Detects periodic requests in a recording of a real apiserver's etcd traffic: *polls*, which wait for a condition, and
 * *series*, which a slow timer repeats. Requests with the same `identity` (client, method, key and options) are repetitions of
 * each other. A *spacing* is the time between the starts of two consecutive repetitions.
 */

import type { RecordedRequest } from './recorded-request.ts';

/** The same request at every tick of a clock, except while the previous one is in flight. */
export interface Poll {
  readonly first: RecordedRequest;
  readonly periodUs: number;
  /** All requests of the poll, in order. */
  readonly members: readonly RecordedRequest[];
}

const MIN_TICKS = 8;
/** How far two ticks may be from a whole number of periods, in periods. */
const TICK_TOLERANCE = 0.15;

/** Finds requests that no user caused and that are repeated at whole numbers of a period. */
export function findPolls(requests: readonly RecordedRequest[]): Poll[] {
  const polls: Poll[] = [];
  for (const repeats of byIdentity(
    requests.filter(({ kind, record }) => kind === 'get' && record.user === undefined),
  )) {
    if (repeats.length < MIN_TICKS) continue;
    const spacings = repeats.slice(1).map((request, i) => request.startUs - repeats[i]!.startUs);
    const periodUs = likeliestPeriodUs(spacings);
    const runs = regularRuns(spacings.map((spacingUs) => ticksIn(spacingUs, periodUs) > 0));
    if (!runs.some(({ from, to }) => to - from + 1 >= MIN_TICKS)) continue;
    // A late tick ends a run, but not the poll.
    const members = repeats.slice(runs[0]!.from, runs[runs.length - 1]!.to + 1);
    polls.push({ first: members[0]!, periodUs, members });
  }
  return polls;
}

/** Estimates the period: picks the spacing of which most others are whole multiples, and refines it with their median. */
function likeliestPeriodUs(spacings: readonly number[]): number {
  let likeliestUs = 1;
  let maxRegular = 0;
  for (const candidateUs of new Set(spacings)) {
    const regular = spacings.filter((spacingUs) => ticksIn(spacingUs, candidateUs) > 0).length;
    if (candidateUs > 0 && regular > maxRegular) {
      maxRegular = regular;
      likeliestUs = candidateUs;
    }
  }
  // The median, since a late tick makes one spacing longer and the next one shorter.
  const periodsUs = spacings
    .map((spacingUs) => spacingUs / ticksIn(spacingUs, likeliestUs))
    .filter((periodUs) => Number.isFinite(periodUs))
    .sort((a, b) => a - b);
  return Math.round(periodsUs[periodsUs.length >> 1] ?? likeliestUs);
}

/** Number of periods in a spacing; 0 if it is not whole. */
function ticksIn(spacingUs: number, periodUs: number): number {
  const ticks = Math.round(spacingUs / periodUs);
  return Math.abs(spacingUs / periodUs - ticks) <= TICK_TOLERANCE ? ticks : 0;
}

/** @param regular whether each spacing is regular. @returns first and last tick of each run of at least three ticks */
function regularRuns(regular: readonly boolean[]): readonly { readonly from: number; readonly to: number }[] {
  const runs: { from: number; to: number }[] = [];
  let from = 0;
  for (let i = 0; i <= regular.length; i++) {
    if (regular[i]) continue;
    if (i - from >= 2) runs.push({ from, to: i });
    from = i + 1;
  }
  return runs;
}

const SERIES_SPACING_US = 1_000_000;
/** How much the spacings of a series may differ, as a share. */
const SERIES_TOLERANCE = 0.1;

/**
 * Finds requests that a timer repeats, such as a lease's renewal: three or more, evenly spaced, at least a second apart. Nothing
 * waits for them.
 */
export function findSeries(requests: readonly RecordedRequest[]): ReadonlySet<number> {
  const series = new Set<number>();
  for (const repeats of byIdentity(requests)) {
    const spacingUs = (i: number): number => repeats[i]!.startUs - repeats[i - 1]!.startUs;
    for (let i = 1; i < repeats.length; i++) {
      if (spacingUs(i) < SERIES_SPACING_US) continue;
      const isEvenlySpaced = [i - 1, i + 1].some(
        (j) => j >= 1 && j < repeats.length && Math.abs(spacingUs(j) - spacingUs(i)) <= SERIES_TOLERANCE * spacingUs(i),
      );
      if (isEvenlySpaced) series.add(repeats[i]!.index);
    }
  }
  return series;
}

/**
 * The writes that are not periodic: all but those that repeat an identical write after a second or more.
 *
 * When the last of these has ended, the recorded system has finished its work, and only repetitions follow.
 */
export function essentialWrites(requests: readonly RecordedRequest[]): RecordedRequest[] {
  const writes = requests.filter(({ kind }) => kind === 'create' || kind === 'update' || kind === 'txn');
  return byIdentity(writes).flatMap((repeats) =>
    repeats.filter((write, i) => i === 0 || write.startUs - repeats[i - 1]!.startUs < SERIES_SPACING_US),
  );
}

function byIdentity(requests: readonly RecordedRequest[]): readonly (readonly RecordedRequest[])[] {
  const groups = new Map<string, RecordedRequest[]>();
  for (const request of requests) {
    groups.getOrInsert(request.identity, []).push(request);
  }
  return [...groups.values()];
}
