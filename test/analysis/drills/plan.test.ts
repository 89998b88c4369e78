import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { drills } from '../../../src/analysis/drills/index.ts';
import { withPings } from '../../../src/analysis/drills/pings.ts';
import { type DrillPlan, planDrill } from '../../../src/analysis/drills/plan.ts';
import { doubledLoad, prepareForDrills } from '../../../src/analysis/drills/prepare.ts';
import { parseScenario } from '../../../src/scenario/index.ts';

const scenario = (cluster: string, workload = '{ kind: open-loop, operations: put, rate: 50/s }', more = '') => ({
  text: `name: test\ncluster: ${cluster}\nworkload: ${workload}\n${more}`,
  fileName: 'test.yaml',
});
const plan = (name: string, of: ReturnType<typeof scenario>) =>
  planDrill(drills.find((drill) => drill.name === name)!, prepareForDrills(of));
const setting = (planned: ReturnType<typeof plan>, path: string): unknown => {
  if ('whyNot' in planned) throw new Error(planned.whyNot);
  return planned.set.findLast((each) => each.path === path)?.value;
};

describe('drill planning', () => {
  it.each([
    'hello',
    'leader-crash',
    'kubernetes-restart',
    'list-storm',
    'balancers-zones',
    'latency-open-loop',
    'full-database',
  ])('produces a valid scenario from %s for every applicable drill', (name) => {
    const source = { text: readFileSync(`scenarios/${name}.yaml`, 'utf8'), fileName: `${name}.yaml` };
    const prepared = prepareForDrills(source);
    for (const drill of drills) {
      const planned = planDrill(drill, prepared);
      if ('whyNot' in planned) continue;
      const parsed = parseScenario(source.text, source.fileName, { set: planned.set });
      expect(parsed, drill.name).toMatchObject({ ok: true });
    }
  });

  it.each([
    ['an API server', '{ kind: kubernetes, nodes: 3 }', '', 300],
    ['a client with pings', undefined, 'client: { keepalive-time: 60s, keepalive-timeout: 5s }', 60 + 5],
  ])('goes on after the loss of a zone until %s has noticed on its idle connections', (_, workload, more, seconds) => {
    const planned = plan('zone-gone', scenario('{ members: 3 }', workload, more));
    expect('earliestEnd' in planned && planned.earliestEnd!.afterUs / 1e6).toBeGreaterThan(seconds);
  });

  it('goes on for as long when it repeats the loss of a zone with pings', () => {
    const pings = 'client: { keepalive-time: 30s, keepalive-timeout: 10s }';
    const planWith = (more: string) => plan('zone-gone', scenario('{ members: 3 }', undefined, more)) as DrillPlan;
    expect(withPings(planWith('')).earliestEnd!.afterUs).toBeGreaterThanOrEqual(planWith(pings).earliestEnd!.afterUs);
  });

  it('cannot double the load of a plug-in workload', () => {
    expect(doubledLoad({ kind: 'burst', options: { size: 20 } })).toBeUndefined();
  });

  it("removes the scenario's own faults and adds a note about it", () => {
    const faults = 'faults: [{ at: 1s, action: crash, target: leader, for: 1s }]';
    const { scenario: quiet, notes } = prepareForDrills(scenario('{ members: 3 }', undefined, faults));
    expect(quiet.faults).toEqual([]);
    expect(notes.join()).toContain('fault');
  });

  it("replaces a start-up workload, and removes a workload's request count", () => {
    expect(prepareForDrills(scenario('{ members: 3 }', '{ kind: kube-apiserver-init }')).scenario.workload.kind).toBe(
      'kubernetes',
    );
    const counted = prepareForDrills(
      scenario('{ members: 3 }', '{ kind: open-loop, operations: put, rate: 50/s, count: 10 }'),
    );
    expect(counted.scenario.workload).toMatchObject({ kind: 'open-loop', options: { count: 0 } });
  });

  it('powers off the zone with the most members, including its API servers', () => {
    const members = '[{ name: a1, zone: a }, { name: b1, zone: b }, { name: b2, zone: b }]';
    const planned = plan(
      'zone-gone',
      scenario(
        `{ members: ${members}, topology: stacked, apiservers: 3, leader: a1 }`,
        undefined,
        'network: { zones: { rtt: { a: { b: 2ms } } } }',
      ),
    );
    expect(planned).toMatchObject({ whom: 'b', takesApiserver: true });
    expect(setting(planned, 'faults')).toMatch(/power-off.*b1.*zone/);
  });

  it("targets the leader's machine for zone-gone if there are no zones", () => {
    expect(plan('zone-gone', scenario('{ members: 3, leader: m2 }'))).toMatchObject({ whom: 'm2' });
  });

  it.each([
    [1, 'm1'],
    [3, 'm1 and m2'],
    [4, 'm1 and m2'],
    [5, 'm1 and m2 and m3'],
  ])('kills just enough of %i members to lose the quorum', (members, whom) => {
    expect(plan('majority-lost', scenario(`{ members: ${members} }`))).toMatchObject({ whom });
  });

  it('gives a reason if a drill does not apply to a single-member cluster', () => {
    for (const name of ['leader-cut-off', 'region-30ms', 'follower-silent', 'two-members-down']) {
      expect(plan(name, scenario('{ members: 1 }')), name).toHaveProperty('whyNot');
    }
  });

  it('adds the delay of a second region to the existing delay', () => {
    const far = scenario('{ members: 3 }', undefined, 'network: { members: { egress: { delay: 5ms } } }');
    expect(setting(plan('region-30ms', far), 'faults')).toContain('"delay":"35ms"');
  });

  it.each([
    ['{ kind: open-loop, operations: put, rate: 50/s }', 'workload.rate', '100/s'],
    ['{ kind: closed-loop, operations: put, clients: 4 }', 'workload.clients', '8'],
    ['{ kind: mixed, load: 1.5, streams: { a: { operation: put, rate: 5/s } } }', 'workload.load', '3'],
    ['{ kind: kubernetes, nodes: 20 }', 'workload.nodes', '40'],
    ['{ kind: kubernetes, probe: { lists: 2/s } }', 'workload.probe.lists', '4/s'],
  ])('doubles the load of %s', (workload, path, value) => {
    expect(setting(plan('twice-the-load', scenario('{ members: 3 }', workload)), path)).toBe(value);
  });
});
