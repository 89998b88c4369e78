/*
 * etcd's --auto-compaction-mode, `periodic` or `revision`. Each mode is a loop in a `Process`: a generator that waits in
 * simulated time with `yield*`, as a goroutine would.
 */

import { type Process, sleep, spawn, wait } from '../../engine/index.ts';
import { ETCD_ERRORS, type Outcome } from '../api/index.ts';
import type { AutoCompaction } from './config.ts';
import type { ProcessContext } from './context.ts';
import type { Proposals } from './proposals.ts';
import { ETCD_RELEASES } from './release.ts';

export interface AutoCompactionParts extends Pick<ProcessContext, 'simulator' | 'program' | 'config'> {
  readonly store: { readonly revision: number };
  readonly proposals: Pick<Proposals, 'propose'>;
  readonly leadership: { readonly leads: boolean };
}

const HOUR_US = 3_600_000_000;
/**
 * etcd samples the revision ten times per compaction interval. A failed compaction is retried at the next sample.
 * Source: v3compactor (retryDivisor).
 */
const SAMPLES_PER_COMPACTION = 10;
/** Source: v3compactor (revInterval). */
const REVISION_INTERVAL_US = 300_000_000;
const COMMAND_BYTES = 10;

/** Compactions at regular times. */
export interface CompactionSchedule {
  readonly firstUs: number;
  readonly everyUs: number;
  /** The age of the oldest revision that a compaction keeps. */
  readonly keptUs: number;
}

/** When `startAutoCompaction` compacts, counted from the start of the process, if revisions come at a steady rate. */
export function autoCompactionSchedule(config: AutoCompaction, revisionsPerUs: number): CompactionSchedule {
  if (config.mode === 'revision') {
    return { firstUs: REVISION_INTERVAL_US, everyUs: REVISION_INTERVAL_US, keptUs: config.revisions / revisionsPerUs };
  }
  const everyUs = Math.min(config.periodUs, HOUR_US);
  return { firstUs: config.periodUs, everyUs, keptUs: config.periodUs + everyUs / SAMPLES_PER_COMPACTION };
}

/**
 * etcd's own compaction. Every member keeps track of revisions, but only the leader compacts.
 *
 * Source: etcd server/etcdserver/api/v3compactor (periodic.go, revision.go); server.go pauses it on followers.
 */
export function startAutoCompaction(config: AutoCompaction | undefined, parts: AutoCompactionParts): void {
  if (config === undefined) return;
  const { simulator, program, store, proposals, leadership } = parts;
  /** Sleeps, and then waits for a CPU core. Never resumes if the member's process has died. */
  const pause = function* (delayUs: number): Process {
    yield* sleep(simulator, delayUs);
    yield* wait<void>((done) => program.run(0, done, undefined));
  };
  /** Proposes a compaction. Returns whether the revision is compacted now. */
  const compact = function* (revision: number): Process<boolean> {
    const command = { kind: 'compact', revision } as const;
    const outcome = yield* wait<Outcome>((done) =>
      proposals.propose(command, COMMAND_BYTES, Number.POSITIVE_INFINITY, done),
    );
    return outcome.kind !== 'error' || outcome.text === ETCD_ERRORS.compacted.text;
  };
  const keepPeriod = function* (periodUs: number): Process {
    const intervalUs = Math.min(periodUs, HOUR_US);
    const sampleIntervalUs = Math.floor(intervalUs / SAMPLES_PER_COMPACTION);
    const maxSamples = Math.floor(periodUs / sampleIntervalUs) + 1;
    /** The latest samples of the store's revision, oldest first. Once the list is full, the first is a whole period old. */
    const revisions: number[] = [];
    let compactedUs = simulator.nowUs;
    let waitUs = periodUs;
    let compacted = 0;
    for (;;) {
      revisions.push(store.revision);
      if (revisions.length > maxSamples) revisions.shift();
      yield* pause(sampleIntervalUs);
      if (!leadership.leads || simulator.nowUs - compactedUs < waitUs) continue;
      const revision = revisions[0]!;
      if (revision === compacted && ETCD_RELEASES[parts.config.version].skipsIdleCompactions) continue;
      waitUs = intervalUs;
      if (yield* compact(revision)) [compacted, compactedUs] = [revision, simulator.nowUs];
    }
  };
  const keepRevisions = function* (kept: number): Process {
    let compacted = 0;
    for (;;) {
      yield* pause(REVISION_INTERVAL_US);
      const revision = store.revision - kept;
      if (!leadership.leads || revision <= 0 || revision === compacted) continue;
      if (yield* compact(revision)) compacted = revision;
    }
  };
  spawn(config.mode === 'periodic' ? keepPeriod(config.periodUs) : keepRevisions(config.revisions));
}
