/* Tests that a member stops spending its link and its CPU on responses that nobody waits for. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

/** Lists of 2 MB on one connection. */
const LISTS = {
  operation: 'list',
  prefix: '/a/',
  keys: 200,
  'value-size': '10kB',
  arrivals: 'even',
  client: 'app',
  timeout: '1s',
};
/** It carries 10 MB of payload per second. */
const NARROW_LINK = { members: { 'line-rate': '85Mbit' } };

/** The time at which the last failed request was sent, in seconds. */
function lastFailureSec(sections: object, streams: object): number {
  const scenario = {
    name: 'lists',
    cluster: { leader: 'm1' },
    workload: { kind: 'mixed', streams },
    stop: { after: '20s' },
    ...sections,
  };
  const { history, startUs } = runScenario(resolved(JSON.stringify(scenario)), { ...OPTIONS, history: true });
  const failed = history!.filter(({ outcome }) => outcome?.kind === 'error');
  return (Math.max(...failed.map(({ invokedUs }) => invokedUs)) - startUs) / 1e6;
}

const withBurst = (rate: string) => ({
  steady: { ...LISTS, to: 'm1', rate: '2/s' },
  burst: { ...LISTS, to: 'm1', rate, at: '3s', for: '5s' },
});

// On etcd 3.6.18, the last failed list was sent at 8.0 s.
test('lists stop failing when a burst that overloads the link ends', () => {
  const sec = lastFailureSec({ network: NARROW_LINK }, withBurst('20/s'));
  expect(sec).toBeGreaterThan(7);
  expect(sec).toBeLessThan(8.6);
});

test('lists stop failing soon after a burst that overloads the CPU has ended', () => {
  const sec = lastFailureSec({ cluster: { leader: 'm1', cpu: { cores: 1, speed: 0.2 } } }, withBurst('100/s'));
  expect(sec).toBeGreaterThan(7);
  expect(sec).toBeLessThan(10);
});

test('a member does not send the responses to lists that timed out while it was paused', () => {
  const faults = [{ at: '3s', action: 'pause', target: 'm2', for: '5s' }];
  const sec = lastFailureSec({ network: NARROW_LINK, faults }, { lists: { ...LISTS, to: 'm2', rate: '4/s' } });
  expect(sec).toBeGreaterThan(6);
  expect(sec).toBeLessThan(8);
});

test('watch events that need a whole core do not hold up the responses on their connection', () => {
  const streams = {
    writes: { operation: 'put', prefix: '/w/', keys: 10, rate: '100/s', to: 'm1', client: 'app' },
    watchers: { operation: 'watch', prefix: '/w/', callers: 400, to: 'm1', client: 'app' },
  };
  const cluster = { leader: 'm1', disk: 'ssd', tls: '1.3', cpu: { cores: 8 } };
  const scenario = { name: 'events', cluster, workload: { kind: 'mixed', streams }, stop: { after: '1s' } };
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  expect(metrics['cpu_m1']!.value).toBeGreaterThan(0.9);
  expect(metrics['latency_writes_median']!.value).toBeLessThan(10);
});
