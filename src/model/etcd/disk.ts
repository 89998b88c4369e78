/*
 * How long a flush (fdatasync) takes on a simulated disk:
 *
 *   wait for other programs' writes + wait for a cloud volume's rate limit + bytes / write rate + a random fsync time
 */

import { type Cpu, Program, type Sampler, type Simulator, type Stream, sampler } from '../../engine/index.ts';
import type { DiskConfig } from './config.ts';

/** The effect of a slow-disk fault: the fsync time is multiplied by `factor`, and `extraUs` is added. */
export interface DiskSlowdown {
  readonly factor: number;
  readonly extraUs: number;
}

interface DiskParts {
  readonly simulator: Simulator;
  /** The CPU of the machine that the disk is in. */
  readonly cpu: Cpu;
  readonly config: DiskConfig;
  /** Names the disk's random streams. */
  readonly owner: string;
}

interface FlushRequest {
  readonly bytes: number;
  readonly slowdown: DiskSlowdown;
  readonly done: (begunUs: number) => void;
}

interface Flush {
  readonly requests: readonly FlushRequest[];
  readonly begunUs: number;
}

const nothing = (): void => {};

/**
 * The disk of one member, or of several members on one machine.
 *
 * It has one queue per core of the machine, and each queue does one flush at a time. Requests that arrive while all
 * queues are busy share the next flush. Source: Linux, block/blk-flush.c (one flush queue per hardware queue).
 * Neighbours, slow phases and the limits of cloud volumes make a flush longer.
 *
 * Model: a disk can alternate between normal and slow phases, but within each phase, the duration of every flush is drawn
 * independently. The latency of a real disk changes gradually.
 */
export class Disk {
  /** The requests that will share the next flush. Empty while a queue is free. */
  private readonly waiting: FlushRequest[] = [];
  private freeQueues: number;
  private readonly parts: DiskParts;
  private readonly flushUs: Sampler;
  private readonly neighbours: DiskNeighbours | undefined;
  private readonly credits: DiskCredits | undefined;
  private readonly byteCredits: DiskCredits | undefined;
  /** The kernel's share of the work, which a member's CPU quota does not cover. */
  private readonly kernel: Program | undefined;
  private readonly onFlushed = (flush: Flush): void => this.flushed(flush);

  constructor(parts: DiskParts) {
    const { simulator, cpu, config, owner } = parts;
    this.parts = parts;
    this.freeQueues = cpu.cores;
    this.flushUs = flushSampler(config, simulator, owner);
    this.neighbours = config.neighbours && new DiskNeighbours(config.neighbours, simulator, owner);
    this.credits = config.operations && new DiskCredits(config.operations, simulator);
    this.byteCredits = config.throughput && new DiskCredits(config.throughput, simulator);
    this.kernel = config.kernelUs > 0 && cpu.quota === undefined ? new Program(cpu) : undefined;
  }

  /** The remaining credits for operations; undefined unless the disk is a cloud volume that can burst. */
  get burstCredits(): number | undefined {
    const { operations } = this.parts.config;
    return operations && operations.burstPerSec > operations.baselinePerSec ? this.credits!.balance : undefined;
  }

  /** Calls `done` once `bytes` written before now are durable; `begunUs` is when the disk started on them. */
  flush(bytes: number, slowdown: DiskSlowdown, done: (begunUs: number) => void): void {
    const request = { bytes, slowdown, done };
    if (this.freeQueues > 0) this.begin([request]);
    else this.waiting.push(request);
  }

  private begin(requests: readonly FlushRequest[]): void {
    this.freeQueues--;
    const { simulator, config } = this.parts;
    const drawnUs = this.flushUs();
    let flushUs = 0;
    let bytes = 0;
    for (let i = 0; i < requests.length; i++) {
      const { slowdown, bytes: requestBytes } = requests[i]!;
      flushUs = Math.max(flushUs, Math.round(drawnUs * slowdown.factor + slowdown.extraUs));
      bytes += requestBytes;
    }
    const writeUs = config.writeBytesPerSec > 0 ? Math.round((bytes * 1e6) / config.writeBytesPerSec) : 0;
    this.kernel?.run(config.kernelUs, nothing, undefined);
    const operations = Math.max(Math.ceil(bytes / OPERATION_BYTES), 1);
    const throttledUs = Math.max(this.credits?.spend(operations) ?? 0, this.byteCredits?.spend(bytes) ?? 0);
    const waitUs = (this.neighbours?.waitUs() ?? 0) + throttledUs;
    simulator.schedule(waitUs + writeUs + flushUs, this.onFlushed, { requests, begunUs: simulator.nowUs });
  }

  private flushed({ requests, begunUs }: Flush): void {
    this.freeQueues++;
    if (this.waiting.length > 0) this.begin(this.waiting.splice(0));
    for (let i = 0; i < requests.length; i++) requests[i]!.done(begunUs);
  }
}

/**
 * Returns a function that draws fsync times. The disk alternates between normal and slow phases, each with its own
 * distribution.
 *
 * Phases change with the clock, whether the disk is used or not. A flush takes its whole time from the phase in which it begins.
 */
function flushSampler({ fsync, slowPhases }: DiskConfig, simulator: Simulator, owner: string): Sampler {
  const usual = sampler(fsync, simulator.streams.stream(`etcd/${owner}/fsync`));
  if (slowPhases === undefined) return usual;
  const slow = sampler(slowPhases.fsync, simulator.streams.stream(`etcd/${owner}/slow-fsync`));
  const phases = simulator.streams.stream(`etcd/${owner}/disk-phases`);
  const between = sampler(slowPhases.between, phases);
  const lasting = sampler(slowPhases.lasting, phases);
  let isSlow = false;
  let endsUs = simulator.nowUs + between();
  return () => {
    while (endsUs <= simulator.nowUs) {
      isSlow = !isSlow;
      // At least 1 µs, so that phases of no length cannot go on for ever.
      endsUs += Math.max(isSlow ? lasting() : between(), 1);
    }
    return isSlow ? slow() : usual();
  };
}

/**
 * Other programs that write to the same disk: a database, log files, images that are unpacked.
 *
 * Their writes arrive at random times, and the disk does them one after another. A flush waits for the writes that arrived
 * before it. The writes are drawn lazily, when a flush begins, so that an idle member costs no simulation events.
 *
 * Model: other programs that share a disk with etcd write at the same rate no matter how busy etcd keeps the disk. In reality they
 * slow down too, so a real member waits a little less under high load.
 */
class DiskNeighbours {
  private readonly simulator: Simulator;
  private readonly arrivals: Stream;
  private readonly meanGapUs: number;
  private readonly writeUs: Sampler;
  private nextUs: number;
  private busyUntilUs = 0;

  constructor(config: NonNullable<DiskConfig['neighbours']>, simulator: Simulator, owner: string) {
    this.simulator = simulator;
    this.arrivals = simulator.streams.stream(`etcd/${owner}/neighbours/arrivals`);
    this.writeUs = sampler(config.lasting, simulator.streams.stream(`etcd/${owner}/neighbours/writes`));
    this.meanGapUs = 1e6 / config.writesPerSec;
    this.nextUs = simulator.nowUs + this.gapUs();
  }

  /** How long the disk is still busy with the other programs' writes, µs. */
  waitUs(): number {
    const { nowUs } = this.simulator;
    while (this.nextUs <= nowUs) {
      this.busyUntilUs = Math.max(this.busyUntilUs, this.nextUs) + this.writeUs();
      this.nextUs += this.gapUs();
    }
    return Math.max(Math.round(this.busyUntilUs - nowUs), 0);
  }

  private gapUs(): number {
    return this.meanGapUs * this.arrivals.exponential();
  }
}

/** Larger writes count as several operations. Source: Amazon EBS User Guide, I/O characteristics (SSD volumes). */
const OPERATION_BYTES = 256 * 1024;

/**
 * The limit of a cloud volume on operations (or bytes) per second, and the credits with which it may exceed it for a while.
 *
 * Each operation takes one credit, and credits come back at the volume's baseline rate. With credits left, the volume does up to
 * its burst rate; without, each operation waits for its credit. Source: Amazon EBS User Guide, "I/O credits and burst
 * performance" of gp2.
 *
 * Model: a flush counts against a cloud volume's IOPS limit as one operation per 256 KiB. In reality, the pages of a database
 * commit are scattered and count individually, and the file system's journal can double the writes of a small flush. A real
 * volume's burst credits may therefore last only half as long, or less.
 */
class DiskCredits {
  private readonly simulator: Simulator;
  private readonly config: NonNullable<DiskConfig['operations']>;
  /** The balance at `updatedUs`. It is negative while operations wait for their credits. */
  private credits: number;
  private updatedUs: number;
  /** When the volume accepts the next operation at its burst rate. */
  private freeUs = 0;

  constructor(config: NonNullable<DiskConfig['operations']>, simulator: Simulator) {
    this.config = config;
    this.simulator = simulator;
    this.credits = config.credits;
    this.updatedUs = simulator.nowUs;
  }

  get balance(): number {
    const { baselinePerSec, mostCredits } = this.config;
    const earned = ((this.simulator.nowUs - this.updatedUs) * baselinePerSec) / 1e6;
    return Math.min(this.credits + earned, mostCredits);
  }

  /** Takes the credits for a write. @returns how long the volume holds it back, µs */
  spend(operations: number): number {
    const { nowUs } = this.simulator;
    const { baselinePerSec, burstPerSec } = this.config;
    this.credits = this.balance - operations;
    this.updatedUs = nowUs;
    const paidUs = nowUs + (Math.max(-this.credits, 0) * 1e6) / baselinePerSec;
    const startUs = Math.max(paidUs, this.freeUs);
    this.freeUs = startUs + (operations * 1e6) / burstPerSec;
    return Math.round(startUs - nowUs);
  }
}
