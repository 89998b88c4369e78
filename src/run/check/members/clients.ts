import type { RecordedOperation, RecordedWatch, WatchObservation } from '../../../checking/index.js';
import type { Simulator } from '../../../engine/index.js';
import type { Outcome, PutRequest, Request } from '../../../model/api/index.js';
import type { EtcdClient } from '../../../model/client/index.js';
import type { ClientOperation, ClientStep } from './schedule.js';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

const VALUE_BYTES = 8;
/** A lease is kept alive for this many TTLs. Its key is read for as many more. */
const LEASE_TTLS = 2;
const PUT_GET_ROUNDS = 5;
const IDLE_TTL_SEC = 6;
const ALL_KEYS = { key: 'k', rangeEnd: 'l' };

/** The clients of one run. They record every call and watch. */
export class CheckClients {
  readonly operations: RecordedOperation[] = [];
  readonly watches: (RecordedWatch & { readonly observations: WatchObservation[] })[] = [];
  /** When the last key with a lease is read for the last time. */
  busyUntilUs = 0;
  readonly open = new Set<RecordedOperation>();
  private readonly simulator: Simulator;
  private readonly clients: readonly EtcdClient[];
  /** By key: the revision of the last acknowledged put. */
  private readonly written = new Map<string, number>();
  private values = 0;
  private leases = 0;
  private newestRevision = 1;

  constructor(simulator: Simulator, clients: readonly EtcdClient[]) {
    this.simulator = simulator;
    this.clients = clients;
  }

  /** @param leftUs how long the steps of the schedule go on */
  perform({ client: index, ask, key }: ClientStep, leftUs: number): void {
    const client = this.clients[index]!;
    if (ask === 'watch') this.watch(client, 0);
    else if (ask === 'rewatch') this.watch(client, 2);
    else if (ask === 'lease') this.lease(client);
    else if (ask === 'session') this.lease(client, leftUs);
    else if (ask === 'put-get') this.putAndGet(client, `k${key}`, PUT_GET_ROUNDS);
    else this.call(client, this.requestFor(ask, `k${key}`));
  }

  private requestFor(
    ask: Exclude<ClientOperation, 'watch' | 'rewatch' | 'lease' | 'session' | 'put-get'>,
    key: string,
  ): Request {
    switch (ask) {
      case 'put':
        return this.put(key);
      case 'get':
        return { kind: 'range', key };
      case 'stale-get':
        return { kind: 'range', key, serializable: true };
      case 'get-all':
        return { kind: 'range', ...ALL_KEYS };
      case 'delete':
        return { kind: 'delete-range', key };
      case 'create':
      case 'update':
        return {
          kind: 'txn',
          compares: [{ key, target: 'mod', result: '=', operand: ask === 'create' ? 0 : (this.written.get(key) ?? 0) }],
          success: [this.put(key)],
          failure: [{ kind: 'range', key }],
        };
      case 'compact':
        return { kind: 'compact', revision: Math.max(1, this.newestRevision - 1) };
      case 'idle-lease':
        return { kind: 'lease-grant', leaseId: 1000 + ++this.leases, ttlSec: IDLE_TTL_SEC };
    }
  }

  /** Repeats a call until it succeeds, then passes its revision to `done`. */
  insist(index: number, ask: 'put' | 'get', done: (revision: number) => void): void {
    const again = (): void =>
      this.call(this.clients[index]!, this.requestFor(ask, 'k0'), (outcome) => {
        if (outcome.kind === 'error') this.simulator.schedule(100_000, again, undefined);
        else done(outcome.header.revision);
      });
    again();
  }

  /** The calls that have not ended. */
  get openOperations(): readonly { client: string; invokedUs: number; text: string }[] {
    return [...this.open].map(({ client, invokedUs, request }) => ({ client, invokedUs, text: request.kind }));
  }

  private nameOf(client: EtcdClient): string {
    return `client${this.clients.indexOf(client) + 1}`;
  }

  private put(key: string): PutRequest {
    return { kind: 'put', key, value: { text: `v${++this.values}`, sizeBytes: VALUE_BYTES } };
  }

  private call(client: EtcdClient, request: Request, done?: (outcome: Outcome) => void): void {
    const recorded: Mutable<RecordedOperation> = {
      client: this.nameOf(client),
      request,
      invokedUs: this.simulator.nowUs,
    };
    this.open.add(recorded);
    client.request(request, (outcome) => {
      this.open.delete(recorded);
      recorded.returnedUs = this.simulator.nowUs;
      recorded.outcome = outcome;
      this.operations.push(recorded);
      if (outcome.kind !== 'error') this.newestRevision = Math.max(this.newestRevision, outcome.header.revision);
      if (request.kind === 'put' && outcome.kind === 'put') this.written.set(request.key, outcome.header.revision);
      done?.(outcome);
    });
  }

  private watch(client: EtcdClient, startRevision: number): void {
    const observations: WatchObservation[] = [];
    const name = `w${this.watches.length + 1}`;
    this.watches.push({ client: this.nameOf(client), name, ...ALL_KEYS, startRevision, observations });
    const at = (): { readonly atUs: number } => ({ atUs: this.simulator.nowUs });
    client.watch(
      { ...ALL_KEYS, startRevision },
      {
        created: (revision) => {
          if (observations.length === 0) observations.push({ kind: 'created', ...at(), revision });
        },
        events: (events, revision) => observations.push({ kind: 'events', ...at(), revision, events }),
        progress: (revision) => observations.push({ kind: 'progress', ...at(), revision }),
        canceled: (compactRevision) => observations.push({ kind: 'canceled', ...at(), compactRevision }),
      },
    );
  }

  private putAndGet(client: EtcdClient, key: string, rounds: number): void {
    this.call(client, this.put(key), ({ kind }) => {
      if (kind === 'error') return;
      this.call(client, { kind: 'range', key }, () => rounds > 1 && this.putAndGet(client, key, rounds - 1));
    });
  }

  /** @param renewsUs if given, the lease is renewed for so long and one more TTL, and its end is not awaited */
  private lease(client: EtcdClient, renewsUs?: number): void {
    const leaseId = 1000 + ++this.leases;
    const key = `lease${this.leases}`;
    this.call(client, { kind: 'lease-grant', leaseId, ttlSec: 1 }, (outcome) => {
      if (outcome.kind !== 'lease') return;
      const ttlUs = outcome.ttlSec * 1_000_000;
      const renewedTtls = renewsUs === undefined ? LEASE_TTLS : renewsUs / ttlUs + 1;
      const readTtls = renewsUs === undefined ? 2 * LEASE_TTLS : renewedTtls;
      if (renewsUs === undefined)
        this.busyUntilUs = Math.max(this.busyUntilUs, this.simulator.nowUs + readTtls * ttlUs);
      this.call(client, { ...this.put(key), leaseId });
      for (let i = 1; i <= 3 * renewedTtls; i++) {
        const keep = (): void => this.call(client, { kind: 'lease-keep-alive', leaseId });
        this.simulator.schedule(Math.round((i * ttlUs) / 3), keep, undefined);
      }
      for (let i = 1; i <= 2 * readTtls; i++) {
        const read = (): void => this.call(client, { kind: 'range', key });
        this.simulator.schedule(Math.round((i * ttlUs) / 2) + 1000, read, undefined);
      }
    });
  }
}
