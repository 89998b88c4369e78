/*
 * Reads the clients' part of a report of etcd's robustness tests: `client-N/operations.json` and `client-N/watch.json`. Each file is a
 * sequence of JSON objects, with times in nanoseconds.
 *
 * A report lacks Raft terms, and the leases and creation revisions of keys. It has every put and delete as a transaction, and a
 * long value as its hash. Source: etcd 3.7, tests/robustness/model and tests/robustness/report.
 */

import { count, flag, list, number, object, type Shape, type Shaped, text, words } from '../../engine/shape.ts';
import {
  type Compare,
  type ErrorResponse,
  ETCD_ERRORS,
  type KeyValue,
  type Outcome,
  prefixRangeEnd,
  type RangeRequest,
  type RangeResponse,
  type Request,
  type ResponseHeader,
  type TxnOperation,
  type TxnOperationResponse,
  type Value,
} from '../../model/api/index.ts';
import { HistoryError, type HistoryProblem } from './history-error.ts';
import { type OperationHistory, syntaxProblem } from './json-format.ts';
import { LeaseIds } from './lease-ids.ts';
import { type RecordedOperation, STATE_ERRORS, UNKNOWN } from './recorded-operation.ts';
import type { RecordedEvent, RecordedWatch, WatchObservation } from './watch-guarantees.ts';

export interface ReportFile {
  readonly path: string;
  readonly client: string;
  readonly kind: 'operations' | 'watch';
  readonly content: string;
}

/** A report does not have the TTL. The tests always ask for this one, so that no lease expires. */
const TTL_SEC = 7200;
/** A value of this many bytes or more is reported as its hash. */
const HASHED_BYTES = 20;

// Validators (engine/shape.ts) for the report's Go structs. A field whose name ends in `?` is optional, and `words` is an enum.
const value = object({ 'Value?': text, 'Hash?': count });
const VERSION_FIELDS = { 'Value?': value, 'ModRevision?': count, 'Version?': count };
const keyVersion = object(VERSION_FIELDS);
const range = object({ Start: text, 'End?': text, 'Limit?': count, 'KeysOnly?': flag, 'Revision?': number });
const txnOperation = object({
  Type: words(['range-operation', 'put-operation', 'delete-operation']),
  Range: range,
  Put: object({ Key: text, 'Value?': value, 'LeaseID?': count }),
  Delete: object({ Key: text }),
});
const condition = object({ Key: text, 'ExpectedRevision?': count, 'ExpectedVersion?': count });
const lease = object({ LeaseID: count });
const input = object({
  Type: words(['range', 'txn', 'leaseGrant', 'leaseRevoke', 'compact', 'defragment']),
  'Range?': range,
  'Txn?': object({
    'Conditions?': list(condition),
    'OperationsOnSuccess?': list(txnOperation),
    'OperationsOnFailure?': list(txnOperation),
  }),
  'LeaseGrant?': lease,
  'LeaseRevoke?': lease,
  'Compact?': object({ Revision: number }),
});
const result = object({ 'KVs?': list(object({ Key: text, ...VERSION_FIELDS })), 'Count?': count, 'Deleted?': count });
const output = object({
  'Range?': result,
  'Txn?': object({ 'Failure?': flag, 'Results?': list(result) }),
  'Revision?': number,
  'member-id?': text,
  'ClientError?': text,
  'Error?': text,
  'Persisted?': flag,
});
const operation = object({ Input: input, Output: output, Call: count, Return: number });
const event = object({
  Type: words(['put-operation', 'delete-operation']),
  Key: text,
  Revision: count,
  'Value?': value,
  'IsCreate?': flag,
  'PrevValue?': keyVersion,
});
const watch = object({
  Request: object({ 'Key?': text, 'Revision?': number, 'WithPrefix?': flag, 'WithPrevKV?': flag }),
  'Responses?': list(
    object({ 'Events?': list(event), 'IsProgressNotify?': flag, 'Revision?': count, 'Time?': count, 'Error?': text }),
  ),
});

/** @throws HistoryError with the problems of the first file that has any */
export function readRobustnessReport(files: readonly ReportFile[]): OperationHistory {
  const leaseIds = new LeaseIds(files.map(({ content }) => content));
  const operations: RecordedOperation[] = [];
  const watches: RecordedWatch[] = [];
  for (const file of files) {
    const { client } = file;
    if (file.kind === 'watch') {
      for (const [i, each] of objectsOf(file, watch, leaseIds).entries())
        watches.push({ client, name: `w${i + 1}`, ...watchOf(each) });
      continue;
    }
    for (const { Input, Output, Call, Return } of objectsOf(file, consistentOperation, leaseIds)) {
      const request = requestOf(Input);
      if (request === undefined) continue;
      operations.push({
        client,
        request,
        invokedUs: Call / 1000,
        returnedUs: Return / 1000,
        outcome: outcomeOf(request, Output),
      });
    }
  }
  // The tests start a new cluster, and record every client that grants leases.
  return { operations, watches, leaseIds, hasAllGrants: true };
}

/** Validates an operation's fields, and then that its output matches its input. */
const consistentOperation: typeof operation = (element, path) => {
  const problems = operation(element, path);
  if (problems.length > 0) return problems;
  const { Input, Output, Call, Return } = element as Shaped<typeof operation>;
  const request = requestOf(Input);
  if (request === undefined)
    return Input.Type === 'defragment' ? [] : [`${path}.Input: the ${Input.Type} request is missing`];
  if (errorOf(Output) !== undefined) return [];
  if (Return < Call) return [`${path}: Return ${Return} is before Call ${Call}`];
  if (request.kind === 'range' && Output.Range === undefined) return [`${path}.Output.Range: missing`];
  if (request.kind !== 'txn') return [];
  const expected = (Output.Txn?.Failure ? request.failure : request.success).length;
  const found = Output.Txn?.Results?.length ?? 0;
  return found === expected ? [] : [`${path}.Output.Txn.Results: expected ${expected}, found ${found}`];
};

/** Parses and validates the objects of a file. Each begins in the first column, whether it has one line or is pretty-printed. */
function objectsOf<Element>({ path, kind, content }: ReportFile, shape: Shape<Element>, leaseIds: LeaseIds): Element[] {
  const elements: Element[] = [];
  const problems: HistoryProblem[] = [];
  let nextLine = 1;
  for (const json of content.split(/^(?=\{)/m)) {
    const line = nextLine;
    nextLine += json.split('\n').length - 1;
    if (json.trim() === '') continue;
    try {
      elements.push(leaseIds.parse(json) as Element);
    } catch {
      problems.push(syntaxProblem(json, line));
      continue;
    }
    for (const text of shape(elements.at(-1), kind)) problems.push({ line, text });
  }
  if (problems.length > 0) throw new HistoryError(path, problems);
  return elements;
}

/** Undefined for a defragmentation, which changes nothing that clients see. */
function requestOf({ Type, Range, Txn, LeaseGrant, LeaseRevoke, Compact }: Shaped<typeof input>): Request | undefined {
  switch (Type) {
    case 'range':
      return Range && rangeOf(Range);
    case 'leaseGrant':
      return LeaseGrant && { kind: 'lease-grant', ttlSec: TTL_SEC, leaseId: LeaseGrant.LeaseID };
    case 'leaseRevoke':
      return LeaseRevoke && { kind: 'lease-revoke', leaseId: LeaseRevoke.LeaseID };
    case 'compact':
      return Compact && { kind: 'compact', revision: Math.max(0, Compact.Revision) };
    case 'defragment':
      return undefined;
    case 'txn': {
      if (Txn === undefined) return undefined;
      const { Conditions = [], OperationsOnSuccess = [], OperationsOnFailure = [] } = Txn;
      const compares = Conditions.map(compareOf);
      return {
        kind: 'txn',
        compares,
        success: OperationsOnSuccess.map(txnOperationOf),
        failure: OperationsOnFailure.map(txnOperationOf),
      };
    }
  }
}

function rangeOf({ Start, End = '', Limit = 0, KeysOnly = false, Revision = 0 }: Shaped<typeof range>): RangeRequest {
  return {
    kind: 'range',
    key: Start,
    rangeEnd: End,
    limit: Limit,
    keysOnly: KeysOnly,
    revision: Math.max(0, Revision),
  };
}

function compareOf({ Key, ExpectedRevision = 0, ExpectedVersion }: Shaped<typeof condition>): Compare {
  return {
    key: Key,
    target: ExpectedVersion ? 'version' : 'mod',
    result: '=',
    operand: ExpectedVersion || ExpectedRevision,
  };
}

function txnOperationOf({ Type, Range, Put, Delete }: Shaped<typeof txnOperation>): TxnOperation {
  if (Type === 'range-operation') return rangeOf(Range);
  if (Type === 'delete-operation') return { kind: 'delete-range', key: Delete.Key };
  return { kind: 'put', key: Put.Key, value: storedValueOf(Put.Value), leaseId: Put.LeaseID ?? 0 };
}

function outcomeOf(request: Request, reported: Shaped<typeof output>): Outcome {
  const error = errorOf(reported);
  if (error !== undefined) return error;
  const header = { member: reported['member-id'] ?? '', revision: Math.max(0, reported.Revision ?? 0), raftTerm: 0 };
  if (request.kind === 'range') return rangeResponseOf(reported.Range!, header);
  if (request.kind === 'lease-grant') return { kind: 'lease', header, leaseId: request.leaseId!, ttlSec: TTL_SEC };
  if (request.kind === 'lease-revoke') return { kind: 'lease', header, leaseId: request.leaseId, ttlSec: 0 };
  if (request.kind !== 'txn') return { kind: 'compact', header };

  const { Failure = false, Results = [] } = reported.Txn ?? {};
  const responses = (Failure ? request.failure : request.success).map(({ kind }, i): TxnOperationResponse => {
    if (kind === 'range') return rangeResponseOf(Results[i]!, header);
    return kind === 'put' ? { kind, header } : { kind, header, deleted: Results[i]!.Deleted ?? 0, previous: [] };
  });
  return { kind: 'txn', header, succeeded: !Failure, responses };
}

/** A report has some of etcd's errors without their prefix. */
function errorOf(reported: Shaped<typeof output>): ErrorResponse | undefined {
  const message = reported.Error || reported.ClientError || (reported.Persisted ? 'no response' : '');
  if (message === '') return undefined;
  const stateError = STATE_ERRORS.find((known) => message.endsWith(known.replace('etcdserver: ', '')));
  return (
    Object.values(ETCD_ERRORS).find((known) => known.text === stateError) ?? {
      kind: 'error',
      code: 'Unknown',
      text: message,
    }
  );
}

function rangeResponseOf({ KVs = [], Count = 0 }: Shaped<typeof result>, header: ResponseHeader): RangeResponse {
  return {
    kind: 'range',
    header,
    kvs: KVs.map((kv) => keyValueOf(kv.Key, kv)),
    count: Count,
    more: KVs.length < Count,
  };
}

function keyValueOf(key: string, { Value, ModRevision = 0, Version }: Shaped<typeof keyVersion>): KeyValue {
  return {
    key,
    value: storedValueOf(Value),
    createRevision: UNKNOWN,
    modRevision: ModRevision,
    version: Version || UNKNOWN,
    leaseId: UNKNOWN,
  };
}

/** A request may have a long value in full, where responses have its hash (FNV-1a, 32 bits). */
function storedValueOf({ Value = '', Hash }: Shaped<typeof value> = {}): Value {
  const bytes = new TextEncoder().encode(Value);
  if (!Hash && bytes.length < HASHED_BYTES) return { text: Value, sizeBytes: bytes.length };
  const hash = Hash || bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5) >>> 0;
  return { text: `a value with the hash ${hash}`, sizeBytes: HASHED_BYTES };
}

function watchOf({ Request, Responses = [] }: Shaped<typeof watch>): Omit<RecordedWatch, 'client' | 'name'> {
  const observations: WatchObservation[] = [];
  for (const { Events = [], IsProgressNotify, Revision: revision = 0, Time = 0, Error: error } of Responses) {
    const atUs = Time / 1000;
    if (Events.length > 0) observations.push({ kind: 'events', atUs, revision, events: Events.map(eventOf) });
    if (IsProgressNotify) observations.push({ kind: 'progress', atUs, revision });
    if (error) observations.push({ kind: 'canceled', atUs, compactRevision: 0 });
  }
  const { Key: key = '', Revision = 0, WithPrefix, WithPrevKV: previousKv = false } = Request;
  return {
    key,
    rangeEnd: WithPrefix ? prefixRangeEnd(key) : '',
    startRevision: Math.max(0, Revision),
    previousKv,
    observations,
  };
}

function eventOf({
  Type,
  Key,
  Revision,
  Value = {},
  IsCreate = false,
  PrevValue,
}: Shaped<typeof event>): RecordedEvent {
  return {
    type: Type === 'put-operation' ? 'put' : 'delete',
    kv: keyValueOf(Key, { Value, ModRevision: Revision }),
    previous: PrevValue && keyValueOf(Key, PrevValue),
    isCreate: IsCreate,
  };
}
