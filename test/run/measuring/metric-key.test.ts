import { expect, test } from 'vitest';
import { parseMetric } from '../../../src/run/measuring/metric-key.ts';
import { notInjectedIn } from '../../../src/run/measuring/not-injected.ts';

test.each([
  ['put_latency_p99', { family: 'put_latency', statistic: 'p99' }],
  ['latency_my_reads_max', { family: 'latency_*', labels: { subject: 'my_reads' }, statistic: 'max' }],
  ['leases_lost_max', { family: 'leases_lost_*', labels: { subject: 'max' }, statistic: undefined }],
  ['errors: etcdserver: no leader', { family: 'errors: *', labels: { error: 'etcdserver: no leader' } }],
  ['api_calls_failed: update no-space', { labels: { verb: 'update', cause: 'no-space' } }],
  ['drill.leader-dies.no_writes', { family: 'no_writes', drill: 'leader-dies' }],
  ['of_a_plug_in_mean', { family: 'of_a_plug_in', statistic: 'mean', drill: undefined }],
])('parseMetric() splits %s into its parts', (name, key) => {
  expect(parseMetric(name)).toMatchObject(key);
});

test('notInjectedIn() lists the faults that were not injected', () => {
  const one = { value: 1, unit: 'count' };
  const metrics = { errors: one, 'errors: not_injected: x': one, 'not_injected: faults[1] (crash at 2 s)': one };
  expect(notInjectedIn(metrics)).toEqual([{ what: 'faults[1] (crash at 2 s)', reason: 'never-injected' }]);
});
