import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { explain } from '../../../../src/tools/import/explain/explain.ts';
import { indicatorsOf } from '../../../../src/tools/import/explain/indicators.ts';
import { explanationText } from '../../../../src/tools/import/explain/text.ts';
import { measuredMembers } from '../../../../src/tools/import/members.ts';
import { readAddresses } from '../../../../src/tools/import/sources/addresses.ts';
import type { RealMember } from '../../../../src/tools/verify/real/etcd-cluster.ts';
import { Load, RealServers } from '../real-servers.ts';

/** Matches timeout errors. Only these errors are attributed to a busy machine. */
const TIMEOUT = /^waited \d+ s for |no response in \d+ s/;

/** Delays each fdatasync of m3. The tracer runs as a detached process, so that the pid belongs to the member. */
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

/** The one-way delay between m3 and the other members. */
const DELAY = '100ms';
/** The largest RTT expected on loopback if the machine is not overloaded. */
const NEAR_MS = 40;
const WATCH_SEC = 12;
const ATTEMPTS = 3;

/** Runs three clusters at the same time, each with a different problem on its third member. */
describe('the diagnosis of running etcd members', { tags: ['bash', 'etcd', 'strace'] }, () => {
  let servers: RealServers;
  const loads: Load[] = [];
  const measured = new Map<string, Promise<ReturnType<typeof measuredMembers>>>();

  const watch = async (members: readonly RealMember[], begins = () => {}) => {
    const addresses = members.map(({ url }) => url);
    loads.push(new Load(addresses, { puts: 16, gets: 4 }));
    return measuredMembers(await readAddresses(addresses, { seconds: WATCH_SEC, begins }));
  };

  const stopped = async () => {
    const members = await servers.cluster(3);
    // A shell keeps the timing steady even if this process is busy. It finishes before the second scrape.
    const pause = 'kill -STOP "$0"; sleep 0.6; kill -CONT "$0"; sleep 0.4';
    const pauses = `for i in $(seq ${WATCH_SEC - 1}); do ${pause}; done`;
    return watch(members, () => {
      servers.processes.start('pauses', ['sh', '-c', pauses, `${members[2]!.pid}`]);
    });
  };

  const slowDisk = async () => {
    const members = await servers.cluster(3, { command: (name) => (name === 'm3' ? SLOW_DISK : ['etcd']) });
    return watch(members);
  };

  const farAway = async () => {
    const both = (peer: string) => [
      { from: 'm3', to: peer, delay: DELAY },
      { from: peer, to: 'm3', delay: DELAY },
    ];
    const network = { links: ['m1', 'm2'].flatMap(both) };
    // There are only a few probes. If one between m1 and m2 waited for a core, the metrics correctly show a high RTT there too.
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const found = await watch(await servers.cluster(3, { network }));
      const far = indicatorsOf(found)!.members.filter(({ incomingRttsMs }) => (incomingRttsMs[0] ?? 0) > NEAR_MS);
      if (far.length <= 1) return found;
    }
    throw new Error(`waited ${ATTEMPTS * WATCH_SEC} s for m1 and m2 to answer each other within ${NEAR_MS} ms`);
  };

  beforeAll(async () => {
    servers = new RealServers();
    measured.set('stopped', stopped()).set('slow disk', slowDisk()).set('far away', farAway());
    // Each test awaits its own measurement again, and so gets its error.
    await Promise.allSettled(measured.values());
  });

  afterAll(async () => {
    for (const load of loads) load.stop();
    await servers.stop();
  });

  it.for<readonly [trouble: string, words: string | RegExp]>([
    ['stopped', 'm3 stalls repeatedly'],
    ['slow disk', /The disk of (?:a follower|the leader), m3, is slow/],
    ['far away', /m3,? is far from all others/],
  ])('identifies the problem of m3: %s', async ([trouble, words], { skip }) => {
    const found = await measured.get(trouble)!.catch((error: Error) => {
      skip(TIMEOUT.test(error.message), `this machine is too busy: ${error.message}`);
      throw error;
    });
    expect(explanationText(explain(found), found)).toMatch(words);
  });
});
