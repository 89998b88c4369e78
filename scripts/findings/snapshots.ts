// The trials of scripts/findings.ts in which a paused follower misses so many writes that it catches up by a snapshot.
// `trials.ts` lists them.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { TrialOutcome, TrialSetUp } from './finding.ts';
import { call, type GatewayResponse } from './gateway.ts';
import { addLearner, CALL_MS, HEALTHY_MS } from './learners.ts';

/** "A snapshot overtakes a membership change": the follower loses a voter, and then commits without a quorum. */
export async function commitWithTwoOfFour({
  cluster,
  leader,
  follower: slow,
  followers,
}: TrialSetUp): Promise<TrialOutcome> {
  const other = followers[1]!;
  await Promise.all([fillDatabase(leader), sleep(HEALTHY_MS)]);
  keepBusy(slow);
  await sleep(200);
  const resume = slow.pause();

  // The leader sends a silent follower 512 appends. The addition is among them, and the promotion is not.
  await write(leader, { count: 100 });
  const added = await addLearner(cluster, leader);
  await write(leader, { count: 500 });
  added.start();
  const promote = () => call(leader, 'cluster/member/promote', { ID: added.id }).then(Boolean);
  await until('the promotion', promote, { patienceMs: CALL_MS });
  await untilSnapshotsSent(cluster, leader);
  await outrunLog(leader);
  resume();
  await untilSnapshotApplied(cluster, slow);

  // Without a further entry, the follower would refuse writes: see `writeAfterSnapshot`.
  const writeThroughBoth = () => put(leader).then(() => put(slow).then(Boolean));
  await until('a write through the follower', writeThroughBoth, { patienceMs: CALL_MS });
  const { members } = await call(slow, 'cluster/member/list', {});
  if (members.filter(({ isLearner }) => !isLearner).length !== 4) throw new Error('there are not four voters');
  await call(leader, 'maintenance/transfer-leadership', { targetID: slow.id }, CALL_MS);
  await Promise.all([other.end('SIGKILL'), added.kill()]);
  const isCommitted = await put(slow, 5000).then(Boolean, () => false);
  const text = `with two of its four voters dead, the leader ${isCommitted ? 'commits a write' : 'commits nothing'}`;
  return { text, isBug: isCommitted };
}

/** "A member refuses writes after a snapshot": it does so until a write through another member arrives. */
export async function writeAfterSnapshot({ cluster, leader, follower: slow }: TrialSetUp): Promise<TrialOutcome> {
  const resume = slow.pause();
  // The leader sends a silent follower 512 appends.
  await write(leader, { count: 520 });
  await outrunLog(leader);
  resume();
  await untilSnapshotApplied(cluster, slow);
  await sleep(2000);
  const error = await put(slow).then(
    () => undefined,
    ({ message }: Error) => message,
  );
  if (error === undefined) return { text: 'the member takes a write after its snapshot' };
  if (!error.includes('too many requests')) throw new Error(error);

  await put(leader);
  await until('a write through the follower', () => put(slow).then(Boolean), { patienceMs: CALL_MS });
  return {
    text: `2 s after its snapshot, an idle member responds "${error}"; a write through the leader ends that`,
    isBug: true,
  };
}

function put(member: RealMember, timeoutMs = CALL_MS): Promise<GatewayResponse> {
  return call(member, 'kv/put', { key: btoa('written'), value: btoa('v') }, timeoutMs);
}

/** With one writer, each write travels in an append of its own. */
async function write(member: RealMember, { count, writers = 1 }: { count: number; writers?: number }): Promise<void> {
  let left = count;
  const writer = async () => {
    while (left-- > 0) await put(member);
  };
  await Promise.all(Array.from({ length: writers }, writer));
}

/** Writes until the leader has dropped the older entries. It keeps 5,000. */
function outrunLog(leader: RealMember): Promise<void> {
  return write(leader, { count: 5300, writers: 40 });
}

/** In 3.6 a new member always gets a snapshot, and the leader keeps its whole log for 30 s after that. */
function untilSnapshotsSent(cluster: RealCluster, { name }: RealMember): Promise<void> {
  const areSent = () => {
    const log = cluster.parts.processes.logs()[`${name}.log`]!;
    return log.includes('"sent merged snapshot"') || !log.includes('"sending merged snapshot"');
  };
  return until(`${name} to finish its snapshot`, areSent, { everyMs: 500 });
}

function untilSnapshotApplied(cluster: RealCluster, { name }: RealMember): Promise<void> {
  const hasApplied = () => cluster.parts.processes.logs()[`${name}.log`]!.includes('"applied snapshot"');
  return until(`${name} to apply a snapshot`, hasApplied, { everyMs: 250 });
}

/** 10,240 keys, for `keepBusy` to sort. */
async function fillDatabase(leader: RealMember): Promise<void> {
  for (let batch = 0; batch < 80; batch++) {
    const puts = Array.from({ length: 128 }, (_, i) => ({
      request_put: { key: btoa(`k${batch}/${i}`), value: btoa(`${i}`) },
    }));
    await call(leader, 'kv/txn', { success: puts }, CALL_MS);
  }
}

/** Blocks a member's apply loop for seconds. Only the member that receives a transaction executes its reads. */
function keepBusy(member: RealMember): void {
  const sortAll = { key: btoa('k'), range_end: btoa('l'), limit: 1, sort_target: 'VALUE', sort_order: 'ASCEND' };
  const success = [{ request_put: { key: btoa('written') } }, ...Array(127).fill({ request_range: sortAll })];
  call(member, 'kv/txn', { success }, 120_000).catch(() => {});
}
