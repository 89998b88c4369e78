/* `egress-delay` and `packet-loss` with `peer`. m1 leads. The zone a has m1, m4 and client1, and the zone b has m2, m5 and client2. */

import { expect, test } from 'vitest';
import { faults, scheduleFaults } from '../../../src/model/faults/index.ts';
import { Cluster } from '../../../src/run/cluster.ts';
import { runScenario } from '../../../src/run/index.ts';
import { kindsInRun } from '../../../src/scenario/member-kinds.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const scenarioWith = (faults: string): string => `name: link
cluster: { members: 5, leader: m1, apiservers: 2, disk: { fsync: 1ms } }
network: { zones: { rtt: 2ms, spread: [a, b, c] } }
workload: { kind: open-loop, operations: put, rate: 20/s, arrivals: even, timeout: 1s }
faults: [${faults}]
stop: { after: 6s }
`;

/** The directed links that have a delay after a fault with these options has begun. */
function delayedLinks(options: string): readonly string[] {
  const scenario = resolved(scenarioWith(`{ at: 0s, action: egress-delay, delay: 9ms, ${options} }`));
  const cluster = new Cluster(scenario, '1');
  const faultNamed = (name: string) => faults.find((each) => each.name === name)!;
  scheduleFaults(scenario.faults, { env: cluster, faultNamed, publish: undefined });
  cluster.simulator.run(1);
  const hosts = scenario.network.hosts.map(({ name }) => name);
  expect(hosts.filter((host) => cluster.network.egress(host).delayUs > 0)).toEqual([]);
  return hosts.flatMap((from) =>
    hosts.filter((to) => cluster.network.link(from, to).delayUs > 0).map((to) => `${from}>${to}`),
  );
}

test.each([
  ['target: m1, peer: m2', 'm1>m2 m2>m1'],
  ['target: m1, peer: m2, direction: out', 'm1>m2'],
  ['target: m1, peer: m2, direction: in', 'm2>m1'],
  ['target: m1, peer: b, direction: out', 'm1>m2 m1>m5 m1>client2'],
  ['target: m1, peer: a, direction: out', 'm1>m4 m1>client1'],
  ['target: a, peer: m3, direction: out', 'm1>m3 m4>m3 client1>m3'],
  ['target: m4, zone: true, peer: c, direction: in', 'm3>m1 m3>m4 m3>client1'],
])('%s delays exactly the links %s', (options, links) => {
  expect(delayedLinks(options).join(' ')).toBe(links);
});

test("a link's delay replaces that of network.links, adds to the egress delay, and is over when the fault ends", () => {
  const medianWith = (faults: string): number => {
    const set = {
      'client.endpoints': '[m2]',
      'network.members.egress.delay': '5ms',
      'network.links': '[{ from: m1, to: m2, delay: 10ms }]',
    };
    return runScenario(resolved(scenarioWith(faults), set), OPTIONS).result.metrics['wait_median']!.value;
  };
  const fault = 'at: 0s, action: egress-delay, target: m1, peer: m2, delay: 30ms';
  // The proposal takes 30 ms longer to the leader, and the commit index 20 ms longer back. The quorum does not need m2.
  expect(medianWith(`{ ${fault} }`) - medianWith('')).toBeCloseTo(50, -0.5);
  expect(medianWith(`{ ${fault}, for: 1s }`) - medianWith('')).toBeCloseTo(0, 0);
});

test('a lossy link gives the same results, whichever end is the target', () => {
  const [one, other] = ['target: m1, peer: m2', 'target: m2, peer: m1'].map((ends) => {
    const text = scenarioWith(`{ at: 1s, action: packet-loss, ratio: 70%, ${ends}, for: 4s }`);
    return runScenario(resolved(text, { 'client.endpoints': '[m2]' }), OPTIONS).result.metrics;
  });
  expect(one!['errors']!.value).toBeGreaterThan(0);
  expect(one).toEqual(other);
});

test('a zone as the peer sets its members apart from those of other zones', () => {
  const text = scenarioWith('{ at: 1s, action: packet-loss, target: leader, peer: b }');
  expect(kindsInRun(resolved(text, { 'cluster.members': '3', 'cluster.apiservers': '3' }))).toEqual([
    ['m1', 'm3'],
    ['m2'],
  ]);
});

test.each([
  ['egress-delay, delay: 200ms, target: leader, peer: m2', 'the delay between m1 and m2'],
  ['egress-delay, delay: 200ms, target: m2, peer: a, direction: in', 'the delay from zone a to m2'],
  ['packet-loss, ratio: 30%, target: a, peer: b', 'the packet loss between zone a and zone b'],
  ['cpu-limit, cores: 0.01, target: leader', "m1's CPU limit"],
])('the verdict on %s blames %s, and not a harmless link', { tags: 'long' }, async (fault, noun) => {
  const harmless = '{ at: 1s, action: egress-delay, delay: 1ms, target: m3, peer: m4, for: 3s }';
  const scenario = scenarioWith(`${harmless}, { at: 2s, action: ${fault}, for: 2s }`);
  const { text } = await invokeOn('run', scenario, '--jobs', '1', '--set', 'workload.rate=60/s');
  expect(text.toLowerCase()).toContain(`shown by experiment: ${noun.toLowerCase()} (2 to 4 s) caused`);
  expect(text).toMatch(/The delay between m3 and m4 \(1 to 4 s\) is harmless/);
});

test('a fault whose role falls to its own peer is reported as not injected', async () => {
  const { text } = await invokeOn('run', scenarioWith('{ at: 2s, action: packet-loss, target: leader, peer: m1 }'));
  expect(text).toMatch(/never took effect|not injected/);
});
