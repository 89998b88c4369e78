/*
 * etcd as one sequential object, for the search of search.ts: its keys, its leases and its last compaction.
 *
 * If the responses carry revisions, these almost determine the order of the operations with a response. lost-writes.ts narrows down where
 * the others fit, and sightings.ts objects to a revision that clients saw otherwise.
 *
 * A grant, a compaction and the end of a lease without keys are *silent*: they make no revision. Without a response, a silent operation
 * takes effect only right before an operation that needs it. That loses no order, since nothing in between could notice it.
 *
 * An operation is `answered` (it succeeded), `refused` (it got an error about revisions or leases), `unanswered` (it may have
 * taken effect), `reached` (a member showed a revision) or an `outside-write` (by an unrecorded client). Unanswered operations
 * with the same *input key* are interchangeable.
 */
import { ETCD_ERRORS, type Request } from '../../model/api/index.ts';
import { compactionsAgainst } from './compactions.ts';
import {
  type AnsweredOperation,
  type EtcdOperation,
  makesRevision,
  type OrderedRequest,
  type TimedEtcdOperation,
  type UnansweredOperation,
} from './etcd-operation.ts';
import { branchTaken, type EtcdState, type RevisionMode } from './etcd-state.ts';
import { executeAnswered, executeUnanswered } from './execute.ts';
import { addTo } from './lists.ts';
import type { LookAhead } from './look-ahead.ts';
import type { LostWrites } from './lost-writes.ts';
import { type Fingerprinted, PersistentMap, textHash } from './persistent-map.ts';
import type { Prerequisite, SequentialModel } from './sequential-model.ts';
import type { Objection, Sightings } from './sightings.ts';

interface Lease extends Fingerprinted {
  /** When its grant was invoked, if that was acknowledged. It tells leases with one id apart. */
  readonly grantedUs: number | undefined;
}

/** etcd between two operations. Immutable. */
export interface ServerState {
  readonly store: EtcdState;
  readonly compactRevision: number;
  readonly leases: PersistentMap<Lease>;
}

export interface EtcdModelInput {
  readonly operations: readonly TimedEtcdOperation[];
  readonly mode: RevisionMode;
  /** The store and the leases before the first operation. */
  readonly store: EtcdState;
  readonly leaseIds?: Iterable<number> | undefined;
  /** `lostWrites`, `lookAhead` and `sightings` rule out orders. They are omitted for a history without revisions. */
  readonly lostWrites?: LostWrites;
  readonly lookAhead?: LookAhead;
  readonly sightings?: Sightings;
}

type RequestOperation = Extract<EtcdOperation, { readonly request: OrderedRequest }>;

/** The input key of all writes that nobody reads: the search treats them as interchangeable. */
const UNREAD_WRITE = 'unread';
const { compacted, futureRevision, leaseNotFound, leaseExists } = ETCD_ERRORS;

export class EtcdModel implements SequentialModel<EtcdOperation, ServerState> {
  readonly initial: ServerState;
  readonly isDepthFirst: boolean;
  readonly input: EtcdModelInput;
  /** For explanations: a state with the highest revision that any order has reached. */
  furthest: ServerState;
  /** For explanations: of the writes that could not make the revision after `furthest`, the one with the fewest objections. */
  closestMiss: { readonly op: EtcdOperation; readonly objections: readonly Objection[] } | undefined = undefined;
  /** For explanations: why a response did not fit, the first time that it was tried at its revision. */
  readonly mismatches = new Map<EtcdOperation, string>();
  /** For explanations: the operations whose response has fitted some state. */
  readonly fitted = new Set<EtcdOperation>();
  /** Each unanswered operation, without the details that no client observed. */
  private readonly simplified = new Map<EtcdOperation, UnansweredOperation>();
  private readonly inputKeys = new Map<EtcdOperation, string>();
  /** The grants and ends without a response, by lease; one for each input key. */
  private readonly leaseChanges = new Map<number, UnansweredOperation[]>();
  /** The compactions without a response, in ascending order. */
  private readonly compactions: { readonly revision: number; readonly inputKey: string }[] = [];

  constructor(input: EtcdModelInput) {
    this.input = input;
    this.isDepthFirst = input.mode.hasRevisions;
    let leases = new PersistentMap<Lease>();
    for (const id of input.leaseIds ?? []) leases = leases.set(newLease(id, undefined));
    this.initial = { store: input.store, compactRevision: 0, leases };
    this.furthest = this.initial;

    const distinct = new Map<string, UnansweredOperation>();
    for (const { op } of input.operations) {
      if (op.kind !== 'unanswered') continue;
      this.simplified.set(op, input.lostWrites?.simplified(op) ?? op);
      distinct.set(this.inputKey(op), op);
    }
    for (const [inputKey, op] of distinct) {
      const { request } = op;
      if (request.kind === 'compact') this.compactions.push({ revision: request.revision, inputKey });
      if (request.kind === 'lease-grant' || request.kind === 'lease-revoke')
        addTo(this.leaseChanges, request.leaseId!, op);
    }
    this.compactions.sort((a, b) => a.revision - b.revision);
  }

  /** The state after `op`; undefined if `op` cannot come next, or if the new revision contradicts what clients saw. */
  step(state: ServerState, op: EtcdOperation): ServerState | undefined {
    const next = this.execute(state, op);
    if (next === undefined || next.store === state.store) return next;
    const objections = this.input.sightings?.objectionsTo(next.store) ?? [];
    const laterObjection =
      op.kind !== 'answered' && objections.length === 0 && this.input.lookAhead?.objectionTo(next.store);
    if (laterObjection) objections.push(laterObjection);
    if (next.store.revision > this.furthest.store.revision) this.noteProgress(next, op, objections);
    return objections.length === 0 ? next : undefined;
  }

  stateKey({ store, compactRevision, leases }: ServerState): string {
    return `${store.revision}:${store.keys.fingerprint}:${compactRevision}:${leases.fingerprint}`;
  }

  inputKey(op: EtcdOperation): string {
    let key = this.inputKeys.get(op);
    if (key === undefined) {
      key = op.kind === 'outside-write' ? UNREAD_WRITE : `answered ${this.inputKeys.size}`;
      const simple = this.simplified.get(op);
      if (simple !== undefined) key = this.input.lostWrites?.isUnread(simple) ? UNREAD_WRITE : inputOf(simple);
      this.inputKeys.set(op, key);
    }
    return key;
  }

  isReadOnly(op: EtcdOperation): boolean {
    return op.kind === 'answered' ? op.isReadOnly : op.kind === 'refused' || op.kind === 'reached';
  }

  isTooLate({ store }: ServerState, op: EtcdOperation): boolean {
    return op.kind === 'answered' && op.revision > 0 && op.revision < store.revision;
  }

  /** Whether an unanswered write may make the next revision. */
  admitsUnknown({ store }: ServerState): boolean {
    return this.input.lostWrites?.isMissing(store.revision + 1) ?? true;
  }

  /** The silent operations that would let `op` have its recorded outcome, each with the state after it. */
  prerequisites(
    state: ServerState,
    op: EtcdOperation,
    isAvailable: (inputKey: string) => boolean,
  ): Prerequisite<ServerState>[] {
    if (!('request' in op) || (op.kind === 'answered' && !mayComeNext(op, state))) return [];
    if (op.kind === 'unanswered' && op.request.kind !== 'put' && op.request.kind !== 'txn') return [];
    const requests = this.executedRequests(state, op);
    const recordedError = op.kind === 'refused' ? op.error : undefined;

    // Of the compactions that suffice, the lowest leaves the most room for other operations.
    if (recordedError === compacted.text) {
      const lowest = Math.min(...requests.flatMap(compactionsAgainst));
      const found = this.compactions.find(({ revision, inputKey }) => revision >= lowest && isAvailable(inputKey));
      if (found === undefined || found.revision > state.store.revision) return [];
      return [{ inputKey: found.inputKey, state: { ...state, compactRevision: found.revision } }];
    }

    // A lease that is in the way ends, and one that is lacking is granted.
    const found: Prerequisite<ServerState>[] = [];
    for (const request of requests) {
      if (!('leaseId' in request) || !request.leaseId || refusalOf(request, state) === recordedError) continue;
      if (
        recordedError !== undefined &&
        recordedError !== (request.kind === 'lease-grant' ? leaseExists : leaseNotFound).text
      )
        continue;
      for (const change of this.leaseChanges.get(request.leaseId) ?? []) {
        const inputKey = this.inputKey(change);
        const next = isAvailable(inputKey) ? this.afterUnanswered(state, change) : undefined;
        if (next?.store === state.store) found.push({ inputKey, state: next });
      }
    }
    return found;
  }

  /** The state after an operation without a response, silent or not; undefined if it would fail. */
  afterUnanswered(state: ServerState, op: UnansweredOperation): ServerState | undefined {
    const { request, succeeded, grantedUs } = op;
    const { mode } = this.input;
    if (request.kind === 'txn' && succeeded !== undefined && branchTaken(state.store, request, mode) === !succeeded)
      return undefined;
    if (request.kind === 'lease-revoke' && grantedUs !== undefined) {
      if (state.leases.get(String(request.leaseId))?.grantedUs !== grantedUs) return undefined;
    }
    return this.refusals(state, op).length > 0
      ? undefined
      : withEffect(state, op, executeUnanswered(state.store, op, mode));
  }

  private execute(state: ServerState, op: EtcdOperation): ServerState | undefined {
    const { store } = state;
    if (op.kind === 'reached') return store.revision >= op.revision ? state : undefined;
    if (op.kind === 'refused') return this.refusals(state, op).includes(op.error) ? state : undefined;
    if (op.kind === 'answered') {
      // The quick check comes first: most operations fail it.
      const next = mayComeNext(op, state) ? this.afterAnswered(state, op) : undefined;
      if (typeof next === 'object') this.fitted.add(op);
      if (typeof next !== 'string') return next;
      if (!this.mismatches.has(op)) this.mismatches.set(op, next);
      return undefined;
    }

    // An unanswered write must make the next revision here. Silent operations take effect through `prerequisites`.
    const revision = store.revision + 1;
    if (op.kind === 'outside-write' || this.inputKey(op) === UNREAD_WRITE) {
      return { ...state, store: { revision, keys: store.keys, before: store, events: [], mayHaveDeletedMore: true } };
    }
    if (this.input.lostWrites?.mayMake(op, revision) === false) return undefined;
    const next = this.afterUnanswered(state, this.simplified.get(op)!);
    return next?.store === store ? undefined : next;
  }

  /** The state after an operation with a response, or why the response does not fit. */
  private afterAnswered(state: ServerState, op: AnsweredOperation): ServerState | string {
    const [refusal] = this.refusals(state, op);
    if (refusal !== undefined) return `it must fail with "${refusal}"`;
    const store = executeAnswered(state.store, op, this.input.mode);
    if (typeof store === 'string') return store;
    if (op.revision > 0 && store.revision !== op.revision)
      return `its revision is ${op.revision}, expected ${store.revision}`;
    return op.isReadOnly ? state : withEffect(state, op, store);
  }

  /** The errors that an operation may get in this state. Releases differ in which of several a transaction gets. */
  private refusals(state: ServerState, op: RequestOperation): string[] {
    const errors: string[] = [];
    for (const request of this.executedRequests(state, op)) {
      const error = request.kind === 'range' && !this.input.mode.hasRevisions ? undefined : refusalOf(request, state);
      if (error !== undefined) errors.push(error);
    }
    return errors;
  }

  /** The request itself, or the branch that a transaction takes; both branches if that is unknown. */
  private executedRequests({ store }: ServerState, op: RequestOperation): readonly Request[] {
    const { request } = op;
    if (request.kind !== 'txn') return [request];
    let succeeded = op.kind === 'unanswered' ? op.succeeded : undefined;
    if (op.kind === 'answered' && op.response.kind === 'txn') succeeded = op.response.succeeded;
    succeeded ??= branchTaken(store, request, this.input.mode);
    if (succeeded === undefined) return [...request.success, ...request.failure];
    return succeeded ? request.success : request.failure;
  }

  private noteProgress(state: ServerState, op: EtcdOperation, objections: readonly Objection[]): void {
    if (objections.length === 0) {
      this.furthest = state;
      this.closestMiss = undefined;
    } else if (objections.length < (this.closestMiss?.objections.length ?? Number.POSITIVE_INFINITY)) {
      this.closestMiss = { op, objections };
    }
  }
}

/** Whether the revision of a response allows its operation to come next. */
function mayComeNext(op: AnsweredOperation, { store }: ServerState): boolean {
  const ahead = op.revision - store.revision;
  if (op.revision === 0 || (ahead === 1 && op.request.kind === 'lease-revoke')) return true;
  return ahead === 0 ? !makesRevision(op) : ahead === 1 && makesRevision(op);
}

/** The text of the error that a request other than a transaction must get in this state. */
function refusalOf(request: Request, { store, compactRevision, leases }: ServerState): string | undefined {
  if (request.kind === 'range' || request.kind === 'compact') {
    if (!request.revision) return undefined;
    if (request.revision > store.revision) return futureRevision.text;
    return compactionsAgainst(request)[0]! <= compactRevision ? compacted.text : undefined;
  }
  if (!('leaseId' in request) || (request.kind === 'put' && !request.leaseId)) return undefined;
  const exists = leases.get(String(request.leaseId)) !== undefined;
  if (request.kind === 'lease-grant') return exists ? leaseExists.text : undefined;
  return exists ? undefined : leaseNotFound.text;
}

/** The state after an operation that succeeds, given its effect on the keys. */
function withEffect(state: ServerState, op: RequestOperation, store: EtcdState): ServerState {
  const { request } = op;
  let { compactRevision, leases } = state;
  if (request.kind === 'compact') compactRevision = request.revision;
  if (request.kind === 'lease-revoke') leases = leases.delete(String(request.leaseId));
  if (request.kind === 'lease-grant') {
    leases = leases.set(newLease(request.leaseId!, op.kind === 'answered' ? op.record.invokedUs : undefined));
  }
  return { store, compactRevision, leases };
}

function newLease(id: number, grantedUs: number | undefined): Lease {
  const content = `${id} ${grantedUs}`;
  return { key: String(id), grantedUs, high: textHash(content), low: textHash(content, 0x3c6ef372) };
}

function inputOf({ request, succeeded, grantedUs }: UnansweredOperation): string {
  if (request.kind === 'lease-grant' || request.kind === 'lease-revoke')
    return `${request.kind} ${request.leaseId} ${grantedUs}`;
  return JSON.stringify([request, succeeded]);
}
