import { describe, expect, it } from 'vitest';
import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/index.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: upgrade
cluster: { members: 3, version: "3.5", leader: m1 }
workload: { kind: open-loop, operations: put, rate: 50/s }
stop: { after: 25s }
`;

function run(faults: string, set: Readonly<Record<string, string>> = {}) {
  const observations = new Observations();
  const upgrades: string[] = [];
  observations.subscribe('faults', (event) => {
    if (event.kind === 'cluster-upgraded') upgrades.push(event.version);
    if (event.kind === 'operation-refused') upgrades.push(event.error);
  });
  const { result, registries } = runScenario(resolved(CLUSTER, { faults, ...set }), { ...OPTIONS, observations });
  const versions = registries.map(({ registry }) =>
    registry
      .samples()
      .filter(({ name, value }) => /^etcd_(server|cluster)_version$/.test(name) && value === 1)
      .map(({ labels }) => Object.values(labels)[0]),
  );
  return { upgrades, versions, metrics: result.metrics };
}

function problemsOf(faults: string): readonly string[] {
  const parsed = parseScenario(CLUSTER, 'test.yaml', { set: [{ path: 'faults', value: faults }] });
  return parsed.ok ? [] : parsed.errors.map(({ message }) => message);
}

describe('an upgrade', () => {
  it('raises the cluster version once all members run the new release', () => {
    const { upgrades, versions, metrics } = run('[{at: 1s, action: rolling-restart, target: m2, version: "3.6"}]');
    expect(upgrades).toEqual(['3.6']);
    expect(versions).toEqual(Array(3).fill(['3.6', '3.6.18']));
    expect(metrics['acknowledged_writes_lost']?.value).toBe(0);
  });

  it('keeps the old cluster version while any member runs the old release', () => {
    const { upgrades, versions } = run('[{at: 1s, action: restart, target: m2, version: "3.6"}]');
    expect(upgrades).toEqual([]);
    expect(versions).toEqual([
      ['3.5', '3.5.37'],
      ['3.5', '3.6.18'],
      ['3.5', '3.5.37'],
    ]);
  });

  it('is refused by etcd if a member would be two minor releases ahead of the cluster', () => {
    const { upgrades } = run(
      '[{at: 1s, action: rolling-restart, target: m2, version: "3.6"}, {at: 2s, action: restart, target: m3, version: "3.7"}]',
    );
    expect(upgrades[0]).toMatch(/one minor release at a time/);
    expect(upgrades.at(-1)).toBe('3.6');
  });

  it('fails scenario validation if it skips a release or downgrades the cluster', () => {
    const restart = (version: string, target = 'm1', action = 'restart'): string =>
      `{at: 1s, action: ${action}, target: ${target}, version: ${version}}`;
    expect(problemsOf(`[${restart('3.7')}]`)).toEqual([expect.stringMatching(/expected 3.6.*found 3.7/)]);
    expect(problemsOf(`[${restart('3.4')}]`)).toEqual([expect.stringMatching(/at least.*3.5, found 3.4/)]);
    // A member may be rolled back while others still run the old release.
    expect(problemsOf(`[${restart('3.6')}, ${restart('3.5')}]`)).toEqual([]);
    const all = restart('3.6', 'm1', 'rolling-restart');
    expect(problemsOf(`[${all}, ${restart('3.7')}]`)).toEqual([]);
    expect(problemsOf(`[${all}, ${restart('3.5')}]`)).toHaveLength(1);
  });

  it("applies the new release's defaults, but keeps explicitly set flags", () => {
    const scenario = resolved(CLUSTER, { 'cluster.version': '3.4', 'cluster.raft.snapshot-count': '777' });
    const [{ raft, releases }] = scenario.cluster.members as [(typeof scenario.cluster.members)[0]];
    expect([raft.preVote, releases?.['3.5'].raft.preVote]).toEqual([false, true]);
    expect(releases?.['3.7'].raft.snapshotCount).toBe(777);
  });
});
