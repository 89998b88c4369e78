/* Tests pair lists with one row for each percentile of a pair. The median RTTs of m1, m2 and m3 are always 30, 50 and 40 ms. */

import { expect, test } from 'vitest';
import { CITY_RTTS_MS, importCase, importTable } from './cluster.ts';

const RTTS = [30, 50, 40];

/** The row with the label `counting` has the RTTs, and each other row has longer times. */
function table(heading: string, labels: string, counting: string): string {
  const rows = ['m1;m2', 'm1;m3', 'm2;m3'].flatMap((ends, pair) =>
    labels.split(' ').map((label, i) => `${ends};${label};${RTTS[pair]! + (label === counting ? 0 : i + 1)}`),
  );
  return [`from;to;${heading}`, ...rows].join('\n');
}

test('quantiles that begin with the minimum give the median', () => {
  expect(importCase('quantile0.csv')).toMatchObject({
    rttsMs: CITY_RTTS_MS,
    warnings: [],
    reading: 'three values in ms, read as RTTs and not doubled; column "rtt_ms"; the 50th percentile',
  });
});

test.each([
  ['percentile;rtt_ms', '50% 95% 99%', '50%'],
  ['Percentile (%);latency', '0.5 50 99.5', '50'],
  ['percentile;rtt_ms', '99th 95th 50th', '50th'],
  ['quantile;value', '0,99 0,9 0,50', '0,50'],
  ['quantile;rtt_ms', 'min median max', 'median'],
  ['statistic;rtt_ms', 'p99 p50 p95', 'p50'],
])('below %s, of the rows %s, the row %s counts', (heading, labels, median) => {
  expect(importTable(table(heading, labels, median))).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

test('without a 50th percentile, the first counts, with a warning', () => {
  expect(importTable(table('percentile;rtt_ms', '90 95 99', '90'))).toMatchObject({
    rttsMs: RTTS,
    warnings: ['rtt.csv:2: m1 and m2 have no 50th percentile; their first row, "90", counts'],
  });
});

test('a mean in the first row counts before the percentiles', () => {
  expect(importTable(table('statistic;rtt_ms', 'avg p50 p99', 'avg')).rttsMs).toEqual(RTTS);
});

test('a column of losses does not hold percentiles', () => {
  const series = 'from,to,loss,rtt\nm1,m2,50%,31\nm1,m2,0%,29\nm1,m2,1%,30\nm1,m3,0%,50\nm2,m3,0%,40';
  expect(importTable(series)).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

test.each([
  ['p12', 'p21'],
  ['p10', 'p50'],
])('the switch ports %s and %s are no percentiles', (there, back) => {
  const ports = `from,to,rtt_ms,switch_port\nm1,m2,30,${there}\nm2,m1,32,${back}\nm1,m3,50,p13\nm2,m3,40,p23`;
  expect(importTable(ports)).toMatchObject({
    rttsMs: RTTS,
    warnings: [],
    reading: expect.not.stringContaining('percentile'),
  });
});
