// The trial for "A single voter serves a stale read" in docs/studies/found-in-etcd.md; see scripts/findings.ts.
//
// The leader of two members removes itself while it takes writes. The other member, the *survivor*, ignores it from then on, and so
// misses its last commits. The survivor elects itself, and answers the waiting reads before it has committed an entry in its term.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../src/tools/verify/real/clock.ts';
import type { RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { TrialOutcome, TrialSetUp } from './finding.ts';
import { call } from './gateway.ts';
import { delay } from './links.ts';

const KEY = btoa('key');
const ONE_WAY_MS = 45;
const WRITE_EVERY_MS = 5;
const READ_EVERY_MS = 100;
/** etcd refuses a removal until the members have been connected for 5 s. */
const CONNECTED_MS = 5200;
const POLLING = { patienceMs: 8000, everyMs: 10 };

/** The control follows the page's advice: it moves the leadership to the survivor before the removal. */
export async function readAtSurvivor({
  cluster,
  leader,
  follower: survivor,
  network,
  isControl,
}: TrialSetUp): Promise<TrialOutcome> {
  for (const member of cluster.members) delay(network, member, ONE_WAY_MS);
  await call(leader, 'kv/put', { key: KEY });
  await sleep(CONNECTED_MS);
  if (cluster.leader !== leader) throw new Error('there was an election');

  const traffic = new Traffic({ writeAt: leader, readAt: survivor });
  try {
    await sleep(500);
    if (isControl) {
      await call(leader, 'maintenance/transfer-leadership', { targetID: survivor.id });
      // A new leader silently drops a change of membership until it has applied the entries of earlier terms.
      await sleep(500);
    }
    await call(isControl ? survivor : leader, 'cluster/member/remove', { ID: leader.id });
    await sleep(300);
    traffic.stopWriting();
    await until('the survivor to lead', () => cluster.leader === survivor, POLLING);
    await sleep(500);
  } finally {
    traffic.stop();
  }
  return traffic.outcome();
}

/** Steady puts at one member, and linearizable reads at another. */
class Traffic {
  /** The newest revision that a put has returned. */
  private acknowledged = 0;
  /** For each answered read: the revision that it returned, and the one that was acknowledged before it was sent. */
  private readonly reads: { readonly due: number; readonly returned: number }[] = [];
  private readonly writer: NodeJS.Timeout;
  private readonly reader: NodeJS.Timeout;

  constructor({ writeAt, readAt }: Readonly<Record<'writeAt' | 'readAt', RealMember>>) {
    // Calls fail while the cluster has no leader, which proves nothing.
    this.writer = setInterval(() => this.write(writeAt).catch(() => {}), WRITE_EVERY_MS);
    this.reader = setInterval(() => this.read(readAt).catch(() => {}), READ_EVERY_MS);
  }

  private async write(member: RealMember): Promise<void> {
    const { header } = await call(member, 'kv/put', { key: KEY, value: btoa('value') });
    this.acknowledged = Math.max(this.acknowledged, Number(header.revision));
  }

  private async read(member: RealMember): Promise<void> {
    const due = this.acknowledged;
    const { kvs } = await call(member, 'kv/range', { key: KEY }, POLLING.patienceMs);
    this.reads.push({ due, returned: Number(kvs![0]!.mod_revision) });
  }

  stopWriting(): void {
    clearInterval(this.writer);
  }

  stop(): void {
    this.stopWriting();
    clearInterval(this.reader);
  }

  outcome(): TrialOutcome {
    const { reads, acknowledged } = this;
    if (reads.length === 0 || acknowledged === 0) throw new Error('no read or no write was answered');
    const stale = reads.filter(({ due, returned }) => returned < due);
    if (stale.length === 0) return { text: `stale linearizable reads: 0 of ${reads.length}`, isBug: false };
    const { due, returned } = stale.at(-1)!;
    const example = `one returns revision ${returned}, but was sent after revision ${due} was acknowledged`;
    return { text: `stale linearizable reads: ${stale.length} of ${reads.length}; ${example}`, isBug: true };
  }
}
