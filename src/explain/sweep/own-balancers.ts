/*
 * Says how a balancer from a user's plug-in did in a sweep. The headline is about the largest difference, which may be that of a
 * built-in balancer, but the user has run the sweep to learn about their own.
 *
 * The *reference* is the value of an axis that its other values are compared with.
 */

import { balancerAxisOf } from '../../analysis/sweep/baseline.ts';
import { SHIPPED_CHOICES } from '../../scenario/choices.ts';
import { sentences } from '../../words/list.ts';
import { phraseIn } from '../report/successful-latency.ts';
import { labelOf } from './axis-words.ts';
import { comparisonAnswer } from './comparison-answer.ts';
import { rangeAnswer } from './course-answer.ts';
import { gridTitle } from './grid.ts';
import { compareMetric, comparisonsOf, onlyValue } from './sweep-comparison.ts';
import { analysisOf, type SweptScenario } from './swept-scenario.ts';

/** At most this many values get a sentence. The tables have the others. */
const MAX_SENTENCES = 3;

/** One sentence for each value of the balancers' axis that uses a plug-in, unless the headline says the same. */
export function ownBalancerTexts(swept: SweptScenario, headline: string): readonly string[] {
  const { grid } = analysisOf(swept);
  const axis = grid.axes.find(({ path }) => path === balancerAxisOf(swept.axes)?.path);
  if (axis === undefined) return [];
  const values = axis.values.map(({ value }) => value);
  const own = values.filter((value) => usesPlugIn(swept, axis.path, value));
  if (own.length === 0) return [];

  // If the headline compares another axis, compare the balancers here, with the first built-in one.
  const [main] = comparisonsOf(swept);
  const reference = values.find((value) => !own.includes(value)) ?? values[0]!;
  const comparison = main?.axis === axis ? main : compareMetric(grid, { axis, reference, swept });

  const withoutTitle = (text: string): string => text.slice(text.indexOf(': ', gridTitle(grid).length) + 2);
  const texts: string[] = [];
  for (const value of own) {
    const title = `Your balancer ${labelOf(axis, value)}, judged by ${phraseIn(grid.cells, grid.metric)}`;
    const ofValue = onlyValue(comparison, value);
    const cells = grid.cells.filter(({ cell }) => cell[axis.path] === value);
    // Every sentence of the headline's comparison is about its reference.
    const isReference = comparison === main && value === comparison.reference;
    if (ofValue.rows.length > 0) {
      const { answer, contrary } = comparisonAnswer(ofValue);
      if (answer !== headline)
        texts.push(sentences(`${title}: ${withoutTitle(answer)}`, contrary && `But ${contrary}.`));
    } else if (cells.length > 0 && !isReference) {
      // Random samples have no pairs to compare, so give the range of the means.
      texts.push(`${title}: ${withoutTitle(rangeAnswer({ ...grid, cells }).answer)}`);
    }
  }
  return texts.slice(0, MAX_SENTENCES);
}

/** Whether a value of an axis, or the settings of its named case, name a balancer from a plug-in. */
function usesPlugIn({ axes, choices = SHIPPED_CHOICES }: SweptScenario, path: string, value: string): boolean {
  const ofCase = axes.find((axis) => axis.path === path)?.cases?.[value];
  const words = (ofCase === undefined ? value : JSON.stringify(ofCase)).split(/[^\w.-]+/);
  return choices.balancers.some(
    (balancer) => !SHIPPED_CHOICES.balancers.includes(balancer) && words.includes(balancer.name),
  );
}
