/*
 * The cache of results, which lets a command skip a run that was made before. Every job asks it first (../jobs/simulate.ts).
 *
 * A run is deterministic, so its result depends only on its inputs: the program, the scenario, the replication, and the files that
 * the scenario names. key.ts turns these into a key, identity.ts describes the files, and store.ts keeps the entries on disk. A run
 * whose inputs are not all known, such as one with a plug-in that reads the clock, has no key and is never cached.
 */

import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { readSize } from '../../engine/options/units.ts';
import { type CacheKey, keyOf } from './key.ts';
import { readEntry, type Store, writeEntry } from './store.ts';

/** The results of earlier runs. Plain data, which is sent to threads. */
export interface Cache extends Store {
  /** The `COUNTERS`, which all threads share. */
  readonly counts: Int32Array;
}

const COUNTERS = { runs: 0, cached: 1, unsaved: 2 } as const;

const DEFAULT_LIMIT = '500MB';

/** The values of `ETCDSIM_CACHE` that are switches. Any other is a folder. */
const OFF = /^(?:off|no|false|0)$/i;
const ON = /^(?:on|yes|true|1|)$/i;

/** An environment variable has an invalid value. */
export class BadCacheSetting extends Error {
  override readonly name = 'BadCacheSetting';
}

/**
 * The cache in the platform's folder, or as `ETCDSIM_CACHE` and `ETCDSIM_CACHE_SIZE` say.
 *
 * @returns undefined if it is switched off
 * @throws BadCacheSetting
 */
export function openCache(): Cache | undefined {
  const setting = process.env['ETCDSIM_CACHE'] ?? '';
  if (OFF.test(setting)) return undefined;
  const size = process.env['ETCDSIM_CACHE_SIZE'] || DEFAULT_LIMIT;
  const limit = readSize(size);
  if (!limit.ok) {
    const hint = limit.hint ?? `without the variable, the limit is ${DEFAULT_LIMIT}`;
    throw new BadCacheSetting(`ETCDSIM_CACHE_SIZE: expected ${limit.expected}, found "${size}"\nhint: ${hint}`);
  }
  const folder = folderFor(setting);
  if (folder === undefined) return undefined;
  const memory = new SharedArrayBuffer(Object.keys(COUNTERS).length * Int32Array.BYTES_PER_ELEMENT);
  return { folder, limitBytes: limit.value, counts: new Int32Array(memory) };
}

/** @returns undefined if there is no home folder or no current one, as in some containers */
function folderFor(setting: string): string | undefined {
  try {
    return ON.test(setting) ? platformFolder() : resolve(setting);
  } catch {
    return undefined;
  }
}

function platformFolder(): string {
  const { XDG_CACHE_HOME, LOCALAPPDATA } = process.env;
  if (XDG_CACHE_HOME) return resolve(XDG_CACHE_HOME, 'etcdsim');
  if (process.platform === 'win32' && LOCALAPPDATA) return join(LOCALAPPDATA, 'etcdsim', 'Cache');
  return resolve(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache', 'etcdsim');
}

/** How many runs were asked for, how many of them were cached, and how many of the others could not be saved. */
export function countsOf({ counts }: Cache): Readonly<Record<keyof typeof COUNTERS, number>> {
  const read = (counter: number): number => Atomics.load(counts, counter);
  return { runs: read(COUNTERS.runs), cached: read(COUNTERS.cached), unsaved: read(COUNTERS.unsaved) };
}

/**
 * Returns the cached result of a run, or else computes and saves it. A run that fails is never cached, and a
 * failure of the cache never fails a run.
 *
 * @param compute returns plain data, or a promise of it
 */
export function memoize<Result>(cache: Cache | undefined, inputs: CacheKey, compute: () => Result): Result {
  if (cache === undefined) return compute();
  const count = (counter: number): number => Atomics.add(cache.counts, counter, 1);
  const key = keyOf(inputs);
  const entry = key === undefined ? undefined : readEntry(cache, key);
  if (entry !== undefined) {
    count(COUNTERS.runs);
    count(COUNTERS.cached);
    const { result, wasPromised } = entry.value as CachedResult;
    return (wasPromised ? Promise.resolve(result) : result) as Result;
  }
  const save = (toSave: CachedResult): unknown => {
    count(COUNTERS.runs);
    try {
      if (key !== undefined) writeEntry(cache, key, toSave);
    } catch {
      count(COUNTERS.unsaved);
    }
    return toSave.result;
  };
  const result = compute();
  if (result instanceof Promise) return result.then((later) => save({ result: later, wasPromised: true })) as Result;
  return save({ result, wasPromised: false }) as Result;
}

interface CachedResult {
  readonly result: unknown;
  readonly wasPromised: boolean;
}

let currentCommandCache: Cache | undefined;

/** The cache of the command that is running; undefined with `--no-cache`, and in the library. */
export function commandCache(): Cache | undefined {
  return currentCommandCache;
}

export function setCommandCache(cache: Cache | undefined): void {
  currentCommandCache = cache;
}
