/*
 * Derives a scenario's workload from the metrics of etcd's members. The workload consists of named *streams*, each one kind of
 * request at one rate, such as `puts: { operation: put, rate: 50/s }`.
 *
 * A member's `now` is its latest scrape, and `gained` the increase of its counters. `derived` and `assumed` note how a value is
 * known.
 */

import { median, sum } from 'd3-array';
import { type Annotated, assumed, derived } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import type { Samples } from '../samples.ts';
import { endingPerSec, MIN_ENDING_PER_SEC, REVOKED, withLongestPeriod } from './leases.ts';
import { rateSetting, ratesOf } from './rates.ts';
import { requestCounts } from './request-counts.ts';

const PUT_BYTES = 'etcd_debugging_mvcc_total_put_size_in_bytes';
const KEYS = 'etcd_debugging_mvcc_keys_total';
const WATCHERS = 'etcd_debugging_mvcc_watcher_total';
const EVENTS = 'etcd_debugging_mvcc_events_total';

/** One entry of a scenario's `workload.streams`, as it is written to the file. */
export type WrittenStream = Readonly<Record<string, unknown>>;

/** Requests that the metrics count, and the operation that stands for them. */
const KINDS = [
  { name: 'puts', method: 'Put', stream: { operation: 'put' }, writes: true },
  // Nearly all transactions are Kubernetes' guarded updates. The apiserver has the old object cached, so it does not read
  // first.
  { name: 'updates', method: 'Txn', stream: { operation: 'update', 'from-cache': true }, writes: true },
  { name: 'deletions', method: 'DeleteRange', stream: { operation: 'delete' }, writes: true },
  { name: 'reads', method: 'Range', stream: { operation: 'get' }, writes: false },
] as const;

/** The streams of operations, derived from the members' counters. */
export function requestStreams(members: readonly MeasuredMember[]): Readonly<Record<string, WrittenStream>> {
  const sizes = { keys: keyCount(members), 'value-size': writtenSize(members) };
  const watched = watchedShare(members);
  const counted = requestCounts(members);
  const streams = KINDS.flatMap(({ name, method, stream, writes }) => {
    const sources = members.flatMap((member) => counted(member, method)?.source ?? []);
    return ratesOf(members, (member) => counted(member, method)?.count).flatMap(
      ({ to, perSec }): [string, WrittenStream][] => {
        const namedStream = (suffix: string, share: number, prefix: string): [string, WrittenStream] => {
          const rate = derived(rateSetting(perSec * share), [...new Set(sources)].join(', '));
          return [
            [name, suffix, to].filter(Boolean).join('-'),
            { ...stream, client: 'shared', prefix, to, rate, ...sizes },
          ];
        };
        // If only some writes trigger watch events, split them into a stream with and a stream without watchers.
        if (!writes || watched === 0 || watched === 1)
          return [namedStream('', 1, watched === 1 ? WATCHED_PREFIX : PLAIN_PREFIX)];
        return [namedStream('', 1 - watched, PLAIN_PREFIX), namedStream('watched', watched, WATCHED_PREFIX)];
      },
    );
  });
  return Object.fromEntries([...streams, ...watches(members)]);
}

/**
 * The stream of the scenario's workload that stands for the leases; empty if hardly any lease ends. Every member counts all
 * revocations, unless it lags behind, hence the median. The leases' keys are in the other streams.
 */
export function leaseStreams(members: readonly MeasuredMember[]): Readonly<Record<string, WrittenStream>> {
  const perSec = median(withLongestPeriod(members), endingPerSec) ?? 0;
  if (perSec < MIN_ENDING_PER_SEC) return {};
  const rate = derived(rateSetting(perSec), REVOKED);
  const ttl = assumed('2s', 'short, so that leases end at this rate from the first seconds on');
  return { leases: { operation: 'lease', client: 'shared', rate, ttl, keys: 0, lifetime: '0s' } };
}

const PLAIN_PREFIX = '/registry/';
const WATCHED_PREFIX = '/watched/';

/** The share of writes that go to watched keys, assuming that all watchers watch the same ones. */
function watchedShare(members: readonly MeasuredMember[]): number {
  const watchers = sum(members.map(({ now }) => now.value(WATCHERS) ?? 0));
  const events = sum(members.map(({ gained }) => gained.value(EVENTS) ?? 0));
  // Every member applies every write.
  const writes = Math.max(...members.map(({ gained }) => changesIn(gained)));
  if (watchers === 0 || writes === 0) return 0;
  const share = events / watchers / writes;
  return share > 0.95 ? 1 : Number(share.toPrecision(2));
}

function watches(members: readonly MeasuredMember[]): [string, WrittenStream][] {
  const watching = members.filter(({ now }) => (now.value(WATCHERS) ?? 0) > 0);
  return watching.map(({ name, now }): [string, WrittenStream] => {
    const callers = derived(now.value(WATCHERS), WATCHERS);
    return [`watches-${name}`, { operation: 'watch', prefix: WATCHED_PREFIX, to: name, callers }];
  });
}

function changesIn(gained: Samples): number {
  return (gained.value('etcd_mvcc_put_total') ?? 0) + (gained.value('etcd_mvcc_delete_total') ?? 0);
}

function keyCount(members: readonly MeasuredMember[]): Annotated {
  const keys = Math.max(0, ...members.map(({ now }) => now.value(KEYS) ?? 0));
  return keys > 0 ? derived(keys, KEYS) : assumed(1000, 'no source counts keys');
}

/** The mean size of what was written. */
export function writtenSize(members: readonly MeasuredMember[]): Annotated {
  const bytes = writtenBytes(members);
  if (bytes !== undefined)
    return derived(`${bytes}B`, hasSizes(members) ? `${PUT_BYTES}, per write` : `${RECEIVED}, per write`);
  return assumed(
    '1kB',
    putsIn(members) === 0 ? 'hardly anything was written' : 'no source has the size of what was written',
  );
}

const RECEIVED = 'etcd_network_client_grpc_received_bytes_total';

const putsIn = (members: readonly MeasuredMember[]): number =>
  sum(members.map(({ gained }) => gained.value('etcd_mvcc_put_total') ?? 0));

/** Whether the members have the metric `PUT_BYTES`, which came with etcd 3.4.4. */
const hasSizes = (members: readonly MeasuredMember[]): boolean =>
  members.some(({ gained }) => (gained.value(PUT_BYTES) ?? 0) > 0);

/** Mean bytes per put; undefined if nothing was written, or no metric has the size. */
function writtenBytes(members: readonly MeasuredMember[]): number | undefined {
  const puts = putsIn(members);
  // Without `PUT_BYTES`, use the bytes received from clients, which are mostly writes. Every member counts each put, but only
  // one member receives it, hence the factor.
  const bytes = hasSizes(members)
    ? sum(members.map(({ gained }) => gained.value(PUT_BYTES) ?? 0))
    : sum(members.map(({ gained }) => gained.value(RECEIVED) ?? 0)) * members.length;
  return puts === 0 || bytes <= 0 ? undefined : Math.max(Math.round(bytes / puts), 1);
}
