/*
 * Turns the lines of a recording of a real apiserver's etcd traffic into requests that can be replayed.
 *
 * A line has short field names: `t0` and `t1` start and end in seconds, `c` client number, `m` method, `pfx` prefix range,
 * `lim` limit, `cnt` count only, `ser` serializable, `rb` request bytes. `ops` describes a Txn: `MOD:P|R` compares the mod
 * revision, puts (P) on success, and reads (R) on failure; D is a delete.
 */

import { type Compare, prefixRangeEnd, type Request, type TxnOperation } from '../../api/index.ts';
import type { TraceRecord } from '../config.ts';

/** The user of the apiserver's requests to itself. */
export const APISERVER_USER = 'system:apiserver';

/** A recorded request, and what is known of its sender. */
export interface RecordedRequest {
  /** Index in the list of all requests, sorted by start. */
  readonly index: number;
  readonly record: TraceRecord;
  readonly kind: RecordedKind;
  readonly startUs: number;
  readonly endUs: number;
  /** The Kubernetes API user, `client N` for a watch cache's own requests, or `dial`. */
  readonly sender: string;
  /** Part of the API that was called; empty if the apiserver acted on its own. */
  readonly apiGroup: string;
  /** A signature that is equal for all repetitions of a request. */
  readonly identity: string;
}

type RecordedKind = NonNullable<ReturnType<typeof kindOf>>;

/** The requests among the lines of a recording, by start. Responses, such as WatchEvents, and unknown methods are left out. */
export function recordedRequests(records: readonly TraceRecord[]): RecordedRequest[] {
  const sorted = records
    .map((record, line) => ({ record, line, kind: kindOf(record) }))
    .filter((each): each is typeof each & { kind: RecordedKind } => each.kind !== undefined)
    .sort((a, b) => a.record.t0 - b.record.t0 || a.line - b.line);
  const firstUs = sorted.length === 0 ? 0 : sorted[0]!.record.t0 * 1e6;
  return sorted.map(({ record, kind }, index) => ({
    index,
    record,
    kind,
    startUs: Math.round(record.t0 * 1e6 - firstUs),
    endUs: Math.round(Math.max(record.t0, record.t1) * 1e6 - firstUs),
    sender: senderOf(record),
    apiGroup: apiGroupOf(record.path ?? ''),
    identity: [record.c, record.m, record.key, record.ops, record.cnt, record.lim].join(' '),
  }));
}

/** Whether a replay leaves out this line, although it is not a response: its method is unknown, or its key is missing. */
export function isUnknownRequest(record: TraceRecord): boolean {
  const isResponse = record.m.startsWith('Watch') && record.m !== 'WatchCreate';
  return !isResponse && kindOf(record) === undefined;
}

function kindOf({ m, key, pfx, cnt, ops }: TraceRecord) {
  switch (m) {
    case 'Dial':
      return 'dial';
    case 'Range':
      if (key === undefined) return undefined;
      if (cnt) return 'count';
      return pfx ? 'list' : 'get';
    case 'Txn':
      if (key === undefined || ops === undefined) return undefined;
      // Both compare the mod revision and put; an update also reads the key if the comparison fails.
      return ops === 'MOD:P|' ? 'create' : ops === 'MOD:P|R' ? 'update' : 'txn';
    case 'LeaseGrant':
      return 'lease-grant';
    case 'Status':
      return 'status';
    case 'WatchCreate':
      return key === undefined ? undefined : 'watch';
    default:
      return undefined;
  }
}

function senderOf({ c, m, user, cnt, lim, pfx }: TraceRecord): string {
  if (user !== undefined) return user;
  if (m === 'Dial') return 'dial';
  const isCache = m === 'WatchCreate' || m === 'Status' || cnt || (pfx && lim);
  return isCache ? `client ${c}` : APISERVER_USER;
}

/** `/api/v1` or `/apis/GROUP`. */
function apiGroupOf(path: string): string {
  const parts = path.split('/');
  return parts[1] === 'apis' || parts[1] === 'api' ? `/${parts[1]}/${parts[2] ?? ''}` : '';
}

/** The request to send; undefined for a dial or a watch. @param text identifies the value that a put writes */
export function requestOf(
  { record, kind }: RecordedRequest,
  modRevisionOf: (key: string) => number,
  text: string,
): Request | undefined {
  const { key = '', lim, ser, ops = '' } = record;
  switch (kind) {
    case 'dial':
    case 'watch':
      return undefined;
    case 'status':
      return { kind: 'status' };
    case 'lease-grant':
      return { kind: 'lease-grant', ttlSec: LEASE_TTL_SEC };
    case 'get':
    case 'list':
    case 'count':
      return {
        kind: 'range',
        key,
        ...(record.pfx ? { rangeEnd: prefixRangeEnd(key) } : {}),
        ...(lim ? { limit: lim } : {}),
        ...(kind === 'count' ? { countOnly: true } : {}),
        ...(ser ? { serializable: true } : {}),
      };
    case 'create':
    case 'update':
    case 'txn': {
      // The format is `TARGETS:success|failure`, with one letter per operation. Comparisons are always of mod revisions.
      const [success = '', failure = ''] = ops.slice(ops.indexOf(':') + 1).split('|');
      const valueBytes = valueBytesOf(record, success, failure);
      const operation = (letter: string): TxnOperation => {
        if (letter === 'P') return { kind: 'put', key, value: { text, sizeBytes: valueBytes } };
        return letter === 'D' ? { kind: 'delete-range', key } : { kind: 'range', key };
      };
      const compare: Compare = { key, target: 'mod', result: '=', operand: kind === 'create' ? 0 : modRevisionOf(key) };
      const compares = ops.startsWith(':') ? [] : [compare];
      return { kind: 'txn', compares, success: [...success].map(operation), failure: [...failure].map(operation) };
    }
  }
}

/** Model: every lease in a recorded trace is assumed to belong to a Kubernetes event, and is replayed with the TTL of an event's lease. */
const LEASE_TTL_SEC = 3_660;

/** Estimates a put's value size: the Txn's size, minus the key for the compare, and the key and 13 bytes per operation. */
function valueBytesOf({ key = '', rb: requestBytes = 0 }: TraceRecord, success: string, failure: string): number {
  const puts = [...success, ...failure].filter((letter) => letter === 'P').length;
  if (puts === 0) return 0;
  const rest = requestBytes - key.length - (success.length + failure.length) * (key.length + 13);
  return Math.max(Math.round(rest / puts), 0);
}
