import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { ReproduceRow } from '../../src/run/result.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const rowsOf = (suites: readonly string[], name: RegExp): readonly ReproduceRow[] =>
  suites
    .flatMap((suite): ReproduceRow[] => JSON.parse(read(`results/reproduce/${suite}.json`)).rows)
    .filter((row) => name.test(row.name));

describe('the documented limits', () => {
  const limits = (read('README.md') + read('docs/reference/accuracy.md')).replace(/\s+/g, ' ');

  test.each([
    ['Throughput at CPU saturation', rowsOf(['throughput', 'crossover', 'overload'], /^(operations|gets)$/)],
    ['Median latency on a saturated machine', rowsOf(['pairs', 'twins'], /^(put|lget|sget), median/)],
  ])('state the correct error factor for "%s"', (subject, rows) => {
    const worst = Math.max(
      ...rows.map(({ measured, simulated }) => Math.max(measured / simulated, simulated / measured)),
    );
    expect(limits).toContain(`**${subject}** is off by up to a factor of two`);
    expect(Math.ceil(worst)).toBe(2);
  });

  test('quote the measured and the simulated throughput gain of pick leader', () => {
    const { measured, simulated } = rowsOf(['throughput'], /^leader alone/)[0]!;
    expect(limits).toContain(
      `${measured.toFixed(2)} times the throughput of round robin on real servers, but ${simulated.toFixed(2)} times in simulation`,
    );
  });
});
