/*
 * The operations of the `mixed` workload. Each of its *streams* repeats one operation on the keys under a prefix.
 *
 * `begin` runs once per stream, and returns a generator function that performs one operation and returns whether it succeeded.
 * `call(client, NAME, request)` sends a request and records its latency under NAME; `lget` and `sget` are linearizable and
 * serializable gets. `keyUse` says which keys must exist at the start: none (`writes`), the stream's own (`expects`), or enough
 * under the prefix (`lists`).
 */

import { type Process, sleep, spawn } from '../../../engine/index.ts';
import type { RangeResponse } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { CONSISTENCY, KEY_OPTIONS, newKeyChooser, timestampedValue } from './keys.ts';
import { lease } from './lease.ts';
import { list } from './list.ts';
import { operation, type StreamOperation } from './operation.ts';
import { watch } from './watch.ts';

const put = operation({
  name: 'put',
  summary: 'writes a key unconditionally',
  options: KEY_OPTIONS,
  keyUse: 'writes',
  begin(env, options) {
    const { simulator, name, call } = env;
    const nextKey = newKeyChooser(env, options);
    let written = 0;
    return function* (client) {
      const { key, valueBytes } = nextKey();
      const value = timestampedValue(`${name}-${++written}`, valueBytes, simulator.nowUs);
      const { kind } = yield* call(client, 'put', { kind: 'put', key, value });
      return kind === 'put';
    };
  },
});

const create = operation({
  name: 'create',
  summary: 'creates a new key with a transaction, as Kubernetes does, and deletes it after its lifetime',
  options: {
    'value-size': { type: 'size', max: '1GiB', default: '256B', help: 'size of every value' },
    lifetime: { type: 'duration', optional: 'for ever', help: 'how long each key exists before it is deleted' },
  },
  begin({ simulator, name, prefix, record, call }, { valueSizeBytes, lifetimeUs }) {
    let created = 0;
    const deleteLater = function* (client: EtcdClient, key: string, modRevision: number): Process {
      yield* sleep(simulator, lifetimeUs!);
      const outcome = yield* call(client, 'txn', {
        kind: 'txn',
        compares: [{ key, target: 'mod', result: '=', operand: modRevision }],
        success: [{ kind: 'delete-range', key }],
        failure: [{ kind: 'range', key }],
      });
      if (outcome.kind === 'error') record.failed();
    };
    return function* (client) {
      const number = ++created;
      const key = `${prefix}${name}-${number}`;
      const outcome = yield* call(client, 'txn', {
        kind: 'txn',
        compares: [{ key, target: 'mod', result: '=', operand: 0 }],
        success: [{ kind: 'put', key, value: timestampedValue(`${name}-${number}`, valueSizeBytes, simulator.nowUs) }],
        failure: [],
      });
      if (outcome.kind !== 'txn') return false;
      if (lifetimeUs !== undefined) spawn(deleteLater(client, key, outcome.header.revision));
      return true;
    };
  },
});

/**
 * An update that must not overwrite anybody else's: a transaction writes the key if nobody has changed it since it was read.
 * Otherwise its response has the new value, and the next attempt starts from that.
 *
 * Source: Kubernetes, apiserver/pkg/storage/etcd3/store.go (GuaranteedUpdate).
 *
 * Model: the cache of `from-cache` has all keys from the start, and learns of any stream's write as soon as etcd acknowledges it. A
 * real API server learns of other servers' writes from its watch, a little later, and so has more conflicts.
 */
const update = operation({
  name: 'update',
  summary: 'reads a key and writes it with compare-and-swap; retries on a conflict',
  options: {
    ...KEY_OPTIONS,
    'from-cache': {
      type: 'flag',
      default: false,
      help: "whether the first attempt uses the key's cached revision and skips the read, as an apiserver does",
    },
  },
  keyUse: 'expects',
  begin(env, options) {
    const { simulator, name, record, call, writtenRevisions, initialRevisionOf } = env;
    const nextKey = newKeyChooser(env, options);
    let written = 0;
    record.count('conflicts', 0);
    const read = function* (client: EtcdClient, key: string): Process<number | undefined> {
      const outcome = yield* call(client, 'lget', { kind: 'range', key });
      return outcome.kind === 'range' ? revisionIn(outcome) : undefined;
    };
    return function* (client) {
      const { key, valueBytes } = nextKey();
      const number = ++written;
      let revision = options.fromCache ? (writtenRevisions.get(key) ?? initialRevisionOf(key)) : undefined;
      revision ??= yield* read(client, key);
      while (revision !== undefined) {
        const value = timestampedValue(`${name}-${number}`, valueBytes, simulator.nowUs);
        const outcome = yield* call(client, 'txn', {
          kind: 'txn',
          compares: [{ key, target: 'mod', result: '=', operand: revision }],
          success: [{ kind: 'put', key, value }],
          failure: [{ kind: 'range', key }],
        });
        if (outcome.kind !== 'txn') return false;
        if (outcome.succeeded) return true;
        revision = revisionIn(outcome.responses[0] as RangeResponse);
        record.count('conflicts');
      }
      return false;
    };
  },
});

/** The key's mod revision, for a transaction's compare: 0 if the key does not exist. */
function revisionIn({ kvs }: RangeResponse): number {
  return kvs[0]?.modRevision ?? 0;
}

const deletion = operation({
  name: 'delete',
  summary: 'deletes a key, if it exists',
  options: KEY_OPTIONS,
  keyUse: 'expects',
  begin(env, options) {
    const { call } = env;
    const nextKey = newKeyChooser(env, options);
    return function* (client) {
      const { kind } = yield* call(client, 'delete', { kind: 'delete-range', key: nextKey().key });
      return kind === 'delete-range';
    };
  },
});

const get = operation({
  name: 'get',
  summary: 'reads one key',
  options: { ...KEY_OPTIONS, consistency: CONSISTENCY },
  keyUse: 'expects',
  begin(env, options) {
    const { call } = env;
    const nextKey = newKeyChooser(env, options);
    const serializable = options.consistency === 'serializable';
    const name = serializable ? 'sget' : 'lget';
    return function* (client) {
      const { kind } = yield* call(client, name, { kind: 'range', key: nextKey().key, serializable });
      return kind === 'range';
    };
  },
});

/** What a stream can consist of. A scenario selects one by its name. */
export const OPERATIONS: readonly StreamOperation[] = [put, create, update, deletion, get, list, watch, lease];
