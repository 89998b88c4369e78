/*
 * Keeps what scrapes show of one member's network and disk. leader-cost.ts combines that with the member's RTTs to its peers.
 *
 * A *round* is one scrape interval. A member's *latency* in a round is the RTT of its scrape plus its mean fsync duration
 * since the previous scrape. The RTT includes the wait for the member's CPU and network interface, so it shows overload too.
 *
 * Source: §7.2 of the thesis (docs/studies/thesis.md), which proposes to choose the member with the lowest
 * predicted network and disk latency.
 */

const FSYNC_SECONDS = 'etcd_disk_wal_fsync_duration_seconds_sum';
const FSYNCS = 'etcd_disk_wal_fsync_duration_seconds_count';

/** A member is judged as a successor by its worst latency in this many rounds, so that one lucky scrape is not enough. */
const REMEMBERED_ROUNDS = 3;

export interface RoundSample {
  readonly round: number;
  /** The shortest RTT of the round's scrapes; infinite if they failed. */
  rttUs: number;
  fsyncUs: number;
}

/** The latencies of one member in the last few rounds. */
export class MemberLatency {
  /** The lowest RTT of all scrapes so far. */
  lowestRttUs = Number.POSITIVE_INFINITY;
  private readonly samples: RoundSample[] = [];
  /** The mean of the last round that had any fsync. */
  private fsyncUs = 0;
  private fsyncSeconds = 0;
  private fsyncs = 0;

  /** Records a scrape's RTT, which is infinite if the scrape failed. Of several scrapes in one round, the fastest counts. */
  recordRtt(round: number, rttUs: number): void {
    this.lowestRttUs = Math.min(this.lowestRttUs, rttUs);
    const sample = this.sampleOf(round);
    if (sample !== undefined) {
      sample.rttUs = Math.min(sample.rttUs, rttUs);
      return;
    }
    this.samples.push({ round, rttUs, fsyncUs: this.fsyncUs });
    if (this.samples.length > REMEMBERED_ROUNDS) this.samples.shift();
  }

  /** Records the counters of a scrape whose RTT has been recorded. */
  recordCounters(round: number, values: ReadonlyMap<string, number>): void {
    const seconds = values.get(FSYNC_SECONDS) ?? 0;
    const fsyncs = values.get(FSYNCS) ?? 0;
    // After a restart, the counters begin at 0 again.
    if (fsyncs > this.fsyncs && seconds >= this.fsyncSeconds) {
      this.fsyncUs = ((seconds - this.fsyncSeconds) / (fsyncs - this.fsyncs)) * 1e6;
    }
    this.fsyncSeconds = seconds;
    this.fsyncs = fsyncs;
    const sample = this.sampleOf(round);
    if (sample !== undefined) sample.fsyncUs = this.fsyncUs;
  }

  /** Counts the latest round as failed, because the member did not take over when it was asked to. */
  recordFailedTransfer(): void {
    const latest = this.samples.at(-1);
    if (latest !== undefined) latest.rttUs = Number.POSITIVE_INFINITY;
  }

  /** The latency in one round; infinite if the member has not responded in it. */
  inRoundUs(round: number): number {
    const sample = this.sampleOf(round);
    return sample === undefined ? Number.POSITIVE_INFINITY : sample.rttUs + sample.fsyncUs;
  }

  /** The highest latency of the last few rounds; infinite before the first. */
  get recentWorstUs(): number {
    if (this.samples.length === 0) return Number.POSITIVE_INFINITY;
    return Math.max(...this.samples.map(({ rttUs, fsyncUs }) => rttUs + fsyncUs));
  }

  /** Oldest first. */
  get recentSamples(): readonly RoundSample[] {
    return this.samples;
  }

  /** By how much a sample's RTT exceeds the lowest one; infinite without a response. */
  addedDelayUs(sample: RoundSample | undefined): number {
    const rttUs = sample?.rttUs ?? Number.POSITIVE_INFINITY;
    return Number.isFinite(rttUs) ? rttUs - this.lowestRttUs : rttUs;
  }

  sampleOf(round: number): RoundSample | undefined {
    return this.samples.find((sample) => sample.round === round);
  }
}
