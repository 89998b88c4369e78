// @module-tag long

/* Properties of a sweep's comparison and its summary, over results that are generated instead of simulated. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { compareAlong, type Outcome } from '../../../src/analysis/judging/comparison.ts';
import { comparisonTable } from '../../../src/explain/sweep/comparison-table.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { comparisonsOf } from '../../../src/explain/sweep/sweep-comparison.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import type { MetricValue } from '../../../src/run/index.ts';
import { declarationOf } from '../../../src/run/measuring/metrics.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

const METRICS = ['wait_mean', 'throughput', 'errors', 'acknowledged_writes', 'time_to_quota', 'request_share_m1'];
const DISKS = ['ssd', 'gp3', 'gp2', 'slow'];
const DELAYS = Array.from({ length: 16 }, (_, i) => `${i}ms`);

/** What may go wrong in a run. */
const flaw = fc.constantFrom('lower bound', 'no value', 'missed fault');

/** A sweep over disks and delays. Each cell has a level, and each run adds noise to it. */
const sweeps = fc
  .record({
    metric: fc.constantFrom(...METRICS),
    disks: fc.integer({ min: 1, max: DISKS.length }),
    delays: fc.constantFrom(1, 1, 2, 3, DELAYS.length),
    replications: fc.integer({ min: 1, max: 4 }),
    levels: fc.array(fc.constantFrom(0, 0.5, 10, 10, 10.05, 17, 4321), { minLength: 7, maxLength: 7 }),
    noise: fc.array(fc.constantFrom(0, 0.001, 0.02, 0.3), { minLength: 1, maxLength: 5 }),
    flaws: fc.array(fc.tuple(fc.nat(20), flaw), { maxLength: 2 }),
  })
  .filter(({ disks, delays }) => disks * delays > 1)
  .map(({ metric, disks, delays, replications, levels, noise, flaws }): SweptScenario => {
    const axes = { [DELAY]: DELAYS.slice(0, delays), [DISK]: DISKS.slice(0, disks) };
    const sweep = madeUpSweep(axes, () => ({}), replications);
    const cells = sweep.cells.map((run, i): CellResult => {
      const level = levels[Math.floor(i / replications) % levels.length]!;
      const value = { value: level * (1 + noise[i % noise.length]!), unit: declarationOf(metric)!.unit };
      const own = flaws.find(([at]) => at === i)?.[1];
      const metrics: Record<string, MetricValue> = {};
      if (own !== 'no value') metrics[metric] = own === 'lower bound' ? { ...value, isLowerBound: true } : value;
      if (own === 'missed fault') metrics['not_injected: faults[0]'] = { value: 1, unit: 'count' };
      return { ...run, metrics };
    });
    return { ...sweep, cells, metric };
  });
const sweepsOfDisks = sweeps.filter(({ axes }) => axes[1]!.values.length > 1);

/** The outcomes of one disk against another, one per delay. */
function outcomesOf({ cells, metric = '', planned }: SweptScenario, value: string, reference: string): Outcome[] {
  const options = { metric, unit: declarationOf(metric)!.unit, axis: DISK, reference, planned, error: 0.05 };
  return compareAlong(cells, options).flatMap((row) => (row.value === value ? row.outcome : []));
}

const OPPOSITE = { cell: 'reference', reference: 'cell', lower: 'higher', higher: 'lower' } as const;

describe.each(SEEDS)('sweep comparisons, seed %d', (seed) => {
  test('reversing the order of two compared configurations gives the mirrored result', async () => {
    const sometimes = new Sometimes('different', 'no-significant-difference', 'identical', 'not-comparable');
    const property = fc.property(sweepsOfDisks, (sweep) => {
      const swapped = outcomesOf(sweep, 'ssd', 'gp3').map((outcome) => {
        sometimes.saw(outcome.kind);
        if (outcome.kind !== 'different') return outcome;
        return {
          ...outcome,
          direction: OPPOSITE[outcome.direction],
          winner: outcome.winner && OPPOSITE[outcome.winner],
        };
      });
      expect(outcomesOf(sweep, 'gp3', 'ssd')).toEqual(swapped);
    });
    await fc.assert(property, { seed, numRuns: 300 });
    expect(sometimes.missing()).toEqual([]);
  });

  test('removing runs leaves each outcome unchanged or makes it "not comparable"', async () => {
    const sometimes = new Sometimes('an obstacle was removed', 'a claim was withdrawn');
    const removals = fc.array(fc.nat(12), { minLength: 1, maxLength: 4 });
    const property = fc.property(sweepsOfDisks, removals, (whole, removed) => {
      const part = { ...whole, planned: whole.cells, cells: whole.cells.filter((_, i) => !removed.includes(i)) };
      const before = outcomesOf(whole, 'gp3', 'ssd');
      for (const [i, outcome] of outcomesOf(part, 'gp3', 'ssd').entries()) {
        const isMissing = outcome.kind === 'not-comparable' && outcome.reason === 'missing-runs';
        if (!isMissing) expect(outcome).toEqual(before[i]);
        sometimes.saw(
          before[i]!.kind === 'not-comparable' ? 'an obstacle was removed' : 'a claim was withdrawn',
          isMissing,
        );
      }
    });
    await fc.assert(property, { seed, numRuns: 300 });
    expect(sometimes.missing()).toEqual([]);
  });

  test('a summary quotes only numbers from its tables, and mentions significance only after a statistical test', {
    tags: 'slow',
  }, async () => {
    const sometimes = new Sometimes('a shortened table', 'a range', 'a course', 'no significant difference');
    const property = fc.property(sweeps, (sweep) => {
      const { answer, reason, remarks, caveats } = sweepAnswer(sweep);
      const summary = [answer, reason, remarks, caveats].join(' ');
      for (const sentence of [answer, reason]) expect(sentence).not.toContain('. ');
      const comparisons = comparisonsOf(sweep);
      const tables = comparisons.map(comparisonTable);
      const inTables = numbersIn(tables.flatMap(({ title, head, rows }) => [title, ...head, ...rows.flat()]).join(' '));
      const labels = numbersIn(sweep.axes.flatMap(({ values }) => values).join(' '));
      const quoted = numbersIn(summary.replace(NOT_RESULTS, ''));
      expect(
        quoted.filter((number) => !inTables.includes(number) && !labels.includes(number)),
        summary,
      ).toEqual([]);

      const hasTest = comparisons.some(({ rows }) => rows.some(({ paired }) => paired !== undefined && paired.n > 1));
      if (!hasTest) expect(summary).not.toContain('significant difference');
      sometimes.saw('a shortened table', tables[0]!.rows.length < comparisons[0]!.rows.length);
      sometimes.saw('a range', summary.includes('depending on'));
      sometimes.saw('a course', answer.includes(' with no added delay, and '));
      sometimes.saw('no significant difference', summary.includes('no significant difference'));
    });
    await fc.assert(property, { seed, numRuns: 600 });
    expect(sometimes.missing()).toEqual([]);
  });
});

/** Numbers that the comparison tables do not contain: counts of cells and runs, a named limit, and run groups (listed in the table of means). */
const NOT_RESULTS = /\d+ of \d+|\d+ (?:values|more)|the 100 ms at which|faults\[0\]|fall into .*?\.(?= |$)/g;

const numbersIn = (text: string): readonly string[] => text.match(/\d+(?:[.,]\d+)*/g) ?? [];
