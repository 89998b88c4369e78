import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: clock
cluster: { members: 3, leader: m1 }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: []
stop: { after: 8s }
`;
const JUMP = '{ at: 1s, action: clock-jump, target: leader, by: 1h }';
const FAR = '{ at: 1s, action: clock-jump, target: m2, by: 8760h }';
const RESTART = '{ at: 2s, action: restart, target: m2 }';

function run(faults: string, set: Readonly<Record<string, string>> = {}) {
  const { result } = runScenario(resolved(CLUSTER, { faults, ...set }), OPTIONS);
  const value = (name: string): number => result.metrics[name]!.value;
  return { result, value };
}

describe('a wall clock jump', () => {
  it('causes no elections or failed requests, and does not affect leases', () => {
    const streams =
      '{ puts: { operation: put, rate: 20/s }, leases: { operation: lease, rate: 3/s, ttl: 2s, lifetime: 3s } }';
    const set = { workload: `{ kind: mixed, streams: ${streams} }`, 'stop.after': '6s' };
    const [without, jumped] = [run('[]', set), run(`[${JUMP}]`, set)];
    expect(jumped.value('leader_changes')).toBe(0);
    expect(jumped.value('errors')).toBe(0);
    expect(jumped.value('operations')).toBe(without.value('operations'));
    const leaseMetrics = ({ result }: typeof jumped) =>
      Object.entries(result.metrics).filter(([name]) => name.startsWith('lease'));
    expect(leaseMetrics(without)).not.toEqual([]);
    expect(leaseMetrics(jumped)).toEqual(leaseMetrics(without));
  });

  it('prevents a restarted member from rejoining if TLS certificates appear expired', () => {
    const secure = { 'cluster.tls': '1.3' };
    const isBack = (faults: string, set = {}): boolean =>
      run(faults, set).result.timeline.some(({ text }) => text === 'end of restart m2');
    expect(isBack(`[${FAR}, ${RESTART}]`)).toBe(true);
    expect(isBack(`[${JUMP}, ${RESTART}]`, secure)).toBe(true);
    expect(isBack(`[${FAR}, ${RESTART}]`, secure)).toBe(false);
    // Existing connections stay open.
    expect(run(`[${FAR}]`, secure).value('errors')).toBe(0);
  });
});
