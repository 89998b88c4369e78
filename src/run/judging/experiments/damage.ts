import { max, sum } from 'd3-array';
import { type Absence, absencesOf } from '../../measuring/component-shifts.js';
import { leadershipsOf } from '../../measuring/leaderships.js';
import { isOfFamily } from '../../measuring/metric-key.js';
import { streamHarmsOf } from '../harm.js';
import { requestsIn, slowIn, usualBin } from './slices.js';
import { atLeast, LATENCY_LIMITS_US, lengthOf, overlapOf, type RunSummary, type Slice, type Span } from './summary.js';

/** One kind of damage in one stretch of time, which can be measured in any run of a scenario. */
export interface DamageWindow {
  readonly kind: DamageKind;
  readonly window: Span;
  /** For `slow`: the latency above which a request is slow. */
  readonly limitUs?: number;
}

/** One episode of damage in a run. Its window has room for the same episode to come a little earlier or later. */
export interface Damage extends DamageWindow, Span {
  readonly amount: number;
  /** When the last request that suffered had ended. No later fault can be its cause. */
  readonly settledUs: number;
}

interface Kind {
  /** A count, or a time in µs. */
  amount(run: RunSummary, measure: DamageWindow): number;
  /** Differences below this amount, or below this share of the lower one, are negligible. Default: 1 and a tenth. */
  readonly least?: number;
  readonly share?: number;
  /** Every run has some, so only what exceeds the run without faults is damage. */
  readonly isRelative?: true;
}

export const WHOLE_RUN: Span = { fromUs: 0, toUs: Number.MAX_SAFE_INTEGER };
/** Minimum gap between successes that counts as an outage, µs. */
export const MIN_OUTAGE_US = 300_000;
const SECOND_US = 1_000_000;

const metric = (run: RunSummary, name: string): number => run.metrics[name] ?? 0;
const counted = (kind: string): Kind => ({ amount: (run, { window }) => momentsIn(run, kind, window).length });
const longestIn = (spans: readonly Span[], window: Span): number =>
  Math.max(0, max(spans, (span) => overlapOf(span, window)) ?? 0);

/** The kinds of damage that users can suffer, the worst first. */
const KINDS = {
  'lost-writes': { amount: (run) => metric(run, 'acknowledged_writes_lost') },
  panic: counted('program-panicked'),
  'out-of-memory': counted('out-of-memory'),
  absence: {
    // A lease that is lost without a gap counts for 1 µs, so that 0 means that none is.
    amount: (run, { window }) =>
      Math.max(longestIn(absencesIn(run), window), Math.min(1, momentsIn(run, 'component-lost-lease', window).length)),
    least: SECOND_US,
  },
  'not-ready': { amount: (run) => metric(run, 'nodes_not_ready') },
  'lost-leases': {
    amount: (run) =>
      sum(Object.entries(run.metrics), ([name, value]) =>
        isOfFamily(name, 'leases_lost', 'leases_lost_*') ? value : 0,
      ),
  },
  'overdue-leases': { amount: (run) => streamHarmsOf(run.metrics).overdue_leases },
  outage: { amount: (run, { window }) => longestIn(run.stalls, window), least: MIN_OUTAGE_US },
  failed: { amount: (run, { window }) => sum(slicesIn(run, window), ({ failed }) => failed) },
  unanswered: { amount: (run, { window }) => sum(slicesIn(run, window), ({ unanswered }) => unanswered) },
  'late-events': { amount: (run) => streamHarmsOf(run.metrics).late_events },
  // Without writes, there are no events to deliver.
  'silent-watch': {
    amount: (run) => SECOND_US * Math.max(0, sum(atLeast(run, 'user_watch_gap')) - sum(atLeast(run, 'user_write_gap'))),
    least: SECOND_US,
  },
  slow: {
    amount: (run, { window, limitUs }) => sum(slicesIn(run, window), (each) => slowIn(each, limitUs!)),
    least: 3,
  },
  'late-pods': { amount: (run) => metric(run, 'pod_start_max') * SECOND_US, least: 2 * SECOND_US, isRelative: true },
  leaderless: { amount: (run) => run.endUs - Math.max(0, lastLedUs(run)), least: MIN_OUTAGE_US },
  election: counted('elected'),
  'start-up': {
    amount: (run) => (run.metrics['total'] ?? run.endUs / SECOND_US) * SECOND_US,
    least: 100_000,
    share: 0.02,
    isRelative: true,
  },
  rollout: {
    amount: (run) => (atLeast(run, 'rollout')[0] ?? run.endUs / SECOND_US) * SECOND_US,
    least: SECOND_US,
    isRelative: true,
  },
  latency: {
    amount: ({ slices }) => sum(slices, ({ waitUs }) => waitUs) / Math.max(1, sum(slices, requestsIn)),
    least: 1000,
    isRelative: true,
  },
  'max-latency': {
    amount: ({ slices }) => max(slices, ({ longestUs }) => longestUs) ?? 0,
    least: SECOND_US / 2,
    isRelative: true,
  },
} satisfies Readonly<Record<string, Kind>>;

export type DamageKind =
  | ('lost-writes' | 'panic' | 'out-of-memory' | 'absence' | 'not-ready' | 'lost-leases' | 'outage' | 'failed')
  | ('unanswered' | 'slow' | 'late-pods' | 'leaderless' | 'election' | 'start-up' | 'rollout' | 'latency')
  | ('max-latency' | 'overdue-leases' | 'late-events' | 'silent-watch');

export const DAMAGE_KINDS = Object.keys(KINDS) as readonly DamageKind[];
const kindOf = (kind: DamageKind): Kind => KINDS[kind];

export function amountOf(run: RunSummary, measure: DamageWindow): number {
  return kindOf(measure.kind).amount(run, measure);
}

export function isRelative(kind: DamageKind): boolean {
  return kindOf(kind).isRelative === true;
}

/** Whether an amount exceeds another by enough to matter. */
export function exceeds(kind: DamageKind, amount: number, other: number): boolean {
  const { least = 1, share = 0.1 } = kindOf(kind);
  return amount - other >= Math.max(least, share * other);
}

export function slicesIn({ slices, sliceUs }: RunSummary, { fromUs, toUs }: Span): readonly Slice[] {
  return slices.filter(({ atUs }) => atUs + sliceUs / 2 >= fromUs && atUs + sliceUs / 2 < toUs);
}

function momentsIn({ moments }: RunSummary, wanted: string, { fromUs, toUs }: Span): RunSummary['moments'] {
  return moments.filter(({ kind, atUs }) => kind === wanted && atUs >= fromUs && atUs < toUs);
}

export function absencesIn({ moments, endUs }: RunSummary): readonly Absence[] {
  return absencesOf({ moments, startUs: 0, endUs });
}

function lastLedUs({ moments, endUs }: RunSummary): number {
  return leadershipsOf(moments, endUs).at(-1)?.toUs ?? 0;
}

/** Minimum latency of a slow request, µs. */
const MIN_SLOW_US = 100_000;

/** The latency above which a request is slow: the second bucket boundary above the usual p95. */
export function slowLimitUs({ slices }: RunSummary): number {
  return Math.max(MIN_SLOW_US, LATENCY_LIMITS_US[usualBin(slices, 0.95) + 1] ?? LATENCY_LIMITS_US.at(-1)!);
}

/** Pods are late from this time on, and from this multiple of the median. */
const LATE_PODS = { s: 5, times: 3 };

/**
 * The damages of a run, the worst kind first.
 *
 * Minor concurrent damage is omitted. Faults play no part here, so one that does nothing changes nothing.
 */
export function damagesOf(run: RunSummary): readonly Damage[] {
  const whole = (kind: DamageKind, isThere = true): readonly Damage[] => {
    const damage = wholeRunDamage(run, kind);
    return isThere && exceeds(kind, damage.amount, 0) ? [damage] : [];
  };
  const absences = episodes(run, { kind: 'absence' }, joined(absencesIn(run), 0));
  const allOutages = episodes(
    run,
    { kind: 'outage' },
    run.stalls.filter((stall) => lengthOf(stall) >= MIN_OUTAGE_US),
  );
  // A few errors within a second of a large outage are part of it. (A negative overlap is a gap.)
  const failed = requestEpisodes(run, { kind: 'failed' }, (slice) => slice.failed).filter(
    (each) =>
      each.amount >= FEW_REQUESTS ||
      !allOutages.some(
        (outage) => overlapOf(each, outage) > -SECOND_US && requestsHit(run, outage) >= 10 * FEW_REQUESTS,
      ),
  );
  const unanswered = requestEpisodes(run, { kind: 'unanswered' }, (slice) => slice.unanswered);
  const slow = slowEpisodes(run, [...allOutages, ...failed, ...unanswered]);
  const ofRequests = [...failed, ...unanswered, ...slow];
  // A short stall in a long time of slow requests is one of their batches.
  const outages = allOutages.filter(
    (outage) =>
      outage.amount >= SECOND_US ||
      !slow.some((each) => overlapOf(outage, each) > 0 && outage.amount < lengthOf(each) / 4),
  );
  const userVisible = [...allOutages, ...absences, ...ofRequests];
  const elections = momentsIn(run, 'elected', WHOLE_RUN)
    .map(({ atUs }) => ({ fromUs: atUs, toUs: atUs }))
    .filter((election) => userVisible.every((each) => overlapOf(election, each) < -GAP_US));
  const arePodsLate =
    metric(run, 'pod_start_max') > Math.max(LATE_PODS.s, LATE_PODS.times * metric(run, 'pod_start_median'));
  return [
    ...whole('lost-writes'),
    ...whole('panic'),
    ...whole('out-of-memory'),
    ...absences,
    ...whole('not-ready'),
    ...whole('lost-leases', absences.length === 0),
    ...whole('overdue-leases'),
    ...outages,
    ...ofRequests,
    ...whole('late-events'),
    ...whole('silent-watch'),
    ...whole('late-pods', arePodsLate && absences.length + outages.length + ofRequests.length === 0),
    ...whole('leaderless', outages.length === 0),
    ...episodes(run, { kind: 'election' }, joined(elections, GAP_US)),
  ];
}

export function wholeRunDamage(run: RunSummary, kind: DamageKind): Damage {
  const measure = { kind, window: WHOLE_RUN };
  return { ...measure, fromUs: 0, toUs: run.endUs, settledUs: run.endUs, amount: amountOf(run, measure) };
}

/** Damages that lie this near to each other belong together, µs. */
const GAP_US = 2 * SECOND_US;
/** Two episodes have this much time and this many unharmed requests between them. */
const MIN_SEPARATION = { us: SECOND_US, requests: 20 };
/** An episode with fewer requests is part of one that is near, and is left out if another has ten times as many. */
const FEW_REQUESTS = 5;

interface Episode {
  fromUs: number;
  toUs: number;
  settledUs: number;
  count: number;
}

function requestEpisodes(
  run: RunSummary,
  of: Omit<DamageWindow, 'window'>,
  countIn: (slice: Slice) => number,
): Damage[] {
  const appendOrMerge = (all: Episode[], next: Episode, isSame: (last: Episode) => boolean): void => {
    const last = all.at(-1);
    if (last === undefined || !isSame(last)) all.push(next);
    else
      Object.assign(last, {
        toUs: next.toUs,
        settledUs: Math.max(last.settledUs, next.settledUs),
        count: last.count + next.count,
      });
  };
  const bursts: Episode[] = [];
  let unharmed = 0;
  for (const slice of run.slices) {
    const [count, toUs] = [countIn(slice), slice.atUs + run.sliceUs];
    if (count > 0) {
      const next = { fromUs: slice.atUs, toUs, settledUs: toUs + slice.longestUs, count };
      appendOrMerge(
        bursts,
        next,
        (last) => next.fromUs - last.toUs < MIN_SEPARATION.us || unharmed < MIN_SEPARATION.requests,
      );
    }
    unharmed = count > 0 ? 0 : unharmed + requestsIn(slice);
  }
  const spans: Episode[] = [];
  for (const next of bursts)
    appendOrMerge(
      spans,
      next,
      (last) => next.fromUs - last.toUs < GAP_US && Math.min(last.count, next.count) < FEW_REQUESTS,
    );
  const all = episodes(run, of, spans);
  const largest = max(all, ({ amount }) => amount) ?? 0;
  return all.filter(({ amount }) => amount >= FEW_REQUESTS || amount > largest / 10);
}

/** Episodes of slow requests, unless they are few, or only the fringe of something worse. */
function slowEpisodes(run: RunSummary, worse: readonly Damage[]): readonly Damage[] {
  // Kubernetes has an objective for API calls, and the run counts those that miss it.
  const usualUs = slowLimitUs(run);
  const limitUs = run.isApi && metric(run, 'api_calls_over_1s') > 0 ? Math.max(SECOND_US, usualUs) : usualUs;
  const slow = (slice: Slice): number => slowIn(slice, limitUs);
  const found = requestEpisodes(run, { kind: 'slow', limitUs }, slow).flatMap((episode) => {
    const near = worse.filter((each) => overlapOf(each, episode) > -GAP_US);
    const outages = near.filter(({ kind }) => kind === 'outage');
    const isOutsideOutages = ({ atUs }: Slice): boolean =>
      outages.every((each) => atUs + run.sliceUs <= each.fromUs || atUs >= each.toUs);
    const own = slicesIn(run, episode).filter(isOutsideOutages);
    return sum(own, slow) > (max(near, (each) => requestsHit(run, each)) ?? 0) / 2 ? [{ episode, own }] : [];
  });
  const slices = found.flatMap(({ own }) => own);
  const isNoticed =
    sum(slices, slow) >= 2 * FEW_REQUESTS || slices.some((each) => slow(each) > 0 && each.slowestUs >= SECOND_US);
  return isNoticed ? found.map(({ episode }) => episode) : [];
}

/** How many requests suffered from an outage, or from an episode of requests. */
export function requestsHit(run: RunSummary, damage: Damage): number {
  return damage.kind === 'outage' ? sum(slicesIn(run, damage), requestsIn) : damage.amount;
}

function joined(spans: readonly Span[], gapUs: number): readonly Span[] {
  const all: { fromUs: number; toUs: number }[] = [];
  for (const { fromUs, toUs } of [...spans].sort((a, b) => a.fromUs - b.fromUs)) {
    const last = all.at(-1);
    if (last !== undefined && fromUs <= last.toUs + gapUs) last.toUs = Math.max(last.toUs, toUs);
    else all.push({ fromUs, toUs });
  }
  return all;
}

/** Gives each span a window, which reaches no further than halfway to the next one. */
function episodes(
  run: RunSummary,
  of: Omit<DamageWindow, 'window'>,
  spans: readonly (Span & { settledUs?: number })[],
): Damage[] {
  return spans.map((span, i) => {
    const { fromUs, toUs, settledUs = toUs } = span;
    const marginUs = Math.max(GAP_US, lengthOf(span) / 2);
    const [before, after] = [spans[i - 1], spans[i + 1]];
    const window = {
      fromUs: Math.max(fromUs - marginUs, before === undefined ? 0 : (before.toUs + fromUs) / 2),
      toUs: Math.min(toUs + marginUs, after === undefined ? WHOLE_RUN.toUs : (toUs + after.fromUs) / 2),
    };
    return { ...of, window, fromUs, toUs, settledUs, amount: amountOf(run, { ...of, window }) };
  });
}
