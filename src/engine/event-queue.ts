import { invariant } from './invariant.ts';

export const EVENT_ID_LIMIT = 2 ** 24;
/** A ticket is `sequence * EVENT_ID_LIMIT + id`, which has to stay below 2^53 to be exact in a double. */
const SEQUENCE_LIMIT = 2 ** 53 / EVENT_ID_LIMIT;

/**
 * Pending events ordered by (time, sequence): a binary heap on typed arrays.
 *
 * An event here is just a time and an id chosen by the caller. Events with equal times leave in the order in which they
 * came. The queue is several times faster than a heap of objects (`npm run bench -- engine`), because:
 * - keys are contiguous in memory, with siblings next to each other (the root has index 1);
 * - the earlier child is found by arithmetic instead of a branch that the CPU could not predict;
 * - `pop` leaves the root open (vacant), and a `push` right after it starts there: one walk through the heap instead of two.
 */
export class EventQueue {
  /** Event times by heap index. The entry after the last one is Infinity, so that every parent has two children to compare. */
  private times: Float64Array;
  /** Sequence and id in one number, by heap index. Comparing tickets compares their sequences. */
  private tickets: Float64Array;
  /** Number of entries in use, including the root if it is open. */
  private count = 0;
  private rootIsOpen = false;
  private nextSequence: number;

  /** @param firstSequence where numbering starts; tests start near the limit to reach the renumbering after 2^29 events */
  constructor(firstSequence = 0) {
    this.times = new Float64Array(256).fill(Number.POSITIVE_INFINITY);
    this.tickets = new Float64Array(256);
    this.nextSequence = firstSequence;
  }

  get size(): number {
    return this.rootIsOpen ? this.count - 1 : this.count;
  }

  /** Time of the earliest event, µs; Infinity if there is none. */
  get nextTimeUs(): number {
    const { times } = this;
    return this.rootIsOpen ? Math.min(times[2]!, times[3]!) : times[1]!;
  }

  /** The id of the earliest event, if no other has the same time; otherwise -1. */
  get soleFirstId(): number {
    if (this.rootIsOpen) this.closeRoot();
    const { times } = this;
    const firstUs = times[1]!;
    return firstUs < times[2]! && firstUs < times[3]! ? idOf(this.tickets[1]!) : -1;
  }

  /** @param id a whole number in [0, EVENT_ID_LIMIT) */
  push(timeUs: number, id: number): void {
    if (this.nextSequence === SEQUENCE_LIMIT) this.renumber();
    const ticket = this.nextSequence++ * EVENT_ID_LIMIT + id;
    if (this.rootIsOpen) {
      this.rootIsOpen = false;
      this.sink(1, timeUs, ticket);
      return;
    }
    let index = ++this.count;
    if (index + 2 > this.times.length) this.grow();
    const { times, tickets } = this;
    // A new event has the highest sequence, so it only rises past strictly later times.
    while (index > 1) {
      const parent = index >> 1;
      const parentUs = times[parent]!;
      if (parentUs <= timeUs) break;
      times[index] = parentUs;
      tickets[index] = tickets[parent]!;
      index = parent;
    }
    times[index] = timeUs;
    tickets[index] = ticket;
  }

  /** Removes the earliest event and returns its id; -1 if there is none. */
  pop(): number {
    if (this.rootIsOpen) this.closeRoot();
    if (this.count === 0) return -1;
    this.rootIsOpen = true;
    return idOf(this.tickets[1]!);
  }

  /** Drops every event whose id `isDead`, keeping the order of the others. O(n). */
  purge(isDead: (id: number) => boolean): void {
    if (this.rootIsOpen) this.closeRoot();
    const { times, tickets, count } = this;
    let kept = 0;
    for (let index = 1; index <= count; index++) {
      if (isDead(idOf(tickets[index]!))) continue;
      kept++;
      times[kept] = times[index]!;
      tickets[kept] = tickets[index]!;
    }
    times.fill(Number.POSITIVE_INFINITY, kept + 1, count + 1);
    this.count = kept;
    for (let index = kept >> 1; index >= 1; index--) this.sink(index, times[index]!, tickets[index]!);
  }

  /** Fills the open root with the last event and lets it sink. */
  private closeRoot(): void {
    this.rootIsOpen = false;
    const last = this.count--;
    const timeUs = this.times[last]!;
    this.times[last] = Number.POSITIVE_INFINITY;
    if (last > 1) this.sink(1, timeUs, this.tickets[last]!);
  }

  /** Puts an event into the vacant entry at `startIndex`, and sifts it down. */
  private sink(startIndex: number, timeUs: number, ticket: number): void {
    const { times, tickets, count } = this;
    let index = startIndex;
    for (;;) {
      const left = index << 1;
      if (left > count) break;
      const leftUs = times[left]!;
      const rightUs = times[left + 1]!;
      // `left + 1` if the right child comes first. Calculated, because && and || would be branches.
      const earlier =
        left + (Number(rightUs < leftUs) | (Number(rightUs === leftUs) & Number(tickets[left + 1]! < tickets[left]!)));
      const earlierUs = times[earlier]!;
      if (earlierUs > timeUs || (earlierUs === timeUs && tickets[earlier]! > ticket)) break;
      times[index] = earlierUs;
      tickets[index] = tickets[earlier]!;
      index = earlier;
    }
    times[index] = timeUs;
    tickets[index] = ticket;
  }

  private grow(): void {
    const capacity = this.times.length * 2;
    const times = new Float64Array(capacity).fill(Number.POSITIVE_INFINITY);
    times.set(this.times);
    this.times = times;
    const tickets = new Float64Array(capacity);
    tickets.set(this.tickets);
    this.tickets = tickets;
  }

  /** Renumbers the pending events from 0 without changing their order, so the heap stays valid. */
  private renumber(): void {
    if (this.rootIsOpen) this.closeRoot();
    const { tickets, count } = this;
    invariant(count < SEQUENCE_LIMIT, 'too many pending events', { count });
    const indexes = Array.from({ length: count }, (_, i) => i + 1).sort((a, b) => tickets[a]! - tickets[b]!);
    indexes.forEach((index, sequence) => {
      tickets[index] = sequence * EVENT_ID_LIMIT + idOf(tickets[index]!);
    });
    this.nextSequence = count;
  }
}

/** `ticket % EVENT_ID_LIMIT`, calculated by hand because % on doubles calls into the C library. */
function idOf(ticket: number): number {
  // `| 0` tells V8 that it is a small integer.
  return (ticket - Math.floor(ticket / EVENT_ID_LIMIT) * EVENT_ID_LIMIT) | 0;
}
