// Lists the findings that scripts/findings.ts can reproduce, and has the shorter of their trials.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { Finding, TrialOutcome, TrialSetUp } from './finding.ts';
import { call, Lease } from './gateway.ts';
import { renewAtLaggingLeader } from './lagging-leader.ts';
import { renewBehindBacklog } from './large-backlog.ts';
import { block, delay } from './links.ts';
import { readAtSurvivor } from './single-voter.ts';
import { commitWithTwoOfFour, writeAfterSnapshot } from './snapshots.ts';
import { electByOutdatedVoters } from './torn-commit.ts';

/** Before 3.6, a leader compacts its log only at a snapshot, by default after 100,000 writes. */
const SHORT_LOG = { raft: { 'snapshot-count': 100 } };

export const FINDINGS: Readonly<Record<string, Finding>> = {
  'removed-leader': {
    cluster: {
      members: 2,
      raft: { 'heartbeat-interval': '30ms', 'election-timeout': '300ms', 'strict-reconfig-check': false },
    },
    run: readAtRemovedLeader,
  },
  'two-changes': { cluster: { members: 3 }, run: renewDuringTwoChanges },
  'cut-off-leader': { cluster: { members: 3 }, run: renewAtCutOffLeader },
  'paused-leader': { cluster: { members: 3 }, run: renewWhileLeaderIsPaused },
  'queued-revocations': { cluster: { members: 3 }, run: renewWhileRevocationsAreQueued },
  'lagging-leader': { cluster: { members: 3 }, run: renewAtLaggingLeader },
  'large-backlog': {
    cluster: { members: 3, raft: { 'election-timeout': '2s' } },
    needsStrace: true,
    hasControl: true,
    run: renewBehindBacklog,
  },
  // In 3.4, a new member does not start while another member is paused, because it waits for the paused member's version.
  'overtaken-change': { cluster: { members: 3 }, needs3_6: true, run: commitWithTwoOfFour },
  // Earlier releases refuse to add a member while another is down, unless --strict-reconfig-check is off.
  'torn-commit': {
    cluster: { members: 3 },
    before3_6: { raft: { 'strict-reconfig-check': false, 'pre-vote': true } },
    hasControl: true,
    run: electByOutdatedVoters,
  },
  'write-after-snapshot': { cluster: { members: 3 }, before3_6: SHORT_LOG, run: writeAfterSnapshot },
  // Slow fsyncs leave the survivor's first entry uncommitted for long enough. The bug did not occur in 3.4.
  'single-voter': { cluster: { members: 2 }, needs3_6: true, extraFsyncMs: 5, hasControl: true, run: readAtSurvivor },
};

const POLLING = { patienceMs: 5000, everyMs: 10 };

async function readAtRemovedLeader({ cluster, leader, follower: other, network }: TrialSetUp): Promise<TrialOutcome> {
  const key = btoa('key');
  await call(leader, 'kv/put', { key, value: btoa('old') });
  // The other member would tell the leader to stop. The delays leave time to prevent that, and postpone the leader's loss of quorum.
  delay(network, leader, 30);
  delay(network, other, 150);
  await call(leader, 'cluster/member/remove', { ID: leader.id });
  block(network, other, leader);
  await until('a successor', () => cluster.leader === other, { ...POLLING, patienceMs: 1000 });
  const written = await call(other, 'kv/put', { key, value: btoa('new') });
  const read = await call(leader, 'kv/range', { key }, 500).catch(() => undefined);
  if (read === undefined) return { text: 'the removed leader no longer answers' };
  const value = atob(read.kvs![0]!.value);
  const text = `after "new" was written at revision ${written.header.revision}, a linearizable read returns "${value}"`;
  return { text, isBug: value === 'old' };
}

async function renewDuringTwoChanges({
  cluster,
  leader,
  follower: updated,
  network,
}: TrialSetUp): Promise<TrialOutcome> {
  const lease = await new Lease(1, 3).grant(leader);
  await lease.renew(leader);
  // The leader looks for expired leases every 500 ms, so it proposes the revocation while the changes are in flight.
  for (const member of cluster.members) delay(network, member, 350);
  const { term } = leader.role!;
  await sleep(Math.max(0, lease.promisedUntilMs - performance.now() - 100));
  const update = { ID: updated.id, peerURLs: [`http://${network.placeOf(updated.name).peerAddress}`] };
  await Promise.any([1, 2].map(() => call(leader, 'cluster/member/update', update)));
  await sleep(30);
  if (!(await lease.renew(leader))) return { text: 'the renewal was refused' };
  const outcome = await watchUntilPromised(lease, leader);
  if (cluster.leader?.role?.term !== term) throw new Error('there was an election');
  return outcome;
}

async function renewAtCutOffLeader({ cluster, leader, followers, network }: TrialSetUp): Promise<TrialOutcome> {
  const lease = await new Lease(1, 3).grant(leader);
  // Responses that are in flight at the cut postpone the leader's loss of quorum.
  const delays = followers.map((follower) => delay(network, follower, 700));
  await sleep(1000);
  for (const end of delays) end();
  for (const follower of followers) {
    block(network, leader, follower);
    block(network, follower, leader);
  }
  const renewAtOldLeader = async () => {
    while (await lease.renew(leader, 1000)) await sleep(40);
  };
  const renewAtSuccessor = () => isLedByOneOf(cluster, followers) && lease.renew(cluster.leader!);
  await Promise.all([renewAtOldLeader(), until('a renewal by a successor', renewAtSuccessor, POLLING)]);
  return watchUntilPromised(lease, cluster.leader!);
}

async function renewWhileLeaderIsPaused({ cluster, leader, followers }: TrialSetUp): Promise<TrialOutcome> {
  const leases = await Promise.all(Array.from({ length: 40 }, (_, i) => new Lease(i + 1, 5).grant(leader)));
  const resume = leader.pause();
  const wakesMs = performance.now() + 6000;
  const successor = await untilSuccessor(cluster, followers);
  while (performance.now() < wakesMs) await renewAndWaitASecond(leases, successor);
  resume();
  return renewUntilRevoked(leases, successor);
}

async function renewWhileRevocationsAreQueued({
  cluster,
  leader,
  followers,
  network,
}: TrialSetUp): Promise<TrialOutcome> {
  const leases = await Promise.all(Array.from({ length: 40 }, (_, i) => new Lease(i + 1, 5).grant(leader)));
  await Promise.all(leases.map((lease) => lease.renew(leader)));

  // The leases expire at the leader after the cut, and before it steps down.
  await sleep(Math.max(0, leases[0]!.promisedUntilMs - performance.now() - 200));
  const cuts = followers.flatMap((follower) => [block(network, leader, follower), block(network, follower, leader)]);
  const successor = await untilSuccessor(cluster, followers);
  await until('a renewal by the successor', () => leases[0]!.renew(successor), POLLING);
  for (const end of cuts) end();
  return renewUntilRevoked(leases, successor);
}

function isLedByOneOf({ leader }: RealCluster, members: readonly RealMember[]): boolean {
  return leader !== undefined && members.includes(leader);
}

/** Waits until one of the former followers leads, and returns it. */
async function untilSuccessor(cluster: RealCluster, followers: readonly RealMember[]): Promise<RealMember> {
  await until('a successor', () => isLedByOneOf(cluster, followers), POLLING);
  return cluster.leader!;
}

/** A deposed leader's first revocations may be lost with its term. The others wait until those time out, after 7 s. */
async function renewUntilRevoked(leases: readonly Lease[], successor: RealMember): Promise<TrialOutcome> {
  for (let second = 0; second < 10; second++) {
    await renewAndWaitASecond(leases, successor);
    const lost = (await Promise.all(leases.map((lease) => lease.earlyMs(successor)))).filter(Boolean).length;
    if (lost > 0) return { text: `${lost} of ${leases.length} renewed leases are revoked early`, isBug: true };
  }
  return { text: 'no lease is revoked early' };
}

function renewAndWaitASecond(leases: readonly Lease[], member: RealMember): Promise<unknown> {
  return Promise.all([sleep(1000), ...leases.map((lease) => lease.renew(member))]);
}

async function watchUntilPromised(lease: Lease, member: RealMember): Promise<TrialOutcome> {
  while (performance.now() < lease.promisedUntilMs) {
    const earlyMs = await lease.earlyMs(member);
    if (earlyMs > 0)
      return { text: `a lease that was renewed for ${lease.ttlSec} s is revoked ${earlyMs} ms early`, isBug: true };
    await sleep(25);
  }
  return { text: 'the lease has lived its time' };
}
