import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { declarationOf, matches, STATISTICS } from '../../../src/run/measuring/metrics.ts';
import type { MetricValue } from '../../../src/run/result.ts';

const GOLDEN = new URL('../../golden/', import.meta.url);

test('every metric of the built-in scenarios is declared with its unit', () => {
  const found = new Map<string, string>();
  for (const file of readdirSync(GOLDEN).filter((name) => name.endsWith('.json'))) {
    const { metrics } = JSON.parse(readFileSync(new URL(file, GOLDEN), 'utf8')) as {
      metrics: Record<string, MetricValue>;
    };
    for (const [name, { unit }] of Object.entries(metrics)) found.set(name, unit);
  }
  expect(found.size).toBeGreaterThan(60);
  for (const [name, unit] of found) {
    const declared = declarationOf(name);
    const expected = declared?.sampled && name.endsWith(`_${STATISTICS.at(-1)}`) ? 'count' : declared?.unit;
    expect({ name, unit }).toEqual({ name, unit: expected });
  }
});

test.each([
  ['put_*', 'put_latency_mean', true],
  ['put_*', 'lget_latency_mean', false],
  ['*_p99', 'watch_event_latency_*_p99', true],
  ['cpu_*', 'cpu_m1', true],
  ['a*b*c', 'abc', true],
  ['a*b*c', 'acb', false],
  ['total', 'total', true],
  ['total', 'totals', false],
])('matching the metric patterns %s and %s returns %s in either order', (a, b, expected) => {
  expect(matches(a, b)).toBe(expected);
  expect(matches(b, a)).toBe(expected);
});
