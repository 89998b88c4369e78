import { expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

/** The clients write through m1, whose link to the leader is slow. */
const FORWARDED = `
name: forwarded
cluster: { members: 3, leader: m2 }
network: { links: [{ from: m1, to: m2, rate: 100Mbit }] }
client: { balancer: pick-first }
workload: { kind: closed-loop, clients: 32, operations: put, value-size: 500kB, count: 32 }
stop: { after: 60s }
`;

function run(set: Readonly<Record<string, string>>) {
  return runScenario(resolved(FORWARDED, set), OPTIONS).result;
}

// On etcd 3.6.17, none of these writes fails.
it.each(['rate: 100Mbit', 'rate: 1Gbit', 'delay: 10ms'])(
  'a follower forwards a 16 MB burst of writes without errors over a link with %s',
  (link) => {
    const { metrics } = run({ 'network.links': `[{ from: m1, to: m2, ${link} }]` });
    expect([metrics['acknowledged_writes']?.value, metrics['errors']?.value]).toEqual([32, 0]);
  },
);

it('a leader sends large values to each follower only once, at close to the link rate', { tags: 'long' }, () => {
  const link = (to: string): string => `{ from: m1, to: ${to}, delay: 20ms, rate: 200Mbit }`;
  const { metrics, members } = run({
    'cluster.leader': 'm1',
    'network.links': `[${link('m2')}, ${link('m3')}]`,
    'workload.count': '200',
  });
  // 200 Mbit/s carry 50 values per second, less the headers of the packets.
  expect(metrics['throughput']?.value).toBeGreaterThan(42);
  expect(Math.round(members[0]!.peerSentBytes / 500_000)).toBe(2 * 200);
});

it("a leader's peer traffic for many small writes is within 10 % of real etcd 3.7.4", { tags: 'long' }, () => {
  const scenario = resolved(`
name: many-writers
cluster: { members: 3, version: 3.7.4, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: closed-loop, clients: 64, operations: put, count: 3000 }
`);
  const measuredBytes = 2.1e6;
  const [leader] = runScenario(scenario, OPTIONS).result.members;
  expect(Math.abs(leader!.peerSentBytes / measuredBytes - 1)).toBeLessThan(0.1);
});
