/*
 * Tracks the snapshots that one process sends, to decide whether it may compact its Raft log.
 *
 * After a snapshot, a follower needs the entries that were written during the transfer. If the sender had compacted those, the
 * follower would need another snapshot, and might never catch up.
 *
 * Source: etcd 3.4 to 3.7, etcdserver/server.go: inflightSnapshots, releaseDelayAfterSnapshot.
 */

/** How long the log is kept after a successful transfer, so that the follower can fetch the entries. */
const RELEASE_DELAY_US = 30_000_000;

export class SnapshotTransfers {
  private inFlight = 0;
  private releasedAtUs = 0;

  started(): void {
    this.inFlight++;
  }

  ended(ok: boolean, nowUs: number): void {
    this.inFlight--;
    if (ok) this.releasedAtUs = nowUs + RELEASE_DELAY_US;
  }

  needLog(nowUs: number): boolean {
    return this.inFlight > 0 || nowUs < this.releasedAtUs;
  }
}
