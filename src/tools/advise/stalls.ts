/*
 * Checks whether new timeouts tolerate a cluster's *stalls*: moments in which the leader's disk, process or network hangs.
 *
 * `tailsOf` reads the longest known stalls from a scenario. `measureStalls` finds by simulation the longest stalls that a
 * leader survives. `advise` recommends shorter timeouts only if the known stalls are the shorter ones.
 */

import { max, min } from 'd3-array';
import { type DurationDistribution, optionValues, Streams } from '../../engine/index.ts';
import { firstReplications } from '../../host/jobs/study.ts';
import { effectOf } from '../../model/faults/index.ts';
import { slowDisk } from '../../model/faults/slow-disk.ts';
import { builtInFault } from '../../scenario/built-ins.ts';
import { changed, type Document } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { votersOf } from '../../scenario/voters.ts';
import type { ProbeRun, Runner } from './runner.ts';
import { type Timeouts, withRunTime, withSteadyDisks, withTimeouts } from './variant.ts';

const KINDS = ['disk', 'process', 'network'] as const;
type StallKind = (typeof KINDS)[number];

/** What a change of the timeouts does to the stalls that a leader survives. */
export interface Stall {
  readonly kind: StallKind;
  /** The longest stall that the leader survived, with the current timeouts and with the new ones. */
  readonly beforeMs: number;
  readonly afterMs: number;
  /** The longest stall of this kind in the scenario's measurements or faults; null if there is none. */
  readonly measuredMs: number | null;
}

/** What a scenario knows of rare stalls. */
export interface Tails {
  /** The longest stall of each kind. For a histogram with values beyond its last finite bound, this is that bound. */
  readonly longestMs: Readonly<Partial<Record<StallKind, number>>>;
  /** The number of measured fsyncs at the voter with the fewest; 0 unless all disks have measurements with an upper bound. */
  readonly fsyncs: number;
}

/** Minimum number of fsyncs for a p99.9. */
export const ENOUGH_FSYNCS = 1000;

/**
 * Collects the stalls in a scenario's measured fsyncs and in its faults. `etcdsim import` takes faults from a log, which has
 * only the stalls that were long enough to be logged. So faults are evidence against shorter timeouts, but never for them.
 *
 * @param scenario with its faults
 */
export function tailsOf(scenario: ResolvedScenario): Tails {
  const voters = votersOf(scenario);
  const usual = voters.map(({ disk }) => measuredTail(disk.fsync));
  const slowPhases = voters.map(({ disk }) => disk.slowPhases).filter((phases) => phases !== undefined);
  const tails = [...usual, ...slowPhases.map(({ fsync }) => measuredTail(fsync))];
  const stalls: readonly KnownStall[] = [
    ...tails.map((tail) => ({ kind: 'disk' as const, us: tail?.longestUs ?? 0 })),
    ...scenario.faults.map(stallOf).filter((stall) => stall !== undefined),
  ];

  const longestMs: Partial<Record<StallKind, number>> = {};
  for (const kind of KINDS) {
    const us = max(stalls, (stall) => (stall.kind === kind ? stall.us : undefined)) ?? 0;
    if (us > 0) longestMs[kind] = us / 1000;
  }

  const isBounded = tails.every((tail) => tail?.isBounded);
  return { longestMs, fsyncs: isBounded ? min(usual, (tail) => tail!.count)! : 0 };
}

interface KnownStall {
  readonly kind: StallKind;
  readonly us: number;
}

/** The stall that a fault causes; undefined if it causes none. */
function stallOf(config: ResolvedScenario['faults'][number]): KnownStall | undefined {
  const { action, forUs, options } = config;
  if (action === slowDisk.name) return { kind: 'disk', us: optionValues(slowDisk.options!, options).extraUs };
  const fault = builtInFault(config);
  const effect = fault && effectOf(fault, fault.values);
  if (effect === 'frozen') return { kind: 'process', us: forUs };
  if (effect === 'no-peers' || effect === 'no-network') return { kind: 'network', us: forUs };
  return undefined;
}

/**
 * The longest measured fsync and the sample size; undefined for a parametric distribution. A value in +Inf makes it unbounded.
 */
function measuredTail(
  fsync: DurationDistribution,
): { longestUs: number; count: number; isBounded: boolean } | undefined {
  if (fsync.kind === 'empirical')
    return { longestUs: max(fsync.samplesUs)!, count: fsync.samplesUs.length, isBounded: true };
  if (fsync.kind !== 'histogram') return undefined;
  const count = fsync.buckets.at(-1)!.cumulativeCount;
  const top = fsync.buckets.findIndex(({ cumulativeCount }) => cumulativeCount === count);
  const isBounded = Number.isFinite(fsync.buckets[top]!.upToUs);
  return { longestUs: fsync.buckets[isBounded ? top : top - 1]?.upToUs ?? 0, count, isBounded };
}

/** The longest stall of the leader during which no follower campaigns, wherever between two heartbeats it begins. */
export function longestStallMs({ heartbeatMs, electionMs }: Timeouts): number {
  return electionMs - heartbeatMs;
}

/** Whether the scenario has measured tails, and all stay below what the cluster survives with the new timeouts. */
export function hasEvidence({ fsyncs }: Tails, stalls: readonly Stall[]): boolean {
  return fsyncs >= ENOUGH_FSYNCS && stalls.every(({ afterMs, measuredMs }) => (measuredMs ?? 0) < afterMs);
}

/** Stalls shrink in this many steps. */
const STEPS = 10;
/** The leader has to survive a stall with all of these 20 seeds. The first few are enough to rule out most stalls. */
const SEED_BATCHES = [firstReplications(4), firstReplications(16, 4)];
const STALLS_PER_RUN = 2;

/** The fault that causes each kind of stall. */
const FAULTS: Readonly<Record<StallKind, (length: string) => object>> = {
  // Writes are 50 ms apart, so an fsync begins in this time.
  disk: (length) => ({ action: 'slow-disk', extra: length, for: '50ms' }),
  process: (length) => ({ action: 'pause', for: length }),
  network: (length) => ({ action: 'partition', from: 'peers', for: length }),
};

/** A run in which the leader stalls at drawn times, since the outcome depends on when the next heartbeat and quorum check are due. */
function stalledRun(
  document: Document,
  { kind, lengthMs, timeouts }: { readonly kind: StallKind; readonly lengthMs: number; readonly timeouts: Timeouts },
  replication: number,
): ProbeRun {
  const draws = new Streams(`${replication}`).stream('advise/stalls');
  let atMs = 500;
  const faults = Array.from({ length: STALLS_PER_RUN }, () => {
    atMs += Math.floor(draws.uniform() * timeouts.electionMs);
    const fault = { at: `${atMs}ms`, target: 'leader', ...FAULTS[kind](`${lengthMs}ms`) };
    // Leave time to recover: with its backoff, TCP may retransmit as late as twice the stall's length.
    atMs += 2 * lengthMs + 1000;
    return fault;
  });
  const stalled = changed(withRunTime(withTimeouts(withSteadyDisks(document), timeouts), atMs / 1000), {
    'cluster.prefill': undefined,
    workload: { kind: 'open-loop', operations: 'put', rate: '20/s', arrivals: 'even' },
    faults,
  });
  return { document: stalled, probe: 'disruptions', replication };
}

/** Injects ever shorter stalls at the leader, with the old and the new timeouts. @param document the scenario without faults */
export async function measureStalls(
  runner: Runner,
  document: Document,
  { before, after, tails }: { readonly before: Timeouts; readonly after: Timeouts; readonly tails: Tails },
): Promise<readonly Stall[]> {
  const survives = async (stall: Parameters<typeof stalledRun>[1]): Promise<boolean> => {
    for (const seeds of SEED_BATCHES) {
      const runs = await runner.run(seeds.map((replication) => stalledRun(document, stall, replication)));
      // `ended[i]` counts the leaderships that stall i ended. A fault that finds no leader leaves no sample.
      if (runs.some(({ ended }) => ended!.length < STALLS_PER_RUN || ended!.some(Boolean))) return false;
    }
    return true;
  };
  const longestSurvivedMs = async (kind: StallKind, timeouts: Timeouts): Promise<number> => {
    for (let step = STEPS; step > 0; step--) {
      const lengthMs = Math.ceil((step * longestStallMs(timeouts)) / STEPS);
      if (await survives({ kind, lengthMs, timeouts })) return lengthMs;
    }
    return 0;
  };
  const stalls: Stall[] = [];
  for (const kind of KINDS) {
    const [beforeMs, afterMs] = [await longestSurvivedMs(kind, before), await longestSurvivedMs(kind, after)];
    stalls.push({ kind, beforeMs, afterMs, measuredMs: tails.longestMs[kind] ?? null });
  }
  return stalls;
}
