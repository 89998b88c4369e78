// @module-tag slow
/*
 * Checks that the end of a run does not decide a comparison. The winners that `sweep` and `compare` name for drawn pairs of designs
 * are held against what happens to the same requests in a longer run.
 */

import { mean } from 'd3-array';
import { assert, expect, it } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { type Different, outcomeOf } from '../../../src/analysis/judging/comparison.ts';
import { harmClassOf, withHarmTotals } from '../../../src/analysis/judging/harm.ts';
import { comparisonsOf, winnerOf } from '../../../src/explain/sweep/sweep-comparison.ts';
import { runScenario } from '../../../src/run/run.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { type DesignRuns, sideBySide } from '../../../src/tools/compare/design-results.ts';
import { LONG_DEADLINE_MS } from '../../set-up/deadlines.ts';
import { PROPERTY_SEEDS, PROPERTY_TIMES } from '../property.ts';
import { type DesignPair, drawPairs, HEALTHY_FAMILIES } from './design-pairs.ts';
import { type TrueMetrics, trueMetricsOf } from './true-metrics.ts';

type Winner = Different['winner'];

/** What one command concludes about one pair, and what is true in the same metric. */
interface Headline {
  readonly pair: DesignPair;
  readonly command: string;
  readonly metric: string;
  readonly winner: Winner;
  readonly trueWinner: Winner;
}

/** The winner by the true means. Counts must differ by 1 and by 20 %, and durations by 5 %. @param truths the reference's first */
function trueWinnerOf(truths: readonly (readonly TrueMetrics[])[], metric: string): Winner {
  const [reference, cell] = truths.map((runs) => mean(runs, (each) => each[metric]));
  if (reference === undefined || cell === undefined || reference === cell) return undefined;
  const higher = Math.max(reference, cell);
  const minGap = harmClassOf(metric) === 'failed requests' ? Math.max(1, 0.2 * higher) : 0.05 * higher;
  if (Math.abs(cell - reference) < minGap) return undefined;
  return cell < reference ? 'cell' : 'reference';
}

function runDesign({ text, axis: { path } }: DesignPair, value: string) {
  const parsed = parseScenario(text, 'pair.yaml', { set: [{ path, value }] });
  assert(parsed.ok, text);
  const { scenario } = parsed;
  const runs = [0, 1, 2, 3, 4].map((replication): CellResult => {
    const { metrics } = runScenario(scenario, { replication, document: {}, version: '' }).result;
    return { index: 0, cell: { [path]: value }, replication, metrics };
  });
  return { design: { name: value, scenario }, runs };
}

/** The headlines of `sweep` and `compare`, by default and for four values of `--metrics`. */
function headlinesOf(pair: DesignPair): readonly Headline[] {
  const { text, axis, family } = pair;
  const designs = axis.values.map((value) => runDesign(pair, value));
  const truths = designs.map(({ design, runs }) => runs.map((run) => trueMetricsOf(design.scenario, run)));
  const cells = withHarmTotals(designs.flatMap(({ runs }) => runs));

  const headlines: Headline[] = [];
  const add = (command: string, metric: string, winner: Winner): void => {
    // "Failed or unanswered requests" also covers requests that are merely late.
    const byLateness = metric === 'failed_requests' ? trueWinnerOf(truths, 'since_due_mean') : undefined;
    headlines.push({ pair, command, metric, winner, trueWinner: trueWinnerOf(truths, metric) ?? byLateness });
  };
  const ownMetrics = family === 'kubernetes' ? ['api_calls_failed', 'api_latency_p99'] : ['errors', 'put_latency_p99'];
  for (const asked of [undefined, 'wait_mean', 'wait_p99', ...ownMetrics]) {
    const { grid, rows } = comparisonsOf({ name: family, text, set: [], axes: [axis], cells, metric: asked })[0]!;
    add('sweep', grid.metric, winnerOf(rows[0]!));

    const metrics = asked === undefined ? undefined : [asked];
    const { conclusion, pairs } = sideBySide(designs as unknown as DesignRuns[], { metrics, assertions: [] });
    const deciding = conclusion.best && pairs.find(({ metric }) => metric === conclusion.deciding[0]);
    if (deciding) add('compare', deciding.metric, winnerOf({ outcome: outcomeOf(deciding) }));
    else add('compare', grid.metric, undefined);
  }
  return headlines;
}

it('a longer run reverses no winner if the last fault begins at least 4 s before the end', {
  timeout: LONG_DEADLINE_MS * PROPERTY_TIMES,
}, () => {
  const seeds = PROPERTY_SEEDS.flatMap((seed) => Array.from({ length: PROPERTY_TIMES }, (_, i) => seed + i));
  const decidable = seeds
    .flatMap(drawPairs)
    .flatMap(headlinesOf)
    .filter(({ trueWinner }) => trueWinner !== undefined);

  expect(decidable.filter(({ winner, trueWinner }) => winner !== undefined && winner !== trueWinner)).toEqual([]);

  // Refusing to compare must not pass, so each command has to find a third of the true winners, whether or not requests hang.
  for (const command of ['sweep', 'compare']) {
    for (const isHealthy of [true, false]) {
      const own = decidable.filter(
        (each) => each.command === command && HEALTHY_FAMILIES.includes(each.pair.family) === isHealthy,
      );
      const foundRatio = mean(own, ({ winner, trueWinner }) => Number(winner === trueWinner));
      expect(foundRatio, `${command}, healthy: ${isHealthy}`).toBeGreaterThan(1 / 3);
    }
  }
});
