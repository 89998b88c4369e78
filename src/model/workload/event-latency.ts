import type { BalancerChoice } from '../../engine/index.js';
import { type Outcome, prefixRangeEnd } from '../api/index.js';
import { type DrawnOperation, KEY_PREFIX } from './operation-source.js';
import type { WorkloadEnv } from './workload.js';

interface Watcher {
  readonly name: string;
  readonly balancer: BalancerChoice;
}

interface PendingWrite {
  readonly startUs: number;
  /** How many watchers have not seen the write yet. */
  left: number;
}

/**
 * Watchers of all keys, each with a client of its own, that measure the time from the start of a write to its event.
 *
 * Only writes of values are measured, since the event of a delete does not identify the request.
 */
export class EventLatency {
  private readonly env: WorkloadEnv;
  private readonly watchers: readonly Watcher[];
  private readonly pending = new Map<string, PendingWrite>();
  private whenSeen: (() => void) | undefined = undefined;

  constructor(env: WorkloadEnv, watchers: readonly Watcher[]) {
    this.env = env;
    this.watchers = watchers;
  }

  /** Opens the watchers, and calls `up` when the members have created all watches. */
  open(up: () => void): void {
    const waiting = new Set(this.watchers);
    if (waiting.size === 0) up();
    for (const watcher of this.watchers) {
      const { name, balancer } = watcher;
      const client = this.env.programs[0]!.newClient(`watcher/${name}`, balancer);
      client.dial(() =>
        client.watch(
          { key: KEY_PREFIX, rangeEnd: prefixRangeEnd(KEY_PREFIX) },
          {
            created: () => {
              // Resumed watches are created again, which does not count.
              if (waiting.delete(watcher) && waiting.size === 0) up();
            },
            events: (events) => {
              for (const { kv } of events) this.seen(name, kv.value.text);
            },
          },
        ),
      );
    }
  }

  started({ text }: DrawnOperation): void {
    if (text === '' || this.watchers.length === 0) return;
    this.pending.set(text, { startUs: this.env.simulator.nowUs, left: this.watchers.length });
  }

  /** Stops waiting for the event of an operation that may have written nothing. */
  ended({ text }: DrawnOperation, outcome: Outcome): void {
    const wrote = outcome.kind === 'put' || (outcome.kind === 'txn' && outcome.succeeded);
    if (!wrote) this.pending.delete(text);
  }

  /** Calls `seen` once: when every watcher has seen every successful write, or after `patienceUs`. */
  whenAllSeen(patienceUs: number, seen: () => void): void {
    this.whenSeen = () => {
      this.whenSeen = undefined;
      seen();
    };
    if (this.pending.size === 0) this.whenSeen();
    else this.env.simulator.schedule(patienceUs, () => this.whenSeen?.(), undefined);
  }

  private seen(watcher: string, text: string): void {
    const write = this.pending.get(text);
    if (write === undefined) return;
    const { nowUs } = this.env.simulator;
    this.env.observe(`watch_event_latency_${watcher}`, 'ms', (nowUs - write.startUs) / 1000);
    if (--write.left > 0) return;
    this.pending.delete(text);
    if (this.pending.size === 0) this.whenSeen?.();
  }
}
