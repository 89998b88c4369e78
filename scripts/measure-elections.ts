// node scripts/measure-elections.ts KILLS: kills the leader of a real etcd cluster repeatedly, and prints a line for each
// kill: the time until a member stands for election, the time until there is a leader (ms), and the number of terms it took.
//
// It needs etcd (Debian: etcd-server), and listens on 127.0.0.1 only. `reproduce leader-kill` compares simulated elections
// with 330 such kills (scenarios/reproduce/measured/leader-kill-elections.csv).

import { setTimeout as sleep } from 'node:timers/promises';
import { nowUs, until } from '../src/tools/verify/real/clock.ts';
import type { RoleChange } from '../src/tools/verify/real/etcd-cluster.ts';
import { withCluster } from './with-cluster.ts';

const PUTS_EVERY_MS = 50;

const kills = Number(process.argv[2] ?? 10);
// Use the default flags of 3.4, which disable PreVote.
await withCluster({ cluster: { members: 3, version: '3.4' } }, ['etcd'], async (cluster) => {
  const { members, roles } = cluster;
  // Entries restart the election timers of the followers, as in a cluster that is in use.
  let turn = 0;
  const put = () => members[turn++ % members.length]!.ask('Put', { key: 'foo', value: 'bar' }, 3e6);
  setInterval(() => put().catch(() => {}), PUTS_EVERY_MS);
  console.log('candidateMs,leaderMs,terms');
  for (let kill = 0; kill < kills; kill++) {
    // Kill the leader at a random point between two heartbeats.
    await sleep(2000 + Math.random() * 300);
    const leader = cluster.leader!;
    const { term } = leader.role!;
    const killedUs = nowUs();
    const start = leader.takeDown('SIGKILL');
    await until('a new leader', () => cluster.leader !== undefined);
    const elected = cluster.leader!.role!;
    const candidate = roles.find(({ atUs, role }) => role === 'candidate' && atUs >= killedUs)!;
    const sinceMs = ({ atUs }: RoleChange) => Math.round((atUs - killedUs) / 1000);
    console.log([sinceMs(candidate), sinceMs(elected), elected.term - term].join());
    await start();
  }
});
process.exit();
