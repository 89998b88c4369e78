/* Writes output to targets that cannot be replaced by a rename: pipes, devices, sockets and open file descriptors. */

import { constants, fstatSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { printStderr } from './output.ts';

/** What a file holds. Large texts come in pieces, which are made as they are written. */
export type FileContent = string | Uint8Array | Iterable<string>;

/** Interval for polling a named pipe for a reader. */
const POLL_INTERVAL_MS = 20;
/** Delay before warning that the pipe has no reader. */
const WARN_AFTER_MS = 2000;

function piecesOf(content: FileContent): Iterable<string | Uint8Array> {
  return typeof content === 'string' || content instanceof Uint8Array ? [content] : content;
}

/** Writes into a pipe or device that has a path. A reader that closes it early is not an error. */
export async function writeInto(path: string, isPipe: boolean, content: FileContent): Promise<void> {
  if (isPipe) {
    const pipe = await openPipe(path);
    await sendAll(pipe, content);
    pipe.destroy();
    return;
  }
  // Without O_CREAT, which Linux refuses for somebody else's device in a folder such as /tmp.
  const file = await open(path, constants.O_WRONLY);
  try {
    for (const piece of piecesOf(content)) await file.writeFile(piece);
  } finally {
    await file.close();
  }
}

/** Writes to an open file of this process, such as the /dev/fd/63 of `>(gzip > a.gz)`, at its current offset. */
export async function writeToDescriptor(descriptor: number, path: string, content: FileContent): Promise<void> {
  // Node writes to these two itself, in the order of the calls.
  if (descriptor === 1) return sendAll(process.stdout, content);
  if (descriptor === 2) return sendAll(process.stderr, content);
  const stats = fstatSync(descriptor);
  if (stats.isSocket()) return sendAll(silent(new Socket({ fd: descriptor, writable: true })), content);
  if (!stats.isFile()) return writeInto(path, stats.isFIFO(), content);
  const { createWriteStream } = await import('node:fs');
  return sendAll(silent(createWriteStream('', { fd: descriptor, autoClose: false })), content);
}

/**
 * Opens a named pipe as soon as somebody reads it. A blocking open would wait in the kernel, where not even `process.exit` ends it.
 */
async function openPipe(path: string): Promise<Socket> {
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    try {
      const fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
      return silent(new Socket({ fd, readable: false, writable: true }));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENXIO') throw error;
    }
    if (waitedMs === WARN_AFTER_MS) printStderr(`${path}: waiting for a reader on this pipe`);
    await new Promise((resume) => setTimeout(resume, POLL_INTERVAL_MS));
  }
}

/** Ignores stream errors, since `sendAll` reports every failed write. */
function silent<T extends Writable>(stream: T): T {
  return stream.on('error', () => {});
}

async function sendAll(stream: Writable, content: FileContent): Promise<void> {
  for (const piece of piecesOf(content)) {
    if (stream.destroyed) return;
    const error = await new Promise<Error | null | undefined>((resolve) => {
      stream.write(piece, resolve);
    });
    if ((error as NodeJS.ErrnoException | null)?.code === 'EPIPE') return;
    if (error) throw error;
  }
}
