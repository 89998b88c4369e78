/* Tests that watch events which never arrive count against the bounds of their watchers. */

import { describe, expect, test } from 'vitest';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const watchers = (member: string) => [{ name: 'w', balancer: { name: 'fixed', to: member } }];

describe.each([
  [
    'mixed',
    (to: string) => ({
      streams: { p: { operation: 'put', rate: '10/s' }, w: { operation: 'watch', prefix: '/p/', to } },
    }),
  ],
  ['sequential', (to: string) => ({ operations: 'put', 'think-time': '100ms', watchers: watchers(to) })],
])('in the %s workload, with m3 cut off from its peers for good', (kind, optionsWithWatchAt) => {
  async function runWithWatchAt(member: string) {
    const scenario = {
      name: 'cut-off',
      cluster: { leader: 'm1' },
      client: { balancer: 'pick-leader' },
      workload: { kind, ...optionsWithWatchAt(member) },
      faults: [{ at: '1s', action: 'partition', target: 'm3' }],
      stop: { after: '6s' },
      expect: ['watch_events_late_w = 0', 'watch_event_latency_w_p99 < 100ms', 'unanswered = 0'],
    };
    const { stdout, text } = await invokeOn('run', JSON.stringify(scenario), '--format', 'json');
    return { metrics: JSON.parse(stdout).metrics, text };
  }

  test('a watch at m3 fails its bounds, although no event is late', async () => {
    const { metrics, text } = await runWithWatchAt('m3');
    expect(text).toContain('Assertions: 2 failed | 1 passed');
    expect(metrics.watch_events_late_w).toMatchObject({
      value: 0,
      withUnanswered: metrics.watch_events_missing_w.value,
    });
    // The first missing event is that of a write soon after 1 s.
    expect(metrics.watch_event_latency_w_max.withUnanswered / 1000).toBeCloseTo(5, 0);
  });

  test('a watch at m2 passes without a note, and reports that no event is missing', async () => {
    const { metrics, text } = await runWithWatchAt('m2');
    expect(text).toContain('passed: watch_events_late_w = 0 passed: watch_event_latency_w_p99 < 100ms passed:');
    expect(metrics.watch_events_missing_w.value).toBe(0);
  });
});
