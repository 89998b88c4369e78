import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: backup
cluster: { members: 3, leader: m1, disk: ssd, prefill: { size: 182MB, keys: 300 } }
workload: { kind: open-loop, operations: put, rate: 50/s }
faults: [{ at: 1s, action: save-snapshot, target: m1 }]
stop: { after: 8s }
`;

function run(set: Readonly<Record<string, string>> = {}) {
  const { result } = runScenario(resolved(CLUSTER, set), OPTIONS);
  const value = (name: string): number => result.metrics[name]!.value;
  return { value, sentBytes: result.members[0]!.clientSentBytes, timeline: result.timeline.map(({ text }) => text) };
}

describe('saving a snapshot', () => {
  const quiet = run({ faults: '[]' });

  // etcd 3.4.23 needed 1.1 to 1.5 s for a database of this size.
  it('uses CPU time and transfers the whole database, but barely affects clients', () => {
    const saved = run();
    expect(saved.value('cpu_m1') - quiet.value('cpu_m1')).toBeGreaterThan(1.1);
    expect(saved.value('cpu_m1') - quiet.value('cpu_m1')).toBeLessThan(1.5);
    expect(saved.sentBytes - quiet.sentBytes).toBeGreaterThan(182e6);
    expect(saved.sentBytes - quiet.sentBytes).toBeLessThan(183e6);
    expect(saved.value('errors')).toBe(0);
    expect(saved.value('put_latency_median')).toBeLessThan(1.2 * quiet.value('put_latency_median'));
  });

  it('is limited by the line rate, and prevents the reuse of free pages', () => {
    // Committing ten times as often as usual quickly uses up the free pages.
    const slow = run({ 'network.members.line-rate': '400Mbit', 'cluster.raft.backend-batch-interval': '10ms' });
    // 182 MB at 50 MB/s, with Ethernet's headers
    expect(slow.value('operation_time_save-snapshot_m1')).toBeGreaterThan(3.7);
    expect(slow.value('operation_time_save-snapshot_m1')).toBeLessThan(4.2);
    expect(slow.value('database_m1')).toBeGreaterThan(183e6);
    expect(slow.value('database_m2')).toBe(quiet.value('database_m2'));
  });

  it('has failed if the member crashes', () => {
    const { timeline, value } = run({
      faults: '[{ at: 1s, action: save-snapshot, target: m1 }, { at: 1500ms, action: crash, target: m1, for: 1s }]',
    });
    expect(timeline).not.toContain('end of save-snapshot m1');
    expect([value('not_injected: faults[0] (save-snapshot at 1 s)'), value('operations_refused')]).toEqual([1, 1]);
  });
});
