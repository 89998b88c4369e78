/*
 * The network of a run of Raft alone, once the run's random faults have ended (healing.ts). It delivers every new message in the order
 * in which it was sent, unless the caller asks for a loss. Messages from before that moment stay lost.
 *
 * A *generation* is all the messages that the delivery of the previous generation has caused.
 */

import type { CoreCluster, Envelope } from './cluster.ts';
import { LivelockDetector } from './livelock.ts';
import type { CoreNode } from './node.ts';

export interface DeliveryOptions {
  readonly isLost?: (envelope: Envelope) => boolean;
  /** Called before each generation. The messages that it causes join that generation. */
  readonly beforeGeneration?: () => void;
}

export class HealedNetwork {
  private readonly cluster: CoreCluster;
  private readonly downIds: readonly number[];
  private nextToDeliver: number;

  /** @param down the members that receive nothing */
  constructor(cluster: CoreCluster, down: readonly CoreNode[]) {
    this.cluster = cluster;
    this.downIds = down.map(({ id }) => id);
    this.nextToDeliver = cluster.sent.length;
  }

  /**
   * Delivers messages until no member sends any more.
   *
   * @throws ViolationError if the members would never stop
   */
  deliverAll({ isLost, beforeGeneration }: DeliveryOptions = {}): void {
    const { cluster } = this;
    const detector = new LivelockDetector(cluster.names);
    while (this.nextToDeliver < cluster.sent.length) {
      beforeGeneration?.();
      const generation = cluster.sent.slice(this.nextToDeliver);
      this.nextToDeliver += generation.length;
      const livelock = detector.observe(generation);
      if (livelock !== undefined) throw cluster.violation('No Livelock', undefined, livelock);
      for (const envelope of generation) {
        if (!this.downIds.includes(envelope.message.to) && !isLost?.(envelope)) cluster.deliver(envelope);
      }
    }
  }
}
