/*
 * Declares the keys of a scenario's `sweep` section.
 *
 * `declareKey(type)(help, details)` declares one key. `derived(type, check)` checks a value after parsing. `optional` says in
 * words what applies if a key is omitted. The type `names` is a map whose keys the user chooses.
 */

import { declareKey, derived, map, number, wholeNumber } from '../declare.ts';

export const MAX_AXES = 12;
export const MAX_AXIS_VALUES = 1000;
const MAX_SAMPLES = 10_000;

const quantity = declareKey({ type: 'any-of', of: [{ type: 'number' }, { type: 'text' }] });
const values = declareKey({ type: 'list', of: { type: 'anything' }, minLength: 1, maxLength: MAX_AXIS_VALUES });

/** An axis that is written as a map: a range, values to sample from, or named cases. */
export const AXIS_AS_MAP = derived(
  map('', {
    from: quantity('the smallest value, such as 0ms', { optional: 'none' }),
    to: quantity('the largest value', { optional: 'none' }),
    step: quantity('increment between values', { optional: 'none' }),
    factor: number('ratio between consecutive values', { above: 1, optional: 'none' }),
    points: wholeNumber('number of values, both ends included', {
      min: 2,
      max: MAX_AXIS_VALUES,
      optional: 'none',
    }),
    scale: declareKey({ type: 'one-of', words: ['linear', 'log'] })('how points are spaced', { optional: 'linear' }),
    'one-of': values('values to sample from', { optional: 'none' }),
    cases: declareKey({ type: 'names', of: { type: 'anything' } })(
      'named cases, each with any number of settings, such as { today: {}, larger: { members: 5, disk: nvme } }',
      { optional: 'none' },
    ),
  }),
  (axis, complain) => {
    const { cases, oneOf, from, to, ...others } = axis;
    const isMixed = [from, to, ...Object.values(others)].some((each) => each !== undefined);
    if (cases !== undefined) {
      if (isMixed || oneOf !== undefined) complain([], 'cases without any other key');
      return axis;
    }
    if (oneOf === undefined && (from === undefined || to === undefined)) {
      complain([], 'from and to, one-of, or cases', 'such as { from: 0ms, to: 60ms, step: 15ms }');
    }
    if (oneOf !== undefined && isMixed) complain([], 'one-of without any other key');
    return axis;
  },
);

/** A range as text, or a single value, which people write when they forget the brackets. */
const TEXT = derived(
  { type: 'any-of', of: [{ type: 'text' }, { type: 'number' }, { type: 'flag' }] },
  (written, complain) => {
    if (typeof written !== 'string') complain([], 'a list of values or a range', `did you mean [${written}]?`);
    return written;
  },
);

const AXES = derived(
  { type: 'names', of: { type: 'any-of', of: [values(''), AXIS_AS_MAP, TEXT] } },
  (axes, complain) => {
    if (Object.keys(axes).length > MAX_AXES) complain([], `at most ${MAX_AXES} axes`);
    return axes;
  },
);

export const SWEEP = {
  axes: declareKey(AXES)(
    'values by path, such as network.members.egress.delay: [0ms, 15ms], a range: 0ms..60ms,step=15ms, or named cases',
    { optional: 'none' },
  ),
  samples: wholeNumber('number of samples that are drawn from all ranges without a step', {
    min: 1,
    max: MAX_SAMPLES,
    optional: 'none',
  }),
  where: declareKey({ type: 'any-of', of: [{ type: 'text' }, { type: 'list', of: { type: 'text' }, maxLength: 100 }] })(
    'a condition that cells must meet, such as network.members.egress.delay <= client.request-timeout',
    { optional: 'none' },
  ),
  replications: wholeNumber('runs per cell, each with its own random numbers', {
    min: 1,
    max: 100_000,
    default: 1,
  }),
} as const;
