/** A stream's turn in gRPC. Source: grpc-go, internal/transport/controlbuf.go (loopyWriter, http2MaxFrameLen). */
const TURN_BYTES = 16 * 1024;

/**
 * The HTTP/2 streams that share one direction of a connection. They take turns, so that a message that needs only one turn goes
 * ahead of what is left of longer ones. It never overtakes a message of its own stream.
 *
 * Model: messages of over 16 KiB are sent one after another, where gRPC interleaves them. Beside a list of 10 MB at 400 ms RTT, reads
 * of 30 kB take up to 2.7 s, and real ones 0.8 s. The list takes 3.2 s, and real ones 4.6 and 6.0 s (measurements/large-responses).
 *
 * Model: only TCP's window limits a response. gRPC has its own, which starts at 64 KiB and grows. At 500 ms RTT, a connection's first
 * list of 5 MB takes 4.5 s, and a real one 5.7 s. Later lists take 3.5 s, and real ones 3.2 s (measurements/large-responses).
 */
export class Turns {
  // The *queue* is what has been sent, without going ahead, since the connection last had nothing waiting.
  private hasLongMessage = false;
  /** The stream of the queue's first message. Usually no other comes, and the set is not needed. */
  private first = 0;
  private others: Set<number> | undefined = undefined;

  /** @param isBusy whether earlier messages still wait to be sent */
  goesAhead(stream: number, sizeBytes: number, isBusy: boolean): boolean {
    const isLong = sizeBytes > TURN_BYTES;
    if (!isBusy) {
      this.hasLongMessage = isLong;
      this.first = stream;
      this.others = undefined;
      return false;
    }
    if (!isLong && this.hasLongMessage && stream !== this.first && !this.others?.has(stream)) return true;
    this.hasLongMessage ||= isLong;
    this.others ??= new Set();
    this.others.add(stream);
    return false;
  }
}
