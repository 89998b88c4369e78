import type { WatchObserver } from '../../apiserver/api-watch.ts';
import { Stopwatch } from '../../stopwatch.ts';
import type { WorkloadEnv } from '../../workload.ts';

/** Number of watch retries at one API server, within a burst, that counts as a storm. */
const STORM_RETRIES = 1000;
/** A *burst* is a series of watch failures at one apiserver. A longer gap than this starts a new burst. */
const BURST_PAUSE_US = 10_000_000;

const NOTES = {
  retried: 'retries its watches of etcd without back-off: a retry storm',
  reinitialized: 'reinitializes its watch caches, and closes their watches',
} as const;

const TAKEN_OUT = 'is not ready: the load balancer takes it out';

export const apiserverName = (index: number): string => `apiserver${index + 1}`;

/** Metrics and timeline notes about apiserver restarts, readiness and broken watches. Counting starts at `begin`. */
export class ApiserverRecord {
  private readonly env: WorkloadEnv;
  private isCounting = false;
  private readonly counts = {
    apiserver_restarts: 0,
    watch_retries: 0,
    watch_cache_restarts: 0,
    watches_closed: 0,
    informer_lists: 0,
  };
  private readonly bursts = new Map<string, { count: number; lastUs: number }>();
  private readonly unready = new Set<number>();
  private unreadyTime: Stopwatch | undefined = undefined;

  constructor(env: WorkloadEnv) {
    this.env = env;
  }

  begin(): void {
    this.isCounting = true;
    this.unreadyTime = new Stopwatch(this.env, 'apiserver_not_ready_time').runWhile(this.unready.size > 0);
    // The load balancer may have taken apiservers out during the lead-in.
    for (const index of [...this.unready].sort((a, b) => a - b)) this.note(index, TAKEN_OUT);
  }

  readonly clientWatch: WatchObserver = (what) => {
    if (this.isCounting && what === 'closed') this.counts.watches_closed++;
    if (this.isCounting && what === 'listed') this.counts.informer_lists++;
  };

  /** Records that etcd has ended a watch cache's watch `times` times at apiserver `index`. @param next how the cache reacted */
  cacheWatchEnded(index: number, next: keyof typeof NOTES, times: number): void {
    if (!this.isCounting) return;
    const { nowUs } = this.env.simulator;
    this.counts[next === 'retried' ? 'watch_retries' : 'watch_cache_restarts'] += times;
    const key = `${next} ${index}`;
    let burst = this.bursts.get(key);
    if (burst === undefined || nowUs - burst.lastUs > BURST_PAUSE_US) {
      burst = { count: 0, lastUs: nowUs };
      this.bursts.set(key, burst);
    }
    burst.lastUs = nowUs;
    // The timeline gets one note per burst, when its count crosses the threshold.
    const untilThreshold = (next === 'retried' ? STORM_RETRIES : 1) - burst.count;
    burst.count += times;
    if (untilThreshold > 0 && untilThreshold <= times) this.note(index, NOTES[next]);
  }

  /** Records an exit that is not due to a power loss. @param how the timeline's text, which follows the apiserver's name */
  exits(index: number, how: string): void {
    if (this.isCounting) this.counts.apiserver_restarts++;
    this.note(index, how);
  }

  /** The load balancer has taken an apiserver out of rotation, or put it back. */
  readinessChanged(index: number, isReady: boolean): void {
    if (isReady) this.unready.delete(index);
    else this.unready.add(index);
    this.unreadyTime?.runWhile(this.unready.size > 0);
    this.note(index, isReady ? 'is ready again' : TAKEN_OUT);
  }

  report(): void {
    for (const [metric, count] of Object.entries(this.counts)) this.env.report(metric, 'count', count);
  }

  private note(index: number, text: string): void {
    if (this.isCounting) this.env.note(`${apiserverName(index)} ${text}`);
  }
}
