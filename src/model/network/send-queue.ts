import { Fifo } from '../../engine/index.js';

/** A message, or what is left of it. */
interface Unsent {
  bytes: number;
  readonly message: unknown;
}

/** Messages that wait to be cut into packets. */
export class SendQueue {
  private readonly unsent = new Fifo<Unsent>();
  /** Go before those in `unsent`. */
  private readonly ahead = new Fifo<Unsent>();

  get isEmpty(): boolean {
    return this.unsent.length + this.ahead.length === 0;
  }

  push(message: unknown, sizeBytes: number, goesAhead: boolean): void {
    (goesAhead ? this.ahead : this.unsent).push({ bytes: sizeBytes, message });
  }

  clear(): void {
    this.unsent.drain();
    this.ahead.drain();
  }

  /** Payload of the next packet: part of a long message, or as many whole short ones as fit. */
  nextBytes(packetBytes: number): number {
    const first = this.at(0)!.bytes;
    if (packetBytes < first) return packetBytes;
    let bytes = first;
    for (let i = 1; ; i++) {
      const next = this.at(i);
      if (next === undefined || bytes + next.bytes > packetBytes) return bytes;
      bytes += next.bytes;
    }
  }

  /** Removes the next bytes. @returns the messages that end in them */
  take(bytes: number): readonly unknown[] {
    const messages: unknown[] = [];
    let left = bytes;
    for (let first = this.at(0); first !== undefined && first.bytes <= left; first = this.at(0)) {
      left -= first.bytes;
      messages.push(first.message);
      (this.ahead.length > 0 ? this.ahead : this.unsent).shift();
    }
    if (left > 0) this.at(0)!.bytes -= left;
    return messages;
  }

  /** The message that is sent next, or after `i` others. */
  private at(i: number): Unsent | undefined {
    const { ahead, unsent } = this;
    if (i < ahead.length) return ahead.at(i);
    return i - ahead.length < unsent.length ? unsent.at(i - ahead.length) : undefined;
  }
}
