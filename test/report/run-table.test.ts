import { describe, expect, test } from 'vitest';
import type { CellResult } from '../../src/analysis/judging/cell.ts';
import { summaries } from '../../src/analysis/sweep/summaries.ts';
import type { AxisColumn } from '../../src/report/axis-columns.ts';
import { csvPieces } from '../../src/report/csv.ts';
import { runTable } from '../../src/report/run-table.ts';
import { mean } from '../../src/run/statistics/statistics.ts';

const axis = (name: string): AxisColumn => ({ name, type: 'text', valueIn: (cell) => cell[name] });

function run(index: number, delay: string, metrics: Readonly<Record<string, number>>): CellResult {
  const withUnits = Object.entries(metrics).map(([name, value]) => [name, { value, unit: unitOf(name) }]);
  return { index, cell: { delay }, replication: index % 2, metrics: Object.fromEntries(withUnits) };
}

const unitOf = (metric: string): string => (metric === 'errors' ? 'count' : 'ms');

const cells = [
  run(0, '0ms', { latency: 1.5, errors: 3 }),
  run(1, '0ms', { latency: 2 }),
  run(2, '9ms', { gap: 7 }),
  run(3, '9ms', { latency: 4 }),
];

describe('the table of single runs', () => {
  const { columns, rows } = runTable({ cells, axes: [axis('delay')], seed: 'x' });
  const table = [...rows];

  test('has one row per run and metric, with 0 for a count that only other runs of the cell report', () => {
    const names = ['delay', 'seed', 'replication', 'metric', 'unit', 'value', 'lower_bound', 'not_injected'];
    expect(columns.map(({ name }) => name)).toEqual(names);
    expect(table).toEqual([
      ['0ms', 'x', 0, 'errors', 'count', 3, false, false],
      ['0ms', 'x', 0, 'latency', 'ms', 1.5, false, false],
      ['0ms', 'x', 1, 'errors', 'count', 0, false, false],
      ['0ms', 'x', 1, 'latency', 'ms', 2, false, false],
      ['9ms', 'x', 0, 'gap', 'ms', 7, false, false],
      ['9ms', 'x', 1, 'latency', 'ms', 4, false, false],
    ]);
  });

  test('yields the same means as the sweep summary', () => {
    for (const { cell, metric, mean: expected, n } of summaries(cells)) {
      const own = table.filter((row) => row[0] === cell['delay'] && row[3] === metric).map((row) => row[5] as number);
      expect([mean(own), own.length]).toEqual([expected, n]);
    }
  });

  test('contains only the selected metrics', () => {
    const only = runTable({ cells, axes: [], seed: 'x', metrics: ['latency'] });
    expect([...only.rows].map((row) => row[2])).toEqual(['latency', 'latency', 'latency']);
  });

  test('has one column for a seed that is varied', () => {
    const seeded = cells.map((result) => ({ ...result, cell: { seed: `s${result.index}` } }));
    const varied = runTable({ cells: seeded, axes: [axis('seed')], seed: 'x' });
    expect(varied.columns.filter(({ name }) => name === 'seed')).toHaveLength(1);
    expect([...varied.rows][0]![0]).toBe('s0');
  });
});

test('CSV output quotes and escapes values, and splits a large table into chunks', () => {
  const columns = [{ name: 'text', type: 'text' } as const, { name: 'value', type: 'number' } as const];
  const few = [
    ['a,"b"', -1.5],
    ['=sum(A1)', Number.POSITIVE_INFINITY],
    [undefined, 1e21],
  ];
  expect([...csvPieces({ columns, rows: few })]).toEqual(['text,value\n"a,""b""",-1.5\n\'=sum(A1),inf\n,1e+21\n']);
  const many = Array.from({ length: 50_000 }, (_, i) => ['text', i]);
  const pieces = [...csvPieces({ columns, rows: many })];
  expect(pieces.length).toBeGreaterThan(2);
  expect(pieces.join('').split('\n')).toHaveLength(50_002);
});
