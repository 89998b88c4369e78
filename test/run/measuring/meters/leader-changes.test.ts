import { expect, test } from 'vitest';
import { keyMetricsOf } from '../../../../src/explain/verdict/key-metrics.ts';
import { Observations } from '../../../../src/model/observations.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { leaderChangesSinceStart } from '../../../../src/run/measuring/meters/leader-changes.ts';
import { resultWarnings } from '../../../../src/run/measuring/result-warnings.ts';
import { invokeOn } from '../../../cli/invoke-scenario.ts';
import { OPTIONS, PUTS, resolved } from '../../scenarios.ts';

/** m1 loses its leadership while Kubernetes prepares its pods. */
const SLOW_LEADER = `
name: slow-leader
cluster:
  leader: m1
  members: [{ name: m1, disk: { fsync: { lognormal: { median: 500ms, sigma: 1 } } } }, m2, m3]
workload: { kind: kubernetes, nodes: 2, pods: 1/s }
stop: { after: 3s }
`;

function run(text: string, set: Record<string, string> = {}, replication = 0) {
  const observations = new Observations();
  const elections: { member: string; atUs: number }[] = [];
  observations.subscribe('roles', (event) => event.kind === 'became-leader' && elections.push(event));
  const { result, startUs } = runScenario(resolved(text, set), { ...OPTIONS, replication, observations });
  const counts = ['leader_changes', 'early_elections'].map((name) => result.metrics[name]!.value);
  return { result, startUs, elections, counts };
}

test('the deposal of the named leader before 0 s is counted, and causes a warning', () => {
  const { result, startUs, elections, counts } = run(SLOW_LEADER);
  expect(elections.at(-1)!.atUs).toBeLessThan(startUs);
  expect(elections.at(-2)!.member).toBe('m1');
  expect(counts).toEqual([1, 1]);
  expect(resultWarnings([result])).toContainEqual(expect.stringContaining('may be those of another leader'));
});

test('the key metrics and the replay of an import count elections from 0 s', () => {
  const { result } = run(SLOW_LEADER);
  expect(leaderChangesSinceStart(result.metrics)).toBe(0);
  const { leader_changes, early_elections } = result.metrics;
  const [shown] = keyMetricsOf({ ...result, metrics: { leader_changes, early_elections } as never }, undefined);
  expect(shown).toMatchObject({ metric: 'leader_changes', text: '0' });
});

test('a warm-up resets the count, but keeps the warning', () => {
  // m1 sends heartbeats more rarely than its followers expect them.
  const unequalTimers = `
name: unequal-timers
cluster:
  leader: m1
  members: [{ name: m1, raft: { heartbeat-interval: 1500ms, election-timeout: 7500ms } }, m2, m3]
network: { zones: { rtt: 100ms, of: { m1: london, m2: nyc, m3: nyc, client1: nyc } } }
workload: { kind: open-loop, operations: put, rate: 1/s }
warm-up: 1s
stop: { after: 3s }
`;
  const runs = [0, 1, 2, 3].map((replication) => run(unequalTimers, {}, replication));
  const { result, counts } = runs.find((each) => each.counts[1]! > 0)!;
  expect(counts).toEqual([0, 1]);
  expect(leaderChangesSinceStart(result.metrics)).toBe(0);
  expect(resultWarnings([result])).toHaveLength(1);
});

test('neither the first election nor the transfer to the named leader counts', () => {
  const runs = ['m1', 'm2', 'm3'].map((leader) => run(PUTS, { 'cluster.leader': leader }));
  expect(runs.map(({ elections }) => elections.length).sort()).toEqual([1, 2, 2]);
  for (const { counts } of runs) expect(counts).toEqual([0, 0]);
});

test('elections count from 0 s if the cluster never gets a leader that all members follow', () => {
  const set = { 'network.links': '[{ from: m1, to: m3, loss: 100% }, { from: m2, to: m3, loss: 100% }]' };
  const { elections, startUs, counts } = run(PUTS, { ...set, 'stop.after': '1s' });
  expect([startUs >= 120e6, elections.length > 0]).toEqual([true, true]);
  expect(counts).toEqual([0, 0]);
});

test('limit warns if a value passes under another leader', { tags: 'slow' }, async () => {
  const range = 'cluster.members[0].disk.fsync.lognormal.median=400ms..600ms';
  const options = ['--vary', range, '--expect', 'api_latency_median < 1s', '--replications', '1', '--jobs', '1'];
  expect((await invokeOn('limit', SLOW_LEADER, ...options)).text).toContain('may be those of another leader');
});

test('drill warns if the leader that it aims at was deposed before 0 s', { tags: 'slow' }, async () => {
  const options = ['--failures', 'leader-dies', '--replications', '1', '--jobs', '1'];
  const { text } = await invokeOn('drill', SLOW_LEADER, ...options);
  // With one replication, the warning counts no runs.
  expect(text).toMatch(/warning: the cluster had .* may be those of another leader/);
});
