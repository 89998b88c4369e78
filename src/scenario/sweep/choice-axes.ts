/*
 * Orders and checks the axes of a sweep that concern the balancer or the variant, and their options.
 *
 * Example: `--vary poll-interval=1s,5s --vary balancer=round-robin,pick-leader` is applied with the balancer first.
 */

import {
  CHOICE_KEYS,
  CHOICE_KINDS,
  CHOICE_PATHS,
  type ChoiceKind,
  choiceOptionAt,
  foreignOption,
  kindChosenAt,
} from '../choice-options.ts';
import type { Choices } from '../choices.ts';
import type { ScenarioError } from '../error.ts';
import { valueAt, withoutValueAt } from '../path.ts';
import type { Setting } from '../settings.ts';
import { withCell } from './axis-errors.ts';
import { pathsSetBy } from './cases.ts';
import type { Axis } from './values.ts';

interface BaseScenario {
  readonly data: unknown;
  readonly set: readonly Setting[];
  readonly choices: Choices;
}

interface ArrangedAxes {
  readonly axes: readonly Axis[];
  readonly errors: readonly ScenarioError[];
}

/**
 * Axes are applied in order, and choosing another balancer or variant drops the options. So the axes of options move after the axis
 * that chooses, and a `--set` of an option becomes an axis with one value. An axis that applies to none of the choices is an error.
 */
export function arrangeChoiceAxes(axes: readonly Axis[], base: BaseScenario): ArrangedAxes {
  return CHOICE_KINDS.reduce<ArrangedAxes>((arranged, kind) => arrange(kind, arranged, base), { axes, errors: [] });
}

function arrange(kind: ChoiceKind, before: ArrangedAxes, { data, set, choices }: BaseScenario): ArrangedAxes {
  const given = before.axes;
  const isOption = ({ path }: { readonly path: string }): boolean => choiceOptionAt(path)?.kind === kind;
  const choosing = given.find((axis) => pathsSetBy(axis).some((path) => kindChosenAt(path) === kind));
  const withEachChoice = (base: unknown): readonly unknown[] =>
    choosing?.values.map((value) => withCell(base, [{ axis: choosing, value }])) ?? [base];

  // An option is an error if every choice of the sweep lacks it (it is *foreign*), or if a value of the choosing axis sets it too.
  const problemOf = (path: string): Pick<ScenarioError, 'message' | 'hint'> | undefined => {
    const { option } = choiceOptionAt(path)!;
    const foreign = withEachChoice(data).map((each) => foreignOption(path, each, choices));
    if (foreign.every(Boolean))
      return {
        message: `expected a ${kind} with the option ${option} in the sweep, found none`,
        hint: foreign[0]?.hint,
      };
    if (choosing === undefined || !pathsSetBy(choosing).includes(CHOICE_KEYS[kind])) return undefined;
    const withoutOwn = withEachChoice(withoutValueAt(data, CHOICE_PATHS[kind]));
    if (withoutOwn.every((each) => valueAt(each, [...CHOICE_PATHS[kind], option]) === undefined)) return undefined;
    const message = `expected independent axes, but a value of ${choosing.path} sets ${option} too`;
    return { message, hint: 'leave it out there' };
  };
  const errors = [...before.errors];
  for (const { path, place } of given.filter(isOption)) {
    const problem = problemOf(path);
    if (problem !== undefined) errors.push({ place, path, ...problem });
  }
  const axes = given.filter(({ path }) => !errors.some((error) => error.path === path));
  if (choosing === undefined) return { axes, errors };

  // Insert the options from `--set`, and the option axes that came too early, right after the choosing axis.
  const earlyOptionAxes = axes.slice(0, axes.indexOf(choosing)).filter(isOption);
  const fixedOptionAxes = [...new Map(set.filter(isOption).map((setting) => [setting.path, setting])).values()]
    .filter(({ path }) => !problemOf(path) && !given.some((axis) => axis.path === path))
    .map(asAxis);
  const arranged = axes
    .filter((axis) => !earlyOptionAxes.includes(axis))
    .flatMap((axis) => (axis === choosing ? [axis, ...fixedOptionAxes, ...earlyOptionAxes] : axis));
  return { axes: arranged, errors };
}

function asAxis({ path, value, flag = `--set ${path}` }: Setting): Axis {
  const place = { kind: 'flag', flag } as const;
  return { path, place, values: [{ text: value, place }], isSampled: false, isLogarithmic: false };
}
