// node scripts/measure-member-view.ts ETCD: reads a real member's Status and metrics in three situations that `verify` does not
// compare, and prints the rows of measurements/disks/member-view.csv.
//
// The script needs strace, and listens on 127.0.0.1 only.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { withCluster } from './with-cluster.ts';

const TRIALS = 3;

/** Writes `count` values of 1 kB, ten at a time. */
async function write(member: RealMember, count: number): Promise<void> {
  const put = () => member.ask('Put', { key: 'key', value: 'x'.repeat(1000) });
  for (let sent = 0; sent < count; sent += 10) await Promise.all(Array.from({ length: 10 }, put));
}

/** @param series a metric's name with its labels, as /metrics prints it */
async function scrape(member: RealMember, series: string): Promise<number> {
  const lines = (await (await fetch(`${member.url}/metrics`)).text()).split('\n');
  return Number(lines.find((line) => line.startsWith(`${series} `))!.slice(series.length));
}

/** The cluster, with the roles that its members have at the start. */
interface Scene {
  readonly cluster: RealCluster;
  readonly leader: RealMember;
  readonly follower: RealMember;
}

/** Each function returns what it has seen, by name. */
const SITUATIONS: Readonly<Record<string, (scene: Scene) => Promise<Record<string, number>>>> = {
  /** An idle leader's disk hangs in one write, and the others elect a successor. */
  async 'hung disk'({ cluster, leader: old }) {
    const before = await old.ask('Status');
    // The last commit of the backend has to be over, or it would hang too, and block Status.
    await sleep(500);
    old.disk.disturb(20e6);
    await sleep(500);
    // This write goes into the WAL before the followers' responses can commit it, so nothing is applied.
    old.ask('Put', { key: 'key' }).catch(() => {});
    await until('a successor', () => cluster.leader !== undefined && cluster.leader !== old);
    await sleep(1000);
    const { leader, header } = await old.ask('Status');
    return {
      'names itself as the leader': Number(leader === old.id),
      'rise of its term': Number(header.raftTerm) - Number(before.header.raftTerm),
    };
  },

  /** A follower is defragmented with slow syncs, while 200 entries are written. */
  async defragmentation({ leader, follower }) {
    follower.disk.disturb(300_000);
    await sleep(500);
    follower.ask('Defragment', {}, 30e6).catch(() => {});
    await write(leader, 200);
    await sleep(700);
    const [committed, applied] = await Promise.all(
      ['committed', 'applied'].map((each) => scrape(follower, `etcd_server_proposals_${each}_total`)),
    );
    return { 'committed but not applied': committed! - applied! };
  },

  /** A follower is killed, misses 800 kB, and restarts. */
  async restart({ leader, follower }) {
    const sentBytes = () =>
      scrape(leader, `etcd_network_peer_sent_bytes_total{To="${BigInt(follower.id).toString(16)}"}`);
    const restart = follower.takeDown('SIGKILL');
    await sleep(500);
    await write(leader, 800);
    const before = await sentBytes();
    await restart();
    await sleep(4000);
    return { 'bytes sent to it': (await sentBytes()) - before };
  },
};

const [etcd = 'etcd'] = process.argv.slice(2);
const sections = { cluster: { members: 3, leader: 'm1' }, network: { members: { egress: { delay: '5ms' } } } };
console.log('etcd,situation,seen,value');
for (const [situation, observe] of Object.entries(SITUATIONS)) {
  for (let trial = 0; trial < TRIALS; trial++) {
    await withCluster(sections, [etcd], async (cluster) => {
      const [leader, follower] = [cluster.members[0]!, cluster.members[1]!];
      const { version } = await leader.ask('Status');
      const seen = await observe({ cluster, leader, follower });
      for (const row of Object.entries(seen)) console.log([version, situation, ...row].join());
    });
  }
}
process.exit();
