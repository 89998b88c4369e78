import { expect, test } from 'vitest';
import { figureSvg } from '../../../src/report/figures/figure.ts';
import { NARROW } from '../../../src/report/figures/plot-frame.ts';

test('on a phone, no vertical line crosses the name of a band', () => {
  const band = { name: 'leader crash', aside: '', fromSec: -1, stepSec: 1, intervals: [[1], [1], [1]] };
  const shares = [{ name: 'failed', light: '#a00', dark: '#f00' }];
  const svg = figureSvg({ title: 'Requests', subtitle: '', shares, bands: [band, band], endSec: 2 }, NARROW);
  const baselines = [...svg.matchAll(/ y="([\d.]+)"[^>]*>leader crash</g)].map(([, y]) => Number(y));
  const lines = [...svg.matchAll(/,([\d.]+)V([\d.]+)" stroke/g)];
  expect(baselines).toHaveLength(2);
  expect(lines).not.toEqual([]);
  expect(baselines.filter((y) => lines.some(([, top, bottom]) => Number(top) < y && y < Number(bottom)))).toEqual([]);
});
