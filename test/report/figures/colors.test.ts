import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { COLORS } from '../../../src/report/figures/colors.ts';

test('the playground and the figures use the same colours', () => {
  const style = readFileSync(new URL('../../../src/page/style.css', import.meta.url), 'utf8');
  for (const [name, { light, dark }] of Object.entries(COLORS)) {
    expect(style).toContain(`--${name}: light-dark(${light}, ${dark});`);
  }
});
