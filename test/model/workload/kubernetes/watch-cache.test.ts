import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../../src/index.ts';

const parsed = (scenario: object) =>
  parseScenario(JSON.stringify({ name: 'watch-cache', stop: { after: '90s' }, ...scenario }));

// A real API server rebuilt none of its 56 caches, in two trials.
test('a brief leader loss does not rebuild any watch cache, even after a compaction', { tags: 'long' }, () => {
  const { metrics } = runScenario(
    parsed({
      cluster: { leader: 'm2', topology: 'stacked', raft: { 'watch-progress-notify-interval': '5s' } },
      workload: { kind: 'kubernetes', version: '1.34', nodes: 3, 'compaction-interval': '30s' },
      faults: [{ at: '70s', action: 'partition', from: 'peers', target: 'm1', for: '8s' }],
    }),
  ).result;
  expect(metrics['watch_retries']!.value).toBeGreaterThan(0);
  expect(metrics['watch_cache_restarts']!.value).toBe(0);
});

const LISTS = { 'pod-lists': '1/s' };

test.each([
  [{ version: '3.5.12' }, LISTS, 1],
  [{ version: '3.4.30' }, { probe: { lists: '1/s' } }, 1],
  [{ members: ['m1', 'm2', { name: 'm3', version: '3.5.12' }] }, LISTS, 1],
  [{ version: '3.5.13' }, LISTS, 0],
  [{ version: '3.4.31' }, LISTS, 0],
  [{ version: '3.5.12' }, { probe: { gets: '1/s' } }, 0],
  [{ version: '3.5.12' }, { ...LISTS, version: '1.20' }, 0],
])(
  'the cluster %j with the workload %j gets %d warnings about lists from the watch cache',
  (cluster, workload, count) => {
    const { warnings } = parsed({ cluster, workload: { kind: 'kubernetes', ...workload } });
    expect(warnings.filter((warning) => warning.includes('watch cache'))).toHaveLength(count);
  },
);
