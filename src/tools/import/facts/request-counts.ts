/*
 * Counts the client requests that each imported member received, by gRPC method. Where gRPC's counters are missing, the counts
 * are estimated from etcd's apply and MVCC counters. A member's `now` is its latest scrape, and `gained` its increase during
 * `seconds`.
 */

import { sum } from 'd3-array';
import type { MeasuredMember } from '../members.ts';
import { releaseOf } from './release.ts';

const STARTED = 'grpc_server_started_total';
const RECEIVED = 'etcd_network_client_grpc_received_bytes_total';
const APPLIED = 'etcd_server_apply_duration_seconds_count';
const READ = 'etcd_server_range_duration_seconds_count';

/** Calls of clients that read or write, as gRPC names them. */
export const METHODS = ['Put', 'Txn', 'DeleteRange', 'Range'] as const;
type Method = (typeof METHODS)[number];

/** Calls that a member got. */
export interface Counted {
  readonly count: number;
  /** The metric that it was read from. */
  readonly source: string;
}

/** @returns how many calls a member got; undefined if its metrics lack the counters */
export type CountRequests = (member: MeasuredMember, method: Method) => Counted | undefined;

/** Reads gRPC's counters, or else etcd's own. */
export function requestCounts(members: readonly MeasuredMember[]): CountRequests {
  const receivedBy = ({ gained }: MeasuredMember): number => gained.value(RECEIVED) ?? 0;
  const measured = members.filter(({ now }) => !now.isEmpty);
  const received = sum(measured, receivedBy);
  // A member's share of the requests, estimated from the bytes that it received. Members without metrics get an even share.
  const shareOf = (member: MeasuredMember): number =>
    (received > 0 ? (receivedBy(member) / received) * measured.length : 1) / members.length;
  return (member, method) => {
    if (!lacksGrpcCounts(member)) return increaseOf(member, STARTED, { grpc_method: method });
    if (method === 'Range') return readsIn(member);
    // Every member applies all writes, whoever got them.
    const applied = writesIn(member, method);
    return applied && { ...applied, count: applied.count * shareOf(member) };
  };
}

/** Calls that all members got per second, according to their metrics. */
export function requestRate(members: readonly MeasuredMember[]): number {
  const countOf = requestCounts(members);
  return sum(members, (member) =>
    member.seconds === undefined ? 0 : sum(METHODS, (method) => countOf(member, method)?.count ?? 0) / member.seconds,
  );
}

/** Whether a member's metrics say how many calls it got. */
export function hasRequestCounts(member: MeasuredMember): boolean {
  return member.now.has(STARTED) || METHODS.some((method) => requestCounts([member])(member, method) !== undefined);
}

/**
 * Whether a member that clients talk to has no counters of gRPC, or counters that count nothing.
 *
 * K3s has no such counters, and in etcd 3.6.0 to 3.6.5 they stay at 0. Source: etcd, api/v3rpc/grpc.go: serverMetrics.
 */
function lacksGrpcCounts(member: MeasuredMember): boolean {
  const { now } = member;
  if ((now.value(STARTED) ?? 0) > 0) return false;
  const hasCounterBug = /^3\.6\.[0-5](?!\d)/.test(releaseOf(member) ?? '');
  return hasCounterBug || (now.value(RECEIVED) ?? 0) > 0 || !now.has(STARTED);
}

function writesIn(member: MeasuredMember, method: Exclude<Method, 'Range'>): Counted | undefined {
  if (member.now.has(APPLIED)) return increaseOf(member, APPLIED, { op: method }) ?? { count: 0, source: APPLIED };
  const totals = { Put: 'etcd_mvcc_put_total', DeleteRange: 'etcd_mvcc_delete_total', Txn: undefined } as const;
  const total = totals[method];
  return total && increaseOf(member, total);
}

function readsIn(member: MeasuredMember): Counted | undefined {
  const all = increaseOf(member, 'etcd_mvcc_range_total');
  // A transaction's comparison counts as a range on every member, so transactions are subtracted.
  const compared = writesIn(member, 'Txn')?.count ?? 0;
  return increaseOf(member, READ) ?? (all && { ...all, count: Math.max(all.count - compared, 0) });
}

function increaseOf(
  { gained }: MeasuredMember,
  metric: string,
  labels: Readonly<Record<string, string>> = {},
): Counted | undefined {
  const count = gained.value(metric, labels);
  const [label] = Object.entries(labels).map(([name, value]) => `{${name}="${value}"}`);
  return count === undefined ? undefined : { count, source: `${metric}${label ?? ''}` };
}
