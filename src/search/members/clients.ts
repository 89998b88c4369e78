/*
 * The clients in a run of `etcdsim check` on complete etcd members. They perform the client steps of the *schedule*, the run's
 * script (schedule.ts), and record every call and watch, so that the history can be checked afterwards.
 *
 * `client1`, `client2` and so on know all members, and use the schedule's balancer. A *direct client*, such as `m2-client`, knows only
 * one member.
 */

import type { RecordedOperation, RecordedWatch, WatchObservation } from '../../checking/index.ts';
import type { ReplayedLog } from '../../checking/replay/replayed-log.ts';
import type { Simulator } from '../../engine/index.ts';
import type { Outcome, PutRequest, Request } from '../../model/api/index.ts';
import type { ClientProgram, EtcdClient, RequestSender } from '../../model/client/index.ts';
import { SEND_INTERVAL_US } from '../../model/client/lease-stream.ts';
import type { Member } from '../../model/etcd/index.ts';
import type { Proposal } from '../../model/etcd/proposals.ts';
import type { Cluster } from '../../run/cluster.ts';
import { type CallTemplate, fillIn, type PlaceholderName, type WatchCall } from './call.ts';
import { VALUE_BYTES } from './grammar.ts';
import type { ClientOperation, ClientStep } from './schedule.ts';

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

const FIRST_LEASE_ID = 1001;
/** A lease is kept alive for this many TTLs. Its key is read for as many more. */
const LEASE_TTLS = 2;
const PUT_GET_ROUNDS = 5;
const IDLE_TTL_SEC = 6;
const RETRY_PAUSE_US = 100_000;
/**
 * A repeated request waits at least as long as this many syncs. A member applies a write even if its caller has left, so quicker
 * repetitions can overload a member that commits and saves snapshots often, which then looks stuck.
 */
const SYNCS_PER_REPETITION = 32;
/** The range that holds the keys k0, k1, ... */
const ALL_KEYS = { key: 'k', rangeEnd: 'l' };

/** The name of the client that knows only this member. */
export function directClientName({ name }: Member): string {
  return `${name}-client`;
}

export class CheckClients {
  readonly operations: RecordedOperation[] = [];
  readonly watches: RecordedWatch[] = [];
  /** The watches that have not ended, oldest first. */
  readonly openWatches = new Map<RecordedWatch, { cancel(): void }>();
  /** The time of the last scheduled read of a leased key. The run has to last until then. */
  busyUntilUs = 0;
  /** Once this is set, the remaining calls of a step are dropped. */
  isOver = false;
  /** How many calls had no deadline. */
  callsWithoutDeadline = 0;
  /** The calls in flight. */
  readonly open = new Set<RecordedOperation>();
  private readonly simulator: Simulator;
  private readonly cluster: Cluster;
  private readonly clients: readonly EtcdClient[];
  private readonly directClients = new Map<Member, EtcdClient>();
  private readonly directPrograms = new Map<Member, ClientProgram>();
  private readonly names = new Map<EtcdClient, string>();
  private readonly log: ReplayedLog;
  private readonly minRepetitionUs: number;
  /** By key: the last acknowledged put. */
  private readonly lastPuts = new Map<string, { readonly revision: number; readonly text: string }>();
  private readonly grantedLeaseIds: number[] = [];
  private leasedKey = 'k0';
  private valueCount = 0;
  private leaseCount = 0;
  private newestRevision = 1;

  constructor(cluster: Cluster, log: ReplayedLog, fsyncMs: number) {
    this.minRepetitionUs = Math.round(SYNCS_PER_REPETITION * fsyncMs * 1000);
    this.simulator = cluster.simulator;
    this.cluster = cluster;
    this.clients = cluster.programs.map((program) => program.newClient('c'));
    for (const [i, client] of this.clients.entries()) this.names.set(client, `client${i + 1}`);
    this.log = log;
  }

  /** The client that knows only this member. It connects when it is first used. */
  directClient(member: Member): EtcdClient {
    let client = this.directClients.get(member);
    if (client === undefined) {
      client = this.newDirectClient(member, 'c');
      this.directClients.set(member, client);
      this.names.set(client, directClientName(member));
    }
    return client;
  }

  /** A further client that knows only this member, and has its own streams. Its calls are not recorded. */
  newDirectClient(member: Member, name: string): EtcdClient {
    if (!this.directPrograms.has(member)) this.directPrograms.set(member, this.cluster.newDirectProgram(member));
    return this.directPrograms.get(member)!.newClient(name);
  }

  /**
   * Makes another attempt after a short pause, once there is no alarm. Refused writes go through the log too, so repeating them can
   * make a member turn away the operator's `disarm` for ever, with "too many requests".
   */
  retry(attempt: () => void): void {
    const resume = (): void => (this.log.state.alarms.length > 0 ? this.retry(attempt) : attempt());
    this.simulator.schedule(RETRY_PAUSE_US, resume, undefined);
  }

  /**
   * @param leftUs the time until the schedule's steps end
   * @param via the member whose direct client takes the step, if any
   */
  perform(step: ClientStep, leftUs: number, via?: Member): void {
    const { ask, key, calls = [] } = step;
    const client = via === undefined ? this.clients[step.client]! : this.directClient(via);
    if (ask === 'lease') this.lease(client);
    else if (ask === 'session') this.lease(client, leftUs);
    else if (ask === 'streamed-session') this.streamedSession(client);
    else if (ask === 'put-get') this.putAndGet(client, `k${key}`, PUT_GET_ROUNDS);
    else this.callInTurn(client, step, ask === 'calls' ? calls : [shorthands(`k${key}`)[ask]]);
  }

  /** Makes the calls one after another. If the step is `patient`, its puts have no deadline. */
  private callInTurn(client: EtcdClient, step: ClientStep, [template, ...rest]: readonly CallTemplate[]): void {
    if (template === undefined) return;
    const call = fillIn(template, (name) => this.lookUp(name, `k${step.key}`));
    const next = (): void => {
      if (!this.isOver) this.callInTurn(client, step, rest);
    };
    switch (call.kind) {
      case 'watch-create':
        this.watch(client, call);
        break;
      case 'watch-cancel':
        this.cancel([...this.openWatches.keys()].find((watch) => watch.client === this.nameOf(client)));
        break;
      case 'watch-progress':
        client.requestProgress();
        break;
      default: {
        const timeoutUs = step.patient && call.kind === 'put' ? 0 : client.timeoutUs;
        if (timeoutUs === 0) this.callsWithoutDeadline++;
        client.request(call, this.record(client, call, next), timeoutUs);
        return;
      }
    }
    next();
  }

  /** The current value of a placeholder in a call, such as `$lease` (call.ts). */
  private lookUp(name: PlaceholderName, key: string): number | string {
    switch (name) {
      case 'current':
        return this.newestRevision;
      case 'compacted':
        return this.log.state.compactRevision;
      case 'deleted':
        return this.log.events.findLast(({ type }) => type === 'delete')?.kv.modRevision ?? 0;
      case 'written':
        return this.lastPuts.get(key)?.revision ?? 0;
      case 'newLease':
        return FIRST_LEASE_ID + this.leaseCount++;
      case 'lease':
        return this.grantedLeaseIds.at(-1) ?? 0;
      case 'olderLease':
        return this.grantedLeaseIds.at(-2) ?? 0;
      case 'pendingLease':
        return pendingLeaseIn(this.cluster) ?? this.lookUp('lease', key);
      case 'leasedKey':
        return this.leasedKey;
      case 'newValue':
        return `v${++this.valueCount}`;
      case 'value':
        return this.lastPuts.get(key)?.text ?? '';
      case 'follower':
        return (this.cluster.members.find(({ role }) => role === 'follower') ?? this.cluster.members[0]!).name;
    }
  }

  /** Has the client with this index repeat a call until it succeeds, then passes the response's revision to `done`. */
  retryUntilSuccess(index: number, ask: 'put' | 'get', done: (revision: number) => void): void {
    const newRequest = (): Request => (ask === 'put' ? this.put('k0') : { kind: 'range', key: 'k0' });
    this.repeatUntil(this.clients[index]!, newRequest, (outcome) => {
      if (outcome.kind !== 'error') done(outcome.header.revision);
      return outcome.kind !== 'error';
    });
  }

  /** Makes one call after another, with a short pause, until `isDone` accepts an outcome. */
  repeatUntil(client: EtcdClient, newRequest: () => Request, isDone: (outcome: Outcome) => boolean): void {
    // A timeout of 0 means that calls have no deadline.
    const timeoutUs = client.timeoutUs && Math.max(client.timeoutUs, this.minRepetitionUs);
    const ended = (outcome: Outcome): void => {
      if (!isDone(outcome)) this.retry(again);
    };
    const again = (): void => {
      const request = newRequest();
      client.request(request, this.record(client, request, ended), timeoutUs);
    };
    again();
  }

  /** The calls that have not ended. */
  get openOperations(): readonly { client: string; invokedUs: number; text: string }[] {
    return [...this.open].map(({ client, invokedUs, request }) => ({ client, invokedUs, text: request.kind }));
  }

  private nameOf(client: EtcdClient): string {
    return this.names.get(client)!;
  }

  private put(key: string): PutRequest {
    return { kind: 'put', key, value: { text: `v${++this.valueCount}`, sizeBytes: VALUE_BYTES } };
  }

  private call(client: EtcdClient, request: Request, done?: (outcome: Outcome) => void): void {
    client.request(request, this.record(client, request, done));
  }

  /** Records the start of a call. @returns the function that records its end */
  private record(client: EtcdClient, request: Request, done?: (outcome: Outcome) => void): (outcome: Outcome) => void {
    const recorded: Mutable<RecordedOperation> = {
      client: this.nameOf(client),
      request,
      invokedUs: this.simulator.nowUs,
    };
    this.open.add(recorded);
    return (outcome) => {
      this.open.delete(recorded);
      recorded.returnedUs = this.simulator.nowUs;
      recorded.outcome = outcome;
      this.operations.push(recorded);
      if (outcome.kind !== 'error') this.newestRevision = Math.max(this.newestRevision, outcome.header.revision);
      if (request.kind === 'lease-grant' && outcome.kind === 'lease') this.grantedLeaseIds.push(outcome.leaseId);
      if (request.kind === 'put' && outcome.kind === 'put') {
        this.lastPuts.set(request.key, { revision: outcome.header.revision, text: request.value.text });
        if (request.leaseId) this.leasedKey = request.key;
      }
      done?.(outcome);
    };
  }

  private watch(client: EtcdClient, { kind: _kind, ...options }: WatchCall): void {
    const { watches, openWatches } = this;
    const observations: WatchObservation[] = [];
    const watch = { client: this.nameOf(client), name: `w${watches.length + 1}`, ...options, observations };
    watches.push(watch);
    const at = (): { readonly atUs: number } => ({ atUs: this.simulator.nowUs });
    const handle = client.watch(options, {
      requested: (fromRevision) => {
        if (observations.length > 0) observations.push({ kind: 'resumed', ...at(), fromRevision });
      },
      created: (revision) => {
        if (observations.length === 0) observations.push({ kind: 'created', ...at(), revision });
      },
      events: (events, revision) => observations.push({ kind: 'events', ...at(), revision, events }),
      progress: (revision) => observations.push({ kind: 'progress', ...at(), revision }),
      canceled: (compactRevision) => {
        observations.push({ kind: 'canceled', ...at(), compactRevision });
        openWatches.delete(watch);
      },
      leaderLost: () => openWatches.delete(watch),
    });
    openWatches.set(watch, handle);
  }

  private cancel(watch: RecordedWatch | undefined): void {
    if (watch === undefined) return;
    this.openWatches.get(watch)!.cancel();
    this.openWatches.delete(watch);
  }

  private putAndGet(client: EtcdClient, key: string, rounds: number): void {
    this.call(client, this.put(key), ({ kind }) => {
      if (kind === 'error') return;
      this.call(client, { kind: 'range', key }, () => rounds > 1 && this.putAndGet(client, key, rounds - 1));
    });
  }

  /** Grants a lease, puts a key with it, and renews it on the client's stream until the faults end. */
  private streamedSession(client: EtcdClient): void {
    const leaseId = FIRST_LEASE_ID + this.leaseCount++;
    const key = `lease${this.leaseCount}`;
    this.call(client, { kind: 'lease-grant', leaseId, ttlSec: 1 }, ({ kind }) => {
      if (kind !== 'lease') return;
      this.call(client, { ...this.put(key), leaseId });
      this.renewOnStream(client, leaseId);
    });
  }

  private renewOnStream(client: EtcdClient, leaseId: number): void {
    const { simulator } = this;
    // The stream repeats a slow renewal. From then on a response may belong to an earlier request, so it proves nothing.
    let wasRepeated = false;
    const renewing = (): RequestSender => {
      const sentUs = simulator.nowUs;
      const recordEnd = wasRepeated ? undefined : this.record(client, { kind: 'lease-keep-alive', leaseId });
      const done = (outcome: Outcome): void => {
        recordEnd?.(outcome);
        wasRepeated ||= simulator.nowUs - sentUs >= SEND_INTERVAL_US;
        if (this.isOver) simulator.schedule(0, session.cancel, undefined);
      };
      return { done };
    };
    const session = client.keepAlive(leaseId, { renewing, lost: () => {} });
  }

  /**
   * Grants a lease, puts a key with it, renews the lease for a while, and keeps reading the key.
   *
   * @param renewsUs if given, the lease is renewed for this long plus one TTL, and the run does not wait for it to expire
   */
  private lease(client: EtcdClient, renewsUs?: number): void {
    const leaseId = FIRST_LEASE_ID + this.leaseCount++;
    const key = `lease${this.leaseCount}`;
    this.call(client, { kind: 'lease-grant', leaseId, ttlSec: 1 }, (outcome) => {
      if (outcome.kind !== 'lease') return;
      const ttlUs = outcome.ttlSec * 1_000_000;
      const renewedTtls = renewsUs === undefined ? LEASE_TTLS : renewsUs / ttlUs + 1;
      const readTtls = renewsUs === undefined ? 2 * LEASE_TTLS : renewedTtls;
      if (renewsUs === undefined)
        this.busyUntilUs = Math.max(this.busyUntilUs, this.simulator.nowUs + readTtls * ttlUs);
      this.call(client, { ...this.put(key), leaseId });
      // Three renewals and two reads per TTL.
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

/** The lease of the oldest unapplied entry that is about a lease. The leader's log comes first, since it answers renewals. */
function pendingLeaseIn({ leader, members }: Cluster): number | undefined {
  for (const member of leader === undefined ? members : [leader, ...members]) {
    const log = member.process?.parts.driver.raw.raft.log;
    const entries = log?.entriesFrom(Math.max(member.appliedIndex + 1, log.firstIndex()), Number.POSITIVE_INFINITY);
    if (entries === undefined || entries === 'compacted') continue;
    for (const { data } of entries) {
      const command = (data as Proposal | undefined)?.command;
      if (command?.kind.startsWith('lease-') && 'leaseId' in command) return command.leaseId;
    }
  }
  return undefined;
}

/** The call template of each named operation that consists of a single call. */
function shorthands(
  key: string,
): Record<Exclude<ClientOperation, 'calls' | 'lease' | 'session' | 'streamed-session' | 'put-get'>, CallTemplate> {
  const put = { kind: 'put', key, value: { text: '$newValue', sizeBytes: VALUE_BYTES } } as const;
  const get = { kind: 'range', key } as const;
  const putIfModified = (operand: 0 | '$written'): CallTemplate => ({
    kind: 'txn',
    compares: [{ key, target: 'mod', result: '=', operand }],
    success: [put],
    failure: [get],
  });
  return {
    put,
    get,
    'stale-get': { ...get, serializable: true },
    'get-all': { kind: 'range', ...ALL_KEYS },
    delete: { kind: 'delete-range', key },
    create: putIfModified(0),
    update: putIfModified('$written'),
    watch: { kind: 'watch-create', ...ALL_KEYS },
    rewatch: { kind: 'watch-create', ...ALL_KEYS, startRevision: 2 },
    compact: { kind: 'compact', revision: '$current-1' },
    'idle-lease': { kind: 'lease-grant', leaseId: '$newLease', ttlSec: IDLE_TTL_SEC },
  };
}
