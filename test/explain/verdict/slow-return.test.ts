import { expect, test } from 'vitest';
import { verdictOf } from '../../../src/explain/verdict/verdict.ts';
import { recorded } from '../../page/recorded.ts';
import { SHIPPED } from '../sentence/shipped.ts';

const PARTITION = '{ at: 3s, action: partition, from: peers, target: m2, for: 30s }';

const reasonWith = (settings: Readonly<Record<string, string>>): string =>
  verdictOf(recorded(SHIPPED.get('slow-return')!, { 'workload.rate': '5/s', ...settings })).reason;

test.each([
  ['3.5.36', '3.5.37'],
  ['3.6.2', '3.6.18'],
  ['3.7.4', '3.7.5'],
])('the verdict on a slow reconnect in etcd %s points to the fix in %s', (release, fixed) => {
  const reason = reasonWith({ 'cluster.version': release });
  expect(reason).toMatch(/until 2\d s after the network had healed/);
  expect(reason).toContain(`etcd ${release} can be that slow to reconnect to its peers; ${fixed} has a fix.`);
});

test.each([
  ['the release has the fix', { 'cluster.patch': '37' }],
  ['the partition has not ended', { 'faults[0].for': '5m' }],
  ['another fault prolongs the outage', { faults: `[${PARTITION}, { at: 30s, action: pause, target: m2, for: 30s }]` }],
])('the verdict does not suggest the reconnect fix if %s', (_, settings) => {
  expect(reasonWith(settings)).not.toContain('has a fix');
});
