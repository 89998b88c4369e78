/** Small scrapes, as etcd would write them. */

const IDS: Readonly<Record<string, string>> = { a: 'a1', b: 'b2', c: 'c3', d: 'd4', e: 'e5' };

export interface PageOptions {
  /** a, b, c, d or e. */
  readonly member: keyof typeof IDS;
  readonly isLeader?: boolean;
  readonly isLearner?: boolean;
  /** Since the start of the process. */
  readonly puts?: number;
  readonly ranges?: number;
  /** Fsyncs of 1.5 ms each. */
  readonly fsyncs?: number;
  readonly startSec?: number;
  readonly lastCollectionSec?: number;
  readonly version?: string;
  /** The RTTs to these members, which the scrape shows as half an hour of smoothed probes. */
  readonly roundTripsMs?: Readonly<Record<string, number>>;
  readonly more?: readonly string[];
}

export const idOf = (member: string): string => IDS[member]!;

export function page({
  member,
  isLeader = false,
  isLearner = false,
  puts = 0,
  ranges = 0,
  fsyncs = 0,
  startSec = 1_700_000_000,
  lastCollectionSec = startSec + 3600,
  version = '3.5.30',
  roundTripsMs = {},
  more = [],
}: PageOptions): string {
  const fsync = 'etcd_disk_wal_fsync_duration_seconds';
  const probe = 'etcd_network_peer_round_trip_time_seconds';
  return [
    '# HELP etcd_server_has_leader Whether or not a leader exists. 1 is existence, 0 is not.',
    '# TYPE etcd_server_has_leader gauge',
    'etcd_server_has_leader 1',
    `etcd_server_id{server_id="${idOf(member)}"} 1`,
    `etcd_server_version{server_version="${version}"} 1`,
    `etcd_server_is_leader ${isLeader ? 1 : 0}`,
    `etcd_server_is_learner ${isLearner ? 1 : 0}`,
    `etcd_server_quota_backend_bytes 2.147483648e+09`,
    `process_start_time_seconds ${startSec}`,
    `go_memstats_last_gc_time_seconds ${lastCollectionSec}`,
    'go_gc_duration_seconds_count 3600',
    `grpc_server_started_total{grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} ${puts}`,
    `grpc_server_started_total{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} ${ranges}`,
    `${fsync}_bucket{le="0.001"} 0`,
    `${fsync}_bucket{le="0.002"} ${fsyncs}`,
    `${fsync}_bucket{le="0.004"} ${fsyncs}`,
    `${fsync}_bucket{le="+Inf"} ${fsyncs}`,
    `${fsync}_sum ${fsyncs * 0.0015}`,
    `${fsync}_count ${fsyncs}`,
    ...Object.entries(roundTripsMs).flatMap(([to, ms]) => [
      // Two probes every 30 s for half an hour. One probe takes one RTT, and the other takes two.
      `${probe}_sum{To="${idOf(to)}"} ${(60 * 3 * ms) / 1000}`,
      `${probe}_count{To="${idOf(to)}"} 120`,
    ]),
    ...more,
    '',
  ].join('\n');
}
