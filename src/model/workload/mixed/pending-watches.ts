/*
 * Tracks the *pending* watches of the `mixed` workload: those that a client has asked for, and that etcd has not created yet.
 *
 * A client creates its watches one per round trip, so 500 watches at an RTT of 20 ms take 10 s. The watches that begin at 0 s
 * are therefore opened before the load, which waits for them.
 */

import type { Simulator } from '../../../engine/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { SET_UP_LIMIT_US } from '../../client/set-up-watch.ts';

/** A multiple of the usual heartbeat intervals, so that runs with different balancers still begin at the same phase. */
const CHECK_INTERVAL_US = 1_000_000;
/** How long the load waits at most, even while watches are still being created. */
const WAIT_LIMIT_US = 300_000_000;

export class PendingWatches {
  private readonly simulator: Simulator;
  private count = 0;
  /** When each client last got a watch created. */
  private readonly createdUs = new Map<EtcdClient, number>();
  private onNoneLeft: (() => void) | undefined = undefined;

  constructor(simulator: Simulator) {
    this.simulator = simulator;
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  add(): void {
    this.count++;
  }

  /** etcd has created a watch of this client. Without a client, a watch was closed before it was created. */
  remove(client?: EtcdClient): void {
    if (client !== undefined) this.createdUs.set(client, this.simulator.nowUs);
    if (--this.count > 0) return;
    this.onNoneLeft?.();
    this.onNoneLeft = undefined;
  }

  /** When the client last got a watch created, µs; 0 if it never did. */
  lastProgressUs(client: EtcdClient): number {
    return this.createdUs.get(client) ?? 0;
  }

  /** Calls `listener` when the last pending watch is created or closed. */
  whenNoneLeft(listener: () => void): void {
    this.onNoneLeft = listener;
  }

  /** Calls `next` once no watch is pending. It gives up if none is created for `SET_UP_LIMIT_US`, or after `WAIT_LIMIT_US`. */
  waitForAll(next: () => void): void {
    const { simulator } = this;
    const startUs = simulator.nowUs;
    const check = (): void => {
      const progressUs = Math.max(startUs, ...this.createdUs.values());
      const deadlineUs = Math.min(progressUs + SET_UP_LIMIT_US, startUs + WAIT_LIMIT_US);
      if (this.isEmpty || simulator.nowUs >= deadlineUs) next();
      else simulator.schedule(CHECK_INTERVAL_US, check, undefined);
    };
    check();
  }
}
