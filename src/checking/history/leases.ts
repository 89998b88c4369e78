/*
 * Detects leases that expired early, from the recorded calls of clients: a linearizable range misses a leased key although the
 * lease's TTL cannot have passed yet.
 */
import { milliseconds, type Violation } from '../invariants/index.ts';
import {
  coversKey,
  isKeyRequest,
  isSerializableRead,
  type KeyRange,
  type KeyResponse,
  partsOf,
} from './etcd-operation.ts';
import { certaintyOf, precedes, type RecordedOperation } from './recorded-operation.ts';

interface LeaseJudgeOptions {
  /** The tolerated error of clocks, as a share of the TTL. */
  readonly driftRatio?: number;
  /** The leases to judge; default: all. */
  readonly leaseIds?: readonly number[];
  /** Whether the history is simulated, so that a read follows a response of the same microsecond. */
  readonly hasExactClock?: boolean;
}

interface Lease {
  readonly ttlUs: number;
  /** The start of the last answered grant or renewal: the member's clock started no earlier. */
  renewedUs: number;
  /** Whether a client may have revoked it, or its id was granted twice. Such a lease is not judged. */
  isRevoked: boolean;
}

/**
 * Judges from the responses alone whether a leased key was gone before the TTL had passed since the start of the last answered renewal.
 *
 * Source: etcd API guarantees, "Lease"; etcd server lease/lessor.go.
 */
export function judgeLeases(records: readonly RecordedOperation[], options: LeaseJudgeOptions = {}): Violation[] {
  const { driftRatio = 0, leaseIds, hasExactClock = false } = options;
  const leases = collectLeases(records);
  const found: Violation[] = [];
  const keys = leasedKeys(records);
  for (const { request, outcome, invokedUs, returnedUs } of records) {
    // Only a complete, linearizable read of the current revision proves that a key is gone.
    if (request.kind !== 'range' || request.revision || request.limit || request.countOnly) continue;
    if (isSerializableRead(request) || outcome?.kind !== 'range' || returnedUs === undefined) continue;
    const shown = new Set(outcome.kvs.map(({ key }) => key));
    for (const [key, { leaseId, putReturnedUs }] of keys) {
      const lease = leases.get(leaseId);
      if (lease === undefined || lease.isRevoked || !coversKey(key, request)) continue;
      if (shown.has(key) || leaseIds?.includes(leaseId) === false) continue;
      const earliestExpiryUs = lease.renewedUs + lease.ttlUs * (1 - driftRatio);
      const followsPut = precedes({ returnedUs: putReturnedUs }, { invokedUs }, hasExactClock);
      if (!followsPut || returnedUs >= earliestExpiryUs) continue;
      const text = `${key} is gone ${milliseconds(earliestExpiryUs - returnedUs)} before lease ${leaseId} may end`;
      found.push({ property: 'Lease Lives Its Time', atUs: returnedUs, member: outcome.header.member, text });
    }
  }
  return found;
}

function collectLeases(records: readonly RecordedOperation[]): Map<number, Lease> {
  const leases = new Map<number, Lease>();
  for (const { request, outcome, invokedUs } of records) {
    if (request.kind !== 'lease-grant' || outcome?.kind !== 'lease') continue;
    const { leaseId, ttlSec } = outcome;
    // If an id was granted twice, the responses do not show which of the two leases they are about.
    const isRevoked = leases.has(leaseId);
    leases.set(leaseId, { ttlUs: ttlSec * 1_000_000, renewedUs: invokedUs, isRevoked });
  }
  for (const record of records) {
    const { request, outcome, invokedUs } = record;
    if (request.kind === 'lease-revoke') {
      const lease = leases.get(request.leaseId);
      if (lease !== undefined && certaintyOf(record) !== 'did-not-happen') lease.isRevoked = true;
      continue;
    }
    const isGrant = request.kind === 'lease-grant';
    if (!isGrant && request.kind !== 'lease-keep-alive') continue;
    const id = isGrant ? (outcome?.kind === 'lease' ? outcome.leaseId : undefined) : request.leaseId;
    const lease = id === undefined ? undefined : leases.get(id);
    if (lease === undefined) continue;
    if (outcome?.kind !== 'lease' || outcome.ttlSec <= 0) continue;
    lease.renewedUs = Math.max(lease.renewedUs, invokedUs);
  }
  return leases;
}

interface LeasedKey {
  readonly leaseId: number;
  readonly putReturnedUs: number;
}

/** The keys that one acknowledged put wrote with a lease, and that nothing else can have written or deleted. */
function leasedKeys(records: readonly RecordedOperation[]): Map<string, LeasedKey> {
  const keys = new Map<string, LeasedKey>();
  const ambiguous = new Set<string>();
  const deleted: KeyRange[] = [];
  for (const record of records) {
    const { request, outcome, returnedUs } = record;
    const certainty = certaintyOf(record);
    if (!isKeyRequest(request) || certainty === 'did-not-happen') continue;
    const isKnown = certainty === 'answered' && returnedUs !== undefined;
    for (const { operation } of partsOf(request, isKnown ? (outcome as KeyResponse) : undefined)) {
      if (operation.kind === 'delete-range') deleted.push(operation);
      if (operation.kind !== 'put') continue;
      if (!isKnown || !operation.leaseId || keys.has(operation.key)) ambiguous.add(operation.key);
      else keys.set(operation.key, { leaseId: operation.leaseId, putReturnedUs: returnedUs });
    }
  }
  for (const key of keys.keys()) {
    if (ambiguous.has(key) || deleted.some((range) => coversKey(key, range))) keys.delete(key);
  }
  return keys;
}
