/* Tests that the counts of trouble can be asserted to be 0 on a healthy run, and that such a 0 causes no warning. */

import { expect, test } from 'vitest';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const PODS = 'name: pods\nworkload: { kind: kubernetes, nodes: 3, pods: 1/s }\nstop: { after: 3s }\n';
const WATCHERS = `
name: watchers
workload: { kind: sequential, operations: put, count: 10, watchers: [{ name: w, balancer: pick-leader }] }
`;
const areZero = (...metrics: readonly string[]) => metrics.flatMap((metric) => ['--expect', `${metric} = 0`]);

test.each(
  [
    [PODS, ['pods_not_evicted', 'kubelets_saturated', 'nodes_due_for_eviction', 'early_elections']],
    [WATCHERS, ['watch_events_missing_w', 'watch_events_late_w', 'slow_watch_streams', 'quota_reached']],
  ].map(([scenario, metrics]) => ({ scenario, metrics })),
)('a healthy run reports 0 for $metrics', async ({ scenario, metrics }) => {
  const { exitCode, text } = await invokeOn('run', scenario as string, ...areZero(...metrics!));
  expect(exitCode, text).toBe(0);
  expect(text).not.toMatch(/warning|fell behind/i);
});

test('a count of a misspelt watcher is not taken for 0', async () => {
  const { exitCode, text } = await invokeOn('run', WATCHERS, ...areZero('watch_events_missing_v'));
  expect([exitCode, text]).toEqual([1, expect.stringContaining('not measured')]);
});
