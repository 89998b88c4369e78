import { expect, test } from 'vitest';
import { withCopyingSpreads } from '../scripts/spreads.js';

const COPY = '__proto__: Object.prototype, ';

test.each([
  ['x = { ...a, b };', `x = { ${COPY}...a, b };`],
  ['x = { /* µs */ ...a, b: { ...c, ...d } };', `x = { /* µs */ ${COPY}...a, b: { ${COPY}...c, ...d } };`],
])('the build has the properties of %s copied', (code, built) => {
  expect(withCopyingSpreads(code, 'a.ts')).toBe(built);
});

test.each(['x = { ...a };', 'x = { b, ...a };', 'x = { ...{ a }, b };', 'const { ...a } = x;', "x = '{ ...a, b }';"])(
  'the build leaves %s alone',
  (code) => {
    expect(withCopyingSpreads(code, 'a.ts')).toBe(code);
  },
);
