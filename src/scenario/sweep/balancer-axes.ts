/*
 * Orders and checks the axes of a sweep that concern the client balancer and its options.
 *
 * Example: `--vary poll-interval=1s,5s --vary balancer=round-robin,pick-leader` is applied with the balancer first.
 */

import { BALANCER, balancerOptionIn, choosesBalancer, foreignOption } from '../balancer-options.js';
import type { Choices } from '../choices.js';
import type { ScenarioError } from '../error.js';
import { valueAt } from '../path.js';
import type { Setting } from '../settings.js';
import { withCell } from './axis-errors.js';
import { pathsSetBy } from './cases.js';
import type { Axis } from './values.js';

interface BaseScenario {
  readonly data: unknown;
  readonly set: readonly Setting[];
  readonly choices: Choices;
}

/**
 * Axes are applied in order, and choosing a balancer resets its options, so the axes of options move after the balancer's axis.
 * A `--set` of such an option becomes an axis with one value. An axis that applies to no balancer is an error.
 */
export function arrangeBalancerAxes(given: readonly Axis[], { data, set, choices }: BaseScenario) {
  const balancerAxis = given.find((axis) => pathsSetBy(axis).some(choosesBalancer));
  const scenarios = balancerAxis?.values.map((value) => withCell(data, [{ axis: balancerAxis, value }])) ?? [data];

  // An option is an error if every balancer of the sweep lacks it (it is *foreign*), or if the balancer's axis sets it too.
  const problemOf = (path: string): Pick<ScenarioError, 'message' | 'hint'> | undefined => {
    const option = balancerOptionIn(path);
    if (option === undefined) return undefined;
    const foreign = scenarios.flatMap((each) => foreignOption(path, each, choices) ?? []);
    if (foreign.length === scenarios.length)
      return {
        message: `expected a balancer with the option ${option} in the sweep, found none`,
        hint: foreign[0]?.hint,
      };
    const isSetTwice =
      balancerAxis !== undefined &&
      pathsSetBy(balancerAxis).includes('client.balancer') &&
      scenarios.some((each) => valueAt(each, [...BALANCER, option]) !== undefined);
    return isSetTwice
      ? {
          message: `expected independent axes, but a value of ${balancerAxis.path} sets ${option} too`,
          hint: 'leave it out there',
        }
      : undefined;
  };
  const errors = given.flatMap(({ path, place }): readonly ScenarioError[] => {
    const problem = problemOf(path);
    return problem === undefined ? [] : [{ place, path, ...problem }];
  });
  const axes = given.filter(({ path }) => !errors.some((error) => error.path === path));
  if (balancerAxis === undefined) return { axes, errors };

  // Insert the options from `--set`, and the option axes that came too early, right after the balancer's axis.
  const earlyOptionAxes = axes.slice(0, axes.indexOf(balancerAxis)).filter(({ path }) => balancerOptionIn(path));
  const fixedOptionAxes = [...new Map(set.map((setting) => [setting.path, setting])).values()]
    .filter(({ path }) => balancerOptionIn(path) && !problemOf(path) && !given.some((axis) => axis.path === path))
    .map(asAxis);
  const arranged = axes
    .filter((axis) => !earlyOptionAxes.includes(axis))
    .flatMap((axis) => (axis === balancerAxis ? [axis, ...fixedOptionAxes, ...earlyOptionAxes] : axis));
  return { axes: arranged, errors };
}

function asAxis({ path, value, flag = `--set ${path}` }: Setting): Axis {
  const place = { kind: 'flag', flag } as const;
  return { path, place, values: [{ text: value, place }], isSampled: false, isLogarithmic: false };
}
