/*
 * Lets a workload call real etcd through Go's clientv3. The *driver* is a child process, built from driver/, that holds the
 * clients.
 *
 * The protocol is JSON lines. Each *order* on stdin has an id, which the *events* on stdout repeat: `{"kind":"call","id":7,...}`
 * gets `{"kind":"answered","id":7,"reply":...}`. A client is known by the id of its `dial` order. Workloads run on the
 * simulator's event loop, so their handlers are called through `simulator.resume`.
 */

import type { ChildProcess } from 'node:child_process';
import {
  CLIENT_ERRORS,
  type ErrorResponse,
  ETCD_ERRORS,
  type Outcome,
  type Request,
} from '../../../model/api/index.ts';
import type { ClientConfig, EtcdClient } from '../../../model/client/index.ts';
import { TrialFailed, type WallClockSimulator } from './clock.ts';
import type { RealCluster } from './etcd-cluster.ts';
import { eventOf, outcomeOf, type Reply } from './etcd-grpc.ts';

/** The version of the protocol. driver/main.go has the same number. */
export const DRIVER_PROTOCOL = 1;

type DriverEvent =
  | { readonly kind: 'ready' | 'sent' | 'lost' }
  | { readonly kind: 'answered' | 'compacted'; readonly reply: Reply }
  | { readonly kind: 'failed'; readonly reply: ErrorResponse };

/** A client of real members. */
export interface RealClient extends Pick<EtcdClient, 'watch' | 'keepAlive'> {
  /** Resolves when the client is connected. */
  readonly dialled: Promise<unknown>;
  /** @param timeoutUs 0: none */
  call(request: Request, timeoutUs: number): Promise<Outcome>;
}

/** The driver's process. Balancing, retries, keep-alives and resuming watches are all left to clientv3. */
export class GoDriver {
  private readonly process: ChildProcess;
  private readonly cluster: RealCluster;
  private readonly simulator: WallClockSimulator;
  private readonly listeners = new Map<number, (event: DriverEvent) => void>();
  private orders = 0;

  constructor(path: string, cluster: RealCluster, simulator: WallClockSimulator) {
    const { processes } = cluster.parts;
    this.cluster = cluster;
    this.simulator = simulator;
    let lastLine = 'killed';
    this.process = processes.start('driver', [path], {
      onLine(line) {
        lastLine = line;
      },
      onOutput: (line) => {
        const event: DriverEvent & { readonly id: number } = JSON.parse(line);
        this.listeners.get(event.id)?.(event);
      },
    });
    // This error is left uncaught on purpose: trial-process.ts reports it to the parent process.
    this.process.once('close', () => {
      if (!processes.isStopped) throw new TrialFailed(`the driver has ended: ${lastLine}`);
    });
  }

  /** @param endpoints `host:port` */
  newClient(endpoints: readonly string[], config: ClientConfig): RealClient {
    const { keepaliveTimeUs, keepaliveTimeoutUs } = config;
    // With one endpoint there is nothing to choose. Without a balancer, the client has clientv3's own round robin.
    const balancer = endpoints.length > 1 && config.balancer.name !== 'round-robin' ? config.balancer.name : undefined;
    let client = 0;
    const dialled = new Promise((up) => {
      client = this.order({ kind: 'dial', endpoints, balancer, keepaliveTimeUs, keepaliveTimeoutUs }, up);
    });
    return {
      dialled,
      call: (request, timeoutUs) => this.call(client, request, timeoutUs),
      watch: (...parameters) => this.watch(client, ...parameters),
      keepAlive: (...parameters) => this.keepAlive(client, ...parameters),
    };
  }

  private call(client: number, request: Request, timeoutUs: number): Promise<Outcome> {
    return new Promise((done) => {
      const id = this.order({ kind: 'call', client, request, timeoutUs }, (event) => {
        this.listeners.delete(id);
        if (event.kind === 'failed') done(event.reply);
        else if (event.kind === 'answered') done(outcomeOf(request, event.reply, this.cluster.names));
      });
    });
  }

  private watch(client: number, ...[watch, handlers]: Parameters<EtcdClient['watch']>) {
    let isCancelled = false;
    const onEvent = (event: DriverEvent): void => {
      if (isCancelled) return;
      if (event.kind === 'compacted') handlers.canceled?.(Number(event.reply.compactRevision));
      if (event.kind === 'failed')
        handlers[event.reply.text === ETCD_ERRORS.noLeader.text ? 'leaderLost' : 'refused']?.();
      if (event.kind !== 'answered') return;
      const { created, events, header } = event.reply;
      if (events.length > 0) handlers.events(events.map(eventOf), Number(header.revision));
      else handlers[created ? 'created' : 'progress']?.(Number(header.revision));
    };
    const id = this.order({ kind: 'watch', client, watch }, (event) => this.simulator.resume(() => onEvent(event)));
    return {
      cancel: (): void => {
        isCancelled = true;
        this.write({ kind: 'cancel', id });
      },
    };
  }

  /**
   * Keeps a lease alive. The driver reports each renewal as `sent` and then `answered`, and reports `lost` if clientv3 gives up.
   */
  private keepAlive(client: number, ...[leaseId, handlers]: Parameters<EtcdClient['keepAlive']>) {
    // Records the outcome of the renewal in flight.
    let endRenewal: ((outcome: Outcome) => void) | undefined;
    let isOver = false;
    const onEvent = (event: DriverEvent): void => {
      if (event.kind !== 'answered' && !isOver) endRenewal ??= handlers.renewing().done;
      if (event.kind === 'sent') return;
      const outcome =
        event.kind === 'answered'
          ? outcomeOf({ kind: 'lease-keep-alive', leaseId }, event.reply, this.cluster.names)
          : CLIENT_ERRORS.deadlineExceeded;
      endRenewal?.(outcome);
      endRenewal = undefined;
      if (isOver || (outcome.kind === 'lease' && outcome.ttlSec > 0)) return;
      isOver = true;
      handlers.lost();
    };
    const id = this.order({ kind: 'keep-alive', client, leaseId }, (event) =>
      this.simulator.resume(() => onEvent(event)),
    );
    return {
      cancel: (): void => {
        isOver = true;
        this.write({ kind: 'cancel', id });
      },
    };
  }

  /** @returns the order's id */
  private order(order: object, listener: (event: DriverEvent) => void): number {
    const id = ++this.orders;
    this.listeners.set(id, listener);
    this.write({ ...order, id });
    return id;
  }

  private write(order: object): void {
    this.process.stdin!.write(`${JSON.stringify(order)}\n`);
  }
}
