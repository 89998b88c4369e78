/*
 * The keys that a workload expects to find. It only declares them: every simulated member has them from its start
 * (model/etcd/database/initial-state.ts), and `verify` writes them into real members before a trial.
 */

import type { OptionValues } from '../../engine/index.js';
import { KEY_PREFIX, type OPERATION_OPTIONS } from './operation-source.js';

/** The keys `PREFIX000`, `PREFIX001`, ..., with values of one size. */
export interface ExistingKeys {
  readonly prefix: string;
  readonly keys: number;
  /** Shorter numbers are padded with zeros to this length. */
  readonly digits: number;
  readonly valueBytes: number;
}

/** Keys of the scenario's prefill. Their numbers are padded to the length of the last one. */
export type PrefilledKeys = Omit<ExistingKeys, 'digits'>;

/** The limit of `key-space` with `existing-keys: true`. */
export const MAX_EXISTING_KEYS = 10_000_000;

/** A larger key space is empty unless the scenario asks for its keys, since they would fill much of etcd's default quota. */
const MOST_BY_DEFAULT = { keys: 1_000_000, bytes: 2 ** 30 } as const;

/** The whole key space of a workload that needs it. Without keys, one that never writes would read nothing, whatever its `value-size` is. */
export function existingKeySpace(options: OptionValues<typeof OPERATION_OPTIONS>): readonly ExistingKeys[] {
  const { operations, keySpace, keySizeBytes, valueSizeBytes } = options;
  const { put = 0, txn = 0, delete: deletes = 0 } = operations;
  const isSmall =
    keySpace <= MOST_BY_DEFAULT.keys && keySpace * (keySizeBytes + valueSizeBytes) <= MOST_BY_DEFAULT.bytes;
  const isWanted = options.existingKeys ?? (put + txn + deletes === 0 && isSmall);
  if (!isWanted) return [];
  return [{ prefix: KEY_PREFIX, keys: keySpace, digits: keySizeBytes - KEY_PREFIX.length, valueBytes: valueSizeBytes }];
}
