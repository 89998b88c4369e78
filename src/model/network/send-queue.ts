import { Fifo } from '../../engine/index.ts';

/** A message, or what is left of it. */
interface Unsent {
  bytes: number;
  readonly message: unknown;
}

/** Messages that wait to be cut into packets. */
export class SendQueue {
  private readonly unsent = new Fifo<Unsent>();
  /** Messages with priority, which are sent before those in `unsent`. */
  private readonly ahead = new Fifo<Unsent>();
  private bytes = 0;

  get isEmpty(): boolean {
    return this.unsent.length + this.ahead.length === 0;
  }

  push(message: unknown, sizeBytes: number, goesAhead: boolean): void {
    this.bytes += sizeBytes;
    (goesAhead ? this.ahead : this.unsent).push({ bytes: sizeBytes, message });
  }

  clear(): void {
    this.unsent.drain();
    this.ahead.drain();
    this.bytes = 0;
  }

  /** Payload of the next packet. */
  nextBytes(packetBytes: number): number {
    return Math.min(packetBytes, this.bytes);
  }

  /** Removes the next bytes. @returns the messages that end in them */
  take(bytes: number): unknown[] {
    const messages: unknown[] = [];
    let left = bytes;
    this.bytes -= bytes;
    for (let first = this.first; first !== undefined && first.bytes <= left; first = this.first) {
      left -= first.bytes;
      messages.push(first.message);
      (this.ahead.length > 0 ? this.ahead : this.unsent).shift();
    }
    if (left > 0) this.first!.bytes -= left;
    return messages;
  }

  private get first(): Unsent | undefined {
    return this.ahead.peek() ?? this.unsent.peek();
  }
}
