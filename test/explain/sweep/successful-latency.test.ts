import { describe, expect, test } from 'vitest';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { sweepFigure, sweepRatioFigure, sweepReport } from '../../../src/explain/sweep/sweep-report.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { choicesWith } from '../../../src/host/plug-ins/index.ts';
import { paperSvg } from '../../../src/report/figures/figure.ts';
import { colors } from '../../../src/report/table.ts';
import { printedSweep } from '../../../src/tools/sweep/printed.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

/** A sweep whose `wait_mean` is 500 ms in the first cell, and 20 ms more in each further cell. */
function sweepWith(
  axes: Parameters<typeof madeUpSweep>[0],
  withoutFailed: (all: number) => number | null,
): SweptScenario {
  const swept = madeUpSweep(axes, () => ({ wait_mean: 0 }), 1);
  const cells = swept.cells.map((run, i) => {
    const value = 500 + 20 * i;
    return { ...run, metrics: { wait_mean: { value, unit: 'ms', withoutFailed: withoutFailed(value) } } };
  });
  return { ...swept, cells };
}

const printed = (swept: SweptScenario): string => printedSweep(swept, undefined, colors(false)).replace(/\s+/g, ' ');
const DELAYS = { [DELAY]: ['0ms', '15ms', '45ms'] };
const TWO_BALANCERS = { ...DELAYS, [BALANCER]: ['round-robin', 'pick-leader'] };

describe('the effect of failed requests on latency', () => {
  test.each([
    ['one axis', DELAYS],
    ['two balancers', TWO_BALANCERS],
    ['four balancers', { ...DELAYS, [BALANCER]: ['round-robin', 'pick-leader', 'random', 'least-request'] }],
  ])('is labelled, and each cell also shows its successful-request latency, with %s', (_, axes) => {
    const swept = sweepWith(axes, (all) => all - 377);
    expect(sweepAnswer(swept).answer).toMatch(/^Request latency, including failed requests/);
    expect(sweepFigure(swept)).toMatchObject({ yLabel: 'etcd request latency, including failed requests (ms)' });
    const table = JSON.stringify(sweepReport(swept).sections[0]!.table);
    for (const text of [printed(swept), table]) {
      for (const i of swept.cells.keys()) expect(text).toContain(`${123 + 20 * i} ms`);
    }
  });

  test('is also reported if the sweep has no axes or no request succeeded', () => {
    expect(printed(sweepWith({}, () => 123))).toContain('for the successful requests alone, it is 123 ms');
    expect(printed(sweepWith(DELAYS, () => null))).toMatch(/including failed requests.* 500 ms none/);
  });

  test('is included when cells are ranked', () => {
    const swept = sweepWith(TWO_BALANCERS, (all) => 700 - all);
    expect(sweepAnswer(swept).answer).toContain('times as long as round robin');
  });

  test('is mentioned only if it exceeds a tenth', () => {
    expect(printed(sweepWith(TWO_BALANCERS, (all) => all / 1.09))).not.toMatch(/failed|successful/);
    expect(printed(sweepWith(TWO_BALANCERS, (all) => all / 1.11))).toContain('including failed requests');
  });
});

describe("the summary of a sweep with the user's own balancer", () => {
  const choices = choicesWith([{ kind: 'balancer', name: 'mine', file: 'mine.js', summary: '', options: {} }]);
  const sweepOf = (ownMs: number): SweptScenario => ({
    ...madeUpSweep({ [BALANCER]: ['round-robin', 'pick-leader', 'mine'] }, ([balancer], replication) => ({
      wait_mean: { 'round-robin': 100, 'pick-leader': 50, mine: ownMs }[balancer!]! + replication,
    })),
    choices,
  });

  test("reports that balancer's result if the headline is about another balancer", () => {
    const { answer, remarks } = sweepAnswer(sweepOf(80));
    expect(answer).not.toContain('mine');
    expect(remarks).toMatch(/Your balancer mine.* 1\.25 times as fast/);
  });

  test('does not repeat the headline', () => {
    const { answer, remarks } = sweepAnswer(sweepOf(10));
    expect(answer).toContain('mine');
    expect(remarks).not.toContain('Your balancer');
  });
});

test('a ratio figure leaves a gap where it omits a cell', () => {
  const axes = { [DELAY]: ['0ms', '10ms', '20ms', '30ms', '40ms'], [BALANCER]: ['round-robin', 'pick-leader'] };
  /** The number of straight segments in each line. */
  const piecesWith = (omitted: string | undefined): readonly number[] => {
    const swept = madeUpSweep(axes, ([, balancer]) => ({ wait_mean: balancer === 'pick-leader' ? 5 : 8 }), 1);
    const cells = swept.cells.map((run) =>
      run.cell[DELAY] === omitted && run.cell[BALANCER] === 'pick-leader' ? { ...run, metrics: {} } : run,
    );
    const svg = paperSvg(sweepRatioFigure({ ...swept, cells, metric: 'wait_mean' })!);
    return [...svg.matchAll(/ d="M[\d.,]+((?:L[\d.,]+)+)" fill="none"/g)].map(
      ([, path]) => path!.split('L').length - 1,
    );
  };
  expect(piecesWith(undefined)).toEqual([4, 4]);
  expect(piecesWith('20ms')).toEqual([4, 1, 1]);
});
