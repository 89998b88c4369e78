import { describe, expect, test } from 'vitest';
import { clockText, durationRange, durationText, exactDuration, millisecondsText } from '../../src/words/duration.ts';
import { capital, eitherOf, listed } from '../../src/words/list.ts';
import { counted, countText, countWord, percentText } from '../../src/words/number.ts';

describe('durations', () => {
  test('are rounded and printed in a suitable unit', () => {
    const ms = [0, 0.4, 9.96, 44.4, 999.6, 1420, 7000, 9960, 67_000, 210_000, 720_000];
    expect(ms.map(millisecondsText)).toEqual([
      '0 ms',
      '0.4 ms',
      '10 ms',
      '44 ms',
      '1 s',
      '1.4 s',
      '7 s',
      '10 s',
      '67 s',
      '3.5 min',
      '12 min',
    ]);
    expect(durationText(1_420_000)).toBe('1.4 s');
  });

  test('in a range share one unit where possible', () => {
    expect(durationRange(1.1e6, 2e6)).toBe('1.1 to 2.0 s');
    expect(durationRange(6e4, 7.1e4)).toBe('60 to 71 ms');
    expect(durationRange(9e5, 1.5e6)).toBe('900 ms to 1.5 s');
    expect(durationRange(2e6, 2.01e6)).toBe('2 s');
  });

  test('are printed exactly for scenario files, and compactly as times within a run', () => {
    expect([8e6, 2.9e6, 8_123_457].map(exactDuration)).toEqual(['8s', '2.9s', '8123.457ms']);
    expect([8e6, 5.5e6, 195e6, 4e4].map(clockText)).toEqual(['8 s', '5.5 s', '195 s', '40 ms']);
  });
});

test('the last item of a list is joined with "and" or "or"', () => {
  expect([[], ['m1'], ['m1', 'm2'], ['m1', 'm2', 'm3']].map(listed)).toEqual(['', 'm1', 'm1 and m2', 'm1, m2 and m3']);
  expect([['a'], ['a', 'b'], ['a', 'b', 'c']].map(eitherOf)).toEqual(['a', 'a or b', 'a, b or c']);
});

test('capital() capitalises the first word unless it is a member name', () => {
  expect(['requests', 'm2 leads', 'etcd-1 leads', 'a'].map(capital)).toEqual([
    'Requests',
    'm2 leads',
    'etcd-1 leads',
    'A',
  ]);
});

test('small counts are spelled out, and large counts get thousands separators', () => {
  expect([0, 1, 12, 13, 20, 3029].map(countWord)).toEqual(['no', 'one', 'twelve', '13', 'twenty', '3,029']);
  expect([counted(1, 'request'), counted(7, 'request'), counted(2, 'loss', 'losses')]).toEqual([
    'one request',
    'seven requests',
    'two losses',
  ]);
  expect(countText(1234567.4)).toBe('1,234,567');
  expect([0.4531, 0.023].map(percentText)).toEqual(['45 %', '2.3 %']);
});
