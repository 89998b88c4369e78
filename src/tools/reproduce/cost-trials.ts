/*
 * Simulates one trial of the table of costs, as driver/cpu-trial runs it on real members: one kind of work at a time, on a new
 * cluster. measurements/costs/README.md explains the kinds of work.
 */

import { invariant } from '../../engine/index.ts';
import { prefixRangeEnd, type Request } from '../../model/api/index.ts';
import type { EtcdClient } from '../../model/client/index.ts';
import { Cluster } from '../../run/cluster.ts';
import { settle } from '../../run/settle.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { RunMetrics } from './runs.ts';

/** The first columns of the table. */
export interface Work {
  readonly operation: 'put' | 'txn' | 'get' | 'serializable-get' | 'list' | 'watch' | 'resume' | 'renew' | 'renew-once';
  readonly to: 'leader' | 'follower';
  readonly tls: 'off' | 'on';
  readonly valueBytes: number;
  readonly keys: number;
  readonly callers: number;
  readonly connections: number;
  readonly writesPerSec: number;
  readonly previousValues: 'no' | 'yes';
}

const ALL_KEYS = { key: '/k/', rangeEnd: prefixRangeEnd('/k/') };
const QUIET_KEY = 'quiet';
const WARM_UP_US = 200_000;
/** With this TTL, clientv3 renews once a second. */
const TTL_SEC = 2;

/** The CPU time that one operation adds to that of an idle `leader`, and of the `follower` that the work can address, µs. */
export function cpuPerOperation(scenario: ResolvedScenario, work: Work): RunMetrics {
  const trial = new Trial(scenario, work);
  const lengthUs = { watch: 1e6, resume: 1e6, renew: 1e6 }[work.operation as string] ?? 300_000;
  const idleUs = trial.cpuDuring(lengthUs);
  trial.start();
  trial.cpuDuring(WARM_UP_US);
  const countBefore = trial.count;
  const busyUs = trial.cpuDuring(lengthUs);
  const count = trial.count - countBefore;
  // The other follower does not serve the watchers, so its time is that of the writes alone.
  const followerBaseUs = work.operation === 'watch' ? busyUs[2]! : idleUs[1]!;
  return { leader: (busyUs[0]! - idleUs[0]!) / count, follower: (busyUs[1]! - followerBaseUs) / count };
}

class Trial {
  /** The calls, events or renewals that have succeeded. */
  count = 0;
  private readonly cluster: Cluster;
  private readonly work: Work;
  private readonly clients: readonly EtcdClient[];

  constructor(scenario: ResolvedScenario, work: Work) {
    this.cluster = new Cluster(scenario, `${scenario.seed}/costs`);
    this.work = work;
    settle(this.cluster, 'm1');
    this.clients = Array.from({ length: work.connections }, (_, n) => this.newClient(`client${n}`, work.to));
  }

  /** Runs the cluster, and returns the CPU time that each member has used meanwhile. */
  cpuDuring(lengthUs: number): readonly number[] {
    const { simulator, members } = this.cluster;
    const before = members.map(({ cpuBusyUs }) => cpuBusyUs);
    simulator.run(simulator.nowUs + lengthUs);
    return members.map(({ cpuBusyUs }, i) => cpuBusyUs - before[i]!);
  }

  /** Connects the clients, writes the keys and grants the leases that the work needs, and starts its callers. */
  start(): void {
    const { operation, keys, callers } = this.work;
    this.prepare(1, () => ({ ...this.put(0), key: QUIET_KEY }));
    this.prepare(this.clients.length, () => ({ kind: 'status' }));
    this.prepare(keys, (n) => this.put(n));
    const ttlSec = operation === 'renew' ? TTL_SEC : 600;
    if (operation.startsWith('renew')) this.prepare(callers, (n) => ({ kind: 'lease-grant', leaseId: n + 1, ttlSec }));
    for (let caller = 0; caller < callers; caller++) this.startCaller(caller);
    if (operation === 'watch') this.keepWriting(this.newClient('writer', 'leader'), 0);
  }

  private newClient(name: string, to: Work['to']): EtcdClient {
    return this.cluster.programs[0]!.newClient(name, { name: 'fixed', options: { to: to === 'leader' ? 'm1' : 'm2' } });
  }

  /** Sends requests, 50 at a time, and returns when all have their responses. */
  private prepare(count: number, requestOf: (n: number) => Request): void {
    let left = count;
    const send = (n: number): void =>
      this.clients[n % this.clients.length]!.request(requestOf(n), () => {
        left--;
        if (n + 50 < count) send(n + 50);
      });
    for (let n = 0; n < Math.min(count, 50); n++) send(n);
    while (left > 0) this.cpuDuring(10_000);
  }

  private startCaller(caller: number): void {
    const { operation, previousValues } = this.work;
    const client = this.clients[caller % this.clients.length]!;
    const counted = (): void => {
      this.count++;
    };
    if (operation === 'watch') client.watch({ ...ALL_KEYS, previousKv: previousValues === 'yes' }, { events: counted });
    else if (operation === 'renew') client.keepAlive(caller + 1, { renewing: () => ({ done: counted }), lost() {} });
    else if (operation === 'resume') this.keepResuming(client);
    else this.keepCalling(client, caller);
  }

  private keepCalling(client: EtcdClient, n: number): void {
    client.request(this.request(n), (outcome) => {
      invariant(outcome.kind !== 'error', 'a call of a cost trial has failed', { outcome });
      this.count++;
      this.keepCalling(client, n + this.work.callers);
    });
  }

  /** The quiet key has had one event, before all other writes. */
  private keepResuming(client: EtcdClient): void {
    const events = (): void => {
      this.count++;
      watch.cancel();
      this.keepResuming(client);
    };
    const watch = client.watch({ key: QUIET_KEY, startRevision: 1 }, { events });
  }

  private keepWriting(client: EtcdClient, n: number): void {
    client.request(this.put(n), () => {});
    const intervalUs = Math.round(1e6 / this.work.writesPerSec);
    this.cluster.simulator.schedule(intervalUs, () => this.keepWriting(client, n + 1), undefined);
  }

  private put(n: number): Request & { kind: 'put' } {
    return { kind: 'put', key: `/k/${n % this.work.keys}`, value: { text: '', sizeBytes: this.work.valueBytes } };
  }

  private request(n: number): Request {
    const { operation, callers } = this.work;
    const put = this.put(n);
    const { key } = put;
    switch (operation) {
      case 'put':
        return put;
      case 'txn': {
        const compares = [{ key, target: 'mod', result: '>', operand: 0 }] as const;
        return { kind: 'txn', compares, success: [put], failure: [{ kind: 'range', key }] };
      }
      case 'list':
        return { kind: 'range', ...ALL_KEYS };
      case 'renew-once':
        return { kind: 'lease-keep-alive', leaseId: (n % callers) + 1 };
      default:
        return { kind: 'range', key, serializable: operation === 'serializable-get' };
    }
  }
}
