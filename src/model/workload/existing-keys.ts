/*
 * The keys that a workload expects to find. It only declares them: every simulated member has them from its start
 * (model/etcd/database/initial-state.ts), and the command `verify` writes them into real members before it measures.
 */

import type { OptionValues } from '../../engine/index.ts';
import { KEY_PREFIX, type OPERATION_OPTIONS } from './operation-source.ts';

/** The keys `PREFIX000`, `PREFIX001`, ..., with values of one size. */
export interface ExistingKeys {
  readonly prefix: string;
  readonly keys: number;
  /** Shorter numbers are padded with zeros to this length. */
  readonly digits: number;
  readonly valueBytes: number;
}

/** Keys that the scenario puts into the database (its *prefill*). Their numbers are padded to the length of the highest. */
export type PrefilledKeys = Omit<ExistingKeys, 'digits'>;

/** The limit of `key-space` with `existing-keys: true`. */
export const MAX_EXISTING_KEYS = 10_000_000;

/** A larger key space is empty unless the scenario asks for its keys, since they would fill much of etcd's default quota. */
const MAX_BY_DEFAULT = { keys: 1_000_000, bytes: 2 ** 30 } as const;

/**
 * All keys of the workload's key space if they should exist from the start, and otherwise none. By default they exist for a
 * read-only workload, whose reads would otherwise find nothing, whatever its `value-size` is.
 */
export function existingKeySpace(options: OptionValues<typeof OPERATION_OPTIONS>): readonly ExistingKeys[] {
  const { operations, keySpace, keySizeBytes, valueSizeBytes } = options;
  const { put = 0, txn = 0, delete: deletes = 0 } = operations;
  const isSmall = keySpace <= MAX_BY_DEFAULT.keys && keySpace * (keySizeBytes + valueSizeBytes) <= MAX_BY_DEFAULT.bytes;
  const isWanted = options.existingKeys ?? (put + txn + deletes === 0 && isSmall);
  if (!isWanted) return [];
  return [{ prefix: KEY_PREFIX, keys: keySpace, digits: keySizeBytes - KEY_PREFIX.length, valueBytes: valueSizeBytes }];
}
