/*
 * Gives each *axis* of a sweep (a setting that it varies) its values. They are *listed*, by the user or by a range with a step,
 * or *sampled* at random. `data` is the scenario as plain data, and a *place* is the line or flag at which an error is reported.
 */

import { type OptionType, Streams } from '../../engine/index.js';
import type { Choices } from '../choices.js';
import type { SweepAxis } from '../config.js';
import type { ErrorPlace, ScenarioError } from '../error.js';
import { optionAt } from '../option-at.js';
import { parsePath } from '../path.js';
import { respelled } from '../spelling.js';
import type { AxisSource, AxisValue, WrittenAxis } from './axes.js';
import { casesAt } from './cases.js';
import { latinHypercube } from './latin-hypercube.js';
import { isLogarithmic, readRange } from './range.js';

/** An axis with its values. */
export interface Axis extends Pick<SweepAxis, 'cases'> {
  readonly path: string;
  readonly place: ErrorPlace;
  readonly values: readonly AxisValue[];
  /** Whether the axis has one value per sample. Sample i consists of the i-th values of all sampled axes. */
  readonly isSampled: boolean;
  readonly isLogarithmic: boolean;
}

interface Sampling {
  /** Number of samples; undefined if the sweep has none. */
  readonly samples: number | undefined;
  readonly samplesPlace: ErrorPlace;
  readonly seed: string;
}

/** The value at a fraction 0..1 of the way along an axis. */
type ValueAt = (fraction: number, samples: number) => string;

/** Expands ranges into their values, and draws Latin hypercube samples for `one-of` and for ranges without a step. */
export function withValues(
  written: readonly WrittenAxis[],
  data: unknown,
  choices: Choices,
  { samples, samplesPlace, seed }: Sampling,
): { readonly axes: readonly Axis[]; readonly errors: readonly ScenarioError[] } {
  const errors: ScenarioError[] = [];

  // 1. Turn each axis into a list of values, or into a function to sample.
  const expanded = written.map((axis) => {
    const { path, place, sourcePlace } = axis;
    const values = valuesOf(axis.source, sourcePlace, isWholeAt(path, data, choices));
    const complain = (message: string, hint = 'as in 0ms..60ms,step=15ms') =>
      errors.push({ place: sourcePlace, path, message, hint });
    if ('problem' in values) complain(values.problem, values.hint);
    else if ('valueAt' in values && samples === undefined) {
      if ('oneOf' in axis.source) complain('expected a number of samples with one-of', HOW_TO_SAMPLE);
      else complain('expected a step or a number of points after the range', HOW_TO_CHOOSE);
    }
    const hasFactors = 'range' in axis.source && isLogarithmic(axis.source.range);
    return { path, place, values, isLogarithmic: hasFactors };
  });

  // 2. Draw one point per sample, with one dimension per sampled axis.
  const sampledAxes = expanded.filter(({ values }) => 'valueAt' in values);
  if (samples !== undefined && sampledAxes.length === 0) {
    const message = 'expected an axis to sample, found none';
    const hint = 'write a range without a step, such as network.members.egress.delay: 0ms..60ms';
    errors.push({ place: samplesPlace, path: samplesPlace.kind === 'flag' ? '' : 'sweep.samples', message, hint });
  }
  const stream = new Streams(seed).stream('sweep/samples');
  const count = errors.length > 0 || sampledAxes.length === 0 ? 0 : samples!;
  const points = count === 0 ? [] : latinHypercube({ points: count, dimensions: sampledAxes.length }, stream);

  // 3. Build the axes. After an error there are no points, so sampled axes are left out.
  const axes = expanded.flatMap(({ values, ...axis }): Axis[] => {
    if ('listed' in values) {
      const texts = values.listed.map(({ text }) => text);
      const named = casesAt(data, axis.path, texts);
      const option = optionAt(data, parsePath(axis.path) ?? [], choices);
      const listed = values.listed.map((value) => {
        // Baselines and labels recognise built-in names by their standard spelling.
        const text =
          named.cases || 'missing' in option ? undefined : respelled(value.text, option.type, { choices, data });
        return typeof text === 'string' ? { ...value, text } : value;
      });
      return [{ ...axis, ...named, values: listed, isSampled: false }];
    }
    if (!('valueAt' in values) || points.length === 0) return [];
    const dimension = sampledAxes.findIndex(({ path }) => path === axis.path);
    const texts = points.map((point) => values.valueAt(point[dimension]!, points.length));
    return [
      {
        ...axis,
        ...casesAt(data, axis.path, texts),
        values: texts.map((text) => ({ text, place: axis.place })),
        isSampled: true,
      },
    ];
  });
  return { axes, errors };
}

const HOW_TO_SAMPLE = 'write samples: 50 under sweep, or --samples 50; or try each value: [a, b]';
const HOW_TO_CHOOSE = 'such as ,points=5; or draw samples from it: --samples 50, or samples: 50 under sweep';

type Values =
  | { readonly listed: readonly AxisValue[] }
  | { readonly valueAt: ValueAt }
  | { readonly problem: string; readonly hint?: string | undefined };

function valuesOf(source: AxisSource, place: ErrorPlace, isWhole: boolean): Values {
  if ('problem' in source) return source;
  if ('values' in source) return { listed: source.values };
  if ('oneOf' in source) return { valueAt: (at) => source.oneOf[Math.floor(at * source.oneOf.length)]! };
  const range = readRange(source.range, { isWhole });
  return 'values' in range ? { listed: range.values.map((text) => ({ text, place })) } : range;
}

/** Whether the option at a path takes only whole numbers. */
export function isWholeAt(path: string, data: unknown, choices: Choices): boolean {
  const option = optionAt(data, parsePath(path) ?? [], choices);
  return !('missing' in option) && isWhole(option.type);
}

function isWhole(type: OptionType): boolean {
  if (type.type === 'derived') return isWhole(type.of);
  return type.type === 'any-of' ? type.of.some(isWhole) : type.type === 'whole-number';
}
