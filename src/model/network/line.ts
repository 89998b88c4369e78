import { packetsOf, WIRE_OVERHEAD_BYTES } from './tcp.ts';

/** A connection's packets at its host's interface: the times at which the last two of them leave. */
export class Flow {
  lastLeavesUs = 0;
  secondLastLeavesUs = 0;
  /**
   * When the connection's latest packet left the last queue (`pathEnteredUs`), and when it reaches the other host
   * (`pathLeftUs`). They keep a random base latency from reordering packets, and are not updated otherwise.
   */
  pathEnteredUs = -1;
  pathLeftUs = 0;

  add(leavesUs: number): void {
    this.secondLastLeavesUs = this.lastLeavesUs;
    this.lastLeavesUs = leavesUs;
  }

  /** TCP small queues: a connection with two packets at the interface waits until the first of them has left. */
  heldUntilUs(nowUs: number): number {
    return Math.max(this.secondLastLeavesUs, nowUs);
  }
}

/**
 * The wire behind a host's queueing discipline. Packets leave one after another, at the rate of the interface.
 *
 * Without netem, the discipline is Linux's default, fq_codel: a connection that has nothing waiting goes ahead of those
 * that do. A delay or a rate of netem replaces it with a single queue.
 *
 * Model: a packet that fq_codel (Linux's default queueing discipline) prioritises does not wait for the packet that is already on
 * the wire. The real wait is at most half a millisecond (64 KiB at 1 Gbit/s). Two connections are never hashed into the same queue.
 * CoDel's packet drops are not simulated, because TCP keeps these queues short anyway.
 * Source: net/sched/sch_fq_codel.c (new and old flows), tcp_output.c (tcp_small_queue_check).
 */
export class Line {
  private readonly bitsPerUs: number;
  /** When all packets so far will have left. */
  private freeUs = 0;
  /** When the packets that went ahead of the queue will have left. */
  private aheadFreeUs = 0;

  constructor(rateBitsPerSec: number) {
    this.bitsPerUs = rateBitsPerSec / 1e6;
  }

  /**
   * Puts a packet on the wire.
   *
   * @param place 'ahead' of all waiting packets (except others that went ahead), or 'behind' them
   * @returns when its last bit has left, µs, not rounded
   */
  leaves(readyUs: number, payloadBytes: number, place: 'ahead' | 'behind'): number {
    const takesUs = this.takesUs(payloadBytes);
    this.freeUs = Math.max(readyUs, this.freeUs) + takesUs;
    if (place === 'behind') return this.freeUs;
    this.aheadFreeUs = Math.max(readyUs, this.aheadFreeUs) + takesUs;
    return this.aheadFreeUs;
  }

  /** The transmission time of a payload and its headers, µs. */
  private takesUs(payloadBytes: number): number {
    return ((payloadBytes + WIRE_OVERHEAD_BYTES * packetsOf(payloadBytes)) * 8) / this.bitsPerUs;
  }

  /**
   * Called when a discipline that held packets back has been replaced. Those packets keep their times.
   *
   * Model: when a network delay is removed, new packets do not wait for the packets that are still being delayed. For a period as
   * long as the removed delay, the link can therefore exceed its rate limit.
   */
  letGo(nowUs: number): void {
    this.freeUs = Math.min(this.freeUs, nowUs);
    this.aheadFreeUs = Math.min(this.aheadFreeUs, nowUs);
  }
}
