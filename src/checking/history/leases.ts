import { milliseconds, type Violation } from '../invariants/index.js';
import { coversKey, isKeyRequest, isStale, type KeyRange, type KeyResponse, partsOf } from './etcd-operation.js';
import { certaintyOf, type RecordedOperation } from './recorded-operation.js';

interface LeaseJudgeOptions {
  /** How long the keys of a lease may outlive it: until the lessor looks, and until the revocation is committed. */
  readonly graceUs: number;
  /** When members became leaders. Each new leader restarts the time of every lease. */
  readonly leaderChangesUs?: readonly number[];
  /** The tolerated error of clocks, as a share of the TTL. */
  readonly driftRatio?: number;
  /** Whether the early end of this lease has a known cause, and is not to be reported. */
  readonly excuses?: (leaseId: number, violation: Violation) => boolean;
}

interface Lease {
  readonly ttlUs: number;
  /** The start of the last answered grant or renewal: the member's clock started no earlier. */
  renewedUs: number;
  /** The end of the last renewal that may have happened: the clock started no later. Infinity if a response is missing. */
  renewedBeforeUs: number;
  /** Whether a client revoked it or may have done so. Such a lease is not judged. */
  isRevoked: boolean;
}

/**
 * Judges whether leased keys lived as long as they should, and no longer.
 *
 * Too early: a key is gone before the TTL has passed since the start of the last answered renewal. Too late: a linearizable
 * read still shows a key when the TTL and the grace period have passed since the end of the last renewal or election.
 * Source: etcd API guarantees, "Lease"; etcd server lease/lessor.go.
 *
 * Model: leases are checked only with keys that were written once and not touched by anything else.
 */
export function judgeLeases(records: readonly RecordedOperation[], options: LeaseJudgeOptions): Violation[] {
  const { graceUs, leaderChangesUs = [], driftRatio = 0 } = options;
  const leases = collectLeases(records);
  const found: Violation[] = [];
  const keys = leasedKeys(records);
  for (const { request, outcome, invokedUs, returnedUs } of records) {
    if (request.kind !== 'range' || request.revision || request.limit || request.countOnly) continue;
    if (isStale(request) || outcome?.kind !== 'range' || returnedUs === undefined) continue;
    const shown = new Set(outcome.kvs.map(({ key }) => key));
    const blame = (property: string, text: string): Violation => ({
      property,
      atUs: returnedUs,
      member: outcome.header.member,
      text,
    });
    for (const [key, { leaseId, putReturnedUs }] of keys) {
      const lease = leases.get(leaseId);
      if (lease === undefined || lease.isRevoked || !coversKey(key, request)) continue;
      if (!shown.has(key)) {
        const livesToUs = lease.renewedUs + lease.ttlUs * (1 - driftRatio);
        if (invokedUs <= putReturnedUs || returnedUs >= livesToUs) continue;
        const early = milliseconds(livesToUs - returnedUs);
        const violation = blame('Lease Lives Its Time', `${key} is gone ${early} before lease ${leaseId} may end`);
        if (!options.excuses?.(leaseId, violation)) found.push(violation);
      } else {
        const lastElectionUs = Math.max(0, ...leaderChangesUs.filter((atUs) => atUs <= invokedUs));
        const startUs = Math.max(lease.renewedBeforeUs, lastElectionUs);
        const goneByUs = startUs + lease.ttlUs * (1 + driftRatio) + graceUs;
        if (invokedUs <= goneByUs) continue;
        const late = milliseconds(invokedUs - goneByUs);
        found.push(blame('Lease Ends', `${key} is still there ${late} after lease ${leaseId} must have ended`));
      }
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
    leases.set(leaseId, { ttlUs: ttlSec * 1_000_000, renewedUs: invokedUs, renewedBeforeUs: 0, isRevoked });
  }
  for (const record of records) {
    const { request, outcome, invokedUs, returnedUs = Number.POSITIVE_INFINITY } = record;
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
    const certainty = certaintyOf(record);
    if (certainty === 'unknown') lease.renewedBeforeUs = Number.POSITIVE_INFINITY;
    if (certainty !== 'answered' || outcome?.kind !== 'lease' || outcome.ttlSec <= 0) continue;
    lease.renewedUs = Math.max(lease.renewedUs, invokedUs);
    lease.renewedBeforeUs = Math.max(lease.renewedBeforeUs, returnedUs);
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
  const spoiled = new Set<string>();
  const deleted: KeyRange[] = [];
  for (const record of records) {
    const { request, outcome, returnedUs } = record;
    const certainty = certaintyOf(record);
    if (!isKeyRequest(request) || certainty === 'did-not-happen') continue;
    const isKnown = certainty === 'answered' && returnedUs !== undefined;
    for (const { operation } of partsOf(request, isKnown ? (outcome as KeyResponse) : undefined)) {
      if (operation.kind === 'delete-range') deleted.push(operation);
      if (operation.kind !== 'put') continue;
      if (!isKnown || !operation.leaseId || keys.has(operation.key)) spoiled.add(operation.key);
      else keys.set(operation.key, { leaseId: operation.leaseId, putReturnedUs: returnedUs });
    }
  }
  for (const key of keys.keys()) {
    if (spoiled.has(key) || deleted.some((range) => coversKey(key, range))) keys.delete(key);
  }
  return keys;
}
