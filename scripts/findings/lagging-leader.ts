// The trial of scripts/findings.ts for "A lagging leader answers renewals from an old state". `trials.ts` lists it.
//
// Three members lead in turn: `first`, `second` and `lagging`. The last one applies nothing until it is elected. It then mistakes the
// empty entry of `second` for its own, and answers renewals without the grant and the revocation that follow that entry.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../src/tools/verify/real/clock.ts';
import type { RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { TrialOutcome, TrialSetUp } from './finding.ts';
import { call, Lease } from './gateway.ts';
import { block, delay } from './links.ts';

/** A busy machine may take this long for a call or an election. */
const PATIENCE_MS = 20_000;
const POLLING = { patienceMs: PATIENCE_MS, everyMs: 10 };
const ONE_WAY_MS = 300;
/** No lease expires during the trial. */
const TTL_SEC = 600;

export async function renewAtLaggingLeader({
  cluster,
  leader: first,
  follower: second,
  followers,
  network,
}: TrialSetUp): Promise<TrialOutcome> {
  const lagging = followers[1]!;
  const revoked = await new Lease(1, TTL_SEC).grant(first);
  const granted = new Lease(2, TTL_SEC);
  const resumeApplying = await stopApplying(lagging, first);
  await call(first, 'maintenance/transfer-leadership', { targetID: second.id }, PATIENCE_MS);
  await sleep(500);

  // Only `lagging` gets the two entries, so it will win the election. It does not learn that they are committed.
  block(network, second, first);
  delay(network, second, ONE_WAY_MS);
  await Promise.all([
    call(second, 'lease/grant', { ID: granted.id, TTL: TTL_SEC }),
    call(second, 'lease/revoke', { ID: revoked.id }),
    sleep(ONE_WAY_MS / 2).then(() => block(network, second, lagging)),
  ]);
  await second.end('SIGKILL');

  // The delay postpones the commit of the new leader's own empty entry.
  delay(network, first, ONE_WAY_MS);
  await until('the lagging member to lead', () => cluster.leader === lagging, POLLING);
  resumeApplying();
  const [{ result }, isRevokedRenewed] = await Promise.all([
    call(lagging, 'lease/keepalive', { ID: granted.id }),
    revoked.renew(lagging),
  ]);
  if (result === undefined) throw new Error('the renewal failed');
  if (Number(result.TTL) > 0) return { text: 'the new leader renews the granted lease' };

  await until('a renewal of the lease that was said to be gone', () => granted.renew(lagging), POLLING);
  const ofRevoked = isRevokedRenewed ? '; it also renews a revoked lease' : '';
  return { text: `the new leader says that a granted lease is gone, and later renews it${ofRevoked}`, isBug: true };
}

/**
 * Blocks a member's apply loop: a write waits for a defragmentation, which waits for a backup that nobody reads.
 *
 * @returns a function that cancels the backup
 */
async function stopApplying(member: RealMember, leader: RealMember): Promise<() => void> {
  const put = (through: RealMember, value: string) =>
    call(through, 'kv/put', { key: btoa('key'), value: btoa(value) }, PATIENCE_MS);
  // The backup must not fit into the buffers of gRPC and TCP.
  for (let megabytes = 0; megabytes < 30; megabytes++) await put(member, 'v'.repeat(1e6));
  const backup = await fetch(`${member.url}/v3/maintenance/snapshot`, { method: 'POST', body: '{}' });
  call(member, 'maintenance/defragment', {}, 3 * PATIENCE_MS).catch(() => {});
  await sleep(500);
  await put(leader, 'v');
  return () => backup.body!.cancel().catch(() => {});
}
