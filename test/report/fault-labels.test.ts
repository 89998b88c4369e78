import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import type { Plot } from '../../src/report/chart.js';
import { faultShades } from '../../src/report/marks.js';

const PLOT = { left: 0, right: 400, top: 20, bottom: 100, x: (sec: number) => 4 * sec } as Plot;

function labelsOf(faults: readonly (readonly [name: string, atSec: number])[]): readonly string[] {
  const svg = faultShades(
    faults.map(([name, fromSec]) => ({ name, fromSec, toSec: 100 })),
    PLOT,
  );
  return svg.match(/[^<>]+(?=<\/text>)/g) ?? [];
}

test('faults that are close in time share a label', () => {
  expect(
    labelsOf([
      ['crash m2', 5],
      ['crash m3', 6],
      ['pause m1', 60],
    ]),
  ).toEqual(['crash m2, m3', 'pause m1']);
});

test.each([2, 7, 30, 200])('the fault labels name or count each of %i faults', (count) => {
  const labels = labelsOf(
    Array.from({ length: count }, (_, i) => [`${i % 2 ? 'egress-delay' : 'crash'} m${i % 5}`, (100 * i) / count]),
  );
  const items = labels.flatMap((label) => label.split(', '));
  expect(sum(items, (item) => Number(/[×+](\d+)/.exec(item)?.[1] ?? 1))).toBe(count);
});
