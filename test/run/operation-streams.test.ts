// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { shippedScenario } from '../../src/tools/reproduce/runner.ts';
import { goldenResult, OPTIONS, resolved } from './scenarios.ts';

function figuresOf(scenario: ReturnType<typeof resolved>) {
  const { result } = runScenario(scenario, OPTIONS);
  return { result, figure: (name: string) => result.metrics[name]!.value };
}

function streams(text: string) {
  return figuresOf(
    resolved(`
name: streams
cluster: { members: 3, leader: m1, disk: ssd }
client: { balancer: round-robin }
workload: { kind: mixed, streams: { ${text} } }
stop: { after: 20s }
`),
  );
}

test('leases expire when their keep-alives stop, and not before', () => {
  const { figure, result } = streams(`
    kept: { operation: lease, callers: 5, ttl: 3s, keys: 2 },
    left: { operation: lease, rate: 2/s, for: 10s, ttl: 3s, lifetime: 4s }`);
  expect(figure('leases_expired_kept')).toBe(0);
  expect(figure('leases_expired_left')).toBeGreaterThan(10);
  // etcd checks for expired leases twice a second.
  expect(figure('lease_expiry_left_min')).toBeGreaterThan(3);
  expect(figure('lease_expiry_left_max')).toBeLessThan(4.1);
  expect(result.metrics['leases_lost_left']!.value).toBe(0);
});

test('a client checks twice a second which leases need renewal', () => {
  const { figure } = streams(`
    five: { operation: lease, callers: 1, ttl: 5s },
    two: { operation: lease, callers: 1, ttl: 2s }`);
  // A renewal is due after a third of the TTL, but waits for the next check: 2 s instead of 1.67 s, and 1 s instead of 0.67 s.
  expect(figure('throughput_five') * 20).toBeCloseTo(10, 0);
  expect(figure('throughput_two') * 20).toBeCloseTo(20, 0);
});

test('leases that are abandoned immediately expire after their TTL', () => {
  const { figure } = streams(`
    never: { operation: lease, rate: 5/s, for: 2s, ttl: 3s, lifetime: 0s, keys: 2 },
    briefly: { operation: lease, rate: 5/s, for: 2s, ttl: 3s, lifetime: 100us }`);
  for (const name of ['never', 'briefly']) {
    expect(figure(`leases_expired_${name}`)).toBeGreaterThan(5);
    expect(figure(`lease_expiry_${name}_min`)).toBeGreaterThan(3);
    expect(figure(`lease_expiry_${name}_max`)).toBeLessThan(4.1);
  }
});

test.each([
  // The first link sends packet by packet, and the second has a long delay.
  ['line-rate: 1Gbit', 5],
  ['egress: { delay: 30ms }', 65],
])(
  'small responses and watch events are not blocked by large lists on the same connection (%s)',
  (network, slowestMs) => {
    const { figure } = figuresOf(
      resolved(`
name: turns
# Each list occupies a core while it is encoded. With spare cores, only the connection is shared.
cluster: { members: 1, cpu: { cores: 4 }, prefill: { size: 50MB, keys: 1000, prefix: /big/ } }
network: { members: { ${network} } }
workload:
  kind: mixed
  streams:
    big: { operation: list, prefix: /big/, keys: 1000, callers: 2, client: shared }
    small: { operation: get, prefix: /small/, rate: 10/s, client: shared }
    events: { operation: watch, prefix: /w/, client: shared }
    writes: { operation: put, prefix: /w/, rate: 10/s, client: other }
stop: { after: 5s }
`),
    );
    expect(figure('latency_big_median')).toBeGreaterThan(400);
    expect(figure('latency_small_max')).toBeLessThan(slowestMs);
    expect(figure('watch_event_latency_events_max')).toBeLessThan(slowestMs);
  },
);

test('a stream can send all of its requests to one named member', () => {
  const { result } = streams('reads: { operation: get, keys: 10, rate: 50/s, to: m3 }');
  const shares = ['m1', 'm2', 'm3'].map((name) => result.metrics[`request_share_${name}`]!.value);
  expect(shares).toEqual([0, 0, 1]);
});

test("large lists delay other clients' updates less if they are paginated or return only keys", {
  tags: 'slow',
}, () => {
  const operator = 'workload.streams.operator';
  // A quarter of the run time is enough to show the effect.
  const shorter = { [`${operator}.at`]: '2500ms', [`${operator}.for`]: '5s', 'stop.after': '10s' };
  const ofKeys = { [`${operator}.returns`]: 'keys' };
  const all = (name: string) => goldenResult('list-storm').metrics[name]!.value;
  const [pages, keys, newKeys] = [
    { ...shorter, [`${operator}.limit`]: '500' },
    // Few updates overlap with a keys-only list, so a short run's p99 is either the usual latency or the maximum.
    ofKeys,
    { ...shorter, ...ofKeys, 'cluster.version': '3.7' },
  ].map((set) => figuresOf(shippedScenario('list-storm', set)));
  const slowest = 'latency_status_p99';
  expect(all(slowest)).toBeGreaterThan(15);
  expect(pages!.figure(slowest)).toBeLessThan(all(slowest) / 2);
  // etcd 3.5 reads the values anyway, so keys-only lists delay fewer updates, but help the slowest less than pages do.
  expect(keys!.figure('latency_status_p95')).toBeLessThan(all('latency_status_p95'));
  expect(keys!.figure(slowest)).toBeGreaterThan(pages!.figure(slowest));
  expect(newKeys!.figure(slowest)).toBeLessThan(6);
  expect(all('leases_expired_sessions')).toBe(0);
});
