import { type Outcome, prefixRangeEnd, type Request } from '../../../model/api/index.js';
import { groupOf, type Prefill } from '../../../model/etcd/database/prefill.js';
import { type KeyGroup, PREFILLED } from '../../../model/etcd/storage/population.js';
import { TrialFailed } from './clock.js';

/** The most that is written before each trial. Every member stores it in the temporary folder. */
export const MAX_PREFILL = { sizeBytes: 256 * 2 ** 20, versions: 200_000 } as const;

/** etcd refuses transactions with more operations, and requests of more than 1.5 MiB. */
const PER_TXN = { puts: 128, bytes: 1_000_000 } as const;
/** A value that fills its pages. */
const FILLER_BYTES = 65_000;
/** No workload uses these keys. */
const SCRATCH = '~prefill/';

/**
 * Writes a database as the simulator has it: the same keys, as many outdated versions, and about as many free pages.
 *
 * Free pages come from values that are deleted and compacted. Outdated versions are keys that are deleted after that, and reuse some.
 */
export async function prefill(database: Prefill, send: (request: Request) => Promise<Outcome>): Promise<void> {
  const { sizeBytes, freeRatio, keys, history } = database;
  const sendForRevision = async (request: Request): Promise<number> => {
    const outcome = await send(request);
    if (outcome.kind === 'error') throw new TrialFailed(`the database cannot be prefilled: ${outcome.text}`);
    return outcome.header.revision;
  };
  const write = async ({ prefix, keys: count, valueBytes }: KeyGroup): Promise<void> => {
    const digits = String(count - 1).length;
    const value = { text: PREFILLED, sizeBytes: valueBytes };
    const perTxn = Math.min(Math.max(Math.floor(PER_TXN.bytes / (valueBytes + 100)), 1), PER_TXN.puts);
    for (let from = 0; from < count; from += perTxn) {
      const success = Array.from({ length: Math.min(perTxn, count - from) }, (_, i) => {
        return { kind: 'put', key: prefix + String(from + i).padStart(digits, '0'), value } as const;
      });
      await sendForRevision({ kind: 'txn', compares: [], success, failure: [] });
    }
  };
  const writeAndDelete = async (count: number, valueBytes: number): Promise<number> => {
    await write({ prefix: SCRATCH, keys: count, valueBytes });
    return sendForRevision({ kind: 'delete-range', key: SCRATCH, rangeEnd: prefixRangeEnd(SCRATCH) });
  };
  const groups = (database.parts ?? [database]).map(groupOf);
  for (const group of groups) await write(group);
  const unusedRatio = freeRatio + ((1 - freeRatio) * history) / (keys + history);
  const revision = await writeAndDelete(Math.round((sizeBytes * unusedRatio) / FILLER_BYTES), FILLER_BYTES);
  await sendForRevision({ kind: 'compact', revision });
  await writeAndDelete(history, groups[0]!.valueBytes);
}
