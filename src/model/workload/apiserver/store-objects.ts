import { all, type Process, type Simulator, sleep, wait } from '../../../engine/index.ts';
import { ETCD_ERRORS, type Outcome, type PutRequest } from '../../api/index.ts';
import type { ClientProgram } from '../../client/index.ts';
import { API_TIMEOUT_US, TIMERS_US } from './timing.ts';

export type StoredObject = Pick<PutRequest, 'key' | 'value'>;

/** The number of transactions in flight. */
const WRITERS = 4;
/** The limits of one transaction. etcd's default of --max-txn-ops is 128. */
const BATCH = { objects: 128, bytes: 256 * 1024 } as const;

/**
 * Writes a cluster's pre-existing objects to etcd, many per transaction and without an API server. They go through Raft like
 * all other data, so they survive restarts and reach new members.
 */
export function* storeObjects(simulator: Simulator, program: ClientProgram, objects: Iterable<StoredObject>): Process {
  const batches = batchesOf(objects).reverse();
  if (batches.length === 0) return;
  const client = program.newClient('earlier-start');
  yield* wait<void>((done) => client.dial(done));
  const writer = function* (): Process {
    for (let puts = batches.pop(); puts !== undefined; puts = batches.pop()) {
      const request = { kind: 'txn', compares: [], success: puts, failure: [] } as const;
      const outcome = yield* wait<Outcome>((done) => client.request(request, done, API_TIMEOUT_US));
      if (outcome.kind !== 'error') continue;
      // Split a batch that is too large. After any other error, retry the batch.
      const half = outcome.text === ETCD_ERRORS.requestTooLarge.text ? Math.floor(puts.length / 2) : 0;
      if (half > 0) batches.push(puts.slice(half), puts.slice(0, half));
      else {
        yield* sleep(simulator, TIMERS_US.errorPause);
        batches.push(puts);
      }
    }
  };
  yield* all(Array.from({ length: WRITERS }, writer));
  client.close();
}

function batchesOf(objects: Iterable<StoredObject>): PutRequest[][] {
  const batches: PutRequest[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const { key, value } of objects) {
    bytes += value.sizeBytes;
    if (bytes > BATCH.bytes || batches.at(-1)!.length === BATCH.objects) {
      batches.push([]);
      bytes = value.sizeBytes;
    }
    batches.at(-1)!.push({ kind: 'put', key, value });
  }
  return batches;
}
