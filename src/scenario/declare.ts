/*
 * Helpers that declare the keys of a scenario file. A declaration is plain data, from which the parser, the JSON Schema and the
 * docs are derived.
 *
 * Example: `duration('time between pings', { default: '0s' })` is
 * `{ type: 'duration', help: 'time between pings', default: '0s' }`.
 */

import type {
  Complain,
  MapType,
  OptionDeclaration,
  OptionDeclarations,
  OptionType,
  OptionValue,
} from '../engine/index.ts';

/** A key's default and bounds. `optional` says in words what applies if the key is omitted; `above` is an exclusive minimum. */
type Details = Partial<Pick<OptionDeclaration, 'default' | 'optional'>> & {
  readonly min?: number | string;
  readonly max?: number | string;
  readonly above?: number | string;
};

/**
 * With `isLayer`, the map overrides other settings, so omitted keys get no defaults. With `others`, one key selects further
 * keys, as a workload's `kind` selects its options.
 */
type MapDetails = Partial<Pick<OptionDeclaration & MapType, 'default' | 'optional' | 'isLayer' | 'others'>>;

/**
 * Returns a function that declares keys of this type: `declareKey(type)(help, details)`.
 *
 * A key with neither `default` nor `optional` has to be given.
 */
export function declareKey<const Type extends OptionType>(type: Type) {
  return <const More extends Details = Record<never, never>>(help: string, more?: More) =>
    ({ ...type, help, ...more }) as Type & { readonly help: string } & NoInfer<More>;
}

export const duration = declareKey({ type: 'duration' });
export const positiveDuration = declareKey({ type: 'duration', above: '0s' });
export const cpuTime = declareKey({ type: 'cpu-time' });
export const size = declareKey({ type: 'size', min: '1B' });
export const bitRate = declareKey({ type: 'bit-rate' });
export const ratio = declareKey({ type: 'ratio' });
export const number = declareKey({ type: 'number' });
export const wholeNumber = declareKey({ type: 'whole-number' });
export const flag = declareKey({ type: 'flag' });
export const name = declareKey({ type: 'name' });

/** Declares a key whose value is a map with the keys `of`. */
export function map<const Of extends OptionDeclarations, const More extends MapDetails = Record<never, never>>(
  help: string,
  of: Of,
  more?: More,
) {
  return { type: 'map', help, of, ...more } as {
    readonly type: 'map';
    readonly help: string;
    readonly of: Of;
  } & NoInfer<More>;
}

/** A type that is parsed as `of` and then converted by `derive`, which may also report problems. */
export function derived<const Of extends OptionType, Value>(
  of: Of,
  derive: (value: OptionValue<Of>, complain: Complain) => Value,
): { readonly type: 'derived'; readonly of: OptionType; readonly derive: (value: never, complain: Complain) => Value } {
  return { type: 'derived', of, derive };
}
