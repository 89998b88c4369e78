import { type Outcome, prefixRangeEnd, type Request } from '../../../model/api/index.js';
import type { AddedKeys } from '../../../model/etcd/database/initial-state.js';
import { groupsOf, type Prefill } from '../../../model/etcd/database/prefill.js';
import { keyAt, PREFILLED } from '../../../model/etcd/storage/population.js';
import { TrialFailed } from './clock.js';

/** The most that is written before each trial. Every member stores it in the temporary folder. */
export const MAX_PREFILL = { sizeBytes: 256 * 2 ** 20, versions: 200_000 } as const;

/** etcd refuses transactions with more operations. */
const PUTS_PER_TXN = 128;
/** The share of --max-request-bytes that the keys and values of a transaction fill. */
const REQUEST_SHARE = 0.6;
/** A value that fills its pages. */
const FILLER_BYTES = 65_000;
/** No workload uses these keys. */
const SCRATCH = '~prefill/';

/** How to write into the real cluster. */
export interface Writer {
  readonly send: (request: Request) => Promise<Outcome>;
  readonly maxRequestBytes: number;
}

/** @returns the revision of the response. @throws TrialFailed if there is none */
export async function sendOrFail({ send }: Writer, request: Request): Promise<number> {
  const outcome = await send(request);
  if (outcome.kind === 'error') throw new TrialFailed(`the database cannot be prefilled: ${outcome.text}`);
  return outcome.header.revision;
}

export async function writeKeys(writer: Writer, group: AddedKeys): Promise<void> {
  const value = { text: PREFILLED, sizeBytes: group.valueBytes };
  const bytesPerPut = group.valueBytes + keyAt(group, 0).length + 100;
  const perTxn = Math.min(
    Math.max(Math.floor((REQUEST_SHARE * writer.maxRequestBytes) / bytesPerPut), 1),
    PUTS_PER_TXN,
  );
  for (let from = group.first ?? 0; from < group.keys; from += perTxn) {
    const length = Math.min(perTxn, group.keys - from);
    const success = Array.from({ length }, (_, i) => ({ kind: 'put', key: keyAt(group, from + i), value }) as const);
    await sendOrFail(writer, { kind: 'txn', compares: [], success, failure: [] });
  }
}

/**
 * Writes a database as the simulator has it: the same keys, as many outdated versions, and about as many free pages.
 *
 * Free pages come from values that are deleted and compacted. Outdated versions are keys that are deleted after that, and reuse some.
 */
export async function prefill(writer: Writer, database: Prefill): Promise<void> {
  const { sizeBytes, freeRatio, keys, history } = database;
  const writeAndDelete = async (count: number, valueBytes: number): Promise<number> => {
    await writeKeys(writer, { prefix: SCRATCH, keys: count, valueBytes });
    return sendOrFail(writer, { kind: 'delete-range', key: SCRATCH, rangeEnd: prefixRangeEnd(SCRATCH) });
  };
  const groups = groupsOf(database);
  for (const group of groups) await writeKeys(writer, group);
  const unusedRatio = freeRatio + ((1 - freeRatio) * history) / (keys + history);
  const revision = await writeAndDelete(Math.round((sizeBytes * unusedRatio) / FILLER_BYTES), FILLER_BYTES);
  await sendOrFail(writer, { kind: 'compact', revision });
  await writeAndDelete(history, groups[0]!.valueBytes);
}
