import { expect, test } from 'vitest';
import { collectAxis } from '../../src/cli/arguments.ts';

test('a list in --vary may have 1,000 values, like any other axis, but no more', () => {
  const axisOf = (length: number) => collectAxis(`count=${Array.from({ length }, (_, i) => i + 1).join()}`)[0]!;
  expect(axisOf(1000).values).toHaveLength(1000);
  expect(() => axisOf(1001)).toThrow('at most 1000 values, found 1001');
});
