/*
 * The timers of etcd's watch server: the loop that lets unsynced watchers catch up, and progress notifications. The watchers
 * themselves are in `WatchHub`, which has no clock.
 */

import type { Stream } from '../../engine/index.ts';
import type { ResponseHeader, WatchRequest, WatchResponse } from '../api/index.ts';
import type { Backend } from './backend.ts';
import type { ProcessContext } from './context.ts';
import { type MvccStore, WatchHub } from './storage/index.ts';
import { NEGLIGIBLE_US } from './wal.ts';

/** How often etcd looks for watchers that start in the past. Source: storage/mvcc (watchResyncPeriod). */
const SYNC_US = 100_000;
/** etcd: minWatchProgressInterval. */
const MIN_PROGRESS_INTERVAL_US = 100_000;

export interface WatchServiceParts
  extends Pick<ProcessContext, 'simulator' | 'program' | 'metrics' | 'config' | 'decisions'> {
  readonly store: MvccStore;
  readonly backend: Pick<Backend, 'hold' | 'release'>;
  /** Sends to a stream: `GrpcServer`. */
  readonly server: { push(streamId: number, message: WatchResponse): void };
  readonly header: (revision?: number) => ResponseHeader;
}

/**
 * Takes the requests of a member's watchers and sends them their events.
 *
 * Idle watches with `progressNotify` get a progress notification, by default every ten minutes. Each stream's interval is
 * randomly up to a tenth longer than the setting, so that clients that reconnected together are not all notified at once.
 * Source: etcd server/etcdserver/api/v3rpc/watch.go (GetProgressReportInterval, sendLoop).
 *
 * Model: the timer for progress notifications starts with the first watch on a stream that requests them. In etcd, it starts when
 * the stream is opened.
 */
export class WatchService {
  readonly hub: WatchHub;
  private readonly parts: WatchServiceParts;
  private readonly progressDraws: Stream;
  /** The interval between progress notifications, by stream id. */
  private readonly progressIntervalsUs = new Map<number, number>();
  /** Unsynced watchers are served at whole multiples of `SYNC_US` after this time. */
  private readonly startedUs: number;
  private isSyncScheduled = false;
  private isReadingHistory = false;
  private readonly onSyncTimer = (): void => this.syncTimer();
  private readonly onSync = (): void => this.sync();
  private readonly onProgressTimer = (streamId: number): void => this.parts.program.run(0, this.onProgress, streamId);
  private readonly onProgress = (streamId: number): void => {
    if (this.hub.progressTick(streamId)) this.scheduleProgress(streamId);
    else this.progressIntervalsUs.delete(streamId);
  };

  constructor(parts: WatchServiceParts) {
    const { simulator, config, store, header, decisions, server } = parts;
    this.parts = parts;
    this.startedUs = simulator.nowUs;
    this.progressDraws = simulator.streams.stream(`etcd/${config.name}/watch-progress`);
    this.hub = new WatchHub({
      history: store,
      header,
      limits: decisions.limits,
      push: (streamId, response) => {
        for (const each of decisions.watchResponses(response, streamId)) server.push(streamId, each);
      },
      fellBehind: () => this.syncSoon(),
    });
  }

  request(streamId: number, message: WatchRequest): void {
    const { hub } = this;
    if (message.kind === 'watch-create') {
      hub.create(streamId, message.create);
      if (message.create.progressNotify) this.startProgressTimer(streamId);
    } else if (message.kind === 'watch-cancel') hub.cancel(streamId, message.watchId);
    else hub.progress(streamId);
    this.parts.metrics.watchers.value = hub.watcherCount;
  }

  /** etcd looks for watchers that are behind every 100 ms. There are none most of the time, so the timer only runs when there are. */
  private syncSoon(): void {
    if (this.isSyncScheduled) return;
    this.isSyncScheduled = true;
    const { simulator } = this.parts;
    simulator.schedule(SYNC_US - ((simulator.nowUs - this.startedUs) % SYNC_US), this.onSyncTimer, undefined);
  }

  private syncTimer(): void {
    this.isSyncScheduled = false;
    const { program } = this.parts;
    if (!program.alive || this.hub.unsyncedCount === 0) return;
    program.run(0, this.onSync, undefined);
    this.syncSoon();
  }

  /**
   * Reads the history once for all unsynced watchers, whatever keys they watch. Source: etcd, mvcc/watchable_store.go (syncWatchers).
   *
   * Model: while a member reads its history for watches that start in the past, it serves neither writes nor reads. Real etcd still
   * serves reads that do not have to wait for a write.
   */
  private sync(): void {
    if (this.isReadingHistory) return;
    const { store, config, backend, program } = this.parts;
    const { writes, bytes } = store.historySince(this.hub.oldestMissedRevision);
    const costUs = config.cpu.historyUs * writes + config.cpu.historyByteUs * bytes;
    if (costUs < NEGLIGIBLE_US) {
      this.serveUnsynced();
      return;
    }
    const afterReading = (): void => {
      this.isReadingHistory = false;
      this.serveUnsynced();
      backend.release();
    };
    this.isReadingHistory = true;
    backend.hold(() => program.run(costUs, afterReading, undefined));
  }

  /** Syncs again at once while the number of unsynced watchers falls. Other work gets its turn in between. */
  private serveUnsynced(): void {
    const before = this.hub.unsyncedCount;
    const left = this.hub.sync();
    if (left > 0 && left < before) this.parts.program.run(0, this.onSync, undefined);
  }

  private startProgressTimer(streamId: number): void {
    if (this.progressIntervalsUs.has(streamId)) return;
    const minUs = Math.max(this.parts.config.raft.watchProgressNotifyIntervalUs, MIN_PROGRESS_INTERVAL_US);
    this.progressIntervalsUs.set(streamId, minUs + this.progressDraws.below(Math.ceil(minUs / 10)));
    this.scheduleProgress(streamId);
  }

  private scheduleProgress(streamId: number): void {
    this.parts.simulator.schedule(this.progressIntervalsUs.get(streamId)!, this.onProgressTimer, streamId);
  }
}
