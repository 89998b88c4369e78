// node scripts/measure-elections.ts KILLS: kills the leader of a real etcd cluster repeatedly, and prints a line for each
// kill: the time until a member stands for election, the time until there is a leader (ms), and the number of terms it took.
//
// It needs etcd (Debian: etcd-server) and a build, and listens on 127.0.0.1 only. `reproduce leader-kill` compares simulated elections
// with 330 such kills (scenarios/reproduce/measured/leader-kill-elections.csv).

import { setTimeout as sleep } from 'node:timers/promises';
import { nowUs, until } from '../src/tools/verify/real/clock.ts';
import { loopbackCluster } from '../src/tools/verify/real/loopback-cluster.ts';
import { Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';

const PUTS_EVERY_MS = 50;

const kills = Number(process.argv[2] ?? 10);
const processes = new Processes(temporaryFolder());
process.on('SIGINT', () => processes.stop().then(() => process.exit(130)));
try {
  // Use the default flags of 3.4, which disable PreVote.
  const cluster = await loopbackCluster(processes, { cluster: { members: 3, version: '3.4' } });
  const { members, roles } = cluster;
  // Entries restart the election timers of the followers, as in a cluster that is in use.
  let turn = 0;
  const put = () => members[turn++ % members.length].ask('Put', { key: 'foo', value: 'bar' }, 3e6);
  setInterval(() => put().catch(() => {}), PUTS_EVERY_MS);
  console.log('candidateMs,leaderMs,terms');
  for (let kill = 0; kill < kills; kill++) {
    // Kill the leader at a random point between two heartbeats.
    await sleep(2000 + Math.random() * 300);
    const { leader } = cluster;
    const { term } = leader.role;
    const killedUs = nowUs();
    const start = leader.takeDown('SIGKILL');
    await until('a new leader', () => cluster.leader !== undefined);
    const elected = cluster.leader.role;
    const candidate = roles.find(({ atUs, role }) => role === 'candidate' && atUs >= killedUs);
    const sinceMs = ({ atUs }) => Math.round((atUs - killedUs) / 1000);
    console.log([sinceMs(candidate), sinceMs(elected), elected.term - term].join());
    await start();
  }
} finally {
  await processes.stop();
}
process.exit();
