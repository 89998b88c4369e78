/* Tests that a `mixed` workload starts as its scenario describes it: with its watches open and its cache full. */

import { describe, expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { OPTIONS, resolved } from './scenarios.ts';

/** Runs the streams on a cluster whose members are 10 ms from the client. @returns the value of each metric */
function run(streams: object, others: object = {}): Record<string, number> {
  const scenario = {
    name: 'start',
    cluster: { members: 3, leader: 'm1' },
    network: { members: { egress: { delay: '10ms' } } },
    client: { balancer: 'pick-leader' },
    workload: { kind: 'mixed', streams },
    stop: { after: '3.2s' },
    ...others,
  };
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  return Object.fromEntries(Object.entries(metrics).map(([name, { value }]) => [name, value]));
}

describe('300 watches, which one client needs 3 s to create', () => {
  // Writes at 0.5 s, 1 s, ... 3 s.
  const writes = { operation: 'put', prefix: '/pods/', rate: '2/s', arrivals: 'even' };
  const watchers = { operation: 'watch', prefix: '/pods/', callers: 300 };
  const NO_LOSS = { watch_events_missing_w: 0, watch_events_late_w: 0 };

  test.each([
    ['last for the whole run', {}, 300 * 6],
    ['end after 1.2 s', { for: '1.2s' }, 300 * 2],
    ['are limited by a count', { count: 200 }, 200 * 6],
    ['live for 0.6 to 0.9 s, as their stream does', { count: 300, lifetime: '600ms', for: '900ms' }, 300],
  ])('get every event from 0 s on if they %s', (_, options, events) => {
    const metrics = run({ writes, w: { ...watchers, ...options } });
    expect(metrics).toMatchObject({ ...NO_LOSS, watch_event_latency_w_count: events });
    expect(metrics['watch_event_latency_w_max']).toBeLessThan(100);
  });

  test.each([
    ['begin during the run', { writes, w: { ...watchers, at: '600ms' } }, {}],
    ['belong to clients that start cold', { writes, w: watchers }, { 'cold-start': true }],
  ])('are owed no event before they are created if they %s', (_, streams, options) => {
    const metrics = run({}, { workload: { kind: 'mixed', streams, ...options } });
    expect(metrics).toMatchObject(NO_LOSS);
    expect(metrics['watch_event_latency_w_count']).toBeGreaterThan(300);
    expect(metrics['watch_event_latency_w_count']).toBeLessThan(300 * 4);
  });

  test('miss events if their member hangs, so that they are never created', () => {
    const faults = [{ at: '100ms', action: 'pause', target: 'm2' }];
    const metrics = run({ writes, w: { ...watchers, at: '600ms', to: 'm2' } }, { faults });
    // The writes at 1 s, 1.5 s and 2 s are over 1 s old at the end.
    expect(metrics['watch_events_missing_w']).toBe(300 * 3);
  });
});

describe('watches that take more than 5 minutes to create', { tags: ['long'] }, () => {
  const NEVER_BEGAN = 'not_injected: the last watch (at 0 ms)';
  const runWith = (callers: number) =>
    run({ w: { operation: 'watch', callers } }, { network: { clients: { egress: { delay: '500ms' } } } });

  test('let the load begin, but mark the run unless the last one is created in it', () => {
    expect(runWith(700)[NEVER_BEGAN]).toBe(1);
    expect(runWith(603)).not.toHaveProperty(NEVER_BEGAN);
  });
});

describe('an update stream with from-cache', () => {
  const update = {
    operation: 'update',
    prefix: '/pods/',
    keys: 1000,
    rate: '20/s',
    arrivals: 'even',
    'from-cache': true,
  };

  test.each([
    ['its own keys', {}, {}],
    ['prefilled keys', { prefill: { size: '2MB', keys: 500, prefix: '/pods/' } }, {}],
    [
      'keys of two sizes',
      {},
      { hot: { operation: 'get', prefix: '/pods/', keys: 600, 'value-size': '1kB', at: '1h' } },
    ],
  ])('needs one request per update on %s', (_, cluster, others) => {
    const metrics = run({ u: update, ...others }, { cluster: { leader: 'm1', ...cluster } });
    expect(metrics).toMatchObject({ conflicts_u: 0, latency_u_count: 63, txn_latency_count: 63 });
    expect(metrics).not.toHaveProperty('lget_latency_count');
  });

  test.each(['put', 'delete', 'update'])('knows what a %s stream has written before it began', (operation) => {
    const earlier = { operation, prefix: '/pods/', keys: 5, order: 'in-turn', count: 5 };
    const metrics = run({ earlier, u: { ...update, keys: 5, at: '1s', count: 10 } });
    expect(metrics).toMatchObject({ conflicts_u: 0, latency_u_count: 10 });
  });
});
