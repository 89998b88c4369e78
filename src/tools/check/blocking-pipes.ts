/*
 * Blocking input and output on the pipes of a child process. `check --safety-only` calls the real etcd-io/raft in such a
 * process. A run is one synchronous function, so it has to wait for each answer without the event loop.
 *
 * Node has no public interface for this. A second thread could wait instead, but would double the context switches, which take
 * most of such a run's time. So this file uses the pipes' handles, which have file descriptors on every system but Windows.
 */

import type { ChildProcess } from 'node:child_process';
import { readSync, writeSync } from 'node:fs';

interface PipeHandle {
  readonly fd: number;
  setBlocking(isBlocking: boolean): number;
}

/** The child process has closed its end. Why it did so becomes known only once the event loop runs again. */
export class PipeClosed extends Error {}

export class BlockingPipes {
  private readonly child: ChildProcess;

  /** @returns undefined if this system's pipes cannot block */
  static of(child: ChildProcess): BlockingPipes | undefined {
    for (const pipe of [child.stdin, child.stdout]) {
      const handle = handleOf(pipe);
      if (handle.fd < 0 || handle.setBlocking(true) !== 0) return undefined;
    }
    return new BlockingPipes(child);
  }

  private constructor(child: ChildProcess) {
    this.child = child;
  }

  /** @throws PipeClosed */
  write(bytes: Uint8Array): void {
    const { fd } = handleOf(this.child.stdin);
    try {
      for (let written = 0; written < bytes.length;) written += writeSync(fd, bytes, written);
    } catch (error) {
      throw asPipeClosed(error);
    }
  }

  /**
   * Waits for some bytes, and puts them into `buffer` from `offset` on.
   *
   * @returns their number
   * @throws PipeClosed
   */
  read(buffer: Uint8Array, offset: number): number {
    const { fd } = handleOf(this.child.stdout);
    try {
      const count = readSync(fd, buffer, offset, buffer.length - offset, null);
      if (count === 0) throw new PipeClosed();
      return count;
    } catch (error) {
      throw asPipeClosed(error);
    }
  }
}

/** Looked up for each use, since Node closes the descriptor when the process ends, and the next file may get its number. */
function handleOf(pipe: unknown): PipeHandle {
  const handle = (pipe as { readonly _handle?: PipeHandle | null })._handle;
  if (!handle) throw new PipeClosed();
  return handle;
}

function asPipeClosed(error: unknown): unknown {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EPIPE' || code === 'ECONNRESET' ? new PipeClosed() : error;
}
