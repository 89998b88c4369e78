/*
 * Gives each axis of a sweep its values. They are *listed*, by the user or by a range with a step, or *sampled* at random.
 * `data` is the scenario as plain data, and a *place* is the line or flag at which an error is reported.
 */

import { type OptionType, Streams } from '../../engine/index.ts';
import type { Choices } from '../choices.ts';
import type { SweepAxis } from '../config.ts';
import type { ErrorPlace, ScenarioError } from '../error.ts';
import { optionAt } from '../option-at.ts';
import { parsePath } from '../path.ts';
import { respelled } from '../spelling.ts';
import type { AxisSource, AxisValue, WrittenAxis } from './axes.ts';
import { casesAt } from './cases.ts';
import { latinHypercube } from './latin-hypercube.ts';
import { isLogarithmic, readRange } from './range.ts';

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

type Values =
  | { readonly listed: readonly AxisValue[] }
  | { readonly valueAt: ValueAt }
  | { readonly problem: string; readonly hint?: string | undefined };

/** An axis with a list of values, a function to sample, or the reason why it has neither. */
interface ExpandedAxis extends Pick<Axis, 'path' | 'place' | 'isLogarithmic'> {
  readonly values: Values;
}

/** For each sample, the fraction 0..1 of the way along each sampled axis. */
type Points = readonly (readonly number[])[];

const HOW_TO_SAMPLE = 'write samples: 50 under sweep, or --samples 50; or try each value: [a, b]';
const HOW_TO_CHOOSE = 'such as ,points=5; or draw samples from it: --samples 50, or samples: 50 under sweep';

/** Expands ranges into their values, and draws Latin hypercube samples for `one-of` and for ranges without a step. */
export function withValues(
  written: readonly WrittenAxis[],
  data: unknown,
  choices: Choices,
  sampling: Sampling,
): { readonly axes: readonly Axis[]; readonly errors: readonly ScenarioError[] } {
  const expanded = written.map((axis) => expandAxis(axis, data, choices));
  const sampledPaths = expanded.filter(({ values }) => 'valueAt' in values).map(({ path }) => path);

  const errors = written.flatMap((axis, i) => axisError(axis, expanded[i]!.values, sampling) ?? []);
  if (sampling.samples !== undefined && sampledPaths.length === 0) errors.push(nothingToSample(sampling.samplesPlace));

  // After an error there are no points, so sampled axes are left out.
  const points = errors.length > 0 ? [] : drawPoints(sampledPaths.length, sampling);

  const axes: Axis[] = [];
  for (const { values, ...axis } of expanded) {
    if ('listed' in values) {
      axes.push({ ...axis, ...listedValues(axis.path, values.listed, { data, choices }), isSampled: false });
    } else if ('valueAt' in values && points.length > 0) {
      const dimension = sampledPaths.indexOf(axis.path);
      const texts = points.map((point) => values.valueAt(point[dimension]!, points.length));
      const sampled = texts.map((text) => ({ text, place: axis.place }));
      axes.push({ ...axis, ...casesAt(data, axis.path, texts), values: sampled, isSampled: true });
    }
  }
  return { axes, errors };
}

function expandAxis({ path, place, source, sourcePlace }: WrittenAxis, data: unknown, choices: Choices): ExpandedAxis {
  const values = valuesOf(source, sourcePlace, isWholeAt(path, data, choices));
  return { path, place, values, isLogarithmic: 'range' in source && isLogarithmic(source.range) };
}

/** The error of an axis whose values are unreadable, or have to be sampled in a sweep without samples. */
function axisError(axis: WrittenAxis, values: Values, { samples }: Sampling): ScenarioError | undefined {
  const error = (message: string, hint: string) => ({ place: axis.sourcePlace, path: axis.path, message, hint });
  if ('problem' in values) return error(values.problem, values.hint ?? 'as in 0ms..60ms,step=15ms');
  if ('listed' in values || samples !== undefined) return undefined;
  if ('oneOf' in axis.source) return error('expected a number of samples with one-of', HOW_TO_SAMPLE);
  return error('expected a step or a number of points after the range', HOW_TO_CHOOSE);
}

function nothingToSample(place: ErrorPlace): ScenarioError {
  return {
    place,
    path: place.kind === 'flag' ? '' : 'sweep.samples',
    message: 'expected an axis to sample, found none',
    hint: 'write a range without a step, such as network.members.egress.delay: 0ms..60ms',
  };
}

/** Draws one point per sample, with one dimension per sampled axis. */
function drawPoints(dimensions: number, { samples = 0, seed }: Sampling): Points {
  if (samples === 0 || dimensions === 0) return [];
  return latinHypercube({ points: samples, dimensions }, new Streams(seed).stream('sweep/samples'));
}

/** The values of a listed axis in their standard spelling, by which baselines and labels recognise built-in names. */
function listedValues(
  path: string,
  listed: readonly AxisValue[],
  { data, choices }: { readonly data: unknown; readonly choices: Choices },
): Pick<Axis, 'cases' | 'values'> {
  const texts = listed.map(({ text }) => text);
  const named = casesAt(data, path, texts);
  const option = optionAt(data, parsePath(path) ?? [], choices);
  if (named.cases || 'missing' in option) return { ...named, values: listed };
  const values = listed.map((value) => {
    const text = respelled(value.text, option.type, { choices, data });
    return typeof text === 'string' ? { ...value, text } : value;
  });
  return { ...named, values };
}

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
