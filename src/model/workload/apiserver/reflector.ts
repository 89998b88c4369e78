import { type Process, sleep, spawn } from '../../../engine/index.ts';
import { type KeyValue, prefixRangeEnd, type WatchEvent } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import type { ProcessCpu } from './process-cpu.ts';
import type { Release } from './release.ts';
import type { ResourceCache } from './resource-cache.ts';
import { prefixOf } from './resource-keys.ts';
import { RetryStorm } from './retry-storm.ts';
import type { Tally } from './tally.ts';
import { CACHE_EVENT_US, TIMERS_US } from './timing.ts';

/** What a reflector needs of its `Apiserver`. */
interface Host {
  readonly machine: ProcessCpu;
  readonly release: Release;
  readonly tally: Tally;
  cache(name: string): ResourceCache;
  /** @returns the store's revision; undefined after an error */
  listOnce(name: string, take: (kvs: readonly KeyValue[]) => void): Process<number | undefined>;
  syncInformer(name: string): Process;
}

interface ReflectorParts {
  readonly apiserver: Host;
  /** The name of the apiserver's etcd client, which is named after its resource. */
  readonly name: string;
  readonly etcd: EtcdClient;
  /** Learns of events as they arrive. */
  readonly watched: (events: readonly WatchEvent[]) => void;
  /** Learns what becomes of a watch that etcd has ended. */
  readonly ended: (next: 'retried' | 'reinitialized', times: number) => void;
}

/** The events up to a revision. A progress notification has none. */
interface WatchResponse {
  readonly events: readonly WatchEvent[];
  readonly revision: number;
}

/**
 * A watch is retried without a pause for 30 s after its first error. After a minute without errors, the 30 s begin again.
 * Source: client-go/tools/cache/retry_with_deadline.go; apiserver/pkg/storage/cacher/cacher.go (MaxInternalErrorRetryDuration).
 */
const RETRY_WINDOW_US = 30_000_000;
const RETRY_RESET_US = 60_000_000;
/** The apiserver's CPU time for one such retry, with its line in the log. Source: measurements/failures/watch-retries.csv. */
const RETRY_CPU_US = 157;

/** Keeps an apiserver's cache of one resource up to date with a watch, which ends whenever its member has no leader. */
export class Reflector {
  private readonly parts: ReflectorParts;
  private readonly storm = new RetryStorm();
  private readonly deliver: (response: WatchResponse) => void;
  private firstErrorUs = 0;
  private lastErrorUs = Number.NEGATIVE_INFINITY;

  constructor(parts: ReflectorParts) {
    this.parts = parts;
    const cache = parts.apiserver.cache(parts.name);
    this.deliver = parts.apiserver.machine.orderedWorker(CACHE_EVENT_US, ({ events, revision }) => {
      for (const event of events) cache.apply(event);
      cache.moveTo(revision);
    });
  }

  /** Watches what comes after `revision`. */
  follow(revision: number): void {
    const { apiserver, name, etcd, watched } = this.parts;
    const { release } = apiserver;
    apiserver.tally.watch++;
    const key = prefixOf(name);
    let lastRevision = revision;
    const failed = (): void => {
      if (release.resumesWatches && this.mayRetry()) this.retry(lastRevision);
      else spawn(this.startOver());
    };
    // Source: Kubernetes, apiserver/pkg/storage/etcd3/watcher.go: WithPrevKV, WithRequireLeader.
    etcd.watch(
      {
        key,
        rangeEnd: prefixRangeEnd(key),
        startRevision: revision + 1,
        previousKv: release.watchesPreviousValues,
        progressNotify: release.listsFromCache,
        requiresLeader: true,
      },
      {
        created: () => this.storm.end(),
        events: (events) => {
          lastRevision = events.at(-1)!.kv.modRevision;
          watched(events);
          this.deliver({ events, revision: lastRevision });
        },
        // A retry resumes from here, so that the watch of a quiet resource does not fall behind a compaction.
        // Source: client-go/tools/cache/reflector.go (handleAnyWatch advances with each bookmark).
        progress: (progressRevision) => {
          lastRevision = Math.max(lastRevision, progressRevision);
          this.deliver({ events: [], revision: progressRevision });
        },
        leaderLost: failed,
        refused: failed,
        canceled: () => spawn(this.startOver()),
      },
    );
  }

  private retry(revision: number): void {
    const { machine } = this.parts.apiserver;
    const { simulator } = machine;
    // In a long storm, one simulated retry stands for several.
    const { retries, notBeforeUs } = this.storm.refused(simulator.nowUs);
    const follow = (): void => {
      if (machine.isUp) this.follow(revision);
    };
    this.parts.ended('retried', retries);
    machine.workThen(retries * RETRY_CPU_US, () => {
      if (notBeforeUs > simulator.nowUs) simulator.scheduleAt(notBeforeUs, follow, undefined);
      else follow();
    });
  }

  /** Records an error that has just happened. @returns whether it is within the retry window */
  private mayRetry(): boolean {
    const { nowUs } = this.parts.apiserver.machine.simulator;
    if (nowUs - this.lastErrorUs >= RETRY_RESET_US) this.firstErrorUs = nowUs;
    this.lastErrorUs = nowUs;
    return nowUs - this.firstErrorUs <= RETRY_WINDOW_US;
  }

  /**
   * The cache is unready at once. After a pause, it closes its clients' watches, lists everything again, and watches from there.
   *
   * Source: apiserver/pkg/storage/cacher/cacher.go (startCaching).
   */
  private *startOver(): Process {
    const { apiserver, name, ended } = this.parts;
    const { simulator } = apiserver.machine;
    const cache = apiserver.cache(name);
    this.lastErrorUs = Number.NEGATIVE_INFINITY;
    cache.isReady = false;
    cache.unreadySinceUs = simulator.nowUs;
    ended('reinitialized', 1);
    for (;;) {
      yield* sleep(simulator, TIMERS_US.errorPause);
      if (!apiserver.machine.isUp) return;
      cache.closeWatchers();
      const pages: (readonly KeyValue[])[] = [];
      const revision = yield* apiserver.listOnce(name, (kvs) => pages.push(kvs));
      if (revision === undefined) continue;
      cache.replace(pages.flat());
      cache.becomeReady(revision);
      spawn(apiserver.syncInformer(name));
      return this.follow(revision);
    }
  }
}
