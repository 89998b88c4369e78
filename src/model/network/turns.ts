/**
 * The bytes that gRPC writes for one stream before the next stream's turn.
 * Source: grpc-go, internal/transport/controlbuf.go (loopyWriter, http2MaxFrameLen).
 */
const TURN_BYTES = 16 * 1024;

/**
 * The HTTP/2 streams that share one direction of a connection. They take turns, so that a message that needs only one turn goes
 * ahead of what is left of longer ones. It never overtakes a message of its own stream.
 *
 * Model: messages larger than 16 KiB are sent one after another on a connection, whereas gRPC interleaves them. While a 10 MB list
 * is being transferred at 400 ms RTT, 30 kB reads take up to 2.7 s in the model and 0.8 s in reality. The list itself takes 3.2 s
 * in the model, while real lists took 4.6 and 6.0 s (see `measurements/large-responses`).
 *
 * Model: only the TCP window limits how fast a response is sent. gRPC also has its own flow-control window, which starts at 64 KiB
 * and grows. At 500 ms RTT, the first 5 MB list on a connection takes 4.5 s in the model and 5.7 s in reality. Later lists take
 * 3.5 s in the model and 3.2 s in reality (see `measurements/large-responses`).
 */
export class Turns {
  // The *queue* is what has been sent, without going ahead, since the connection last had nothing waiting.
  private hasLongMessage = false;
  /** The stream of the queue's first message. Usually no other message follows, and the set is not needed. */
  private firstStream = 0;
  private otherStreams: Set<number> | undefined = undefined;

  /**
   * Records a new message, and returns whether it overtakes the messages that wait.
   *
   * @param isBusy whether earlier messages still wait to be sent
   */
  goesAhead(stream: number, sizeBytes: number, isBusy: boolean): boolean {
    const isLong = sizeBytes > TURN_BYTES;
    if (!isBusy) {
      this.hasLongMessage = isLong;
      this.firstStream = stream;
      this.otherStreams = undefined;
      return false;
    }
    if (!isLong && this.hasLongMessage && stream !== this.firstStream && !this.otherStreams?.has(stream)) return true;
    this.hasLongMessage ||= isLong;
    this.otherStreams ??= new Set();
    this.otherStreams.add(stream);
    return false;
  }
}
