import { expect, test } from 'vitest';
import { xAxis } from '../../src/report/x-axis.js';

const LAYOUT = { range: [0, 300], isLogarithmic: false, count: 5, mostOwn: 8, unit: 'ms' } as const;
const textsOf = (values: number[], layout = {}) =>
  xAxis(values, { ...LAYOUT, ...layout }).ticks.map(({ text }) => text);

test('the axis starts and ends where the data do', () => {
  const { x } = xAxis([1.05, 1.2, 2], LAYOUT);
  expect([x(1.05), x(2)]).toEqual([0, 300]);
});

test('ticks that would overlap are left out, but not those at the ends', () => {
  const values = [1, 2, 4, 8, 16, 64, 512];
  expect(textsOf(values)).toEqual(['1', '64', '512 ms']);
  expect(textsOf(values, { isLogarithmic: true })).toEqual(['1', '2', '4', '8', '16', '64', '512 ms']);
});

test('a short log axis without round numbers has ticks at its ends', () => {
  expect(textsOf([11, 13, 17], { isLogarithmic: true, mostOwn: 0 })).toEqual(['11', '17 ms']);
});

test('a single value stands in the middle', () => {
  expect(xAxis([5, 5], LAYOUT).ticks).toEqual([{ at: 150, text: '5 ms' }]);
});
