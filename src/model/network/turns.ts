/** A stream's turn in gRPC. Source: grpc-go, internal/transport/controlbuf.go (loopyWriter, http2MaxFrameLen). */
const TURN_BYTES = 16 * 1024;

/**
 * The HTTP/2 streams that share one direction of a connection. They take turns, so that a message that needs only one turn goes
 * ahead of what is left of longer ones.
 *
 * Model: long messages are sent one after another. In gRPC they are interleaved too, so the first one ends later.
 */
export class Turns {
  /** Streams with a long message that may still be in flight. */
  private readonly long: number[] = [];

  /** @param isBusy whether earlier messages still wait to be sent */
  goesAhead(stream: number, sizeBytes: number, isBusy: boolean): boolean {
    const { long } = this;
    // Setting the length is a call into V8's runtime, even if it stays.
    if (!isBusy && long.length > 0) long.length = 0;
    const isShort = sizeBytes <= TURN_BYTES;
    const goes = isShort && long.length > 0 && !long.includes(stream);
    if (!isShort) long.push(stream);
    return goes;
  }
}
