import { expect, test } from 'vitest';
import { type Axis, columnAxis, scaleOf, spanAxis, tileAxis, valueAxis } from '../../../src/report/figures/axis.ts';

const DELAY = { label: 'Delay (ms)', isInHeading: true, hasOwnTicks: true };
const ticksOf = (axis: Axis, length = 300) => axis.ticks({ length, sizeOf: (text) => 7 * text.length + 6 });
const textsOf = (axis: Axis, length?: number) => ticksOf(axis, length).map(({ text }) => text);

test('the chart axis for a setting runs from the lowest value to the highest', () => {
  const x = scaleOf(spanAxis([1.05, 1.2, 2], DELAY), [0, 300]);
  expect([x(1.05), x(2)]).toEqual([0, 300]);
});

test('ticks that would overlap are left out, but not those at the ends', () => {
  const values = [1, 2, 4, 8, 16, 64, 512];
  expect(textsOf(spanAxis(values, DELAY))).toEqual(['1', '64', '512 ms']);
  expect(textsOf(spanAxis(values, { ...DELAY, isLogarithmic: true }))).toEqual([
    '1',
    '2',
    '4',
    '8',
    '16',
    '64',
    '512 ms',
  ]);
});

test('a log axis within one decade has evenly spaced numbers as ticks', () => {
  const axis = spanAxis([11, 13, 15], { ...DELAY, isLogarithmic: true, hasOwnTicks: false });
  expect(textsOf(axis)).toEqual(['11', '12', '13', '14', '15 ms']);
});

test('a single value is centred on its axis', () => {
  const axis = spanAxis([5, 5], DELAY);
  expect([scaleOf(axis, [0, 300])(5), textsOf(axis)]).toEqual([150, ['5 ms']]);
});

test('a crowded ratio axis keeps evenly spaced ticks, including 1', () => {
  const axis = valueAxis([[1.2, 0.9, 1.4]], { label: 'Ratio', origin: 1 });
  expect(textsOf(axis)).toEqual(['0.9', '1.0', '1.1', '1.2', '1.3', '1.4']);
  expect(textsOf(axis, 100)).toEqual(['1.0', '1.2', '1.4']);
});

test('the label of a logarithmic axis says "log scale"', () => {
  expect(valueAxis([[1], [100]], { label: 'Latency (ms)', isLogarithmic: true }).label).toBe('Latency (ms, log scale)');
});

test('a crowded category axis wraps or slants its labels, while a tile axis drops some', () => {
  const names = ['round robin', 'pick leader'];
  expect(textsOf(columnAxis(names, ''), 120)).toEqual(['round\nrobin', 'pick\nleader']);
  expect(ticksOf(columnAxis(names, ''), 60)).toMatchObject(names.map((text) => ({ text, isSlanted: true })));
  expect(textsOf(tileAxis(['10', '20', '30', '40'], ''), 60)).toEqual(['10', '30']);
});
