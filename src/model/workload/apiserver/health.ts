import { type Process, type Simulator, sleep } from '../../../engine/index.ts';
import type { Outcome, Request } from '../../api/index.ts';
import { onPath } from '../critical-path.ts';
import type { Release } from './release.ts';
import type { Tally } from './tally.ts';
import { TIMERS_US } from './timing.ts';

/** Source: apiserver/pkg/storage/storagebackend/config.go (DefaultHealthcheckTimeout, DefaultReadinessTimeout). */
const TIMEOUT_US = 2_000_000;
const READ: Request = { kind: 'range', key: '/registry/health' };

interface HealthParts {
  readonly simulator: Simulator;
  readonly release: Release;
  /** Sends a request once. */
  readonly send: (client: string, request: Request, timeoutUs: number) => Process<Outcome>;
  /** Counts the reads of `healthz`, `awaitLive` and `awaitReady`. */
  readonly tally: Tally;
}

/**
 * An apiserver's checks of etcd. Each is a linearizable read through a client of its own; /livez runs only the
 * first check, and /readyz runs all. Checks are named after their clients (`release.healthClients`).
 *
 * Source: apiserver/pkg/server/options/etcd.go, apiserver/pkg/storage/storagebackend/factory/etcd3.go (newETCD3Check).
 */
export class Health {
  private readonly parts: HealthParts;
  /** When each check last asked etcd, µs. */
  private readonly askedUs = new Map<string, number>();
  /** The checks whose last read failed. */
  private readonly failing = new Set<string>();

  constructor(parts: HealthParts) {
    this.parts = parts;
  }

  livez(): Process<boolean> {
    return this.check(this.parts.release.healthClients[0]!);
  }

  /** The part of /healthz that concerns etcd, when a controller manager asks. */
  healthz(): Process<boolean> {
    return this.check(this.parts.release.healthClients[0]!, this.parts.tally);
  }

  /** The checks run one after another, also after one has failed. */
  *readyz(): Process<boolean> {
    let isReady = true;
    for (const client of this.parts.release.healthClients) isReady = (yield* this.check(client)) && isReady;
    return isReady;
  }

  /** Polls /livez until it succeeds. */
  *awaitLive(client = this.parts.release.healthClients[0]!): Process {
    const { simulator, tally } = this.parts;
    while (!(yield* this.check(client, tally))) yield* onPath('back-off', sleep(simulator, TIMERS_US.readinessPoll));
  }

  /** Polls /readyz until it succeeds. */
  *awaitReady(): Process {
    for (const client of this.parts.release.healthClients) yield* this.awaitLive(client);
  }

  /** Reads from etcd, or repeats the previous result if the check's last read was too recent. */
  private *check(client: string, tally?: Tally): Process<boolean> {
    if (!this.tryPassRateLimit(client)) return !this.failing.has(client);
    if (tally) tally.health++;
    const isHealthy = (yield* this.parts.send(client, READ, TIMEOUT_US)).kind !== 'error';
    if (isHealthy) this.failing.delete(client);
    else this.failing.add(client);
    return isHealthy;
  }

  private tryPassRateLimit(client: string): boolean {
    const { simulator, release } = this.parts;
    if (simulator.nowUs - (this.askedUs.get(client) ?? Number.NEGATIVE_INFINITY) < release.minHealthCheckIntervalUs)
      return false;
    this.askedUs.set(client, simulator.nowUs);
    return true;
  }
}
