/*
 * Who can reach which API server while zones are *isolated*: cut off from everyone else, in both directions. The load balancer and
 * the users are outside every zone. A connection across the cut is silent, like one to a machine without power.
 */

import type { ZoneContents } from '../workload.ts';

export class IsolatedZones {
  /** One entry per fault, so a zone may be listed twice. */
  private readonly zones: ZoneContents[] = [];
  private readonly listeners: (() => void)[] = [];

  /** Calls `listener` whenever an isolation has begun or ended. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** @returns a function that ends this isolation */
  isolate(zone: ZoneContents): () => void {
    this.zones.push(zone);
    this.changed();
    return () => {
      this.zones.splice(this.zones.indexOf(zone), 1);
      this.changed();
    };
  }

  /** Whether the load balancer and the users cannot reach this API server. */
  readonly hidesApiserver = ({ index }: { readonly index: number }): boolean =>
    this.zones.some(({ apiservers }) => apiservers.includes(index));

  /** Whether a node cannot reach an API server. The way through a load balancer leaves the node's zone, even if both are in it. */
  separates(node: number, { index }: { readonly index: number }, isBalanced: boolean): boolean {
    return this.zones.some(({ apiservers, nodes }) => {
      const [hasNode, hasApiserver] = [nodes.shares.includes(node % nodes.of), apiservers.includes(index)];
      return isBalanced ? hasNode || hasApiserver : hasNode !== hasApiserver;
    });
  }

  private changed(): void {
    for (const listener of this.listeners) listener();
  }
}
