// @module-tag long
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { placementText } from '../../src/explain/words/placement.ts';
import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/index.ts';
import { zoneAround } from '../../src/scenario/placement.ts';
import { emptyFolder, invoke } from '../cli/invoke.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';

const ZONES: Readonly<Record<string, string>> = { a1: 'dc1', a2: 'dc1', b1: 'dc2', b2: 'dc2', w: 'cloud' };
const ORDERS = ['a1 a2 b1 b2 w', 'a1 b1 a2 b2 w', 'w b2 b1 a2 a1'];

/** Two data centres with two members and an API server each, and a witness. */
const witness = (order: string): string => `
name: witness
cluster:
  members: [${order.split(' ').map((name) => `{name: ${name}, zone: ${ZONES[name]}}`)}]
  leader: a1
  apiservers: 2
network:
  zones:
    rtt: { dc1: { dc2: 2ms, cloud: 25ms }, dc2: { cloud: 25ms } }
    spread: [dc1, dc2]
client: { endpoints: [a1, a2, b1, b2] }
workload: { kind: kubernetes, nodes: 4, probe: { updates: 5/s } }
stop: { after: 12s }
`;

describe.each(ORDERS)('with members listed in the order %s', (order) => {
  it.each([
    ['a2', ['a1', 'a2'], ['apiserver1']],
    ['b1', ['b1', 'b2'], ['apiserver2']],
    ['w', ['w'], []],
  ])(
    'powering off the zone of %s stops only the members and API servers in that zone',
    (target, members, apiservers) => {
      const observations = new Observations();
      const down: string[] = [];
      observations.subscribe('roles', ({ kind, member }) => kind === 'crashed' && down.push(member));
      const faults = `[{at: 1s, action: power-off, target: ${target}, zone: true}]`;
      const scenario = resolved(witness(order), { faults });
      const { result, history, startUs } = runScenario(scenario, { ...OPTIONS, observations, history: true });
      const named = (pattern: RegExp): string[] =>
        result.timeline.flatMap(({ text }) => pattern.exec(text)?.[1] ?? []).sort();
      expect(down.sort()).toEqual(members);
      expect(named(/^power-off zone \w+ \((\w+)\)/)).toEqual(members);
      const later = history.filter((operation) => operation.invokedUs > startUs + 1e6);
      const isSilent = (name: string): boolean => !later.some(({ client }) => client.startsWith(name));
      expect(['apiserver1', 'apiserver2'].filter(isSilent)).toEqual(apiservers);
      expect(named(/^(apiserver\d) is not ready: the load balancer/)).toEqual(expect.arrayContaining(apiservers));
    },
  );

  it('Kubernetes nodes are placed in the two data centres, not in the witness zone', () => {
    const nodesOf = (member: string) => zoneAround(resolved(witness(order)), member).nodes;
    expect(['a2', 'b1', 'w'].map(nodesOf)).toEqual([[0], [1], []].map((shares) => ({ shares, of: 2 })));
  });

  it('losing a data centre causes an election and stops writes for less than 5 s', { tags: 'slow' }, async () => {
    const file = join(emptyFolder(), 'witness.yaml');
    writeFileSync(file, witness(order));
    const drill = ['drill', file, '--failures', 'zone-gone', '--replications', '1', '--jobs', '1'];
    const assertions = ['drill.zone-gone.leader_changes >= 1', 'drill.zone-gone.no_writes < 5s'];
    const { exitCode, stdout } = await invoke(...drill, ...assertions.flatMap((each) => ['--expect', each]));
    expect(exitCode, stdout).toBe(0);
  });
});

describe('the placement summary', () => {
  const PUTS = 'name: puts\nworkload: { kind: sequential, operations: put, count: 1 }';

  it('lists each zone with its members and API servers', () => {
    expect(placementText(resolved(witness(ORDERS[0]!)))).toBe(
      'zone cloud: w; zone dc1: a1, a2 and API server 1; zone dc2: b1, b2 and API server 2',
    );
  });

  it('lists hosts that have no zone', () => {
    const changes = { 'cluster.members': '[{name: x, zone: a}, {name: y, zone: b}, z]', 'network.zones.rtt': '1ms' };
    expect(placementText(resolved(PUTS, changes))).toBe('zone a: x; zone b: y; no zone: z and the client');
  });

  it('names members that share a machine with clients, and is empty for the default placement', () => {
    expect(placementText(resolved(PUTS, { cluster: '{topology: stacked, apiservers: 2}' }))).toBe(
      'clients run beside m1 and m2',
    );
    expect(placementText(resolved(PUTS))).toBe('');
  });

  it('is printed by `run`', async () => {
    const { stdout } = await invoke('run', 'hello', '--set', 'network.zones={rtt: 1ms, spread: [a, b]}');
    expect(stdout).toContain('zone a: m1, m3 and the client; zone b: m2');
  });
});
