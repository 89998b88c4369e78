/*
 * Lets the packets of small requests overtake a bulk transfer inside the *packet switch*, the process that emulates a trial's network.
 *
 * The switch forwards one packet at a time. A backup or a snapshot sends a whole TCP window at once, and in a single
 * queue those packets would delay all other traffic, which the scenario's network does not. So each *flow* (one direction
 * of a TCP connection) has its own queue, and the flows take turns. The packets of one flow keep their order.
 */

/**
 * How many packets of one flow are sent in a turn of the event loop. Node receives up to 32 in a turn, so the backlog builds up here,
 * and not in the socket's buffer, which all flows share.
 */
const PACKETS_PER_TURN = 8;

export class FairQueue {
  /** The flows that have sent in this turn, with the packets that wait for a later one. */
  private readonly flows = new Map<string, { sent: number; readonly waiting: (() => void)[] }>();
  private readonly later: (run: () => void) => void;

  /** @param later runs a function in the next turn of the event loop */
  constructor(later: (run: () => void) => void = setImmediate) {
    this.later = later;
  }

  /** Calls `send` at once, unless the flow has used up its turn. */
  add(flowKey: string, send: () => void): void {
    if (this.flows.size === 0) this.later(this.nextTurn);
    const flow = this.flows.getOrInsertComputed(flowKey, () => ({ sent: 0, waiting: [] }));
    if (flow.sent++ < PACKETS_PER_TURN) send();
    else flow.waiting.push(send);
  }

  private readonly nextTurn = (): void => {
    for (const [flowKey, flow] of this.flows) {
      const due = flow.waiting.splice(0, PACKETS_PER_TURN);
      flow.sent = due.length;
      if (due.length === 0) this.flows.delete(flowKey);
      for (const send of due) send();
    }
    if (this.flows.size > 0) this.later(this.nextTurn);
  };
}
