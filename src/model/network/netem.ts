/*
 * Simulates `tc netem`: delay, jitter, loss, duplication, reordering and a rate limit. There are no events: the departure time
 * of a packet is computed when it enters.
 * A *group* is all packets of one message, handled in one step. The *line* is the interface's wire behind the queue, with a
 * rate of its own. A *flow* records when the latest packets of one connection leave that wire.
 */

import { NumberPairs, type Stream, type Streams } from '../../engine/index.ts';
import { correlated, FIRST_LOSS_VARIATE } from './correlated-loss.ts';
import { jitterTable, TABLE_SIZE } from './jitter-tables.ts';
import type { Flow, Line } from './line.ts';
import { HEADER_BYTES, packetsOf, SEGMENT_BYTES } from './tcp.ts';
import type { NetemConfig } from './types.ts';

/** Returned instead of a time if a packet was dropped. */
export const LOST = -1;

/** Source: tc-netem(8). */
const DEFAULT_LIMIT_PACKETS = 1000;
/** A queue of this size is assumed never to fill: it holds more than the full TCP windows of forty connections. */
const AMPLE_PACKETS = 100_000;

interface NetemParts {
  /** Prefix of its random streams: `network/m1/egress`. */
  readonly name: string;
  readonly streams: Streams;
  /** Payload of a full packet; one segment unless given. */
  readonly packetBytes?: number;
  /** The wire on which packets leave. They stay in the queue until it is free. */
  readonly line?: Line | undefined;
}

/**
 * One queueing discipline, modelled on Linux's sch_netem: what happens to a packet that enters it, and when it leaves.
 *
 * Times are not rounded here, so that a rate is met exactly; `Path` rounds them.
 * Source: net/sched/sch_netem.c, tc-netem(8).
 */
export class Netem {
  /** True if only a full queue loses packets, and none are duplicated or reordered. Packets may then enter as a group. */
  lossless = true;
  /** True if packets that only wait for their delay can fill the queue, so that each of them has to be counted. */
  isShort = false;
  /** True if packets pass without delay. */
  idle = true;
  hasRate = false;
  /** True if queued packets count towards their socket's limit (TCP small queues). Netem orphans the packets that it delays. */
  keepsOwners = true;
  /** When the duplicate of the packet last passed to `enter` leaves; LOST if there is none. */
  copyUs = LOST;
  private readonly name: string;
  private readonly streams: Streams;
  private readonly packetBytes: number;
  private readonly line: Line | undefined;
  private readonly backlog = new Backlog();
  private config: NetemConfig;
  private limitPackets = 0;
  private reorders = false;
  private table: Float64Array | undefined = undefined;
  private delays: Stream | undefined = undefined;
  private losses: Stream | undefined = undefined;
  private lastDelayVariate = 0.5;
  private lastLossVariate = FIRST_LOSS_VARIATE;
  private inBadState = false;
  private lastDepartureUs = 0;
  private sinceReordered = 0;

  constructor(config: NetemConfig, { name, streams, packetBytes = SEGMENT_BYTES, line }: NetemParts) {
    this.name = name;
    this.streams = streams;
    this.packetBytes = packetBytes;
    this.line = line;
    this.config = config;
    this.configure(config);
  }

  /** Packets already in the queue keep their departure times. */
  configure(config: NetemConfig): void {
    this.config = config;
    this.lossless =
      config.lossRatio === 0 &&
      config.gilbertElliott === undefined &&
      config.duplicateRatio === 0 &&
      config.reorderRatio === 0;
    this.hasRate = config.rateBitsPerSec > 0;
    this.keepsOwners = config.delayUs === 0 && config.jitterUs === 0 && !this.hasRate;
    this.idle = this.lossless && this.keepsOwners;
    // Model: netem's queue is unbounded unless a rate or a `limit` is set. In Linux it holds 1000 packets, but with segmentation
    // offload each packet can carry up to 64 KiB, so a delay alone rarely fills the queue.
    const isPaced = this.hasRate || this.line !== undefined;
    this.limitPackets = config.limitPackets || (isPaced ? DEFAULT_LIMIT_PACKETS : Number.POSITIVE_INFINITY);
    this.isShort = !isPaced && !this.keepsOwners && this.limitPackets < AMPLE_PACKETS;
    this.reorders = config.jitterUs > 0 || config.reorderRatio > 0;
    this.table = config.jitterUs > 0 ? jitterTable(config.distribution) : undefined;
    if (config.jitterUs > 0) this.delays = this.streams.stream(`${this.name}/delay`);
    if (config.lossRatio > 0) this.losses = this.streams.stream(`${this.name}/loss`);
  }

  get current(): NetemConfig {
    return this.config;
  }

  /** Mean delay without queueing, µs; an approximation if the jitter is cut off or skewed. */
  get typicalDelayUs(): number {
    const { delayUs, reorderRatio, reorderGap = 1 } = this.config;
    // After a packet that skipped the delay, gap - 1 packets may not skip it, and then one does after 1 / ratio tries on average.
    const skipping = reorderRatio === 0 ? 0 : 1 / (reorderGap - 1 + 1 / reorderRatio);
    return delayUs * (1 - skipping);
  }

  /**
   * Puts a message into a lossless discipline, as one group.
   *
   * Model: on a link with jitter but no loss, a message arrives when its slowest packet does, and TCP never mistakes reordered
   * packets for lost ones. Linux does make that mistake until it has adapted to the reordering, which adds a few percent to the
   * latency of a busy connection.
   *
   * @param flow the connection's packets at the interface
   * @returns when its last byte leaves, µs; LOST if the queue cannot take all of it (then nothing has entered)
   */
  enterGroup(nowUs: number, sizeBytes: number, flow?: Flow): number {
    const { backlog, packetBytes, line } = this;
    if (this.idle && line !== undefined) return this.putOnWire(line, nowUs, nowUs, sizeBytes, flow);
    const packets = packetsOf(sizeBytes, packetBytes);
    if (backlog.sizeAt(nowUs) + packets > this.limitPackets) return LOST;
    let leavesUs = nowUs + this.drawLongestDelayUs(packets);
    if (!this.hasRate) {
      if (line !== undefined) leavesUs = this.putOnWire(line, nowUs, leavesUs, sizeBytes, flow);
      backlog.add(leavesUs, packets);
      return leavesUs;
    }
    let serialUs = leavesUs;
    for (let left = sizeBytes, i = 0; i < packets; i++, left -= packetBytes) {
      const bytes = Math.min(left, packetBytes);
      serialUs = this.serialise(serialUs, bytes);
      leavesUs = line === undefined ? serialUs : this.putOnWire(line, nowUs, serialUs, bytes, flow);
      backlog.add(leavesUs, 1);
    }
    return leavesUs;
  }

  /**
   * The departure time of a group that will enter at the future `timeUs`. The group takes no room in the queue, so this is
   * valid only if neither `hasRate` nor `isShort`.
   */
  enterLater(timeUs: number, sizeBytes: number): number {
    return timeUs + this.drawLongestDelayUs(packetsOf(sizeBytes, this.packetBytes));
  }

  /**
   * Puts one packet into the queue.
   *
   * @param flow the connection's packets at the interface; undefined if none of them can be waiting there
   * @returns when it leaves, µs; LOST if it was dropped. `copyUs` has the time of its copy.
   */
  enter(nowUs: number, payloadBytes: number, flow?: Flow): number {
    this.copyUs = LOST;
    const { duplicateRatio } = this.config;
    const isDuplicated = duplicateRatio > 0 && this.streams.stream(`${this.name}/duplicate`).chance(duplicateRatio);
    const lost = this.drawsLoss();
    // sch_netem: a packet that is both duplicated and lost passes once; the copy may get lost itself.
    if (isDuplicated && !lost && !this.drawsLoss()) this.copyUs = this.enqueue(nowUs, payloadBytes, flow);
    return lost && !isDuplicated ? LOST : this.enqueue(nowUs, payloadBytes, flow);
  }

  private enqueue(nowUs: number, payloadBytes: number, flow: Flow | undefined): number {
    const { line } = this;
    if (this.idle && line !== undefined) return this.putOnWire(line, nowUs, nowUs, payloadBytes, flow);
    if (this.backlog.sizeAt(nowUs) >= this.limitPackets) return LOST;
    let leavesUs = nowUs;
    if (!this.skipsQueue()) {
      leavesUs += this.drawDelayUs();
      if (this.hasRate) leavesUs = this.serialise(leavesUs, payloadBytes);
    }
    if (line !== undefined) leavesUs = this.putOnWire(line, nowUs, leavesUs, payloadBytes, flow);
    if (leavesUs > nowUs) this.backlog.add(leavesUs, 1);
    return leavesUs;
  }

  private putOnWire(line: Line, nowUs: number, readyUs: number, bytes: number, flow: Flow | undefined): number {
    // The line takes packets in the order of their departure. Jitter and reordering change that order, so such a packet takes its
    // turn before its delay, and a late one does not hold up the others. A rate of netem restores the order.
    if (this.reorders && !this.hasRate) return readyUs - nowUs + line.leaves(nowUs, bytes, 'behind');
    // Where netem delays packets, it has a single queue. The default discipline prefers connections that have nothing waiting.
    const skippedQueue = this.reorders && readyUs === nowUs;
    const ahead = skippedQueue || (this.keepsOwners && (flow === undefined || flow.lastLeavesUs <= nowUs));
    const leavesUs = line.leaves(readyUs, bytes, ahead ? 'ahead' : 'behind');
    if (this.keepsOwners) flow?.add(leavesUs);
    return leavesUs;
  }

  /** Queues a packet behind the last one. Returns when its last bit has left. */
  private serialise(readyUs: number, payloadBytes: number): number {
    const startUs = Math.max(readyUs, this.lastDepartureUs);
    // On the wire every segment has its headers.
    const wireBytes = payloadBytes + HEADER_BYTES * packetsOf(payloadBytes);
    this.lastDepartureUs = startUs + (wireBytes * 8e6) / this.config.rateBitsPerSec;
    return this.lastDepartureUs;
  }

  private drawLongestDelayUs(packets: number): number {
    let delayUs = this.drawDelayUs();
    if (this.config.jitterUs > 0) for (let i = 1; i < packets; i++) delayUs = Math.max(delayUs, this.drawDelayUs());
    return delayUs;
  }

  /**
   * Model: correlated delays behave as netem's manual page describes. The kernel's actual calculation loses most of the
   * correlation.
   */
  private drawDelayUs(): number {
    const { delayUs, jitterUs, delayCorrelation } = this.config;
    if (jitterUs === 0) return delayUs;
    let variate = this.delays!.uniform();
    if (delayCorrelation > 0) {
      variate = (1 - delayCorrelation) * variate + delayCorrelation * this.lastDelayVariate;
      this.lastDelayVariate = variate;
    }
    const deviation = this.table === undefined ? 2 * variate - 1 : this.table[Math.floor(variate * TABLE_SIZE)]!;
    return Math.max(delayUs + jitterUs * deviation, 0);
  }

  private drawsLoss(): boolean {
    const { gilbertElliott, lossRatio, lossCorrelation } = this.config;
    if (gilbertElliott !== undefined) {
      const chances = this.streams.stream(`${this.name}/gilbert-elliott`);
      // sch_netem: the state changes first, but the packet's loss is drawn for the state before.
      const bad = this.inBadState;
      if (chances.chance(bad ? gilbertElliott.r : gilbertElliott.p)) this.inBadState = !bad;
      if (chances.chance(bad ? gilbertElliott.lossInBad : gilbertElliott.lossInGood)) return true;
    }
    if (lossRatio === 0) return false;
    const chances = this.losses!;
    if (lossCorrelation === 0) return chances.chance(lossRatio);
    // sch_netem: correlation pulls the variate towards the middle, so a small ratio loses fewer packets than it says.
    this.lastLossVariate = correlated(chances.uniform(), this.lastLossVariate, lossCorrelation);
    return this.lastLossVariate < lossRatio;
  }

  /** sch_netem: only the last of every `gap` packets may skip the queue. */
  private skipsQueue(): boolean {
    const { reorderRatio, reorderGap = 1 } = this.config;
    if (reorderRatio === 0) return false;
    if (this.sinceReordered >= reorderGap - 1 && this.streams.stream(`${this.name}/reorder`).chance(reorderRatio)) {
      this.sinceReordered = 0;
      return true;
    }
    this.sinceReordered++;
    return false;
  }
}

/** Counts the packets in a queueing discipline. Keeps their departure times in order until they have passed. */
class Backlog {
  /** A time, and how many packets leave then. */
  private readonly departures = new NumberPairs();
  private total = 0;

  /** Packets that leave after `nowUs`. Time never goes backwards between calls. */
  sizeAt(nowUs: number): number {
    const { departures } = this;
    while (departures.length > 0 && departures.firstAt(0) <= nowUs) {
      this.total -= departures.secondAt(0);
      departures.shift();
    }
    return this.total;
  }

  /** Adds packets. They leave after all earlier ones, unless jitter lets them overtake. */
  add(departureUs: number, packets: number): void {
    const { departures } = this;
    this.total += packets;
    departures.push(departureUs, packets);
    let index = departures.length - 1;
    if (index === 0 || departures.firstAt(index - 1) <= departureUs) return;
    for (; index > 0 && departures.firstAt(index - 1) > departureUs; index--) {
      departures.set(index, departures.firstAt(index - 1), departures.secondAt(index - 1));
    }
    departures.set(index, departureUs, packets);
  }
}
