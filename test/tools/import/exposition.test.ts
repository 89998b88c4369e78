import { expect, test } from 'vitest';
import { readExposition } from '../../../src/tools/import/exposition.js';

test.each([
  ['x_total 5', 5],
  ['x_total 5 1700000000000', 5],
  ['x_total{a="}{ # \\" 7"} 5', 5],
  ['x_total{a="b"} 5 # {trace_id="c"} 0.067', 5],
  ['x_total{a="b"} 5 1700000000.5 # {trace_id="c"} 0.067 1700000000.1', 5],
  ['x_total{a="b"', undefined],
])('readExposition reads the line %s as %s', (line, value) => {
  expect(readExposition(line).value('x_total')).toBe(value);
});
