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

/*
 * Values on disk, one file per key, for any number of processes at once and without locks.
 *
 * No library fits. cacache has no limit of size and cannot be used from a synchronous function; LMDB and SQLite need native
 * modules in Node 20.
 */

export interface Store {
  readonly folder: string;
  readonly limitBytes: number;
}

/** What a small file takes on a disk. */
const BLOCK_BYTES = 4096;
/** A full store is emptied down to this share of its limit, so that it is not searched at every write. */
const KEPT_RATIO = 0.75;
const CHECKSUM_BYTES = 32;
/** An entry, or one that is being written. Nothing else is ever deleted: the folder may be one that people use for more. */
const ENTRY = /^[0-9a-f]{64}(?:\.[0-9a-f-]{36})?$/;

const runsFolder = ({ folder }: Store): string => join(folder, 'runs');
/** A file with one byte per block in the store. Every process can append to it at any time, and its length is their sum. */
const tallyOf = (store: Store): string => join(runsFolder(store), 'tally');
const blocksOf = (bytes: number): number => Math.floor(bytes / BLOCK_BYTES) + 1;

/** @param key 64 hexadecimal digits @returns undefined if there is no such entry, or if it is damaged */
export function readEntry(store: Store, key: string): { readonly value: unknown } | undefined {
  const file = join(runsFolder(store), key);
  try {
    const bytes = readFileSync(file);
    const content = bytes.subarray(CHECKSUM_BYTES);
    if (!checksum(key, content).equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined;
    markAsUsed(file);
    return { value: deserialize(content) };
  } catch {
    return undefined;
  }
}

function markAsUsed(file: string): void {
  try {
    const now = new Date();
    utimesSync(file, now, now);
  } catch {
    // A read-only store is still usable.
  }
}

/** With the key, so that a file under a wrong name counts as damaged. */
function checksum(key: string, content: Uint8Array): Buffer {
  return createHash('sha256').update(key).update(content).digest();
}

/**
 * Keeps a value, and makes room for it. One that would push out much of the store is not kept.
 *
 * @param value whatever can be sent to a thread
 * @throws the errors of the file system
 */
export function writeEntry(store: Store, key: string, value: unknown): void {
  const content = serialize(value);
  const blocks = blocksOf(CHECKSUM_BYTES + content.length);
  if (blocks * BLOCK_BYTES > store.limitBytes * (1 - KEPT_RATIO)) return;
  mkdirSync(runsFolder(store), { recursive: true, mode: 0o700 });
  const file = join(runsFolder(store), key);
  // Nothing is flushed: a file that a power cut has damaged fails its checksum.
  const temporary = `${file}.${randomUUID()}`;
  try {
    writeFileSync(temporary, Buffer.concat([checksum(key, content), content]));
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  appendFileSync(tallyOf(store), Buffer.alloc(blocks));
  const tally = talliedBlocks(store);
  // A tally that is new knows nothing of the entries that may be there.
  if (tally <= blocks || tally * BLOCK_BYTES > store.limitBytes) evict(store, store.limitBytes * KEPT_RATIO);
}

function talliedBlocks(store: Store): number {
  return statSync(tallyOf(store), { throwIfNoEntry: false })?.size ?? 0;
}

/** Deletes the least recently used entries, and corrects the tally. */
function evict(store: Store, toBytes: number): void {
  const before = talliedBlocks(store);
  let kept = 0;
  for (const { file, blocks } of entriesOf(store).sort((a, b) => b.usedMs - a.usedMs)) {
    if ((kept + blocks) * BLOCK_BYTES <= toBytes) kept += blocks;
    else rmSync(file, { force: true });
  }
  // Others may have added entries meanwhile, which still count. If the tally has fallen, another process has just corrected it.
  const added = talliedBlocks(store) - before;
  if (before > 0 && added >= 0) truncateSync(tallyOf(store), kept + added);
}

interface Entry {
  readonly file: string;
  readonly blocks: number;
  readonly usedMs: number;
}

function entriesOf(store: Store): Entry[] {
  const folder = runsFolder(store);
  if (statSync(folder, { throwIfNoEntry: false }) === undefined) return [];
  return readdirSync(folder).flatMap((name) => {
    const file = join(folder, name);
    const status = ENTRY.test(name) ? statSync(file, { throwIfNoEntry: false }) : undefined;
    return status?.isFile() ? [{ file, blocks: blocksOf(status.size), usedMs: status.mtimeMs }] : [];
  });
}

/** How many entries there are, and the room that they take on a disk. */
export function usageOf(store: Store): { readonly entries: number; readonly bytes: number } {
  const entries = entriesOf(store);
  return { entries: entries.length, bytes: entries.reduce((bytes, { blocks }) => bytes + blocks * BLOCK_BYTES, 0) };
}

export function clear(store: Store): void {
  evict(store, 0);
}
