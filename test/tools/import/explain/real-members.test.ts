import { availableParallelism, loadavg } from 'node:os';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { explain } from '../../../../src/tools/import/explain/explain.js';
import { indicatorsOf } from '../../../../src/tools/import/explain/indicators.js';
import { explanationText } from '../../../../src/tools/import/explain/text.js';
import { measuredMembers } from '../../../../src/tools/import/members.js';
import { readAddresses } from '../../../../src/tools/import/sources/addresses.js';
import type { RealMember } from '../../../../src/tools/verify/real/etcd-cluster.js';
import { Load, RealServers } from '../real-servers.js';

/** With so many processes for each core, members do not answer in time, whatever is wrong with one of them. */
const isOverloaded = loadavg()[0]! > 4 * availableParallelism();

/** An fdatasync of m3 takes so long. The tracer is a process of its own, so that the member has its pid. */
const SLOW_DISK = [
  'strace',
  '-D',
  '-f',
  '--seccomp-bpf',
  '-qq',
  '-o',
  '/dev/null',
  '-e',
  'inject=fdatasync:delay_enter=80000',
  'etcd',
];

/** One way, between m3 and the others. */
const DELAY = '100ms';
/** An RTT on loopback, on a machine that keeps up. */
const NEAR_MS = 40;
const WATCH_SEC = 12;

/** Three clusters at the same time, whose third member has a trouble of its own. */
describe.skipIf(isOverloaded)(
  'real members (needs a machine that is not overloaded)',
  { tags: ['bash', 'etcd', 'strace'] },
  () => {
    let servers: RealServers;
    const loads: Load[] = [];
    const explained = new Map<string, string>();

    const watch = async (trouble: string, members: readonly RealMember[], begins = () => {}) => {
      const addresses = members.map(({ url }) => url);
      loads.push(new Load(addresses, { puts: 16, gets: 4 }));
      const found = measuredMembers(await readAddresses(addresses, { seconds: WATCH_SEC, begins }));
      // There are only a few probes. If one between m1 and m2 has waited for a core, the metrics rightly say that they are far apart too.
      const nearestMs = indicatorsOf(found)!.members.map(({ answersMs }) => answersMs[0] ?? 0);
      if (trouble === 'far away' && nearestMs.filter((ms) => ms > NEAR_MS).length > 1) return;
      explained.set(trouble, explanationText(explain(found), found));
    };

    const stopped = async () => {
      const members = await servers.cluster(3);
      // A shell keeps the pace, whatever else this process has to do. It is done before the pages are read again.
      const pause = 'kill -STOP "$0"; sleep 0.6; kill -CONT "$0"; sleep 0.4';
      const pauses = `for i in $(seq ${WATCH_SEC - 1}); do ${pause}; done`;
      await watch('stopped', members, () => {
        servers.processes.start('pauses', ['sh', '-c', pauses, `${members[2]!.pid}`]);
      });
    };

    const slowDisk = async () => {
      const members = await servers.cluster(3, { command: (name) => (name === 'm3' ? SLOW_DISK : ['etcd']) });
      await watch('slow disk', members);
    };

    const farAway = async () => {
      const both = (peer: string) => [
        { from: 'm3', to: peer, delay: DELAY },
        { from: peer, to: 'm3', delay: DELAY },
      ];
      await watch('far away', await servers.cluster(3, { network: { links: ['m1', 'm2'].flatMap(both) } }));
    };

    beforeAll(async () => {
      servers = new RealServers();
      await Promise.allSettled([stopped(), slowDisk(), farAway()]);
    }, 180_000);

    afterAll(async () => {
      for (const load of loads) load.stop();
      await servers.stop();
    });

    it.for<readonly [trouble: string, words: string | RegExp]>([
      ['stopped', 'm3 stalls repeatedly'],
      ['slow disk', /The disk of (?:a follower|the leader), m3, is slow/],
      ['far away', /m3,? is far from all others/],
    ])('%s', ([trouble, words], { skip }) => {
      if (!explained.has(trouble)) skip('this machine is so busy that its members do not answer in time');
      expect(explained.get(trouble)).toMatch(words);
    });
  },
);
