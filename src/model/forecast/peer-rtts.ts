/*
 * Reads a member's RTTs to its peers from scrapes of `etcd_network_peer_round_trip_time_seconds`.
 *
 * etcd probes each peer every 4 s, and keeps a moving average. It adds that average to the histogram 5 s after its start, and then
 * every 30 s: a *report*. Reports lag a fault by a minute or more, so only the lowest one counts, as the RTT of the healthy path.
 *
 * Before etcd 3.7, the average begins at 0. The first reports are corrected for that. Later ones count only once they have stopped
 * rising, since probes may have failed meanwhile.
 *
 * Source: etcd, rafthttp/probing_status.go; xiang90/probing.
 */

import type { MetricSample } from '../metrics/index.ts';

/** A report has two values: a probe over an open connection takes one RTT, and a probe over a new connection takes two. */
const VALUES_PER_REPORT = 2;
const RTTS_PER_VALUE = 1.5;
const AVERAGE_BEGINS_AT_ZERO = /^3\.[456]\./;
/** The share of the true value that such an average has reached in the first reports, which follow 1, 8, 16 and 23 probes. */
const SHARES_REACHED = [0.125, 0.656, 0.882, 0.954];
/** An average is still rising if it exceeds the previous report by this factor. */
const RISING_FACTOR = 1.05;

/** One peer's series at the latest scrape. */
interface PeerSeries {
  readonly seconds: number;
  readonly count: number;
  readonly reportedUs: number;
}

const EMPTY_SERIES: PeerSeries = { seconds: 0, count: 0, reportedUs: 0 };

/** One member's RTTs to its peers. */
export class PeerRtts {
  /** The member's own id, by which the metrics of its peers name it. */
  private id = '';
  private readonly seriesByPeerId = new Map<string, PeerSeries>();
  private readonly lowestUsByPeerId = new Map<string, number>();

  record(samples: readonly MetricSample[]): void {
    const labelsOf = (metric: string) => samples.find(({ name }) => name === metric)?.labels;
    this.id = labelsOf('etcd_server_id')?.['server_id'] ?? '';
    const beginsAtZero = AVERAGE_BEGINS_AT_ZERO.test(labelsOf('etcd_server_version')?.['server_version'] ?? '');

    for (const { name, labels, value: seconds, buckets } of samples) {
      if (name !== 'etcd_network_peer_round_trip_time_seconds') continue;
      const [peerId, count] = [labels['To']!, buckets!.at(-1)!.count];
      let before = this.seriesByPeerId.get(peerId) ?? EMPTY_SERIES;
      if (count === before.count) continue;
      // After a restart, the series begins again.
      if (count < before.count) before = EMPTY_SERIES;
      const reportedUs = Math.round((1e6 * (seconds - before.seconds)) / (count - before.count) / RTTS_PER_VALUE);
      this.seriesByPeerId.set(peerId, { seconds, count, reportedUs });

      // While probes fail, the average does not change. It is 0 if the peer has never responded.
      if (reportedUs === before.reportedUs) continue;
      if (before.count === 0) this.lower(peerId, reportedUs / (beginsAtZero ? meanShareReached(count) : 1));
      else if (reportedUs <= RISING_FACTOR * before.reportedUs) this.lower(peerId, reportedUs);
    }
  }

  /** The RTT to another member: the higher of what the two have reported, or infinite if neither has. */
  toUs(peer: PeerRtts): number {
    if (peer === this) return 0;
    const [there = 0, back = 0] = [this.lowestUsByPeerId.get(peer.id), peer.lowestUsByPeerId.get(this.id)];
    return Math.max(there, back) || Number.POSITIVE_INFINITY;
  }

  private lower(peerId: string, rttUs: number): void {
    this.lowestUsByPeerId.set(peerId, Math.min(rttUs, this.lowestUsByPeerId.get(peerId) ?? rttUs));
  }
}

/** The mean of `SHARES_REACHED` over the first values of a series. */
function meanShareReached(valueCount: number): number {
  const reports = Math.ceil(valueCount / VALUES_PER_REPORT);
  const missing = SHARES_REACHED.slice(0, reports).reduce((sum, share) => sum + 1 - share, 0);
  return 1 - missing / reports;
}
