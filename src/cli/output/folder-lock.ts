/* A lock file that keeps two etcdsim processes from writing to the same output folder, even from different machines. */

import { readFileSync, readlinkSync } from 'node:fs';
import { link, open, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { UsageError } from '../failure.ts';
import { printStderr } from './output.ts';

const FILE = '.etcdsim.lock';

/** Heartbeat interval: the owner updates the lock's modification time. */
const HEARTBEAT_MS = 1000;
/** A lock that is not renewed for this long is stale. Heartbeats may be late on a busy machine or a slow network drive. */
const STALE_AFTER_MS = 30_000;

/** Locks of this process, by path. The process ID in the file does not suffice: a dead process may have had the same ID. */
const held = new Set<string>();

/**
 * Makes sure that no other process writes to a folder. The lock of a dead process is taken over.
 *
 * A job that was killed is often restarted in another container or on another machine, where a process ID says nothing. So the owner
 * keeps updating the lock's modification time, and another process waits up to `patienceMs` for such an update.
 *
 * @returns releases the lock
 * @throws UsageError if a live process has it
 */
export async function lockFolder(folder: string, { patienceMs = STALE_AFTER_MS } = {}): Promise<() => Promise<void>> {
  const path = join(folder, FILE);
  const ownLock = JSON.stringify({ pid: process.pid, host: hostname(), namespace: pidNamespace() });
  for (;;) {
    if (held.has(path)) throw inUse(folder, path, ownLock);
    try {
      await writeFile(path, ownLock, { flag: 'wx' });
      return hold(path);
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException;
      // On a full disk, the file can be created but not written. That error has no path, which the message for the user needs.
      if (syscall === 'write') await rm(path, { force: true });
      if (code !== 'EEXIST') throw Object.assign(error as Error, { path: folder });
    }
    const existingLock = await readFile(path, 'utf8').catch(() => undefined);
    if (existingLock === undefined) continue;
    if (mayBeAlive(existingLock) && (await isRenewed(path, existingLock, patienceMs)))
      throw inUse(folder, path, existingLock);
    await removeStale(path, existingLock);
  }
}

function hold(path: string): () => Promise<void> {
  held.add(path);
  const beat = setInterval(() => {
    const now = new Date();
    utimes(path, now, now).catch(() => {});
  }, HEARTBEAT_MS).unref();
  return async () => {
    clearInterval(beat);
    if (held.delete(path)) await rm(path, { force: true });
  };
}

/** Watches a lock until its time changes. Clocks of different machines are not compared. */
async function isRenewed(path: string, content: string, patienceMs: number): Promise<boolean> {
  const first = await mtimeOf(path);
  for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += HEARTBEAT_MS / 4) {
    if (waitedMs === 3 * HEARTBEAT_MS) {
      const { pid, host } = parseLock(content);
      printStderr(
        `waiting for ${patienceMs / 1000} s, in case process ${pid} on ${host} is still writing to ${dirname(path)}`,
      );
    }
    await new Promise((resume) => setTimeout(resume, HEARTBEAT_MS / 4));
    const now = await mtimeOf(path);
    if (now === undefined) return false;
    if (now !== first) return true;
  }
  return false;
}

/** Opens the file, since network drives only then refresh its cached attributes. */
async function mtimeOf(path: string): Promise<number | undefined> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return undefined;
  try {
    return (await file.stat()).mtimeMs;
  } finally {
    await file.close();
  }
}

/** Deletes a stale lock. If another process has replaced it since `content` was read, that new lock is put back. */
async function removeStale(path: string, content: string): Promise<void> {
  const aside = `${path}.${process.pid}`;
  try {
    await rename(path, aside);
  } catch {
    return;
  }
  if ((await readFile(aside, 'utf8')) !== content) await link(aside, path).catch(() => {});
  await rm(aside, { force: true });
}

/** Whether a lock needs to be watched. @returns false if its process is surely dead */
function mayBeAlive(content: string): boolean {
  const { pid, host, namespace } = parseLock(content);
  // A process on another machine, or in another container, cannot be looked up from here.
  if (host !== hostname() || namespace !== pidNamespace()) return host !== undefined;
  if (pid === undefined || pid === process.pid) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/**
 * Names the set of processes in which a process ID is unique. A host name does not: when a pod of an Indexed Job replaces another, both
 * have the same host name, and often the same process ID.
 */
function pidNamespace(): string | undefined {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    // Only Linux has these files. Elsewhere, the host name has to do.
    return undefined;
  }
}

/** A process that died while it wrote its lock leaves an empty one. */
function parseLock(content: string): { readonly pid?: number; readonly host?: string; readonly namespace?: string } {
  try {
    return JSON.parse(content);
  } catch {
    return {};
  }
}

function inUse(folder: string, path: string, content: string): UsageError {
  const { pid, host } = parseLock(content);
  return new UsageError(
    `--out ${folder}: another etcdsim is writing to it (process ${pid} on ${host})`,
    `wait for it, or choose another folder; if that process is gone, delete ${path}`,
  );
}
