// The trial of scripts/findings.ts for "A leader with a large backlog loses a new lease". `trials.ts` lists it.
//
// The leader's disk is slow, so the followers commit entries while the leader still waits for an fsync. Raft then hands the leader only
// the first 1 MiB of them, and tells the followers of all. The control writes small values instead.

import { setTimeout as sleep } from 'node:timers/promises';
import type { RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { TrialOutcome, TrialSetUp } from './finding.ts';
import { call } from './gateway.ts';

/** A busy machine may take this long for a call. */
const PATIENCE_MS = 20_000;
const LARGE_BYTES = 600_000;
/** No lease expires during the trial. */
const TTL_SEC = 600;

export async function renewBehindBacklog({
  cluster,
  leader,
  follower,
  slowDownFsync,
  isControl,
}: TrialSetUp): Promise<TrialOutcome> {
  const { term } = leader.role!;
  await slowDownFsync(leader, 400);
  const put = (member: RealMember, bytes: number) =>
    call(member, 'kv/put', { key: btoa('key'), value: btoa('v'.repeat(bytes)) }, PATIENCE_MS);
  const askAbout = (path: string, ID: string) => call(follower, `lease/${path}`, { ID }, PATIENCE_MS);

  // The leader's own writes keep its disk busy, before and after the entries that matter.
  const puts = Promise.allSettled([
    put(leader, 8),
    ...[1, 2, 3].map(() => sleep(30).then(() => put(follower, isControl ? 8 : LARGE_BYTES))),
    sleep(600).then(() => put(leader, 8)),
  ]);
  await sleep(300);
  const { ID } = await call(follower, 'lease/grant', { TTL: TTL_SEC }, PATIENCE_MS);
  const { result } = await askAbout('keepalive', ID);
  await puts;

  if (result === undefined) throw new Error('the renewal failed');
  if (cluster.leader?.role?.term !== term) throw new Error('there was an election');
  if (Number(result.TTL) > 0) return { text: 'the leader renews the new lease', isBug: false };
  await put(leader, 8);
  const { TTL } = await askAbout('timetolive', ID);
  return { text: `the leader says that a new lease is gone, and later gives it ${TTL} s`, isBug: Number(TTL) > 0 };
}
