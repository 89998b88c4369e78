import type { Process } from '../../../engine/index.js';
import type { KeyValue, Outcome, RangeResponse, Request, TxnRequest, Value } from '../../api/index.js';
import type { Apiserver } from './apiserver.js';
import { keyOf } from './resource-keys.js';

/** A value with the fields that controllers read. */
export interface ApiObject<State> extends Value {
  readonly state: State;
}

/** How an API call ends. `conflict`: somebody else has changed the object since the caller read it. */
export type Answer =
  | { readonly kind: 'ok'; readonly object: KeyValue }
  | { readonly kind: 'not-found' | 'exists' | 'conflict' | 'failed' };

export interface NewObject<State> {
  readonly name: string;
  readonly state: State;
  readonly sizeBytes: number;
}

export interface Change<State> {
  /** The revision that the caller read. Without it, the change applies to whatever is there (a patch). */
  readonly seen?: number | undefined;
  /** Returns undefined if the object is as it should be; then nothing is written. */
  readonly change: (state: State) => State | undefined;
  readonly sizeOf: (state: State) => number;
}

/** A pod is marked, and its kubelet deletes it when its containers have stopped. */
interface Mark<State> extends Change<State> {
  /** Whether the object goes at once, because nobody has to finish anything. */
  readonly isLast: (state: State) => boolean;
}

/** `late`: the deadline had passed before the request was sent. */
type Sent = Outcome | { readonly kind: 'late' };
type Read = KeyValue | 'missing' | 'failed';

const NOT_FOUND: Answer = { kind: 'not-found' };
const CONFLICT: Answer = { kind: 'conflict' };
const FAILED: Answer = { kind: 'failed' };

/**
 * One API call, as the apiserver turns it into requests to etcd.
 *
 * Source: Kubernetes 1.20, apiserver/pkg/registry/generic/registry/store.go and apiserver/pkg/storage/etcd3/store.go.
 */
export class ApiCall {
  readonly apiserver: Apiserver;
  /** What its caller wants; undefined until it has said so. */
  about: { readonly verb: 'GET' | 'POST' | 'PUT' | 'DELETE'; readonly resource: string } | undefined;
  private readonly deadlineUs: number;

  constructor(apiserver: Apiserver, deadlineUs: number) {
    this.apiserver = apiserver;
    this.deadlineUs = deadlineUs;
  }

  *get(resource: string, name: string): Process<Answer> {
    this.about ??= { verb: 'GET', resource };
    return answerOf(yield* this.read(resource, keyOf(resource, name)));
  }

  /** If the object exists already, the apiserver reads it, to see whether it is being deleted. */
  *create<State>(resource: string, { name, state, sizeBytes }: NewObject<State>): Process<Answer> {
    this.about ??= { verb: 'POST', resource };
    const key = keyOf(resource, name);
    const value: ApiObject<State> = { text: key, sizeBytes, state };
    const outcome = yield* this.send(resource, 'create', {
      kind: 'txn',
      compares: [{ key, target: 'mod', result: '=', operand: 0 }],
      success: [{ kind: 'put', key, value }],
      failure: [],
    });
    if (outcome.kind !== 'txn') return FAILED;
    if (outcome.succeeded) return written(key, value, { revision: outcome.header.revision });
    const present = yield* this.read(resource, key);
    return present === 'failed' ? FAILED : { kind: 'exists' };
  }

  /**
   * Changes an object, starting from the version in the apiserver's cache. Only if that leads to a refusal or to no change, the
   * apiserver asks etcd whether there is a newer one. Source: store.GuaranteedUpdate.
   */
  *update<State>(resource: string, name: string, { seen, change, sizeOf }: Change<State>): Process<Answer> {
    this.about ??= { verb: 'PUT', resource };
    let key = keyOf(resource, name);
    let current: Read = this.apiserver.cache(resource).get(key) ?? 'missing';
    // One string for all versions takes less memory, and maps find it sooner than an equal one.
    if (typeof current !== 'string') key = current.key;
    let isFromCache = true;
    for (;;) {
      if (current === 'failed') return FAILED;
      if (current === 'missing' || (seen !== undefined && seen !== current.modRevision)) {
        if (!isFromCache) return current === 'missing' ? NOT_FOUND : CONFLICT;
        isFromCache = false;
        current = yield* this.read(resource, key);
        continue;
      }
      const state = change((current.value as ApiObject<State>).state);
      if (state === undefined) {
        if (!isFromCache) return { kind: 'ok', object: current };
        isFromCache = false;
        current = yield* this.read(resource, key);
        continue;
      }
      const value: ApiObject<State> = { text: `@${current.modRevision}`, sizeBytes: sizeOf(state), state };
      const outcome: Sent = yield* this.send(resource, 'update', {
        kind: 'txn',
        compares: [{ key, target: 'mod', result: '=', operand: current.modRevision }],
        success: [{ kind: 'put', key, value }],
        failure: [{ kind: 'range', key }],
      });
      if (outcome.kind !== 'txn') return FAILED;
      if (outcome.succeeded) return written(key, value, { revision: outcome.header.revision, previous: current });
      current = (outcome.responses[0] as RangeResponse).kvs[0] ?? 'missing';
      isFromCache = false;
    }
  }

  /** Deletes an object at once, or only marks it. @param mark if given, this is written first */
  *delete<State>(resource: string, name: string, mark?: Mark<State>): Process<Answer> {
    this.about ??= { verb: 'DELETE', resource };
    const key = keyOf(resource, name);
    const first = yield* this.read(resource, key);
    if (typeof first === 'string') return answerOf(first);
    if (mark !== undefined) {
      const marked = yield* this.update(resource, name, mark);
      if (marked.kind !== 'ok' || !mark.isLast((first.value as ApiObject<State>).state)) return marked;
    }
    const cached = this.apiserver.release.deletesFromCache ? this.apiserver.cache(resource).get(key) : undefined;
    let current: Read = cached ?? (yield* this.read(resource, key));
    for (;;) {
      if (typeof current === 'string') return answerOf(current);
      const request: TxnRequest = {
        kind: 'txn',
        compares: [{ key, target: 'mod', result: '=', operand: current.modRevision }],
        success: [{ kind: 'delete-range', key }],
        failure: [{ kind: 'range', key }],
      };
      const outcome = yield* this.send(resource, 'delete', request);
      if (outcome.kind !== 'txn') return FAILED;
      if (outcome.succeeded) return { kind: 'ok', object: current };
      current = (outcome.responses[0] as RangeResponse).kvs[0] ?? 'missing';
    }
  }

  private *read(resource: string, key: string): Process<Read> {
    const outcome = yield* this.send(resource, 'get', { kind: 'range', key });
    return outcome.kind === 'range' ? (outcome.kvs[0] ?? 'missing') : 'failed';
  }

  private *send(resource: string, kind: 'get' | 'create' | 'update' | 'delete', request: Request): Process<Sent> {
    const leftUs = this.deadlineUs - this.apiserver.nowUs;
    if (leftUs <= 0) return { kind: 'late' };
    if (kind !== 'delete') this.apiserver.tally[kind]++;
    return yield* this.apiserver.send(resource, kind, request, leftUs);
  }
}

function answerOf(read: Read): Answer {
  if (read === 'missing') return NOT_FOUND;
  return read === 'failed' ? FAILED : { kind: 'ok', object: read };
}

function written(
  key: string,
  value: KeyValue['value'],
  { revision, previous }: { readonly revision: number; readonly previous?: KeyValue },
): Answer {
  const createRevision = previous?.createRevision ?? revision;
  const version = (previous?.version ?? 0) + 1;
  return { kind: 'ok', object: { key, value, createRevision, modRevision: revision, version, leaseId: 0 } };
}
