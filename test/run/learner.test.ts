import { describe, expect, it } from 'vitest';
import type { Operation } from '../../src/model/client/index.ts';
import { runScenario } from '../../src/run/index.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: learner
cluster: { members: [m1, m2, m3, { name: m4, spare: true }], leader: m1, prefill: { size: 200MB, keys: 50000 } }
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: [{ at: 1s, action: add-learner, target: m4 }]
stop: { after: 6s }
`;

function run(set: Readonly<Record<string, string>>, history = false) {
  const { result, ...output } = runScenario(resolved(CLUSTER, set), { ...OPTIONS, history });
  const timeline = result.timeline.map(({ text }) => text);
  const roles = result.members.map(({ role }) => role);
  return { ...output, timeline, roles, metrics: result.metrics };
}

describe('a learner', () => {
  it('receives all data and joins as a non-voting member, without causing request errors', () => {
    const { roles, timeline, metrics, registries } = run({});
    const keys = registries.map(
      ({ registry }) => registry.samples().find(({ name }) => name === 'etcd_debugging_mvcc_keys_total')!.value,
    );
    expect(keys[3]).toBeGreaterThan(50_000);
    expect(keys[3]).toBe(keys[0]);
    expect(roles).toEqual(['leader', 'follower', 'follower', 'learner']);
    expect(timeline).toContain('m4 is a learner');
    expect(timeline.at(-1)).toBe('end of add-learner m4');
    expect(metrics['errors']?.value).toBe(0);
  });

  it('does not count towards the quorum', () => {
    const faults = `[{ at: 1s, action: add-learner, target: m4 },
      { at: 4s, action: crash, target: m2 }, { at: 4s, action: crash, target: m3 }]`;
    const set = { faults, 'allow-quorum-loss': 'true', 'client.request-timeout': '500ms' };
    expect(run(set).metrics['errors']!.value).toBeGreaterThan(50);
  });

  it('can be promoted only after it has caught up with the leader', () => {
    const promote = (at: string): string => `{ at: ${at}, action: promote-learner, target: m4 }`;
    const { roles, timeline } = run({
      faults: `[{ at: 1s, action: add-learner, target: m4 }, ${promote('1010ms')}, ${promote('5s')}, ${promote('5500ms')}]`,
    });
    const refused = timeline.filter((text) => text.includes('refused'));
    expect(refused).toEqual([
      'promote-learner m4 is refused: etcdserver: can only promote a learner member which is in sync with leader',
      'promote-learner m4 is refused: etcdserver: can only promote a learner member',
    ]);
    expect(timeline).toContain('m4 is promoted, and votes from now on');
    expect(roles).toEqual(['leader', 'follower', 'follower', 'follower']);
  });

  it('is promoted automatically with promote: true, as kubeadm does', () => {
    const { timeline } = run({ 'faults[0].promote': 'true' });
    expect(timeline.slice(-2)).toEqual(['m4 is promoted, and votes from now on', 'end of add-learner m4']);
  });

  it.each([
    ['3.5', 'Unavailable'],
    ['3.6', 'FailedPrecondition'],
  ])('serves serializable reads and rejects other requests (etcd %s: %s)', (version, code) => {
    const { history } = run(
      {
        'cluster.version': version,
        'client.balancer': '{ name: fixed, to: m4 }',
        'client.retry.attempts': '1',
        workload:
          '{ kind: sequential, operations: { put: 1, lget: 1, sget: 1 }, timeout: 300ms, think-time: 5ms, count: 0 }',
      },
      true,
    );
    // Ignore the requests that timed out before the learner started.
    const asked = history.filter(({ outcome }) => !(outcome.kind === 'error' && outcome.code === 'DeadlineExceeded'));
    expect(asked.length).toBeGreaterThan(100);
    const isServed = ({ request }: Operation): boolean => request.kind === 'range' && request.serializable === true;
    for (const operation of asked.slice(5)) {
      const { outcome } = operation;
      if (isServed(operation)) expect(outcome.kind).toBe('range');
      else expect(outcome).toMatchObject({ kind: 'error', code, text: 'etcdserver: rpc not supported for learner' });
    }
  });

  it('must be a spare member', () => {
    const problems = (set: string): number => {
      const parsed = parseScenario(CLUSTER, 'test.yaml', {
        set: [{ path: set.split('=')[0]!, value: set.split('=')[1]! }],
      });
      return parsed.ok ? 0 : parsed.errors.length;
    };
    expect(problems('faults[0].target=m4')).toBe(0);
    expect(problems('faults[0].target=m3')).toBe(1);
    expect(problems('faults[0].target=leader')).toBe(1);
    expect(problems('cluster.leader=m4')).toBe(1);
  });
});
