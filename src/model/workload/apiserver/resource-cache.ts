/*
 * An apiserver's watch cache, and the progress requests with which a consistent read waits for that cache to catch up with
 * etcd.
 */

import { currentContext, type Process, type Simulator, sleep, spawn, wait } from '../../../engine/index.ts';
import type { KeyValue, WatchEvent } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { Signal } from '../signal.ts';
import { CachedObjects } from './cached-objects.ts';

/** An apiserver's watch cache of one resource: the newest version of each object that a list or a watch has brought. */
export class ResourceCache {
  /** The cache has everything that happened up to this revision. */
  revision = 0;
  /** The revision of its last list. It has no events from before. */
  listedRevision = 0;
  /** Whether it has been filled, and follows etcd. */
  isReady = false;
  /** Fires when it is ready for the first time. */
  readonly filled = new Signal();
  /** The tracing context (critical-path.ts) of the process that filled the cache, for processes that poll `isReady` to adopt. */
  readyContext: object | undefined = undefined;
  unreadySinceUs: number;
  /** For each watch of a client, the function that closes it. */
  readonly watchers = new Set<() => void>();
  private objects = new CachedObjects();
  private readonly listeners: ((event: WatchEvent) => void)[] = [];
  private waiting: { readonly revision: number; readonly done: (isFresh: boolean) => void }[] = [];

  constructor(nowUs: number) {
    this.unreadySinceUs = nowUs;
  }

  get size(): number {
    return this.objects.size;
  }

  get sizeBytes(): number {
    return this.objects.sizeBytes;
  }

  get(key: string): KeyValue | undefined {
    return this.objects.get(key);
  }

  all(): Iterable<KeyValue> {
    return this.objects.values();
  }

  /** Adds the objects of a list response. */
  fill(kvs: readonly KeyValue[]): void {
    this.objects.setAll(kvs);
  }

  /** Replaces the content with a full list, and tells the listeners of all differences. */
  replace(kvs: readonly KeyValue[]): void {
    const before = new Map(Array.from(this.all(), (kv) => [kv.key, kv]));
    this.objects = new CachedObjects();
    this.fill(kvs);
    for (const kv of kvs) {
      if (before.get(kv.key)?.modRevision !== kv.modRevision) this.notify({ type: 'put', kv });
      before.delete(kv.key);
    }
    for (const kv of before.values()) this.notify({ type: 'delete', kv, previous: kv });
  }

  /** Marks the cache as filled by a list at `revision`. A watch delivers the later changes. */
  becomeReady(revision: number): void {
    this.isReady = true;
    this.readyContext = currentContext();
    this.listedRevision = revision;
    this.moveTo(revision);
    this.filled.fire();
  }

  closeWatchers(): void {
    for (const close of [...this.watchers]) close();
  }

  /** Applies an event, and passes it to the listeners. */
  apply(event: WatchEvent): void {
    const { type, kv } = event;
    if (type === 'put') {
      this.objects.set(kv);
      this.notify(event);
      return;
    }
    // Listeners need the deleted object. If the watch does not ask etcd for it, the cache still has it.
    const previous = event.previous ?? this.objects.get(kv.key);
    this.objects.delete(kv.key);
    this.notify(previous === event.previous ? event : { ...event, previous });
  }

  private notify(event: WatchEvent): void {
    for (const listener of this.listeners) listener(event);
  }

  /** Advances the cache's revision, and wakes the reads that waited for it. */
  moveTo(revision: number): void {
    if (revision <= this.revision) return;
    this.revision = revision;
    if (this.waiting.length === 0) return;
    const ready = this.waiting.filter((each) => each.revision <= revision);
    this.waiting = this.waiting.filter((each) => each.revision > revision);
    for (const { done } of ready) done(true);
  }

  /** Waits until the cache has seen `revision`. @returns false if that takes longer than `timeoutUs` */
  awaitRevision(revision: number, simulator: Simulator, timeoutUs: number): Process<boolean> {
    return wait<boolean>((done) => {
      const timer = simulator.startTimer(timeoutUs, () => end(false), undefined);
      const end = (isFresh: boolean): void => {
        simulator.cancel(timer);
        this.waiting = this.waiting.filter((each) => each.done !== end);
        done(isFresh);
      };
      this.waiting.push({ revision, done: end });
    });
  }

  listen(listener: (event: WatchEvent) => void): void {
    this.listeners.push(listener);
  }
}

/**
 * Time between two requests for progress, and how long a list waits for the cache.
 * Source: cacher/progress (progressRequestPeriod), watch_cache.go (blockTimeout).
 */
const PROGRESS_PERIOD_US = 100_000;
const BLOCK_TIMEOUT_US = 3_000_000;
/**
 * Go's timers fire up to a millisecond late. So the requests for progress drift against lists that come every 100 ms, and these
 * wait half a period on average.
 */
const TIMER_LATE_US = 500;

/** Requests progress notifications for one cache's watch, but only while a read waits for the cache. */
export class ProgressRequester {
  private readonly simulator: Simulator;
  private readonly client: EtcdClient;
  private readonly cache: ResourceCache;
  private waitingLists = 0;
  private isAsking = false;
  private nextRequestUs = 0;

  constructor(simulator: Simulator, client: EtcdClient, cache: ResourceCache) {
    this.simulator = simulator;
    this.client = client;
    this.cache = cache;
  }

  /** Waits until the cache has seen `revision`. @returns false if that takes too long */
  *await(revision: number): Process<boolean> {
    if (this.cache.revision >= revision) return true;
    this.waitingLists++;
    if (!this.isAsking) spawn(this.keepAsking());
    const isFresh = yield* this.cache.awaitRevision(revision, this.simulator, BLOCK_TIMEOUT_US);
    this.waitingLists--;
    return isFresh;
  }

  private *keepAsking(): Process {
    const { simulator } = this;
    this.isAsking = true;
    if (this.nextRequestUs > simulator.nowUs) yield* sleep(simulator, this.nextRequestUs - simulator.nowUs);
    while (this.waitingLists > 0) {
      this.client.requestProgress();
      this.nextRequestUs = simulator.nowUs + PROGRESS_PERIOD_US + TIMER_LATE_US;
      yield* sleep(simulator, PROGRESS_PERIOD_US + TIMER_LATE_US);
    }
    this.isAsking = false;
  }
}
