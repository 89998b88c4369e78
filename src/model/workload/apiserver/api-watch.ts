import { exp, type Process, type Simulator, type Stream } from '../../../engine/index.ts';
import type { Apiserver } from './apiserver.ts';
import type { ResourceCache } from './resource-cache.ts';

/** Learns when an apiserver closes or refuses a client's watch, or has served the list before one. */
export type WatchObserver = (what: 'closed' | 'refused' | 'listed') => void;

/** How a client reaches the API. */
export interface ApiRoute {
  /** The apiserver that gets the next call or watch. */
  readonly apiserver: () => Apiserver;
  /** Whether a load balancer has refused the connection that `apiserver` has just asked for; default: never. */
  readonly isRefused?: () => boolean;
  /** Whether a partition lies between the client and this apiserver; default: never. */
  readonly isCutOff?: (apiserver: Apiserver) => boolean;
}

interface ApiWatchParts extends ApiRoute {
  readonly simulator: Simulator;
  readonly resource: string;
  readonly record: WatchObserver;
  /** Whether its client still runs. */
  readonly isOn: () => boolean;
  /** Called whenever the watch has opened, so that the client can catch up with the apiserver's cache. */
  readonly opened?: (apiserver: Apiserver) => void;
  /** The size of the list that the client needs if it cannot resume. It needs none if this is missing or returns undefined. */
  readonly listBytes?: (apiserver: Apiserver) => number | undefined;
  /** The pause before every new attempt; default: client-go's back-off. */
  readonly pauseUs?: number;
}

/**
 * Exponential back-off; jitter makes each pause up to twice as long. Source: client-go/tools/cache/reflector.go
 * (backoffManager).
 */
const BACKOFF = { firstUs: 800_000, maxUs: 30_000_000, resetUs: 120_000_000 } as const;
/** How often client-go repeats a request whose response has Retry-After. Source: client-go/rest/request.go. */
export const MAX_RETRIES = 10;

/**
 * The Retry-After of a cache that has been unready for t seconds: floor(min(30, e^(0.06 t))) seconds. Source:
 * apiserver/pkg/storage/cacher/util.go.
 */
export function retryAfterUs(unreadyUs: number): number {
  return 1e6 * Math.floor(Math.min(30, exp((0.06 * Math.min(unreadyUs, 60e6)) / 1e6)));
}

/**
 * A client's watch at an apiserver's watch cache. It ends with the apiserver, and when the cache is reinitialized. The client
 * then watches again, and backs off while it is refused. If the cache no longer has its last revision, it lists again first. The
 * cache serves that list without asking etcd.
 *
 * Source: client-go/tools/cache/reflector.go; apiserver/pkg/storage/cacher/cacher.go (startCaching, Watch).
 *
 * Model: an informer's list costs only the API server's CPU time, and does not queue in API Priority and Fairness. A kubelet lists
 * only its pods. Real kubelets also list Services and other resources, so a large real cluster recovers later.
 */
export class ApiWatch {
  /** The apiserver at which the watch is open; undefined while it is closed. */
  at: Apiserver | undefined = undefined;
  private readonly parts: ApiWatchParts;
  /** The last revision that the client has seen; undefined: it has to list first. */
  private revision: number | undefined = undefined;
  /** Incremented to cancel the attempts that are scheduled. */
  private generation = 0;
  private retries = 0;
  private backoffUs = 0;
  private lastBackoffAtUs = Number.NEGATIVE_INFINITY;

  constructor(parts: ApiWatchParts) {
    this.parts = parts;
  }

  /** Opens the watch, after closing it if it is already open. */
  open(): void {
    this.stop();
    this.attempt(this.generation);
  }

  stop(): void {
    this.generation++;
    if (this.at === undefined) return;
    const cache = this.cacheAt(this.at);
    cache.watchers.delete(this.onClosed);
    this.revision = cache.revision;
    this.at = undefined;
  }

  private readonly onClosed = (): void => {
    const { simulator, record, isOn, pauseUs = 0 } = this.parts;
    this.stop();
    if (!isOn()) return;
    record('closed');
    simulator.schedule(pauseUs, this.attempt, this.generation);
  };

  private readonly attempt = (generation: number): void => {
    if (!this.isWanted(generation)) return;
    const apiserver = this.parts.apiserver();
    const cache = this.cacheAt(apiserver);
    const needsList = this.revision === undefined && !apiserver.isBeingResumed;
    const bytes = needsList && cache.isReady && this.reaches(apiserver) ? this.parts.listBytes?.(apiserver) : undefined;
    if (bytes === undefined) {
      this.watchAt(apiserver);
      return;
    }
    const { revision } = cache;
    apiserver.accept(serveList(apiserver, bytes), (isServed) => {
      if (!this.isWanted(generation)) return;
      if (isServed) {
        this.revision = revision;
        this.parts.record('listed');
      }
      this.watchAt(apiserver);
    });
  };

  private isWanted(generation: number): boolean {
    return generation === this.generation && this.parts.isOn();
  }

  private reaches(apiserver: Apiserver): boolean {
    return apiserver.accepts && !this.parts.isRefused?.() && !this.parts.isCutOff?.(apiserver);
  }

  /** Opens the watch, or schedules another attempt if it is refused. */
  private watchAt(apiserver: Apiserver): void {
    const { simulator, record, opened, pauseUs } = this.parts;
    const cache = this.cacheAt(apiserver);
    const isConnected = this.reaches(apiserver);
    // The watch succeeds if it begins now, or resumes from a revision that is not older than the cache's last list.
    if (isConnected && cache.isReady && (this.revision ?? cache.listedRevision) >= cache.listedRevision) {
      this.at = apiserver;
      this.retries = 0;
      cache.watchers.add(this.onClosed);
      opened?.(apiserver);
      return;
    }
    record('refused');
    // 410 Gone: the cache has no events from before its last list.
    if (isConnected && cache.isReady) this.revision = undefined;
    const isAskedToWait = isConnected && !cache.isReady;
    simulator.schedule(
      pauseUs ?? (isAskedToWait ? this.unreadyCachePauseUs(apiserver) : this.backOff()),
      this.attempt,
      this.generation,
    );
  }

  private unreadyCachePauseUs(apiserver: Apiserver): number {
    // Older releases hold the request until the cache is ready.
    if (!apiserver.release.rejectsWhileUnready) return retryAfterUs(0);
    if (this.retries++ < MAX_RETRIES) return retryAfterUs(apiserver.nowUs - this.cacheAt(apiserver).unreadySinceUs);
    this.retries = 0;
    return this.backOff();
  }

  private backOff(): number {
    const { simulator } = this.parts;
    const isReset = simulator.nowUs - this.lastBackoffAtUs > BACKOFF.resetUs;
    this.lastBackoffAtUs = simulator.nowUs;
    this.backoffUs = isReset ? BACKOFF.firstUs : Math.min(2 * this.backoffUs, BACKOFF.maxUs);
    const jitter: Stream = simulator.streams.stream('workload/kubernetes/watch-backoff');
    return Math.round(this.backoffUs * (1 + jitter.uniform()));
  }

  private cacheAt(apiserver: Apiserver): ResourceCache {
    return apiserver.cache(this.parts.resource);
  }
}

function* serveList(apiserver: Apiserver, bytes: number): Process<true> {
  yield* apiserver.serve();
  yield* apiserver.workOnObjects('encode', bytes);
  yield* apiserver.serve();
  return true;
}
