/*
 * The Prometheus metrics of one simulated etcd process. A `Labelled` is a family of series, like a Prometheus vector:
 * `of(value)` returns the series for a label value, and creates it on first use.
 */

import type { Outcome, RequestKind, StatusCode } from '../api/index.ts';
import { type Counter, type Gauge, Histogram, Labelled, LabelledCounter, MetricRegistry } from '../metrics/index.ts';
import type { MemberId } from '../raft/types.ts';
import HELP from './metric-help.json' with { type: 'json' };

/** Upper bounds of etcd's histograms: each is twice the one before. */
const doubling = (from: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => from * 2 ** i);

const DISK_SEC = doubling(0.001, 14);
const ROUND_TRIP_SEC = doubling(0.0001, 16);
const APPLY_SEC = doubling(0.0001, 20);
const DEFRAGMENTATION_SEC = doubling(0.1, 13);
const SNAPSHOT_SEC = doubling(0.1, 10);
const COMPACTION_MS = doubling(100, 14);

type Name = keyof typeof HELP;
type Labels = Readonly<Record<string, string>>;

/** A member's name and id. */
interface Named {
  readonly name: string;
  readonly id: MemberId;
}

/**
 * A member's counters, with etcd's own names and help texts.
 *
 * Source: etcd server/etcdserver/metrics.go, api/rafthttp/metrics.go, wal/metrics.go, mvcc/metrics.go.
 */
export class MemberMetrics {
  readonly registry = new MetricRegistry();
  private readonly self: Named | undefined;
  private readonly members: readonly Named[];
  /** Whether the release exports `etcd_server_apply_duration_seconds`: from 3.5 on. */
  private readonly exportsApplyDuration: boolean;
  readonly walFsync = this.histogram('etcd_disk_wal_fsync_duration_seconds', DISK_SEC);
  readonly backendCommit = this.histogram('etcd_disk_backend_commit_duration_seconds', DISK_SEC);
  readonly defragmentation = this.histogram('etcd_disk_backend_defrag_duration_seconds', DEFRAGMENTATION_SEC);
  readonly isDefragmenting = this.gauge('etcd_disk_defrag_inflight');
  readonly walWriteBytes = this.gauge('etcd_disk_wal_write_bytes_total');
  readonly clientSentBytes = this.counter('etcd_network_client_grpc_sent_bytes_total');
  readonly clientReceivedBytes = this.counter('etcd_network_client_grpc_received_bytes_total');
  readonly heartbeatSendFailures = this.counter('etcd_server_heartbeat_send_failures_total');
  readonly slowApply = this.counter('etcd_server_slow_apply_total');
  readonly leaderChanges = this.counter('etcd_server_leader_changes_seen_total');
  readonly isLeader = this.gauge('etcd_server_is_leader');
  readonly isLearner = this.gauge('etcd_server_is_learner');
  readonly hasLeader = this.gauge('etcd_server_has_leader');
  readonly proposalsApplied = this.gauge('etcd_server_proposals_applied_total');
  readonly proposalsCommitted = this.gauge('etcd_server_proposals_committed_total');
  readonly proposalsPending = this.gauge('etcd_server_proposals_pending');
  readonly proposalsFailed = this.counter('etcd_server_proposals_failed_total');
  readonly readIndexes = this.counter('etcd_server_read_indexes_total');
  readonly slowReadIndexes = this.counter('etcd_server_slow_read_indexes_total');
  readonly failedReadIndexes = this.counter('etcd_server_read_indexes_failed_total');
  readonly watchers = this.gauge('etcd_debugging_mvcc_watcher_total');
  readonly slowWatchers = this.gauge('etcd_debugging_mvcc_slow_watcher_total');
  readonly watchStreams = this.gauge('etcd_debugging_mvcc_watch_stream_total');
  readonly watchEvents = this.counter('etcd_debugging_mvcc_events_total');
  readonly putTotal = this.counter('etcd_mvcc_put_total');
  readonly putBytes = this.gauge('etcd_debugging_mvcc_total_put_size_in_bytes');
  readonly rangeTotal = this.counter('etcd_mvcc_range_total');
  /** Transactions with more than one operation, as etcd counts them. */
  readonly txnTotal = this.counter('etcd_mvcc_txn_total');
  readonly deleteTotal = this.counter('etcd_mvcc_delete_total');
  readonly keys = this.gauge('etcd_debugging_mvcc_keys_total');
  readonly revision = this.gauge('etcd_debugging_mvcc_current_revision');
  readonly compactRevision = this.gauge('etcd_debugging_mvcc_compact_revision');
  readonly compactionMs = this.histogram(
    'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
    COMPACTION_MS,
  );
  readonly leasesGranted = this.counter('etcd_debugging_lease_granted_total');
  readonly leasesRenewed = this.counter('etcd_debugging_lease_renewed_total');
  readonly leasesRevoked = this.counter('etcd_debugging_lease_revoked_total');
  readonly leasesExpired = this.counter('etcd_debugging_server_lease_expired_total');
  readonly databaseBytes = this.gauge('etcd_mvcc_db_total_size_in_bytes');
  readonly databaseInUseBytes = this.gauge('etcd_mvcc_db_total_size_in_use_in_bytes');
  readonly quotaBytes = this.gauge('etcd_server_quota_backend_bytes');
  readonly snapshotSaved = this.histogram('etcd_snap_db_save_total_duration_seconds', SNAPSHOT_SEC);
  readonly memoryBytes = this.gauge('process_resident_memory_bytes');
  // etcd has no metrics for these.
  peakMemoryBytes = 0;
  slowWatchStreams = 0;
  /** The longest time that one large message to a peer has taken to transfer. */
  longestTransferUs = 0;
  readonly cpuSeconds = this.counter('process_cpu_seconds_total');
  /** In virtual time. */
  readonly startSeconds = this.gauge('process_start_time_seconds');
  readonly threads = this.gauge('go_sched_gomaxprocs_threads');
  // By the name of the other member.
  readonly peerSentBytes = this.counterPerPeer('etcd_network_peer_sent_bytes_total', 'To');
  readonly peerReceivedBytes = this.counterPerPeer('etcd_network_peer_received_bytes_total', 'From');
  readonly peerSentFailures = this.counterPerPeer('etcd_network_peer_sent_failures_total', 'To');
  readonly snapshotsSent = this.counterPerPeer('etcd_network_snapshot_send_success', 'To');
  readonly snapshotsNotSent = this.counterPerPeer('etcd_network_snapshot_send_failures', 'To');
  readonly snapshotSending = new Labelled((name) =>
    this.histogram('etcd_network_snapshot_send_total_duration_seconds', SNAPSHOT_SEC, { To: this.idOf(name) }),
  );
  readonly peerRoundTrip = new Labelled((name) =>
    this.histogram('etcd_network_peer_round_trip_time_seconds', ROUND_TRIP_SEC, { To: this.idOf(name) }),
  );
  readonly activePeers = new Labelled((name) => {
    const local = this.self === undefined ? '' : this.self.id.toString(16);
    return this.gauge('etcd_network_active_peers', { Local: local, Remote: this.idOf(name) });
  });
  /** The durations of successful and of failed applies, by etcd's name for the operation, such as `Put`. */
  readonly applied = new Labelled((op) => this.applyHistogram(op, true));
  readonly notApplied = new Labelled((op) => this.applyHistogram(op, false));
  readonly calls = new CallMetrics(this.registry);

  private clusterVersion: Gauge | undefined = undefined;

  /**
   * `self` is the member that exports the metrics. Labels name a peer by its id if it is in `members`, and otherwise by its
   * name.
   */
  constructor({
    self,
    members = [],
    version,
  }: { readonly self?: Named; readonly members?: readonly Named[]; readonly version?: string } = {}) {
    this.exportsApplyDuration = version !== '3.4';
    this.self = self;
    this.members = members;
  }

  /** Unary calls received and watch streams opened, by kind. */
  get received(): LabelledCounter {
    return this.calls.received;
  }

  /** Sets an info metric, whose value is always 1. */
  tell(name: 'etcd_server_id' | 'etcd_server_version', labels: Labels): void {
    this.registry.gauge(name, HELP[name], labels).value = 1;
  }

  /** Sets the series of this cluster version to 1, and the series of the previous version to 0. */
  tellClusterVersion(version: string): void {
    if (this.clusterVersion !== undefined) this.clusterVersion.value = 0;
    const name = 'etcd_cluster_version';
    this.clusterVersion = this.registry.gauge(name, HELP[name], { cluster_version: version });
    this.clusterVersion.value = 1;
  }

  /** Ids are hexadecimal, as in etcd. */
  private idOf(name: string): string {
    return this.members.find((member) => member.name === name)?.id.toString(16) ?? name;
  }

  private applyHistogram(op: string, success: boolean): Histogram {
    if (!this.exportsApplyDuration) return new Histogram(APPLY_SEC);
    return this.histogram('etcd_server_apply_duration_seconds', APPLY_SEC, {
      op,
      success: `${success}`,
      version: 'v3',
    });
  }

  private counter(name: Name): Counter {
    return this.registry.counter(name, HELP[name]);
  }

  private gauge(name: Name, labels?: Labels): Gauge {
    return this.registry.gauge(name, HELP[name], labels);
  }

  private histogram(name: Name, upperBounds: readonly number[], labels?: Labels): Histogram {
    return this.registry.histogram(name, HELP[name], upperBounds, labels);
  }

  private counterPerPeer(name: Name, label: 'To' | 'From'): LabelledCounter {
    return new LabelledCounter((member) => this.registry.counter(name, HELP[name], { [label]: this.idOf(member) }));
  }
}

/** gRPC's labels for a request: its service, its method, and whether it is a stream. */
const METHODS: Readonly<Record<RequestKind | 'watch', readonly [service: string, method: string, type: string]>> = {
  range: ['etcdserverpb.KV', 'Range', 'unary'],
  put: ['etcdserverpb.KV', 'Put', 'unary'],
  'delete-range': ['etcdserverpb.KV', 'DeleteRange', 'unary'],
  txn: ['etcdserverpb.KV', 'Txn', 'unary'],
  compact: ['etcdserverpb.KV', 'Compact', 'unary'],
  'lease-grant': ['etcdserverpb.Lease', 'LeaseGrant', 'unary'],
  'lease-revoke': ['etcdserverpb.Lease', 'LeaseRevoke', 'unary'],
  'lease-keep-alive': ['etcdserverpb.Lease', 'LeaseKeepAlive', 'bidi_stream'],
  'lease-time-to-live': ['etcdserverpb.Lease', 'LeaseTimeToLive', 'unary'],
  status: ['etcdserverpb.Maintenance', 'Status', 'unary'],
  'move-leader': ['etcdserverpb.Maintenance', 'MoveLeader', 'unary'],
  watch: ['etcdserverpb.Watch', 'Watch', 'bidi_stream'],
};

/** Prometheus' default buckets, s. */
const HANDLING_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** The calls of one kind that have been answered. */
interface Handled {
  readonly byCode: Labelled<Counter>;
  readonly seconds: Histogram;
  readonly sent: Counter;
}

/**
 * What a member's gRPC server counts, by method.
 *
 * Source: go-grpc-prometheus, server_metrics.go.
 */
class CallMetrics {
  /** Unary calls received and watch streams opened, by kind. */
  readonly received: LabelledCounter;
  readonly watchRequests: Counter;
  readonly watchResponses: Counter;
  private readonly handled: Labelled<Handled>;

  constructor(registry: MetricRegistry) {
    const counter = (name: keyof typeof HELP, kind: string, more = {}) =>
      registry.counter(name, HELP[name], { ...more, ...labelsOf(kind) });
    this.received = new LabelledCounter((kind) => {
      const started = counter('grpc_server_started_total', kind);
      const messages = 'grpc_server_msg_received_total';
      // A unary call begins with its only message.
      if (kind !== 'watch') registry.alias(started, messages, HELP[messages], labelsOf(kind));
      return started;
    });
    this.watchRequests = counter('grpc_server_msg_received_total', 'watch');
    this.watchResponses = counter('grpc_server_msg_sent_total', 'watch');
    const seconds = 'grpc_server_handling_seconds';
    this.handled = new Labelled((kind) => ({
      byCode: new Labelled((code) => counter('grpc_server_handled_total', kind, { grpc_code: code })),
      seconds: registry.histogram(seconds, HELP[seconds], HANDLING_BUCKETS, labelsOf(kind)),
      sent: kind === 'watch' ? this.watchResponses : counter('grpc_server_msg_sent_total', kind),
    }));
  }

  answered(kind: RequestKind, outcome: Outcome, tookUs: number): void {
    const { byCode, seconds, sent } = this.handled.of(kind);
    byCode.of(outcome.kind === 'error' ? outcome.code : 'OK').add();
    seconds.observe(tookUs / 1e6);
    if (outcome.kind !== 'error') sent.add();
  }

  /** A watch stream has ended, after it was open for this long. */
  watchEnded(tookUs: number, code: StatusCode): void {
    const { byCode, seconds } = this.handled.of('watch');
    byCode.of(code).add();
    seconds.observe(tookUs / 1e6);
  }
}

function labelsOf(kind: string): Readonly<Record<string, string>> {
  const [grpc_service, grpc_method, grpc_type] = METHODS[kind as keyof typeof METHODS];
  return { grpc_method, grpc_service, grpc_type };
}
