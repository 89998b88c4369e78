import type { KeyValue } from './key-value.ts';
import type { Request, TxnOperation } from './request.ts';
import type { Outcome, TxnOperationResponse } from './response.ts';
import type { WatchRequest, WatchResponse } from './watch.ts';

// Sizes of the protobuf messages, bytes.
// Model: message sizes are calculated with a fixed overhead for each protobuf field. They are accurate to within a few bytes.

/** A field's tag, and one byte for its length or a small value. */
const FIELD_BYTES = 2;
const VARINT_FIELD_BYTES = 3;
/** Cluster id, member id, revision and raft term. Measured: a Range answer without keys has 26-28 bytes in total. */
const HEADER_BYTES = 26;

export function requestBytes(request: Request): number {
  switch (request.kind) {
    case 'range':
    case 'put':
    case 'delete-range':
      return operationBytes(request);
    case 'txn': {
      let bytes = 0;
      for (const compare of request.compares) {
        bytes += 3 * FIELD_BYTES + compare.key.length + FIELD_BYTES;
        bytes += typeof compare.operand === 'string' ? compare.operand.length + FIELD_BYTES : VARINT_FIELD_BYTES;
      }
      for (const operation of request.success) bytes += 2 * FIELD_BYTES + operationBytes(operation);
      for (const operation of request.failure) bytes += 2 * FIELD_BYTES + operationBytes(operation);
      return bytes;
    }
    case 'lease-grant':
      return 4;
    case 'status':
      return 0;
    default:
      return 10;
  }
}

function operationBytes(operation: TxnOperation): number {
  let bytes = FIELD_BYTES + operation.key.length;
  if (operation.kind === 'put') {
    bytes += FIELD_BYTES + 1 + operation.value.sizeBytes;
    if (operation.leaseId) bytes += 10;
    return bytes;
  }
  if (operation.rangeEnd !== undefined) bytes += FIELD_BYTES + operation.rangeEnd.length;
  if (operation.kind === 'range') {
    if (operation.limit) bytes += VARINT_FIELD_BYTES;
    if (operation.revision) bytes += VARINT_FIELD_BYTES;
    if (operation.countOnly) bytes += FIELD_BYTES;
    if (operation.keysOnly) bytes += FIELD_BYTES;
    if (operation.serializable) bytes += FIELD_BYTES;
  }
  return bytes;
}

export function keyValueBytes(kv: KeyValue): number {
  return 2 * FIELD_BYTES + kv.key.length + kv.value.sizeBytes + 3 * VARINT_FIELD_BYTES + (kv.leaseId ? 10 : 0);
}

export function outcomeBytes(outcome: Outcome): number {
  switch (outcome.kind) {
    case 'error':
      // grpc-status and grpc-message are sent as trailers.
      return outcome.text.length + 16;
    case 'range':
    case 'put':
    case 'delete-range':
      return HEADER_BYTES + operationResponseBytes(outcome);
    case 'txn': {
      let bytes = HEADER_BYTES + FIELD_BYTES;
      for (const response of outcome.responses) bytes += 2 * FIELD_BYTES + 4 + operationResponseBytes(response);
      return bytes;
    }
    case 'compact':
    case 'move-leader':
    case 'alarm':
      return HEADER_BYTES;
    case 'lease':
      return HEADER_BYTES + 12;
    case 'status':
      return HEADER_BYTES + 32;
  }
}

function operationResponseBytes(response: TxnOperationResponse): number {
  switch (response.kind) {
    case 'range': {
      let bytes = response.count === 0 ? 0 : FIELD_BYTES + 1;
      for (const kv of response.kvs) bytes += FIELD_BYTES + 1 + keyValueBytes(kv);
      return bytes;
    }
    case 'put':
      return response.previous === undefined ? 0 : FIELD_BYTES + keyValueBytes(response.previous);
    case 'delete-range': {
      let bytes = VARINT_FIELD_BYTES;
      for (const kv of response.previous) bytes += FIELD_BYTES + keyValueBytes(kv);
      return bytes;
    }
  }
}

export function watchRequestBytes(request: WatchRequest): number {
  if (request.kind !== 'watch-create') return 4;
  const { create } = request;
  return 2 * FIELD_BYTES + create.key.length + (create.rangeEnd?.length ?? 0) + FIELD_BYTES + VARINT_FIELD_BYTES;
}

export function watchResponseBytes(response: WatchResponse): number {
  let bytes = HEADER_BYTES + VARINT_FIELD_BYTES;
  if (response.kind !== 'watch-events') return bytes;
  for (const event of response.events) {
    bytes +=
      2 * FIELD_BYTES + keyValueBytes(event.kv) + (event.previous ? FIELD_BYTES + keyValueBytes(event.previous) : 0);
  }
  return bytes;
}
