/*
 * The load balancer in front of the API servers, with its health checks.
 *
 * Its retries match neither of HAProxy 2.6's usual configurations in full. At ten calls per second, a restart fails no simulated call,
 * 13 with HAProxy's defaults, and none with `option redispatch`. A power loss fails 34 to 39 simulated calls, 33 with the defaults,
 * and none with that option, although 34 then take 5 s.
 */

import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.ts';
import type { Apiserver } from '../apiserver/apiserver.ts';
import { Signal } from '../signal.ts';
import type { ApiserverPool } from './apiserver-pool.ts';
import type { IsolatedZones } from './isolated-zones.ts';
import type { ApiserverRecord } from './records/apiserver-record.ts';

/** Consecutive failed checks that take an apiserver out (`fall`), and passed ones that restore it. Source: HAProxy's defaults. */
const CHECKS = { fall: 3, rise: 2 } as const;

interface LoadBalancerParts {
  readonly simulator: Simulator;
  readonly pool: ApiserverPool;
  readonly record: ApiserverRecord;
  readonly isolatedZones: IsolatedZones;
  /** From the end of one check of /readyz to the next, and also a check's timeout; undefined: there is no load balancer. */
  readonly checkIntervalUs: number | undefined;
}

/**
 * Chooses the apiserver for a new connection: round robin among those that are ready. If none is, the connection fails.
 * Connections that exist stay where they are.
 *
 * Model: every user call opens a new connection through the load balancer, as kubectl does. A client that keeps its connection
 * open, such as a Kubernetes operator, stays with an unready API server until that server is restarted. Set `users.apiserver` to
 * simulate such a client.
 *
 * Model: the load balancer tries another API server after a refused connection, as HAProxy does with `option redispatch`, but not after
 * a connection timeout, as with HAProxy's defaults. With the defaults, a restart fails more calls. With that option, a power loss fails none.
 *
 * Model: the load balancer never closes existing connections, as with HAProxy's defaults. One that closes them when a health check
 * fails moves the kubelets away from an API server that has lost etcd, so their nodes would stay Ready.
 */
export class LoadBalancer {
  private readonly parts: LoadBalancerParts;
  /** Numbers of the apiservers that get no new connections. */
  private readonly outOfRotation = new Set<number>();

  constructor(parts: LoadBalancerParts) {
    this.parts = parts;
  }

  /** Whether a load balancer is configured, and has more than one apiserver to choose from. */
  get exists(): boolean {
    return this.parts.checkIntervalUs !== undefined && this.parts.pool.apiservers.length > 1;
  }

  isInRotation(index: number): boolean {
    return !this.outOfRotation.has(index);
  }

  start(): void {
    if (this.exists) for (const { index } of this.parts.pool.apiservers) spawn(this.keepChecking(index));
  }

  /** Whether a new connection fails, because there is no apiserver to send it to. */
  readonly refusesConnections = (): boolean => this.exists && !this.parts.pool.apiservers.some(this.isCandidate);

  /** @returns a function that gives the apiserver for each new connection of one caller; any, if the connection is refused */
  rotation(): () => Apiserver {
    const { apiservers } = this.parts.pool;
    let turn = -1;
    return () => {
      const candidates = this.exists && !this.refusesConnections() ? apiservers.filter(this.isCandidate) : apiservers;
      return candidates[++turn % candidates.length]!;
    };
  }

  /** Apiservers that refuse connections are skipped at once. A *silent* apiserver, which has lost power, does not refuse them. */
  private readonly isCandidate = ({ index, accepts, isSilent }: Apiserver): boolean =>
    this.isInRotation(index) && (accepts || isSilent);

  private *keepChecking(index: number): Process {
    const { simulator, pool, record } = this.parts;
    const intervalUs = this.parts.checkIntervalUs!;
    yield* sleep(simulator, simulator.streams.stream(`workload/kubernetes/load-balancer/${index}`).below(intervalUs));
    /** Checks in a row whose result differs from the present state. */
    let streak = 0;
    for (;;) {
      const isReady = yield* this.check(pool.apiservers[index]!);
      streak = isReady !== this.isInRotation(index) ? streak + 1 : 0;
      if (streak === (isReady ? CHECKS.rise : CHECKS.fall)) {
        streak = 0;
        if (isReady) this.outOfRotation.delete(index);
        else this.outOfRotation.add(index);
        record.readinessChanged(index, isReady);
      }
      yield* sleep(simulator, intervalUs);
    }
  }

  /** A check fails if it has no response after one interval. Source: HAProxy's manual (`inter`, without `timeout check`). */
  private *check(apiserver: Apiserver): Process<boolean> {
    const { simulator, checkIntervalUs, isolatedZones } = this.parts;
    const ended = new Signal();
    let isReady = false;
    apiserver.accept(apiserver.health.readyz(), (reachesEtcd) => {
      isReady = reachesEtcd === true && apiserver.ready.fired;
      if (!apiserver.isSilent && !isolatedZones.hidesApiserver(apiserver)) ended.fire();
    });
    return (yield* ended.waitAtMost(simulator, checkIntervalUs!)) && isReady;
  }
}
