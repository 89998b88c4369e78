import { NumberPairs, violated } from '../../../engine/index.ts';

/**
 * The MsgApps sent to one peer and not acknowledged yet, limited in count and in bytes.
 *
 * The byte limit is soft: the message that reaches it still goes out. etcd: tracker.Inflights.
 */
export class Inflights {
  bytes = 0;
  /** The index of each message's last entry, and its size. */
  private readonly messages = new NumberPairs();
  private readonly maxMessages: number;
  private readonly maxBytes: number;

  /** @param maxBytes Infinity = no limit */
  constructor(maxMessages: number, maxBytes: number) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  get count(): number {
    return this.messages.length;
  }

  get full(): boolean {
    return this.count >= this.maxMessages || this.bytes >= this.maxBytes;
  }

  /** Notes a MsgApp whose last entry has `index`; there must be room for it. */
  add(index: number, bytes: number): void {
    if (this.full) violated('a full window of inflight messages takes no more', { index, count: this.count });
    this.messages.push(index, bytes);
    this.bytes += bytes;
  }

  freeThrough(index: number): void {
    const { messages } = this;
    while (messages.length > 0 && messages.firstAt(0) <= index) {
      this.bytes -= messages.secondAt(0);
      messages.shift();
    }
  }

  reset(): void {
    this.messages.clear();
    this.bytes = 0;
  }
}
