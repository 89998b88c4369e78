import type { Operation } from '../model/client/index.ts';
import type { Column, ColumnValue, Table } from './columns.ts';

/** One call of a client, without what was written and read. Plain data, which can be sent between threads. */
export interface RequestRecord {
  readonly client: string;
  /** `put`, `range`, `txn`, ... */
  readonly request: string;
  /** The first key that the request reads, compares or writes. */
  readonly key: string | undefined;
  /** Whether the request is a serializable range. */
  readonly serializable: boolean;
  readonly invokedUs: number;
  readonly returnedUs: number;
  /** The member that responded; undefined if the call failed. */
  readonly member: string | undefined;
  /** gRPC's status code, if the call failed. */
  readonly error: string | undefined;
  /** The member of the last attempt; undefined if it was never sent. */
  readonly lastTried: string | undefined;
  readonly errorText: string | undefined;
}

export function recordOf(
  { client, request, invokedUs, returnedUs, outcome }: Operation,
  lastTried: string | undefined,
): RequestRecord {
  const failed = outcome.kind === 'error';
  return {
    client,
    request: request.kind,
    key: keyOf(request),
    serializable: request.kind === 'range' && request.serializable === true,
    invokedUs,
    returnedUs,
    member: failed ? undefined : outcome.header.member,
    error: failed ? outcome.code : undefined,
    lastTried,
    errorText: failed ? outcome.text : undefined,
  };
}

function keyOf(request: Operation['request']): string | undefined {
  if ('key' in request) return request.key;
  if (request.kind !== 'txn') return undefined;
  return [...request.compares, ...request.success, ...request.failure][0]?.key;
}

const COLUMNS: readonly Column[] = [
  { name: 'issued_ms', type: 'number' },
  { name: 'latency_ms', type: 'number' },
  { name: 'client', type: 'text' },
  { name: 'request', type: 'text' },
  { name: 'serializable', type: 'flag' },
  { name: 'key', type: 'text', hasGaps: true },
  { name: 'member', type: 'text', hasGaps: true },
  { name: 'error', type: 'text', hasGaps: true },
  { name: 'last_tried', type: 'text', hasGaps: true },
  { name: 'error_text', type: 'text', hasGaps: true },
];

/**
 * One row per call, in the order in which clients made them.
 *
 * @param startUs the beginning of the workload, from which times count
 */
export function requestTable(requests: readonly RequestRecord[], startUs: number): Table {
  const inOrder = [...requests].sort((a, b) => a.invokedUs - b.invokedUs);
  return { columns: COLUMNS, rows: inOrder.map((request) => rowOf(request, startUs)) };
}

function rowOf(record: RequestRecord, startUs: number): readonly ColumnValue[] {
  const { client, request, serializable, key, member, error, lastTried, errorText } = record;
  const times = [(record.invokedUs - startUs) / 1000, (record.returnedUs - record.invokedUs) / 1000];
  return [...times, client, request, serializable, key, member, error, lastTried, errorText];
}
