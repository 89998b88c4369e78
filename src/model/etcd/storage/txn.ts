import {
  type Compare,
  type ErrorResponse,
  ETCD_ERRORS,
  type KeyValue,
  type Request,
  type TxnOperation,
  type TxnRequest,
} from '../../api/index.ts';
import { keyRange, rangeContains } from './key-range.ts';

/** etcd's default of --max-txn-ops. It holds for the comparisons and for each branch. */
const MAX_TXN_OPERATIONS = 128;

/** The error of a malformed request, which is neither proposed nor executed. Source: etcd, v3rpc/key.go. */
export function checkRequest(request: Request): ErrorResponse | undefined {
  if (request.kind === 'txn') return checkTxn(request);
  return 'key' in request && request.key === '' ? ETCD_ERRORS.emptyKey : undefined;
}

/**
 * The error that a transaction gets before it is proposed: because it has too many operations or an empty key, or because one
 * branch puts a key twice or both puts and deletes it.
 *
 * Source: etcd v3rpc checkTxnRequest, checkIntervals.
 */
export function checkTxn(txn: TxnRequest): ErrorResponse | undefined {
  if (Math.max(txn.compares.length, txn.success.length, txn.failure.length) > MAX_TXN_OPERATIONS) {
    return ETCD_ERRORS.tooManyOperations;
  }
  const hasNoKey = ({ key }: { readonly key: string }): boolean => key === '';
  if (txn.compares.some(hasNoKey) || txn.success.some(hasNoKey) || txn.failure.some(hasNoKey)) {
    return ETCD_ERRORS.emptyKey;
  }
  return checkBranch(txn.success) ?? checkBranch(txn.failure);
}

function checkBranch(operations: readonly TxnOperation[]): ErrorResponse | undefined {
  if (operations.length < 2) return undefined;
  const deleted = operations
    .filter((operation) => operation.kind === 'delete-range')
    .map((operation) => keyRange(operation.key, operation.rangeEnd));
  const put = new Set<string>();
  for (const operation of operations) {
    if (operation.kind !== 'put') continue;
    const { key } = operation;
    if (put.has(key) || deleted.some((range) => rangeContains(range, key))) return ETCD_ERRORS.duplicateKey;
    put.add(key);
  }
  return undefined;
}

/**
 * Whether a comparison holds. `kv` is undefined if the key does not exist.
 *
 * A missing key has version, revisions and lease 0. etcd: a comparison of a missing key's value never holds, whatever
 * the operator, because an empty value on the wire could not be told from none. Source: etcd applyCompare, compareKV.
 */
export function compareHolds(compare: Compare, kv: KeyValue | undefined): boolean {
  const { operand } = compare;
  if (compare.target === 'value') {
    if (kv === undefined) return false;
    return ordered(kv.value.text, compare.result, String(operand));
  }
  return ordered(kv?.[FIELDS[compare.target]] ?? 0, compare.result, Number(operand));
}

const FIELDS = { version: 'version', create: 'createRevision', mod: 'modRevision', lease: 'leaseId' } as const;

function ordered<T extends number | string>(left: T, operator: Compare['result'], right: T): boolean {
  switch (operator) {
    case '=':
      return left === right;
    case '!=':
      return left !== right;
    case '<':
      return left < right;
    case '>':
      return left > right;
  }
}
