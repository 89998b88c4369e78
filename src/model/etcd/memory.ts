/*
 * Estimates a member's memory, and simulates OOM kills with the restarts that follow.
 *
 *   resident = program + 2 * (key index + Raft log + recent peak of responses in flight) + database file
 */

import type { Outcome } from '../api/index.ts';
import type { ProcessContext } from './context.ts';

/** A Go program with its code, its stacks and the smallest heap that it keeps: an idle etcd (kubernetes/members.csv). */
const PROGRAM_BYTES = 50e6;
/** One key in the index of keys: its name, its revisions and its place in the tree. */
const KEY_BYTES = 200;
/** Memory overhead per key while a response is built. Calibrated: measurements/memory/. */
const READ_KEY_BYTES = 140;
/** Go lets the heap grow to twice what is in use before it collects garbage. Source: GOGC=100. */
const GARBAGE_FACTOR = 2;
/** Go collects garbage at least this often. Source: runtime/proc.go (forcegcperiod). */
const GC_INTERVAL_US = 120_000_000;
/** Smaller responses are not counted. */
export const LARGE_RESPONSE_BYTES = 16 * 1024;

/**
 * A kubelet's wait before each restart: none at first, then doubling. It starts over after ten minutes without an exit.
 * Source: pkg/kubelet/kubelet.go (initialCrashLoopBackOff, MaxCrashLoopBackOff).
 */
const RESTART = { atOnceUs: 1_000_000, firstUs: 10_000_000, maxUs: 300_000_000, resetsAfterUs: 600_000_000 };

interface MemoryParts extends Pick<ProcessContext, 'simulator' | 'config' | 'metrics' | 'file' | 'storage'> {
  readonly store: { readonly keys: number };
  /** The kernel kills the process. It is called in an event of its own. */
  readonly exhausted: (limitBytes: number) => void;
}

interface HeldRead {
  /** By how much the read has raised the recent peak. The kernel has to supply this memory, which takes CPU time. */
  readonly freshBytes: number;
  /** Call this when the response is encoded. */
  release(): void;
}

/** A connection with responses that its client has not received yet. */
interface Sender {
  readonly unsentBytes: number;
}

/**
 * The memory of a member's process: the program, the database file, and a heap with the index of keys, the raft log and the
 * responses in flight. etcd maps the whole file into memory and has it read at once (MAP_POPULATE).
 *
 * A response is on the heap from the start of its read, first as keys and values, then as encoded bytes until the client has them.
 * While it is encoded, it is there twice.
 *
 * Model: a member's heap is always twice the size of the data in use, and the memory used by responses is released two minutes
 * after its peak. A real peak depends on when the garbage collector runs, and measured peaks were up to 50 % higher than simulated
 * ones. Requests, watch events, responses under 16 KiB and outgoing snapshots do not use any memory.
 *
 * Model: only the program itself and its heap count towards `memory-limit`, because the kernel evicts pages of the database file
 * before it kills the process. Reading evicted pages back takes no time in the model. A real member whose database file does not
 * fit in memory slows down long before it is killed.
 */
export class Memory {
  private readonly parts: MemoryParts;
  private readingBytes = 0;
  private readonly senders = new Set<Sender>();
  /** The recent peak of the memory for responses, and its time. */
  private responsePeakBytes = 0;
  private responsePeakUs = 0;
  private isExhausted = false;

  constructor(parts: MemoryParts) {
    this.parts = parts;
  }

  get residentBytes(): number {
    return this.look();
  }

  /** A read has begun, of which one chunk is in memory at a time. */
  read(outcome: Outcome, { bytes, chunks }: { readonly bytes: number; readonly chunks: number }): HeldRead {
    const keys = outcome.kind === 'range' ? outcome.kvs.length : 0;
    const heldBytes = Math.round((bytes + READ_KEY_BYTES * keys) / chunks);
    const peakBytes = this.responsePeakBytes;
    this.readingBytes += heldBytes;
    this.look();
    return {
      freshBytes: Math.min(Math.max(this.responsePeakBytes - peakBytes, 0), heldBytes),
      release: () => {
        this.look(Math.round(bytes / chunks));
        this.readingBytes -= heldBytes;
      },
    };
  }

  /** Counts a connection's unsent bytes from now on, because it has a large response to send. */
  sends(sender: Sender): void {
    this.senders.add(sender);
  }

  /**
   * Samples the memory: records the peak, and ends the process if it is over its limit. Call it whenever usage may have grown.
   *
   * @param transientBytes additional memory that is in use for this moment only
   * @returns the resident memory, bytes
   */
  look(transientBytes = 0): number {
    const { simulator, config, metrics, file, storage, store, exhausted } = this.parts;
    const responseBytes = this.readingBytes + transientBytes + this.unsentBytes();
    if (responseBytes >= this.responsePeakBytes || simulator.nowUs > this.responsePeakUs + GC_INTERVAL_US) {
      this.responsePeakBytes = responseBytes;
      this.responsePeakUs = simulator.nowUs;
    }
    const unevictableBytes =
      PROGRAM_BYTES + GARBAGE_FACTOR * (store.keys * KEY_BYTES + storage.dataBytes + this.responsePeakBytes);
    const { memoryLimitBytes = Number.POSITIVE_INFINITY } = config;
    if (unevictableBytes > memoryLimitBytes && !this.isExhausted) {
      this.isExhausted = true;
      simulator.schedule(0, exhausted, memoryLimitBytes);
    }
    const residentBytes = Math.min(unevictableBytes + file.sizeBytes, memoryLimitBytes);
    if (residentBytes > metrics.peakMemoryBytes) metrics.peakMemoryBytes = residentBytes;
    return residentBytes;
  }

  private unsentBytes(): number {
    if (this.senders.size === 0) return 0;
    let bytes = 0;
    for (const sender of this.senders) {
      const { unsentBytes } = sender;
      if (unsentBytes < LARGE_RESPONSE_BYTES) this.senders.delete(sender);
      else bytes += unsentBytes;
    }
    return bytes;
  }
}

/**
 * When a member that has run out of memory is started again.
 *
 * Model: a member that is killed at its memory limit is restarted with the kubelet's back-off: first after one second, then after
 * 10, 20, 40 s and so on, up to five minutes. systemd would wait for the same time before every restart.
 */
export class MemoryKills {
  count = 0;
  private nextWaitUs = RESTART.atOnceUs;
  private restartedUs = 0;

  /** Counts a kill. @returns how long the member stays down, µs */
  add(nowUs: number): number {
    const waitUs = nowUs - this.restartedUs > RESTART.resetsAfterUs ? RESTART.atOnceUs : this.nextWaitUs;
    this.count++;
    this.nextWaitUs = Math.min(Math.max(2 * waitUs, RESTART.firstUs), RESTART.maxUs);
    this.restartedUs = nowUs + waitUs;
    return waitUs;
  }
}
