/*
 * The differences in behaviour between etcd 3.4, 3.5, 3.6 and 3.7.
 *
 * A field whose name ends in `Since` is the first patch release that has a behaviour: `confirmsSince: 13` in 3.5 means from
 * 3.5.13 on. 0 means all patch releases, and Infinity means none.
 */

import type { EtcdVersion, MemberConfig } from './config.ts';

/**
 * What differs from one release of etcd to another, as far as its clients and operators notice.
 *
 * Releases also have other defaults for some flags, and need other amounts of CPU time: see src/scenario/etcd-defaults.ts.
 */
export interface EtcdRelease {
  /** The newest patch release whose source was read. .ci/README.md says what to compare before raising it. */
  readonly patch: number;
  /** Whether the metric of the WAL counts each byte twice: where it is encoded, and where it is flushed. Source: wal/encoder.go. */
  readonly countsWalBytesTwice: boolean;
  /** Since when a leader first applies what is committed when a client renews a lease. Source: commits 07d2b1d62, bc5307de9. */
  readonly appliesBeforeRenewingSince: number;
  /** Whether the leader skips that wait for a lease that it knows (FastLeaseKeepAlive). Source: pull request 20589. */
  readonly renewsKnownLeasesAtOnce: boolean;
  /** Whether a periodic compaction waits until it has a new revision. Source: v3compactor/periodic.go (lastRevision). */
  readonly skipsIdleCompactions: boolean;
  /**
   * Since when a leader asks a quorum whether it still leads before it revokes or renews leases, and since when it does so only
   * after its own clock has stalled. Source: pull requests 17425, 17465 and 18439, 18440; etcdserver/server.go (ensureLeadership).
   */
  readonly confirmsSince: number;
  readonly confirmsIfStalledSince: number;
  /**
   * Whether the member list is read from the database, so that the only member of a cluster knows at its start that it is
   * alone.
   */
  readonly storesMembers: boolean;
  /**
   * How many entries are applied until the Raft log in memory is shortened; undefined: this happens with each snapshot.
   * Source: pull request 18825; etcdserver/server.go (memorySnapshotCount).
   */
  readonly logCompactionCount: number | undefined;
  /** Whether a read of keys without values needs the index only. Source: pull request 21791; mvcc/kvstore_txn.go (FastKeysOnly). */
  readonly readsKeysFromIndex: boolean;
  /** Whether the smoothed round-trip time of a peer begins at 0 and approaches the truth. Source: xiang90/probing, status.go. */
  readonly probesStartAtZero: boolean;
  /** Whether a range can be sent in parts. Source: KEP 5966; etcdserver/v3_server.go (RangeStream). */
  readonly streamsRanges: boolean;
  /**
   * Since when a member gives up a stream from a peer that is silent for 5 s. Earlier patch releases put that timeout into the
   * transport's `Dial`, but also set `DialContext`, which Go prefers. Source: client/pkg/transport (transport.go, timeout_dialer.go).
   */
  readonly timesOutStreamReadsSince: number;
  /**
   * Since when a write that has waited for a leader in vain ends with DeadlineExceeded, which clients retry, and not with Unknown.
   * Source: grpc-go, pull request 5156; the version of gRPC in etcd's go.mod.
   */
  readonly namesDeadlinesSince: number;
  /**
   * How long a process that shuts down waits for its peers' connections after raft has stopped. Measured on 3.4.23 and 3.5.30.
   * Source: embed/etcd.go (Close).
   */
  readonly lingersUs: number;
  /**
   * The patch releases in which a compaction begins a batch every 10 ms, instead of pausing that long after each. Source:
   * mvcc/kvstore_compaction.go (batchTicker); issue 19406.
   */
  readonly compactsByTickerIn: readonly number[];
  /**
   * Since when a member is added if the healthy voters are a quorum of the larger cluster. Before, all voters had to be healthy.
   * Source: pull requests 21641, 21667 and 21669.
   */
  readonly addsWithQuorumSince: number;
  /**
   * Since when the backend is committed after each revocation of a lease, as after anything that deletes from the database file.
   * Source: pull request 17230; backend/batch_tx.go (pendingDeleteOperations).
   */
  readonly commitsRevocationsSince: number;
  /**
   * Whether a new member asks a peer whether a downgrade is going on, before it starts Raft. The peer answers with a linearizable read.
   * Source: issue 18385; etcdserver/cluster_util.go (getDowngradeEnabledFromRemotePeers).
   */
  readonly readsBeforeJoining: boolean;
}

const V3_4: EtcdRelease = {
  patch: 45,
  countsWalBytesTwice: true,
  appliesBeforeRenewingSince: 20,
  renewsKnownLeasesAtOnce: false,
  skipsIdleCompactions: false,
  confirmsSince: 31,
  confirmsIfStalledSince: 34,
  storesMembers: false,
  logCompactionCount: undefined,
  readsKeysFromIndex: false,
  streamsRanges: false,
  probesStartAtZero: true,
  timesOutStreamReadsSince: 0,
  namesDeadlinesSince: 28,
  lingersUs: 0,
  compactsByTickerIn: [],
  addsWithQuorumSince: Number.POSITIVE_INFINITY,
  commitsRevocationsSince: 30,
  readsBeforeJoining: false,
};

const V3_5: EtcdRelease = {
  ...V3_4,
  patch: 37,
  appliesBeforeRenewingSince: 3,
  confirmsSince: 13,
  confirmsIfStalledSince: 16,
  timesOutStreamReadsSince: 37,
  namesDeadlinesSince: 10,
  lingersUs: 1_000_000,
  compactsByTickerIn: [16, 17, 18],
  addsWithQuorumSince: 30,
  commitsRevocationsSince: 12,
  readsBeforeJoining: true,
};

const V3_6: EtcdRelease = {
  ...V3_5,
  patch: 18,
  skipsIdleCompactions: true,
  countsWalBytesTwice: false,
  appliesBeforeRenewingSince: 0,
  confirmsSince: 0,
  confirmsIfStalledSince: 0,
  timesOutStreamReadsSince: 18,
  namesDeadlinesSince: 0,
  compactsByTickerIn: [],
  addsWithQuorumSince: 11,
  commitsRevocationsSince: 0,
  storesMembers: true,
  logCompactionCount: 100,
};

export const ETCD_RELEASES: Readonly<Record<EtcdVersion, EtcdRelease>> = {
  '3.4': V3_4,
  '3.5': V3_5,
  '3.6': V3_6,
  '3.7': {
    ...V3_6,
    patch: 5,
    renewsKnownLeasesAtOnce: true,
    readsKeysFromIndex: true,
    streamsRanges: true,
    probesStartAtZero: false,
    timesOutStreamReadsSince: 5,
    addsWithQuorumSince: 0,
  },
};

/** Oldest first. */
export const ETCD_VERSIONS = ['3.4', '3.5', '3.6', '3.7'] as const satisfies readonly EtcdVersion[];

/** The release of the whole cluster: the lowest of its members. */
export function clusterVersionOf(versions: readonly EtcdVersion[]): EtcdVersion {
  return ETCD_VERSIONS.find((version) => versions.includes(version)) ?? ETCD_VERSIONS.at(-1)!;
}

/**
 * Why a member cannot start with a release; undefined if it can. Source: etcd, etcdserver/version (MustDetectDowngrade) and
 * Documentation/upgrades: a cluster is upgraded by one minor release at a time.
 */
export function refusedRelease(version: EtcdVersion, clusterVersion: EtcdVersion): 'too-old' | 'too-new' | undefined {
  const steps = ETCD_VERSIONS.indexOf(version) - ETCD_VERSIONS.indexOf(clusterVersion);
  if (steps < 0) return 'too-old';
  return steps > 1 ? 'too-new' : undefined;
}

export function patchOf({ version, patch }: Pick<MemberConfig, 'version' | 'patch'>): number {
  return patch ?? ETCD_RELEASES[version].patch;
}

export function timesOutStreamReads(config: Pick<MemberConfig, 'version' | 'patch'>): boolean {
  return patchOf(config) >= ETCD_RELEASES[config.version].timesOutStreamReadsSince;
}

/** The version with its patch number, such as `3.4.23`. */
export function fullVersionOf(config: Pick<MemberConfig, 'version' | 'patch'>): string {
  return `${config.version}.${patchOf(config)}`;
}
