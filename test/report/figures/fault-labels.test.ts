import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import type { Plot } from '../../../src/report/figures/chart.ts';
import { faultNaming, faultShades } from '../../../src/report/figures/fault-marks.ts';

const PLOT = { left: 0, right: 400, top: 20, bottom: 100, x: (sec: number) => 4 * sec } as Plot;

function drawn(written: readonly (readonly [name: string, atSec: number])[]) {
  const faults = written.map(([name, fromSec]) => ({ name, fromSec, toSec: 100 }));
  const naming = faultNaming([faults], { minWidthPx: 400, endSec: 100 });
  const texts = [...naming.draw(faults, PLOT).matchAll(/<text x="([\d.-]+)"[^>]*>([^<]+)</g)];
  return {
    keys: naming.keys.map(({ name }) => name),
    labels: texts.map(([, , text]) => text!),
    positions: texts.map(([, x]) => Number(x)),
  };
}

test('steps that have room are named above the plot, and faults of the same time share a label', () => {
  const { labels, keys } = drawn([
    ['crash m2', 5],
    ['crash m3', 5],
    ['pause m1', 60],
  ]);
  expect(labels).toEqual(['crash m2, m3', 'pause m1']);
  expect(keys).toEqual([]);
});

test.each([
  ['spread over the run', (i: number) => 8 * i],
  ['within a second', (i: number) => 50 + i / 12],
  ['at the very end', (i: number) => 99 + i / 12],
])('each of twelve steps %s gets a number of its own, with a key', (_, timeOf) => {
  const steps = Array.from({ length: 12 }, (_, i) => [`restart m${i + 1}`, timeOf(i)] as const);
  const { labels, keys, positions } = drawn(steps);
  expect(keys).toEqual(steps.map(([name]) => name));
  expect(labels).toEqual(steps.map((_, i) => String(i + 1)));
  for (const [i, x] of positions.entries()) {
    expect(x).toBeGreaterThanOrEqual(i === 0 ? PLOT.left : positions[i - 1]! + 16);
    expect(x).toBeLessThanOrEqual(PLOT.right);
  }
});

test('a repeated step keeps its number, and only its first time is numbered if there is no room for all', () => {
  const repeated = (count: number) =>
    drawn(Array.from({ length: count }, (_, i) => [i % 2 ? 'egress-delay m1' : 'crash m2', (90 * i) / count]));
  expect(repeated(8).labels.join('')).toBe('12121212');
  expect(repeated(80).labels).toEqual(['1', '2']);
});

test('one fault that repeats is counted instead of numbered', () => {
  expect(drawn(Array.from({ length: 9 }, (_, i) => ['crash m1', i])).labels).toEqual(['crash m1 ×9']);
});

test.each([13, 30, 200])('the labels name or count each of %i different steps', (count) => {
  const { labels } = drawn(
    Array.from({ length: count }, (_, i) => [`${i % 2 ? 'egress-delay' : 'crash'} m${i % 13}`, (100 * i) / count]),
  );
  const items = labels.flatMap((label) => label.split(', '));
  expect(sum(items, (item) => Number(/[×+](\d+)/.exec(item)?.[1] ?? 1))).toBe(count);
});

test('a fault that lasts is a band, and one that is over at once is a line', () => {
  const shapeOf = (fault: { toSec: number; isOverAtOnce?: true }) =>
    /^<(\w+)/.exec(faultShades([{ name: 'fault', fromSec: 10, ...fault }], PLOT))![1];
  expect(shapeOf({ toSec: 100 })).toBe('rect');
  expect(shapeOf({ toSec: 100, isOverAtOnce: true })).toBe('path');
  expect(shapeOf({ toSec: 10.01 })).toBe('path');
});
