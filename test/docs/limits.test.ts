import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { readDraw } from '../../scripts/costs/draws.ts';
import { scoreLines } from '../../scripts/costs/score-draw.ts';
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
    ['Median latency just below saturation', rowsOf(['pairs', 'twins'], /^(put|lget|sget), median/)],
  ])('state the correct error factor for "%s"', (subject, rows) => {
    const worst = Math.max(
      ...rows.map(({ measured, simulated }) => Math.max(measured / simulated, simulated / measured)),
    );
    expect(limits).toContain(`**${subject}** is off by up to a factor of two`);
    expect(Math.ceil(worst)).toBe(2);
  });

  test('quote every draw of predicted loads, and the worst latency of the last one', () => {
    const scores = ['1', '2', '3'].map((name) => scoreLines(readDraw(name)).join('\n'));
    const winners = scores.map((score) => score.match(/right winner or tie: (\d+)/)![1]);
    expect(limits).toContain(`for ${winners[0]}, ${winners[1]} and ${winners[2]}.`);
    const worst = Number(scores.at(-1)!.match(/at the quota: .* worst ([\d.]+)/)![1]);
    expect(read('README.md')).toContain(`latency by up to ${Math.round(worst)}.`);
  });
});
