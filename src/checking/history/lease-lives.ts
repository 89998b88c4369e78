/*
 * When the leases of a history may expire, and whether the responses about them are right.
 *
 * An acknowledged grant or renewal *promises* that the lease lives for its TTL from the start of the call. An expiry is an operation
 * that may take effect once all promises have run out.
 *
 * Real etcd breaks a promise in known ways if the leader changes (docs/studies/found-in-etcd.md). So these are *excused*, if the terms
 * in the responses allow for a leader change between the grant and the end of the promise:
 * - the promise of a renewal, since a deposed leader may have given it, or may revoke the lease without knowing of it;
 * - the promise of a grant whose id was used before, since the revocation of the earlier lease may arrive twice.
 * The promise of the first grant is never excused.
 */
import { isMutation } from '../../model/api/index.ts';
import { milliseconds } from '../invariants/index.ts';
import { type OrderedRequest, partsOf, possibleFrom, responseOf, type TimedEtcdOperation } from './etcd-operation.ts';
import { describeRecord } from './etcd-words.ts';
import type { RecordedOperation } from './recorded-operation.ts';
import type { Contradiction } from './verdict.ts';

export const LEASE_LIVES = 'Lease Lives Its Time';

/** A member's clock may be faster than the recorder's by this share. */
const DRIFT_RATIO = 0.01;

/** The calls about one lease id. */
interface LeaseCalls {
  /** When the first put or revocation with the id was invoked. */
  firstNamedUs: number;
  readonly grants: RecordedOperation[];
  readonly revocations: RecordedOperation[];
  /** Renewals and LeaseTimeToLive, if they have a response. */
  readonly queries: RecordedOperation[];
}

export class LeaseLives {
  private readonly leases = new Map<number, LeaseCalls>();
  private readonly terms: Terms;
  private readonly earlierAttempts: TimedEtcdOperation[] = [];
  private readonly hasAllGrants: boolean;

  constructor(records: readonly RecordedOperation[], { hasAllGrants = false }: { readonly hasAllGrants?: boolean }) {
    this.hasAllGrants = hasAllGrants;
    this.terms = new Terms(records);
    for (const record of records) {
      const { request, outcome } = record;
      if (request.kind === 'lease-grant') {
        const leaseId = request.leaseId || (outcome?.kind === 'lease' && outcome.leaseId);
        if (leaseId) this.callsOf(leaseId).grants.push(record);
      } else if (request.kind === 'lease-revoke') this.callsOf(request.leaseId, record).revocations.push(record);
      else if (request.kind === 'lease-keep-alive' || request.kind === 'lease-time-to-live') {
        if (outcome?.kind === 'lease') this.callsOf(request.leaseId).queries.push(record);
      }
      for (const { operation } of partsOf(request, undefined)) {
        if (operation.kind === 'put' && operation.leaseId) this.callsOf(operation.leaseId, record);
      }
    }
    for (const calls of this.leases.values()) this.addEarlierAttempts(calls);
  }

  /** The number of lease ids without an acknowledged grant. Such a lease may be older than the history, and may end at any time. */
  get ungrantedCount(): number {
    return [...this.leases].filter(([id, { grants }]) => id !== 0 && !grants.some(responseOf)).length;
  }

  /** Whether an excuse lets any lease expire sooner. */
  get hasExcuses(): boolean {
    return [...this.leases.values()].some((calls) =>
      calls.grants.some((grant) => this.earliestEndUs(calls, grant, true) < this.earliestEndUs(calls, grant, false)),
    );
  }

  /**
   * The expiries, the earlier attempts of repeated calls, and the grants that may have come before the history.
   *
   * @param earlierIds the leases of the keys that were in the store at first; undefined if the store was empty
   */
  unrequestedOperations(withExcuses: boolean, earlierIds: ReadonlySet<number> | undefined): TimedEtcdOperation[] {
    const operations = [...this.earlierAttempts];
    for (const leaseId of new Set([...this.leases.keys(), ...(earlierIds ?? [])])) {
      if (leaseId <= 0) continue;
      const calls = this.callsOf(leaseId);
      const expiry = { kind: 'unanswered', request: { kind: 'lease-revoke', leaseId } } as const;
      const acknowledged = calls.grants.filter(responseOf);
      const isNamedBeforeGrant = acknowledged.every(({ returnedUs }) => calls.firstNamedUs < returnedUs!);
      // A lease from before the history may have been granted, and may expire, at any time.
      const mayBeOlder =
        earlierIds === undefined
          ? acknowledged.length === 0 && !this.hasAllGrants
          : earlierIds.has(leaseId) || isNamedBeforeGrant;
      if (mayBeOlder) {
        const grant = { kind: 'unanswered', request: { kind: 'lease-grant', leaseId, ttlSec: 0 } } as const;
        if (!earlierIds?.has(leaseId)) operations.push(possibleFrom(Number.MIN_SAFE_INTEGER, grant));
        operations.push(possibleFrom(Number.MIN_SAFE_INTEGER, expiry));
      }
      for (const grant of calls.grants) {
        const isOneOfSeveral = calls.grants.length > 1 && responseOf(grant) !== undefined;
        const op = isOneOfSeveral ? { ...expiry, grantedUs: grant.invokedUs } : expiry;
        operations.push(possibleFrom(this.earliestEndUs(calls, grant, withExcuses), op));
      }
    }
    return operations;
  }

  /** The grant or renewal whose promise is broken, without an excuse, if the lease is gone by `atUs`, and a message that says so. */
  brokenPromise(
    leaseId: number,
    atUs: number,
  ): { readonly promise: RecordedOperation; readonly reason: string } | undefined {
    const calls = this.callsOf(leaseId);
    const grant = calls.grants.findLast((each) => responseOf(each) !== undefined && each.invokedUs <= atUs);
    const promise = grant && this.longestPromise(calls, grant, true);
    if (promise === undefined || promisedUntilUs(promise) <= atUs) return undefined;
    const earlyUs = promise.invokedUs + ttlSecOf(promise) * 1e6 - atUs;
    return { promise, reason: `lease ${leaseId} is gone ${milliseconds(earlyUs)} before its TTL has passed` };
  }

  /** The first response that has the wrong lease or TTL, or says too early that its lease is gone. */
  findWrongResponse(): Contradiction | undefined {
    for (const [leaseId, calls] of this.leases) {
      for (const record of [...calls.grants, ...calls.revocations, ...calls.queries]) {
        const reason = this.whyWrong(record, leaseId);
        if (reason === undefined) continue;
        const records = new Set([...calls.grants.slice(0, 1), record]);
        return { property: LEASE_LIVES, reason, operations: [...records].map(describeRecord) };
      }
    }
    return undefined;
  }

  /**
   * clientv3 retries grants and revocations, so an acknowledged call may have taken effect twice if its first attempt was undone
   * before the call returned. Adds each such first attempt as an operation without a response.
   */
  private addEarlierAttempts({ grants, revocations }: LeaseCalls): void {
    for (const record of [...grants, ...revocations].filter(responseOf)) {
      const { client, request, invokedUs, returnedUs = invokedUs } = record;
      const overlaps = (other: RecordedOperation): boolean =>
        other.invokedUs <= returnedUs && (other.returnedUs ?? Number.POSITIVE_INFINITY) >= invokedUs;
      const isGrant = request.kind === 'lease-grant';
      if (isGrant && !request.leaseId) continue;
      const mayBeUndone = isGrant
        ? revocations.some(overlaps) || promisedUntilUs(record) < returnedUs
        : grants.some(overlaps);
      if (!mayBeUndone) continue;
      this.earlierAttempts.push(possibleFrom(invokedUs, { kind: 'unanswered', request: request as OrderedRequest }));
      if (isGrant) grants.push({ client, request, invokedUs, returnedUs });
    }
  }

  private whyWrong(
    { request, outcome, invokedUs, returnedUs = invokedUs }: RecordedOperation,
    leaseId: number,
  ): string | undefined {
    if (outcome?.kind !== 'lease' || request.kind === 'lease-revoke') return undefined;
    const { ttlSec } = outcome;
    if (outcome.leaseId !== leaseId) return `the response is about lease ${outcome.leaseId}, expected ${leaseId}`;
    if (request.kind === 'lease-grant')
      return ttlSec < request.ttlSec ? `the TTL is ${ttlSec} s, expected at least ${request.ttlSec} s` : undefined;

    // A query does not tell which of several leases with one id it means.
    const { grants, revocations } = this.callsOf(leaseId);
    const [grant] = grants;
    if (grant === undefined || grants.length > 1 || !responseOf(grant) || grant.returnedUs! >= invokedUs)
      return undefined;
    // The leader answers LeaseTimeToLive from its own state, which may not have the grant yet.
    if (request.kind === 'lease-time-to-live') return undefined;
    if (ttlSec > 0)
      return ttlSec === ttlSecOf(grant) ? undefined : `the TTL is ${ttlSec} s, expected ${ttlSecOf(grant)} s`;
    if (revocations.some((each) => each.invokedUs <= returnedUs)) return undefined;
    // A deposed leader does not know the leases of its successor.
    if (this.terms.mayChange(Number.NEGATIVE_INFINITY, returnedUs)) return undefined;
    return this.brokenPromise(leaseId, returnedUs)?.reason;
  }

  /** The earliest time at which the lease of this grant may expire. */
  private earliestEndUs(calls: LeaseCalls, grant: RecordedOperation, withExcuses: boolean): number {
    let endUs = promisedUntilUs(this.longestPromise(calls, grant, withExcuses));
    if (!withExcuses || calls.grants.length === 1) return endUs;
    // The id was reused: after a leader change, the revocation of an earlier lease may hit this one.
    for (const other of [...calls.grants, ...calls.revocations]) {
      if (other === grant || other.invokedUs > (grant.returnedUs ?? endUs)) continue;
      if (this.terms.mayChange(other.invokedUs, endUs)) endUs = Math.min(endUs, promisedUntilUs(other));
    }
    return endUs;
  }

  /** The grant, or the renewal of its lease whose promise runs out last. */
  private longestPromise(
    { grants, queries }: LeaseCalls,
    grant: RecordedOperation,
    withExcuses: boolean,
  ): RecordedOperation {
    let longest = grant;
    // A renewal does not tell which of several leases with one id it means.
    for (const query of grants.length === 1 ? queries : []) {
      if (query.request.kind !== 'lease-keep-alive' || ttlSecOf(query) <= 0) continue;
      const untilUs = promisedUntilUs(query);
      if (untilUs > promisedUntilUs(longest) && !(withExcuses && this.terms.mayChange(grant.invokedUs, untilUs)))
        longest = query;
    }
    return longest;
  }

  /** The calls about a lease id, created on first use. @param naming a put or revocation that uses the id */
  private callsOf(leaseId: number, naming?: RecordedOperation): LeaseCalls {
    const calls = this.leases.get(leaseId) ?? {
      firstNamedUs: Number.POSITIVE_INFINITY,
      grants: [],
      revocations: [],
      queries: [],
    };
    if (naming !== undefined) calls.firstNamedUs = Math.min(calls.firstNamedUs, naming.invokedUs);
    this.leases.set(leaseId, calls);
    return calls;
  }
}

/** The TTL that a call got. A grant without a response got at least what it asked for. */
function ttlSecOf({ request, outcome }: RecordedOperation): number {
  if (outcome?.kind === 'lease') return outcome.ttlSec;
  return request.kind === 'lease-grant' ? request.ttlSec : 0;
}

function promisedUntilUs(record: RecordedOperation): number {
  return record.invokedUs + ttlSecOf(record) * 1e6 * (1 - DRIFT_RATIO);
}

/** What the terms in the responses tell about leader changes. */
class Terms {
  /** By term: when its first acknowledged write returned, and when its last one began. Its leader was in office in between. */
  private readonly reigns = new Map<number, { fromUs: number; untilUs: number }>();

  constructor(records: readonly RecordedOperation[]) {
    for (const record of records) {
      const term = responseOf(record)?.header.raftTerm;
      if (!term) continue;
      const reign = this.reigns.get(term) ?? { fromUs: Number.POSITIVE_INFINITY, untilUs: Number.NEGATIVE_INFINITY };
      this.reigns.set(term, reign);
      if (!isMutation(record.request)) continue;
      reign.fromUs = Math.min(reign.fromUs, record.returnedUs!);
      reign.untilUs = Math.max(reign.untilUs, record.invokedUs);
    }
    // Nothing points to a leader before the first term, or after the last.
    const terms = [...this.reigns.keys()].sort((a, b) => a - b);
    if (terms.length === 0) return;
    this.reigns.get(terms[0]!)!.fromUs = Number.NEGATIVE_INFINITY;
    this.reigns.get(terms.at(-1)!)!.untilUs = Number.POSITIVE_INFINITY;
  }

  /** Whether the leader may have changed in this time. In a history without terms, it always may. */
  mayChange(fromUs: number, untilUs: number): boolean {
    for (const reign of this.reigns.values()) if (reign.fromUs <= fromUs && untilUs <= reign.untilUs) return false;
    return true;
  }
}
