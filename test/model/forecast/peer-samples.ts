import type { MetricSample } from '../../../src/model/metrics/index.ts';

interface ProbingMember {
  readonly id: number;
  readonly release: string;
  /** By the peer's id: the moving average of the RTT at each report since the member's start. */
  readonly reportsMs: Readonly<Record<number, readonly number[]>>;
}

/** The scraped metrics of a member's peer probes. Each report adds two values to the histogram: one RTT, and two RTTs. */
export function peerSamples({ id, release, reportsMs }: ProbingMember): MetricSample[] {
  const gauge = { type: 'gauge', help: '', value: 1 } as const;
  const histograms = Object.entries(reportsMs).map(
    ([peerId, reports]): MetricSample => ({
      name: 'etcd_network_peer_round_trip_time_seconds',
      type: 'histogram',
      help: '',
      labels: { To: peerId },
      value: reports.reduce((sum, ms) => sum + (3 * ms) / 1000, 0),
      buckets: [{ upTo: Number.POSITIVE_INFINITY, count: 2 * reports.length }],
    }),
  );
  return [
    { ...gauge, name: 'etcd_server_id', labels: { server_id: String(id) } },
    { ...gauge, name: 'etcd_server_version', labels: { server_version: release } },
    ...histograms,
  ];
}
