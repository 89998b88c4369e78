import { expect, test } from 'vitest';
import { colors } from '../../src/report/table.ts';
import type { RunResult, SweepRow } from '../../src/run/result.ts';
import { runText } from '../../src/tools/run/text.ts';
import { sweepText } from '../../src/tools/sweep/text.ts';

const PLAIN = colors(false);

function sweepRow(balancer: string, delay: string, mean: number, metric = 'total'): SweepRow {
  return {
    cell: { 'network.members.egress.delay': delay, 'client.balancer': balancer },
    metric,
    unit: 's',
    mean,
    ciLow: mean - 0.5,
    ciHigh: mean + 0.5,
    n: 3,
    median: mean,
    p25: mean,
    p75: mean,
  };
}

test('the table of a two-axis sweep shows the last axis as columns, and only the selected metrics', () => {
  const rows = [sweepRow('rr', '0ms', 26), sweepRow('pl', '0ms', 25), sweepRow('rr', '0ms', 1, 'x_p95')];
  const text = sweepText(rows, PLAIN, { metrics: ['total'] });
  expect(text).toMatch(/metric +delay +rr +pl/);
  expect(text).toMatch(/total \(s\) +0ms +26\.00 ± 0\.50 +25\.00 ± 0\.50/);
  expect(text).not.toContain('x_p95');
});

test('a sweep table omits a confidence interval that is only a rounding error', () => {
  const equal = { ...sweepRow('rr', '0ms', 31.802000000000003), ciLow: 31.80199999999999, ciHigh: 31.80200000000001 };
  expect(sweepText([equal], PLAIN, { metrics: ['total'] })).toMatch(/ 31\.80\n/);
});

test("a run's text output shows latency quantiles on one line, and each member's share of requests", () => {
  const statistic = (value: number) => ({ value, unit: 'ms' });
  const member = (name: string, range: number) => ({
    name,
    role: 'follower' as const,
    requests: { range },
    clientReceivedBytes: 1500,
    clientSentBytes: 0,
    peerReceivedBytes: 0,
    peerSentBytes: 0,
  });
  const result: RunResult = {
    metrics: {
      lget_latency_mean: statistic(3.25),
      lget_latency_median: statistic(3),
      lget_latency_p95: statistic(7.5),
      lget_latency_p99: statistic(9),
      lget_latency_min: statistic(1),
      lget_latency_max: statistic(10),
      lget_latency_count: statistic(40),
      total: { value: 12.5, unit: 's' },
    },
    members: [member('m1', 30), member('m2', 10)],
    series: [],
    timeline: [{ timeMs: 0, text: 'start: m1 leads' }],
    manifest: { version: '0', scenario: { name: 'x' }, seed: '1', replication: 0 },
  };
  const text = runText(result, { setup: '2 members', removed: [] }, PLAIN);
  expect(text).toMatch(/^x {2}seed 1\n2 members\n/);
  expect(text).toMatch(/lget_latency +3\.250 +3 +7\.500 +9 /);
  expect(text).toMatch(/total +12\.50 +s/);
  expect(text).toMatch(/m1 +follower +30 +75\.0 %$/m);
  expect(text).toContain('0.000 s  start: m1 leads');
});
