import type { Process, Simulator } from '../../../engine/index.ts';
import { Signal } from '../signal.ts';
import { EVENT_TTL_SEC, TIMERS_US } from './timing.ts';

const MAX_EVENTS = 1000;

interface EventLease {
  readonly granted: Signal;
  readonly startUs: number;
  id: number;
  /** How many events are attached to the lease. */
  events: number;
}

/**
 * The etcd leases that make Kubernetes events expire. The events of one minute share a lease, up to `MAX_EVENTS`.
 *
 * Source: apiserver/pkg/storage/etcd3/lease_manager.go.
 */
export class EventLeases {
  private readonly simulator: Simulator;
  private readonly grant: (client: string, ttlSec: number) => Process<number>;
  /** Each version of the events' API has a client and leases of its own. */
  private readonly leases = new Map<string, EventLease>();

  /** @param grant has etcd grant a lease, and returns its id */
  constructor(simulator: Simulator, grant: (client: string, ttlSec: number) => Process<number>) {
    this.simulator = simulator;
    this.grant = grant;
  }

  /** @returns the lease of the next event */
  *next(client: string): Process<number> {
    const { nowUs } = this.simulator;
    const last = this.leases.get(client);
    if (last !== undefined && nowUs - last.startUs <= TIMERS_US.eventLease && last.events < MAX_EVENTS) {
      last.events++;
      yield* last.granted.wait();
      return last.id;
    }
    const lease: EventLease = { granted: new Signal(), id: 0, startUs: nowUs, events: 1 };
    this.leases.set(client, lease);
    lease.id = yield* this.grant(client, EVENT_TTL_SEC);
    lease.granted.fire();
    return lease.id;
  }
}
