/*
 * Chooses the heartbeat interval and election timeout that minimize the time without a leader, in a month with one leader
 * crash:
 *
 *     cost = outage * (1 + spurious elections per month)
 *
 * The *outage* is the simulated time without a leader after a crash. A *spurious* (`needless`) election happens although
 * nothing has failed. Longer timeouts are tried only if runs show such elections, and shorter ones only if they show none. `today`
 * stands for the cluster's current timeouts.
 */

import { MAX_ELECTION_MS } from '../../analysis/resources.ts';
import { selectLowest } from '../../analysis/sweep/selection.ts';
import { confidenceInterval, mean } from '../../run/index.ts';
import { supportedBy } from '../../run/release-limits.ts';
import type { Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { Change, Goal, TimeoutsRow } from './advice.ts';
import { type Paired, paired, type ReplicationValues } from './paired.ts';
import type { Runner } from './runner.ts';
import type { Situation } from './situation.ts';
import { countElections, type ElectionCount } from './stability.ts';
import { ENOUGH_FSYNCS, longestStallMs, type Tails } from './stalls.ts';
import { type Timeouts, withLeaderKills, withSteadyDisks, withTimeouts } from './variant.ts';

/**
 * A leader has to survive a stall of this length, ms. A virtual machine pauses this long at the end of a live migration, which
 * no metric of a quiet day shows. Source: QEMU, migration parameter downtime-limit, 300 ms by default.
 */
const PAUSE_MS = 300;

/** Longer election timeouts are only tried to fix an unhealthy cluster, ms. */
const MAX_OFFERED_MS = 5000;

/** A count misses rare elections. So new timeouts are chosen only if there are none even at this share of their length. */
const SAFETY_SHARE = 0.75;

/** Smallest difference in outage that matters, in seconds. */
const INDIFFERENCE_SEC = 0.1;

/** Replications for the metrics that are shown. They use fresh seeds, to avoid selection bias. */
const FRESH = { from: 1000, count: 6 };
/** The number of replications for timeouts that are only shown for comparison. */
const COMPARISON_REPLICATIONS = 2;

/** A few replications resolve a difference of half a second per crash, since each run kills the leader several times. */
const MAX_REPLICATIONS = 15;

interface TimeoutsOptions {
  readonly runner: Runner;
  /** The scenario's parsed YAML, without faults. */
  readonly document: Document;
  readonly scenario: ResolvedScenario;
  readonly situation: Situation;
  /** The longest stalls that the cluster is known to have. */
  readonly tails: Tails;
  readonly goal: Goal;
  /** The shortest timeouts with which the cluster is healthy, if it is not with today's. */
  readonly fixTimeouts: Timeouts | undefined;
  /** Whether the cluster stays healthy with other timeouts. */
  readonly isHealthyWith: (timeouts: Timeouts) => Promise<boolean>;
}

export interface ChosenTimeouts {
  readonly chosen: Timeouts;
  readonly rows: readonly TimeoutsRow[];
  /** Undefined if today's timeouts are the best, or make the cluster unhealthy. */
  readonly change: { readonly change: Change; readonly isWorthIt: boolean } | undefined;
}

/** Selects the best timeouts, and measures them beside today's and the commonly recommended ones. */
export async function chooseTimeouts(options: TimeoutsOptions): Promise<ChosenTimeouts> {
  const { runner, document, scenario, situation, tails, goal, fixTimeouts, isHealthyWith } = options;
  const { today } = situation;
  const incumbent = fixTimeouts ?? today;

  // List the candidates. The timeouts of a fix are never shortened, and neither are any with the goal `stability`.
  const shortestMs = goal === 'stability' || fixTimeouts ? incumbent.electionMs : 0;
  const supported = supportedBy(scenario)
    .timeouts.filter(({ electionMs }) => electionMs >= shortestMs && electionMs <= MAX_OFFERED_MS)
    .filter((each) => each.electionMs !== incumbent.electionMs && survivesPause(each));
  const offered = aboveMeasuredStalls(supported, today, tails);

  // Choose among the longer or the shorter candidates. The incumbent stays if the winner makes the cluster unhealthy.
  const counts = new Map<string, Promise<ElectionCount>>();
  const count: Counter = (of, depth) =>
    counts.getOrInsertComputed(`${of.heartbeatMs}/${of.electionMs}`, () => countElections(runner, options, of, depth));
  const { perMonth: incumbentPerMonth } = await count(incumbent);
  let best = incumbent;
  if (incumbentPerMonth > 0) {
    const longer = offered.filter(({ electionMs }) => electionMs > incumbent.electionMs);
    const candidate = (await fromFirstSafe(longer, count))[0] ?? longer.at(-1);
    if (candidate && (await count(candidate)).perMonth < incumbentPerMonth) best = candidate;
  } else {
    const shorter = offered.filter(({ electionMs }) => electionMs < incumbent.electionMs);
    best = await withShortestOutage(options, [incumbent, ...(await fromFirstSafe(shorter, count))]);
  }
  const chosen = best !== incumbent && (await isHealthyWith(best)) ? best : incumbent;

  // Measure the rows of the report with fresh seeds.
  const isNew = !isSame(chosen, today);
  const named = withoutRepetitions([
    { whose: 'today', ...today },
    ...(isNew ? [{ whose: 'advice', ...chosen }] : []),
    ...usualTimeouts(situation),
  ]);
  // Row 0 has today's timeouts, and row 1 the new ones, if there are any.
  const outageRuns = named.flatMap((timeouts, row) =>
    Array.from({ length: row === 0 || (row === 1 && isNew) ? FRESH.count : COMPARISON_REPLICATIONS }, (_, i) => ({
      row,
      timeouts,
      replication: FRESH.from + i,
    })),
  );
  const measured = await measureOutages(runner, document, outageRuns);
  const outagesOf = (row: number): ReplicationValues => measured.filter((_, i) => outageRuns[i]!.row === row);
  const rows: TimeoutsRow[] = [];
  for (const [i, each] of named.entries()) {
    const outages = outagesOf(i).filter((outage) => outage !== undefined);
    const { perMonth, ...counted } = await count(
      each,
      isSame(each, chosen) || isSame(each, incumbent) ? 'thorough' : 'brief',
    );
    const outage = outages.length === 0 ? null : confidenceInterval(outages);
    rows.push({ ...each, outage, counted, needlessPerMonth: perMonth, survivesPause: survivesPause(each) });
  }
  return {
    chosen,
    rows,
    change: isNew && !fixTimeouts ? changeTo(rows, paired(outagesOf(0), outagesOf(1))) : undefined,
  };
}

/** Counts the spurious elections with some timeouts. */
type Counter = (timeouts: Timeouts, depth?: 'thorough' | 'brief') => Promise<ElectionCount>;

/** Drops timeouts from the start of an ascending list, until some have no elections even if they are shortened to `SAFETY_SHARE`. */
async function fromFirstSafe(ascending: readonly Timeouts[], count: Counter): Promise<readonly Timeouts[]> {
  for (const [i, timeouts] of ascending.entries()) {
    const heartbeatMs = Math.round(SAFETY_SHARE * timeouts.heartbeatMs);
    const electionMs = (heartbeatMs * timeouts.electionMs) / timeouts.heartbeatMs;
    if ((await count({ heartbeatMs, electionMs })).perMonth === 0) return ascending.slice(i);
  }
  return [];
}

/** The timeouts with the shortest outage. The first ones win unless others are clearly better. */
async function withShortestOutage({ runner, document }: TimeoutsOptions, all: readonly Timeouts[]): Promise<Timeouts> {
  const { best } = await selectLowest({
    alternatives: all.length,
    indifference: INDIFFERENCE_SEC,
    maxReplications: MAX_REPLICATIONS,
    async observe(wanted) {
      const runs = wanted.map(({ alternative, replication }) => ({ timeouts: all[alternative]!, replication }));
      const outages = await measureOutages(runner, document, runs);
      // A cluster that never had a leader to kill was without one for the whole run.
      return runs.map(({ timeouts }, i) => outages[i] ?? (KILLS * killEveryMs(timeouts)) / 1000);
    },
  });
  return all[best]!;
}

/** Whether the first timeouts tolerate shorter stalls of the leader than the second. */
export function isShorter(one: Timeouts, other: Timeouts): boolean {
  return one.electionMs < other.electionMs || longestStallMs(one) < longestStallMs(other);
}

/**
 * Drops the timeouts that a measured stall would exceed. Keeps all if too few fsyncs were measured, or if no timeouts shorter
 * than today's would remain.
 */
function aboveMeasuredStalls(
  all: readonly Timeouts[],
  today: Timeouts,
  { longestMs, fsyncs }: Tails,
): readonly Timeouts[] {
  const above = all.filter((each) => longestStallMs(each) > Math.max(...Object.values(longestMs)));
  return fsyncs >= ENOUGH_FSYNCS && above.some((each) => isShorter(each, today)) ? above : all;
}

function isSame(one: Timeouts, other: Timeouts): boolean {
  return one.heartbeatMs === other.heartbeatMs && one.electionMs === other.electionMs;
}

function survivesPause(timeouts: Timeouts): boolean {
  return longestStallMs(timeouts) >= PAUSE_MS;
}

/**
 * The change from today's timeouts to the chosen ones. It is worth it if it lowers the cost, and either clearly shortens the
 * outage or halves the rate of spurious elections.
 */
function changeTo([today, advice]: readonly TimeoutsRow[], pairs: Paired | undefined): ChosenTimeouts['change'] {
  if (pairs === undefined) return undefined;
  const { before, after, difference } = pairs;
  const totalBefore = before * (1 + today!.needlessPerMonth);
  const totalAfter = after * (1 + advice!.needlessPerMonth);
  const savesElections = advice!.needlessPerMonth < today!.needlessPerMonth / 2;
  const change: Change = {
    kind: 'timeouts',
    to: `${advice!.heartbeatMs}/${advice!.electionMs} ms`,
    timeouts: { heartbeatMs: advice!.heartbeatMs, electionMs: advice!.electionMs },
    ...(savesElections && { needless: { before: today!.needlessPerMonth, after: advice!.needlessPerMonth } }),
    measure: 'outage',
    ...pairs,
    gain: 1 - totalAfter / totalBefore,
  };
  return {
    change,
    isWorthIt: totalAfter < totalBefore && (savesElections || difference.ciHigh < -INDIFFERENCE_SEC / 2),
  };
}

/** Timeouts that etcd and vendors recommend. docs/studies/rules.md discusses them. */
export function usualTimeouts({ roundTripMs }: Situation): readonly (Timeouts & { readonly whose: string })[] {
  // etcd refuses fractions of a millisecond, and 10 ms are the least that anybody recommends.
  const heartbeatMs = Math.max(10, Math.ceil(roundTripMs));
  return [
    { whose: "etcd's default", heartbeatMs: 100, electionMs: 1000 },
    { whose: '1 and 10 round trips', heartbeatMs, electionMs: 10 * heartbeatMs },
    { whose: 'OpenShift "Slower"', heartbeatMs: 500, electionMs: 2500 },
    { whose: 'Cozystack, stretched clusters', heartbeatMs: 1000, electionMs: 10_000 },
  ].filter(({ electionMs }) => electionMs <= MAX_ELECTION_MS);
}

type Named = Timeouts & { readonly whose: string };

/** Merges rows with equal timeouts, and joins their sources: `today, etcd's default`. */
function withoutRepetitions(all: readonly Named[]): readonly Named[] {
  const rows: Named[] = [];
  for (const each of all) {
    const at = rows.findIndex((row) => isSame(row, each));
    if (at < 0) rows.push(each);
    else rows[at] = { ...rows[at]!, whose: `${rows[at]!.whose}, ${each.whose}` };
  }
  return rows;
}

/** How often the leader is killed in one run: a run has to start a cluster first, which costs more than a kill. */
const KILLS = 10;

/** Time for a new leader to settle and for the old one to come back, ms. */
const RECOVERY_MS = 2000;

/** The time between two kills. An election takes up to two election timeouts, and longer after a split vote. */
function killEveryMs({ electionMs }: Timeouts): number {
  return 3 * electionMs + RECOVERY_MS;
}

/** @returns for each of the timeouts and replications, how long the cluster has no leader after it died, s */
async function measureOutages(
  runner: Runner,
  document: Document,
  wanted: readonly { readonly timeouts: Timeouts; readonly replication: number }[],
): Promise<ReplicationValues> {
  const samples = await runner.run(
    wanted.map(({ timeouts, replication }) => ({
      document: withLeaderKills(withTimeouts(withSteadyDisks(document), timeouts), {
        times: KILLS,
        everyMs: killEveryMs(timeouts),
      }),
      probe: 'leader-losses',
      replication,
    })),
  );
  return samples.map(({ outage = [] }) => (outage.length === 0 ? undefined : mean(outage) / 1000));
}
