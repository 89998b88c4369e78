/*
 * Writes the keys that a workload expects to find, before the run's time begins. The streams of `mixed` use `writeKeys`, and the
 * workloads `sequential`, `open-loop` and `closed-loop` use `prepareKeys`. The keys are written through a client, so the same code
 * prepares real members in `verify`.
 */

import { type OptionValues, type Process, type Simulator, sleep, spawn, wait } from '../../engine/index.js';
import { type Outcome, type PutRequest, prefixRangeEnd, type Request } from '../api/index.js';
import type { EtcdClient } from '../client/index.js';
import { KEY_PREFIX, keyNumbered, type OPERATION_OPTIONS } from './operation-source.js';
import type { WorkloadEnv } from './workload.js';

/** Keys with a common prefix, and values of one size. */
export interface ExistingKeys {
  readonly prefix: string;
  readonly count: number;
  readonly keyAt: (number: number) => string;
  readonly valueSizeBytes: number;
}

/** etcd refuses transactions with more operations (--max-txn-ops), and requests of more than 1.5 MiB. */
const MAX_PUTS = 128;
const MAX_BYTES = 1_000_000;

const RETRY_US = 100_000;

/** Writes the keys, unless as many have that prefix already. */
export function* writeKeys(simulator: Simulator, client: EtcdClient, keys: ExistingKeys): Process {
  const { prefix, count, keyAt, valueSizeBytes } = keys;
  const call = (request: Request) => wait<Outcome>((done) => client.request(request, done));
  const found = yield* call({ kind: 'range', key: prefix, rangeEnd: prefixRangeEnd(prefix), countOnly: true });
  if (found.kind === 'range' && found.count >= count) return;

  const value = { text: 'existing', sizeBytes: valueSizeBytes };
  const bytesPerPut = valueSizeBytes + Math.max(100, keyAt(0).length);
  const perTxn = Math.min(Math.max(Math.floor(MAX_BYTES / bytesPerPut), 1), MAX_PUTS);
  for (let written = 0; written < count; ) {
    const success: PutRequest[] = [];
    for (let i = written; i < Math.min(written + perTxn, count); i++) {
      success.push({ kind: 'put', key: keyAt(i), value });
    }
    const answer = yield* call({ kind: 'txn', compares: [], success, failure: [] });
    // Retries while etcd is unavailable, as without a leader. After any other error, the batch is skipped.
    if (answer.kind === 'error' && answer.code === 'Unavailable') yield* sleep(simulator, RETRY_US);
    else written += success.length;
  }
}

/** A larger key space is not written unless the scenario asks for it, since that would take longer than most runs. */
const MOST_BY_DEFAULT = { keys: 1_000_000, bytes: 2 ** 30 } as const;

type OperationOptions = OptionValues<typeof OPERATION_OPTIONS>;

/** Without existing keys, a workload that never writes would read nothing, whatever its `value-size` is. */
function needsKeys({ existingKeys, operations, keySpace, keySizeBytes, valueSizeBytes }: OperationOptions): boolean {
  if (existingKeys !== undefined) return existingKeys;
  const { put = 0, txn = 0, delete: deletes = 0 } = operations;
  const bytes = keySpace * (keySizeBytes + valueSizeBytes);
  return put + txn + deletes === 0 && keySpace <= MOST_BY_DEFAULT.keys && bytes <= MOST_BY_DEFAULT.bytes;
}

/** Writes the whole key space of a workload that needs it, and then calls `ready`. For any other, it calls `ready` at once. */
export function prepareKeys(env: WorkloadEnv, options: OperationOptions, ready: () => void): void {
  if (!needsKeys(options)) {
    ready();
    return;
  }
  const { keySpace: count, keySizeBytes, valueSizeBytes } = options;
  const keys = {
    prefix: KEY_PREFIX,
    count,
    keyAt: (number: number) => keyNumbered(number, keySizeBytes),
    valueSizeBytes,
  };
  const client = env.programs[0].newClient('existing-keys');
  client.dial(() => spawn(writeKeys(env.simulator, client, keys), ready));
}
