/*
 * Answers "can the cluster go on like this?" for an endless workload, by extending three trends beyond the end of the run:
 * - `time_to_quota`: when the database reaches its quota, if that is within a day;
 * - `time_to_no_credits`: when a cloud volume runs out of burst credits, if that is within a day;
 * - `backlog_growth` and `pod_backlog_growth`: how fast latency grows because a queue builds up.
 *
 * The meter takes *readings* of the cluster at regular intervals. Trends come from a *steady* part of the run: one without a
 * temporary fault, maintenance or a burst of load.
 */

import { greatest, max, min, pairs, range, sum } from 'd3-array';
import { autoCompactionSchedule, type CompactionSchedule } from '../../../model/etcd/auto-compaction.ts';
import type { DatabaseWrites } from '../../../model/etcd/database/database-file.ts';
import { compact } from '../../../model/faults/compact.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { demandOf } from '../../../scenario/demand.ts';
import { isOpenEnded } from '../load-pattern.ts';
import type { DurationTotal } from '../measurements.ts';
import { declarationOf } from '../metrics.ts';
import { type DatabaseTrend, timeOfSize } from './database-projection.ts';
import type { MeasuredRun, Meter, MeterResult } from './meter.ts';

const DAY_US = 86_400e6;
/** When there are too many readings, every other one is dropped, and the interval doubles. */
const READINGS = { firstIntervalUs: 200_000, maxCount: 128 };
/** A shorter part of a run shows no trend. */
const MIN_TREND_US = 1_500_000;

interface MemberReading {
  /**
   * Totals so far: key `versions`, their `bytes`, the `createdBytes` of new keys among them, and their `fileBytes` in bbolt's
   * pages.
   */
  readonly written: DatabaseWrites;
  readonly inUseBytes: number;
  readonly isCompacting: boolean;
  /** Revisions since the last compaction; undefined before the first. */
  readonly revisionsKept: number | undefined;
  readonly revision: number;
  /** The burst credits of the member's volume; undefined for a disk without credits. */
  readonly credits: number | undefined;
}

interface Reading {
  readonly atUs: number;
  readonly members: readonly MemberReading[];
  /** The count and the sum of the samples of each latency so far, by metric. */
  readonly durations: ReadonlyMap<string, DurationTotal>;
}

interface RunReadings {
  /** When the workload began. */
  readonly start: Reading;
  /** From the end of the warm-up to the end of the run. */
  readonly all: readonly Reading[];
  /** The readings of the steady part that the trends are taken from. */
  readonly steady: readonly Reading[];
}

export function projections(run: MeasuredRun): Meter {
  if (!isOpenEnded(run.scenario)) return {};
  let wasFull = false;
  run.observations.subscribe('roles', ({ kind }) => {
    wasFull ||= kind === 'database-full';
  });
  let start: Reading;
  let readings: Reading[] = [];
  let intervalUs = READINGS.firstIntervalUs;
  const sample = (): void => {
    if (readings.push(read(run)) > READINGS.maxCount) {
      readings = readings.filter((_, i) => i % 2 === 0);
      intervalUs *= 2;
    }
    run.cluster.simulator.schedule(intervalUs, sample, undefined);
  };
  return {
    start() {
      sample();
      start = readings[0]!;
    },
    restart() {
      readings = [read(run)];
      intervalUs = READINGS.firstIntervalUs;
    },
    report(to) {
      const all = [...readings, read(run)];
      const runReadings = { start, all, steady: steadyReadings(run, all) };
      if (runReadings.steady.length === 0) return;
      if (!wasFull) reportQuota(run, runReadings, to);
      reportCredits(runReadings, to);
      reportBacklogs(runReadings, to);
    },
  };
}

function read({ cluster, measurements }: MeasuredRun): Reading {
  const members = cluster.members.map(({ database, store, disk }) => ({
    written: database.written,
    inUseBytes: database.inUseBytes,
    isCompacting: database.isCompacting,
    revisionsKept: store?.compactRevision ? store.revision - store.compactRevision : undefined,
    revision: store?.revision ?? 0,
    credits: disk.burstCredits,
  }));
  return { atUs: cluster.simulator.nowUs, members, durations: measurements.durations() };
}

/** The readings of the last steady part that is at least half as long as the longest. Empty if all parts are too short. */
function steadyReadings({ load }: MeasuredRun, all: readonly Reading[]): readonly Reading[] {
  const parts = load
    .steadyParts({ fromUs: all[0]!.atUs, toUs: all.at(-1)!.atUs })
    .map(({ fromUs, toUs }) => all.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs));
  const minUs = Math.max((max(parts, lengthOf) ?? 0) / 2, MIN_TREND_US);
  return parts.findLast((part) => lengthOf(part) >= minUs) ?? [];
}

function lengthOf(readings: readonly Reading[]): number {
  return readings.length === 0 ? 0 : readings.at(-1)!.atUs - readings[0]!.atUs;
}

/** The minimum number of key versions that a member must have written for its write rate to be estimated. */
const MIN_VERSIONS = 5;

function reportQuota(run: MeasuredRun, runReadings: RunReadings, { record }: MeterResult): void {
  const { members } = run.cluster;
  const [first, last] = [runReadings.steady[0]!, runReadings.steady.at(-1)!];
  // Use the member with the highest revisions. A member that is catching up would write faster than the clients do.
  const running = range(members.length).filter((i) => members[i]!.up && last.members[i]!.revision > 0);
  const index = greatest(running, (i) => first.members[i]!.revision + last.members[i]!.revision);
  const trend = index === undefined ? undefined : trendOf(run, runReadings, index);
  if (trend === undefined) return;
  const startUs = runReadings.start.atUs;
  const bytes = min(running, (i) => members[i]!.config.raft.quotaBackendBytes)!;
  const fullUs = timeOfSize(trend, { bytes, untilUs: startUs + DAY_US });
  if (fullUs === undefined) return;
  record('time_to_quota', 's', Math.round((fullUs - startUs) / 1e6));
  const compactedUs = min(trend.compactions, ({ firstUs }) => firstUs);
  if (compactedUs !== undefined)
    record('time_to_compaction', 's', Math.round(Math.max(compactedUs - startUs, 0) / 1e6));
}

/** What a key takes in the database besides its value, roughly. */
const KEY_BYTES = 80;

/** The size and growth rates of the database of member `index`; undefined if that member has written next to nothing. */
function trendOf(run: MeasuredRun, { start, all, steady }: RunReadings, index: number): DatabaseTrend | undefined {
  const memberIn = ({ members }: Reading): MemberReading => members[index]!;
  const [first, last] = [memberIn(steady[0]!), memberIn(steady.at(-1)!)];
  const added = (what: keyof DatabaseWrites): number => last.written[what] - first.written[what];
  if (added('versions') < MIN_VERSIONS || added('fileBytes') <= 0) return undefined;
  const steadyUs = lengthOf(steady);
  const revisions = last.revision - first.revision;
  const fileBytesPerByte = added('fileBytes') / added('bytes');

  // Extrapolate from the last reading outside a compaction, during which the size in use is still falling.
  const base = all.findLast((reading) => !memberIn(reading).isCompacting) ?? all.at(-1)!;
  const { inUseBytes, revisionsKept, written } = memberIn(base);

  // Estimate the size of all keys that the workload's request streams can create, and how much of that exists already.
  const writers = demandOf(run.scenario).streams.filter(({ writes = 0 }) => writes > 0);
  const keysBytes = sum(writers, ({ keys = 0, valueBytes = 0 }) => keys * (valueBytes + KEY_BYTES));
  const createdBytes = Math.min(written.createdBytes - memberIn(start).written.createdBytes, keysBytes);
  // What a compaction would free: before the first one, all history; later, that of the revisions since the last.
  const outdatedBytes =
    revisionsKept === undefined
      ? prefilledHistoryBytes(run.scenario) +
        fileBytesPerByte * (written.bytes - memberIn(start).written.bytes - createdBytes)
      : (fileBytesPerByte * (added('bytes') - (keysBytes > 0 ? added('createdBytes') : 0)) * revisionsKept) / revisions;
  const { autoCompaction } = run.cluster.members[index]!.config.raft;
  return {
    atUs: base.atUs,
    inUseBytes,
    outdatedBytes: Math.min(outdatedBytes, inUseBytes),
    bytesPerUs: added('fileBytes') / steadyUs,
    createdBytesPerUs: (fileBytesPerByte * added('createdBytes')) / steadyUs,
    missingKeysBytes: fileBytesPerByte * (keysBytes - createdBytes),
    // `creatingRatio` is the share of a stream's writes that only create keys. Those writes cease once all keys exist.
    ceasingRatio: max(writers, ({ creatingRatio }) => creatingRatio) ?? 0,
    compactions: [
      ...(run.load.compactions ? [run.load.compactions] : []),
      ...(autoCompaction ? [autoCompactionSchedule(autoCompaction, revisions / steadyUs)] : []),
      ...operatorCompactions(run.scenario, start.atUs),
    ],
  };
}

/** The size of the outdated versions that the database contains before the run begins. */
function prefilledHistoryBytes({ cluster: { prefill } }: ResolvedScenario): number {
  if (!prefill?.history) return 0;
  return (prefill.sizeBytes * (1 - prefill.freeRatio) * prefill.history) / (prefill.keys + prefill.history);
}

/** The schedules of the scenario's repeating `compact` faults, which keep no history. */
function operatorCompactions({ faults }: ResolvedScenario, startUs: number): readonly CompactionSchedule[] {
  return faults
    .filter(({ action, everyUs }) => action === compact.name && everyUs > 0)
    .map(({ atUs, everyUs }) => ({ firstUs: startUs + atUs, everyUs, keptUs: 0 }));
}

/** A cloud volume's balance of burst credits goes up and down by a few credits with every commit. */
const CREDIT_NOISE = 20;

function reportCredits({ start, all, steady }: RunReadings, { record }: MeterResult): void {
  const end = all.at(-1)!;

  // For each member: when its credits ran out, or when they will at the steady rate of spending.
  const timesUs = start.members.map(({ credits: initial = 0 }, i) => {
    const creditsAt = ({ members }: Reading): number => members[i]!.credits!;
    if (initial <= CREDIT_NOISE) return undefined;
    if (creditsAt(end) <= CREDIT_NOISE) return all.find((reading) => creditsAt(reading) <= CREDIT_NOISE)!.atUs;
    const spent = creditsAt(steady[0]!) - creditsAt(steady.at(-1)!);
    return spent > CREDIT_NOISE ? end.atUs + (creditsAt(end) * lengthOf(steady)) / spent : undefined;
  });
  const afterUs = (min(timesUs, (us) => us) ?? Number.POSITIVE_INFINITY) - start.atUs;
  if (afterUs < DAY_US) record('time_to_no_credits', 's', Math.round(afterUs / 1e6));
}

/**
 * When latency shows a backlog. In a growing queue, latency rises linearly. After a stall it falls, and requests that hang do not
 * change it.
 *
 * The steady part is cut into `windows`, each of which needs `minSamples`. The mean latency has to rise from each window to the
 * next by `minStepRatio` of the average step. It has to reach `minUs`, and `minFactor` times its first value, with a slope of
 * `minGrowth`.
 */
const BACKLOG = { windows: 5, minSamples: 5, minStepRatio: 0.25, minUs: 100_000, minFactor: 1.5, minGrowth: 0.01 };

function reportBacklogs({ steady }: RunReadings, { record }: MeterResult): void {
  if (steady.length <= BACKLOG.windows) return;
  const edges = range(BACKLOG.windows + 1).map((i) => steady[Math.round((i * (steady.length - 1)) / BACKLOG.windows)]!);
  const metrics = [...edges.at(-1)!.durations.keys()];
  // Some durations are no latency, such as how late leases expire. A plug-in's duration has no declaration, and counts as one.
  const latencies = metrics.filter(
    (metric) => metric !== 'pod_start' && declarationOf(`${metric}_mean`)?.isSpeed !== false,
  );
  const requestGrowth = max(latencies, (metric) => growthOf(metric, edges));
  const podGrowth = growthOf('pod_start', edges);
  if (requestGrowth !== undefined) record('backlog_growth', 'ratio', requestGrowth);
  if (podGrowth !== undefined) record('pod_backlog_growth', 'ratio', podGrowth);
}

/**
 * The slope of a latency, in seconds per second; undefined unless it shows a backlog.
 *
 * @param edges the readings at the boundaries of the windows
 */
function growthOf(metric: string, edges: readonly Reading[]): number | undefined {
  const windows = pairs(edges).map(([from, to]) => {
    const added = (what: keyof DurationTotal): number =>
      (to.durations.get(metric)?.[what] ?? 0) - (from.durations.get(metric)?.[what] ?? 0);
    return { atUs: (from.atUs + to.atUs) / 2, count: added('count'), meanUs: added('sumUs') / added('count') };
  });
  if (windows.some(({ count }) => count < BACKLOG.minSamples)) return undefined;
  const [first, last] = [windows[0]!, windows.at(-1)!];
  const growth = (last.meanUs - first.meanUs) / (last.atUs - first.atUs);
  const isSteady = pairs(windows).every(
    ([a, b]) => b.meanUs - a.meanUs >= BACKLOG.minStepRatio * growth * (b.atUs - a.atUs),
  );
  const isLarge = last.meanUs >= Math.max(BACKLOG.minUs, BACKLOG.minFactor * first.meanUs);
  return isSteady && isLarge && growth >= BACKLOG.minGrowth ? growth : undefined;
}
