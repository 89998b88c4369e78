import { describe, expect, test } from 'vitest';
import { explainRun, parseScenario, runScenario } from '../../src/library.ts';

const parsed = (scenario: object) =>
  parseScenario(JSON.stringify({ name: 'test', cluster: { leader: 'm1' }, ...scenario }));
const measured = (scenario: object, metric: string) => runScenario(parsed(scenario)).result.metrics[metric]?.value;

describe('client set-up on a network with 150 ms RTT', () => {
  const network = { zones: { rtt: '150ms', spread: ['a', 'a', 'b'] } };
  const workload = { kind: 'sequential', operations: 'put', count: 60 };

  test('lets round robin use the distant member from the first request, unless cold-start is set', () => {
    expect(measured({ network, workload }, 'wait_mean')).toBeCloseTo(101, -0.5);
    expect(measured({ network, workload: { ...workload, 'cold-start': true } }, 'wait_mean')).toBeLessThan(3);
  });

  test.each(['pick-leader', 'pick-leader-forecast', 'leader-aware', { name: 'leader-aware', headers: false }])(
    'lets %j send its first request to the distant leader',
    (balancer) => {
      const { history } = runScenario(parsed({ cluster: { leader: 'm3' }, network, workload, client: { balancer } }), {
        history: true,
      });
      expect(history[0]!.outcome).toMatchObject({ header: { member: 'm3' } });
    },
  );

  test('does not count towards stop.after', () => {
    const even = { kind: 'open-loop', operations: 'put', rate: '10/s', arrivals: 'even' };
    const scenario = {
      network: { clients: { egress: { delay: '150ms' } } },
      workload: even,
      stop: { after: '1200ms' },
    };
    expect(measured(scenario, 'operations')).toBe(10);
  });
});

test('an unreachable endpoint is noted in the verdict, but does not block the workload', () => {
  const scenario = {
    network: { links: [{ from: 'client1', to: 'm3', loss: '100%' }] },
    workload: { kind: 'sequential', operations: 'put', count: 10 },
  };
  expect(measured(scenario, 'operations')).toBe(10);
  expect(explainRun(parsed(scenario)).verdict.reason).toContain('without a connection to m3');
});

test.each(['1ms', '2ms'])(
  'the nearest balancer keeps API server traffic within each zone at an RTT of %s',
  { tags: 'slow' },
  (rtt) => {
    const scenario = {
      cluster: { leader: 'm1', apiservers: 3 },
      network: { zones: { spread: ['a', 'b', 'c'], rtt } },
      client: { balancer: 'nearest' },
      workload: { kind: 'kubernetes', version: '1.34', nodes: 5, probe: { gets: '5/s' } },
      stop: { after: '60s' },
    };
    for (const replication of [0, 1, 2, 3, 4])
      expect(
        runScenario(parsed(scenario), { replication }).result.metrics['cross_zone_client_bytes']!.value,
      ).toBeLessThan(10_000);
  },
);

describe('existing keys', () => {
  const reads = { kind: 'sequential', operations: 'sget', count: 30, 'value-size': '10kB' };
  const get = (prefix: string, keys: number) => ({ operation: 'get', prefix, keys, count: 10, callers: 1 });

  test.each([
    ['behind a slow link', { workload: reads, network: { links: [{ from: 'm1', to: 'm3', rate: '1Mbit' }] } }],
    ['with a low max-request-bytes', { workload: reads, cluster: { raft: { 'max-request-bytes': '64KiB' } } }],
    ['with keys too short for their numbers', { workload: { ...reads, 'key-size': '4B' } }],
    ['together with a prefill', { workload: reads, cluster: { prefill: { size: '10MB', keys: 100, history: 50 } } }],
    [
      'with nested prefixes',
      { workload: { kind: 'mixed', streams: { a: get('/z/', 10), b: get('/z/1/', 20), c: get('/a/', 5) } } },
    ],
  ])('are present on every member without being written: %s', (_, scenario) => {
    const { history } = runScenario(parsed(scenario), { history: true });
    expect(history).toHaveLength(30);
    for (const { outcome } of history) expect(outcome).toMatchObject({ kind: 'range', count: 1 });
  });

  test('are limited to 10,000,000', () => {
    expect(() => parsed({ workload: { ...reads, 'existing-keys': true, 'key-space': 1e9 } })).toThrow(
      'at most 10,000,000 keys',
    );
  });
});

test('after a cold start, an event is measured even if its write began before the watch was created', () => {
  const watchers = [{ name: 'early', balancer: 'round-robin' }];
  const workload = { kind: 'sequential', operations: 'put', count: 3, 'cold-start': true, watchers };
  const { metrics } = runScenario(parseScenario(JSON.stringify({ name: 'cold', workload }))).result;
  expect(metrics['watch_event_latency_early_count']?.value).toBe(3);
});
