import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';

const textOf = (cluster: string, ...faults: readonly string[]): string => `
name: restarts
cluster: { leader: m1, ${cluster} }
workload: { kind: open-loop, operations: put, rate: 2/s }
faults: [${faults.map((fault, i) => `{ at: ${1 + 4 * i}s, ${fault} }`)}]
stop: { after: 9s }
`;

function errorsOf(text: string): readonly string[] {
  const parsed = parseScenario(text, 'test.yaml');
  return parsed.ok ? [] : parsed.errors.map(({ path, message }) => `${path}: ${message}`);
}

describe.each(['restart', 'rolling-restart'])('the timeout options of a `%s` fault', (action) => {
  it.each(['heartbeat-interval: 1s', 'heartbeat-interval: 500ms', 'election-timeout: 400ms', 'election-timeout: 51s'])(
    'produce the same validation error as `cluster.raft` for `%s`',
    (flag) => {
      const [expected] = errorsOf(textOf(`raft: { ${flag} }`));
      for (const target of ['m2', 'follower']) {
        const errors = errorsOf(textOf('', `action: ${action}, target: ${target}, ${flag}`));
        expect(errors).toEqual([expected!.replace('cluster.raft', 'faults[0]')]);
      }
    },
  );

  it('are validated together with the timeouts set by earlier restarts', () => {
    const restart = (flag: string): string => `action: ${action}, target: m2, ${flag}`;
    expect(errorsOf(textOf('', restart('election-timeout: 5s'), restart('heartbeat-interval: 1s')))).toEqual([]);
    expect(errorsOf(textOf('', restart('heartbeat-interval: 200ms'), restart('election-timeout: 500ms')))).toEqual([
      expect.stringMatching(/^faults\[1\].election-timeout: expected .* \(5 x 200ms\)/),
    ]);
  });
});

it('restart timeouts that are invalid for the chosen member are rejected at run time, and the member rejoins', () => {
  const members = 'members: [m1, m2, { name: m3, raft: { election-timeout: 5s } }]';
  const text = textOf(members, 'action: restart, target: follower, heartbeat-interval: 1s');
  const { result } = runScenario(resolved(text), OPTIONS);
  expect(result.timeline.map(({ text }) => text).join('\n')).toContain('at least as 5 times as --heartbeat-interval');
  expect(result.members.map(({ role }) => role)).toEqual(['leader', 'follower', 'follower']);
});
