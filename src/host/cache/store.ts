/*
 * The cache's storage: values on disk, one file per key, within a size limit. cache.ts reads and writes the results of runs here.
 * Any number of processes may use one store at once, without locks.
 *
 * Terms:
 * - An *entry* is the file `runs/KEY`. It holds a checksum, followed by the serialised value.
 * - Sizes are counted in *blocks* of 4 KiB, since even a tiny file takes that much on a disk.
 * - The *tally* is the file `runs/tally`. Its length in bytes is the number of blocks in the store. Every writer appends one byte per
 *   block, which is safe without a lock, and so can tell whether the store is full without listing all entries.
 *
 * Example: writing a value of 10 kB adds three bytes to the tally. If the store is then over its limit, the entries that were used
 * least recently are deleted.
 *
 * No library fits. cacache has no size limit and cannot be used from a synchronous function; LMDB needs a native module,
 * and SQLite's locks are unreliable on the network file systems of compute clusters.
 *
 * Machines that share a store over NFS may lose track of its size.
 */

import { createHash, randomUUID } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';

export interface Store {
  readonly folder: string;
  readonly limitBytes: number;
}

const BLOCK_BYTES = 4096;
/** A full store is emptied down to this share of its limit, so that not every later write has to evict again. */
const KEPT_RATIO = 0.75;
const CHECKSUM_BYTES = 32;
/** Matches the name of an entry, or of its temporary file. No other file is ever deleted, since the folder may hold a user's files. */
const ENTRY_NAME = /^[0-9a-f]{64}(?:\.[0-9a-f-]{36})?$/;

const runsFolder = ({ folder }: Store): string => join(folder, 'runs');
const tallyFile = (store: Store): string => join(runsFolder(store), 'tally');
const blocksOf = (bytes: number): number => Math.floor(bytes / BLOCK_BYTES) + 1;

/**
 * Reads a value, and marks its entry as recently used.
 *
 * @param key 64 hexadecimal digits
 * @returns undefined if there is no such entry, or if it is damaged
 */
export function readEntry(store: Store, key: string): { readonly value: unknown } | undefined {
  const file = join(runsFolder(store), key);
  try {
    const bytes = readFileSync(file);
    const storedChecksum = bytes.subarray(0, CHECKSUM_BYTES);
    const content = bytes.subarray(CHECKSUM_BYTES);
    if (!checksum(key, content).equals(storedChecksum)) return undefined;
    markAsUsed(file);
    return { value: deserialize(content) };
  } catch {
    return undefined;
  }
}

/** A file's modification time serves as the time of its last use. */
function markAsUsed(file: string): void {
  try {
    const now = new Date();
    utimesSync(file, now, now);
  } catch {
    // A read-only store is still usable.
  }
}

/** The checksum includes the key, so that a file under a wrong name counts as damaged. */
function checksum(key: string, content: Uint8Array): Buffer {
  return createHash('sha256').update(key).update(content).digest();
}

/**
 * Stores a value, and evicts other entries if the store is then too large.
 *
 * @param value anything that can be sent to a thread
 * @throws the errors of the file system
 */
export function writeEntry(store: Store, key: string, value: unknown): void {
  const content = serialize(value);
  const blocks = blocksOf(CHECKSUM_BYTES + content.length);

  // A value that needs more room than an eviction frees would push out much of the store, so it is not stored at all.
  const largestBytes = store.limitBytes * (1 - KEPT_RATIO);
  if (blocks * BLOCK_BYTES > largestBytes) return;

  mkdirSync(runsFolder(store), { recursive: true, mode: 0o700 });
  writeAtomically(join(runsFolder(store), key), Buffer.concat([checksum(key, content), content]));
  appendFileSync(tallyFile(store), Buffer.alloc(blocks));

  // A tally that counts only this entry has just been created, and misses any older entries. Evicting also counts those.
  const tally = talliedBlocks(store);
  const isTallyNew = tally <= blocks;
  const isFull = tally * BLOCK_BYTES > store.limitBytes;
  if (isTallyNew || isFull) evict(store, store.limitBytes * KEPT_RATIO);
}

/** Readers see the whole file or none. There is no fsync: a file that a power cut has damaged simply fails its checksum. */
function writeAtomically(file: string, bytes: Uint8Array): void {
  const temporary = `${file}.${randomUUID()}`;
  try {
    writeFileSync(temporary, bytes);
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

function talliedBlocks(store: Store): number {
  return statSync(tallyFile(store), { throwIfNoEntry: false })?.size ?? 0;
}

/** Deletes the least recently used entries until the rest fits into `toBytes`, and corrects the tally. */
function evict(store: Store, toBytes: number): void {
  const tallyBefore = talliedBlocks(store);

  const newestFirst = entriesOf(store).sort((a, b) => b.usedMs - a.usedMs);
  let keptBlocks = 0;
  for (const { file, blocks } of newestFirst) {
    if ((keptBlocks + blocks) * BLOCK_BYTES <= toBytes) keptBlocks += blocks;
    else rmSync(file, { force: true });
  }

  // Other processes may have added entries meanwhile, which still count. If the tally has fallen instead, another process has
  // just corrected it, and it is left alone.
  const addedBlocks = talliedBlocks(store) - tallyBefore;
  if (tallyBefore > 0 && addedBlocks >= 0) truncateSync(tallyFile(store), keptBlocks + addedBlocks);
}

interface Entry {
  readonly file: string;
  readonly blocks: number;
  /** When it was last read or written. */
  readonly usedMs: number;
}

function entriesOf(store: Store): Entry[] {
  const folder = runsFolder(store);
  if (statSync(folder, { throwIfNoEntry: false }) === undefined) return [];

  const entries: Entry[] = [];
  for (const name of readdirSync(folder)) {
    if (!ENTRY_NAME.test(name)) continue;
    // Another process may have deleted the file since the folder was listed.
    const file = join(folder, name);
    const status = statSync(file, { throwIfNoEntry: false });
    if (status?.isFile()) entries.push({ file, blocks: blocksOf(status.size), usedMs: status.mtimeMs });
  }
  return entries;
}

/** How many entries there are, and the room that they take on a disk. */
export function usageOf(store: Store): { readonly entries: number; readonly bytes: number } {
  const entries = entriesOf(store);
  return { entries: entries.length, bytes: entries.reduce((bytes, { blocks }) => bytes + blocks * BLOCK_BYTES, 0) };
}

/** Deletes all entries. */
export function clear(store: Store): void {
  evict(store, 0);
}
