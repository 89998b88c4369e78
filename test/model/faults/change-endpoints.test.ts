import { describe, expect, test } from 'vitest';
import { balancers } from '../../../src/model/client/index.ts';
import { runScenario } from '../../../src/run/run.ts';
import { goldenResult, OPTIONS, resolved } from '../../run/scenarios.ts';

const CHANGE = '- { at: 4s, action: change-endpoints, target: leader, endpoints: [n1, n2], pause: 100ms }';

/** Two new members join, and then the clients' only endpoint leaves the cluster. */
const MOVE = `
name: move
cluster:
  members: [o1, { name: n1, spare: true }, { name: n2, spare: true }]
  apiservers: 2
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 20/s }
faults:
  - { at: 1s, action: add-learner, target: n1, promote: true }
  - { at: 2500ms, action: add-learner, target: n2, promote: true }
  ${CHANGE}
  - { at: 7s, action: move-leader, target: n1 }
  - { at: 14s, action: change-members, change: remove, target: o1 }
stop: { after: 20s }
`;

/** The writes that were sent after the old member had left. */
function lateWrites(text: string, set: Readonly<Record<string, string>> = {}) {
  const { history, startUs } = runScenario(resolved(text, set), { ...OPTIONS, history: true });
  const late = history.filter(({ invokedUs }) => invokedUs - startUs > 16e6);
  const failed = late.filter(({ outcome }) => outcome.kind === 'error').length;
  return { succeeded: late.length - failed, failed };
}

describe('change-endpoints', () => {
  test('is required for writes to succeed after the old members have left', () => {
    expect(lateWrites(MOVE.replace(CHANGE, ''))).toMatchObject({ succeeded: 0 });
  });

  test.each(balancers.map(({ name }) => name))('keeps writes working with the balancer %s', (name) => {
    const { succeeded, failed } = lateWrites(MOVE, { 'client.balancer': name });
    expect(failed).toBe(0);
    expect(succeeded).toBeGreaterThan(50);
  });

  test("defaults to the voters in the target's member list", () => {
    expect(lateWrites(MOVE.replace(' endpoints: [n1, n2],', ''))).toMatchObject({ failed: 0 });
  });

  test('rejects an endpoint that is not a member', () => {
    expect(() => resolved(MOVE.replace('[n1, n2],', '[n1, n9],'))).toThrow(/n9/);
  });

  test('restarts each API server once in the migration scenario, and interrupts writes for less than 2 s', () => {
    const { metrics, members } = goldenResult('migration');
    expect(metrics['apiserver_restarts']!.value).toBe(2);
    expect(metrics['no_writes']!.value).toBeLessThan(2);
    expect(members.map(({ role }) => role)).toEqual(['down', 'down', 'down', 'leader', 'follower', 'follower']);
  });
});
