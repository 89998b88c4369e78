import { expect, test } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { sweepReport } from '../../../src/explain/sweep/sweep-report.ts';
import type { FigureSpec } from '../../../src/run/result.ts';

const DELAY = 'network.members.egress.delay';
const SIZE = 'workload.value-size';
const TEXT = 'name: samples\nworkload: { kind: sequential, operations: put, count: 10 }';

/** A sampled sweep in which a write takes three one-way delays, and the value size hardly matters. */
function swept(balancers: readonly string[] = []) {
  const samples = Array.from({ length: 12 }, (_, i) => ({ delay: i + 1, size: 100 * ((i * 5) % 12) + 100 }));
  const cells = samples.flatMap(({ delay, size }) =>
    [undefined, ...balancers].slice(balancers.length > 0 ? 1 : 0).map((balancer, i): CellResult => {
      const cell = { [DELAY]: `${delay}ms`, [SIZE]: `${size}B`, ...(balancer && { 'client.balancer': balancer }) };
      return {
        index: 0,
        cell,
        replication: 0,
        metrics: { wait_mean: { value: 3 * delay - i + size / 1e4, unit: 'ms' } },
      };
    }),
  );
  const valuesOf = (path: string) => ({ path, values: [...new Set(cells.map(({ cell }) => cell[path]!))] });
  const axes = [SIZE, DELAY, ...(balancers.length > 0 ? ['client.balancer'] : [])].map(valuesOf);
  return { name: 'samples', text: TEXT, set: [], axes, cells };
}

test('the report of a sampled sweep plots each sample against the most influential setting', () => {
  const [section] = sweepReport(swept()).sections;
  expect(section!.answer).toBe('Request latency: 3.01 to 36.1 ms, over the 12 cells.');
  expect(section!.reason).toContain('it correlates most strongly with one-way delay');
  const { series, xLabel } = section!.figure as FigureSpec;
  expect(xLabel).toBe('Member one-way delay');
  expect(series.map(({ hasDots, points }) => [hasDots, points.length])).toEqual([[true, 12]]);
});

test('a sampled sweep compares the balancers within each sample', () => {
  const [section] = sweepReport(swept(['round-robin', 'pick-leader'])).sections;
  expect(section!.answer).toMatch(/^Request latency, in one run each: pick leader is 1.03 to 1.50 times as fast as /);
  const { series } = section!.figure as FigureSpec;
  expect(series.map(({ points }) => points.length)).toEqual([12, 12]);
});

test('samples that happen to have the same balancer are not compared with each other', () => {
  const crossed = swept(['round-robin', 'pick-leader']);
  const cells = crossed.cells.filter((_, i) => i % 4 === 0 || i % 4 === 3);
  const withoutSize = cells.map((run) => ({ ...run, cell: { ...run.cell, [SIZE]: '100B' } }));
  const { sections } = sweepReport({ ...crossed, cells: withoutSize });
  expect(sections[0]!.answer).toContain('over the 12 cells');
  expect(sections.slice(1).map(({ question }) => question)).toEqual([
    [expect.stringContaining('partial rank correlation')],
  ]);
});
