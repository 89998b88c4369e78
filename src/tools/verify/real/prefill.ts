/*
 * Writes a scenario's initial database (its *prefill*) into a real etcd cluster, before a trial.
 *
 * A prefill has a size, a number of live `keys` in *groups* with one prefix and value size each, a number of outdated versions
 * (`history`), and a share of free pages.
 */

import { type Outcome, prefixRangeEnd, type Request } from '../../../model/api/index.ts';
import type { AddedKeys } from '../../../model/etcd/database/initial-state.ts';
import { groupsOf, type Prefill } from '../../../model/etcd/database/prefill.ts';
import { keyAt, PREFILLED } from '../../../model/etcd/storage/population.ts';
import { TrialFailed } from './clock.ts';

/** The largest prefill that a trial accepts. Every member stores it in the temporary folder. */
export const MAX_PREFILL = { sizeBytes: 256 * 2 ** 20, versions: 200_000 } as const;

/** etcd refuses transactions with more operations. */
const PUTS_PER_TXN = 128;
/** The share of --max-request-bytes that the keys and values of a transaction fill. */
const REQUEST_SHARE = 0.6;
/** The size of the values that are written only to leave free pages. Such a value fills its pages almost completely. */
const FILLER_BYTES = 65_000;
/** The prefix of temporary keys, which no workload uses. */
const SCRATCH = '~prefill/';

/** How to write into the real cluster. */
export interface Writer {
  readonly send: (request: Request) => Promise<Outcome>;
  readonly maxRequestBytes: number;
}

/** Sends a request, and returns the revision of its response. @throws TrialFailed if the request fails */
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
 * Free pages come from filler values that are deleted and compacted. Outdated versions come from keys that are written and
 * deleted after the compaction, and that reuse some of those pages.
 */
export async function prefill(writer: Writer, database: Prefill): Promise<void> {
  const { sizeBytes, freeRatio, keys, history } = database;
  const writeAndDelete = async (count: number, valueBytes: number): Promise<number> => {
    await writeKeys(writer, { prefix: SCRATCH, keys: count, valueBytes });
    return sendOrFail(writer, { kind: 'delete-range', key: SCRATCH, rangeEnd: prefixRangeEnd(SCRATCH) });
  };
  const groups = groupsOf(database);
  for (const group of groups) await writeKeys(writer, group);
  // The share of the file that holds no live keys: the free pages, plus the outdated versions' share of the rest.
  const unusedRatio = freeRatio + ((1 - freeRatio) * history) / (keys + history);
  const revision = await writeAndDelete(Math.round((sizeBytes * unusedRatio) / FILLER_BYTES), FILLER_BYTES);
  await sendOrFail(writer, { kind: 'compact', revision });
  await writeAndDelete(history, groups[0]!.valueBytes);
}
