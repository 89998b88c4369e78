// @module-tag long
import { expect, test } from 'vitest';
import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/index.ts';
import { shippedScenario } from '../../src/tools/reproduce/runner.ts';

/** Runs the scenario, and counts failed requests per target member, starting 6 s after the last election. */
function runWith(leader: string) {
  const observations = new Observations();
  const sentTo = new Map<number, string>();
  const failedAt = new Map<string, number>();
  let electedUs = 0;
  observations.subscribe('roles', ({ kind, atUs }) => {
    if (kind !== 'became-leader') return;
    electedUs = atUs;
    failedAt.clear();
  });
  observations.subscribe('requests', (event) => {
    if (event.kind === 'request-sent') sentTo.set(event.id, event.to);
    if (event.kind !== 'request-ended' || event.outcome.kind !== 'error' || event.atUs < electedUs + 6e6) return;
    const member = sentTo.get(event.id) ?? 'nobody';
    failedAt.set(member, (failedAt.get(member) ?? 0) + 1);
  });
  const scenario = shippedScenario('slow-disk-phases', { 'cluster.leader': leader });
  const { result, registries } = runScenario(scenario, { replication: 0, document: {}, version: 'test', observations });
  const changesSeen = registries.map(({ registry }) => {
    return registry.samples().find(({ name }) => name === 'etcd_server_leader_changes_seen_total')!.value;
  });
  const figure = (name: string) => result.metrics[name]!.value;
  return { figure, failedAt, changesSeen };
}

test('a leader whose disk has slow phases loses leadership, and is the only member with slow fsyncs', () => {
  const { figure, failedAt, changesSeen } = runWith('m1');
  expect(figure('leader_changes')).toBe(1);
  expect(new Set(changesSeen).size).toBe(1);
  expect(figure('fsync_p99_m1')).toBeGreaterThan(500);
  expect(figure('fsync_p99_m2')).toBeLessThan(5);
  expect(figure('fsync_p99_m3')).toBeLessThan(5);
  expect(failedAt.get('m1')).toBeGreaterThan(30);
  expect([...failedAt.keys()]).toEqual(['m1']);
});

test("slow phases on a follower's disk cause errors, but no leader change", () => {
  const { figure } = runWith('m2');
  expect(figure('leader_changes')).toBe(0);
  expect(figure('errors')).toBeGreaterThan(100);
});
