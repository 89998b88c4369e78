import type {
  Complain,
  MapType,
  OptionDeclaration,
  OptionDeclarations,
  OptionType,
  OptionValue,
} from '../engine/index.js';

/** What else a key says besides its type and meaning. */
type Details = Partial<Pick<OptionDeclaration, 'default' | 'optional'>> & {
  readonly min?: number | string;
  readonly max?: number | string;
  readonly above?: number | string;
};

type MapDetails = Partial<Pick<OptionDeclaration & MapType, 'default' | 'optional' | 'isLayer' | 'others'>>;

/**
 * A short way to declare keys of one type: `duration('time between two pings', { default: '0s' })`.
 *
 * A key with neither `default` nor `optional` has to be given.
 */
export function keyOf<const Type extends OptionType>(type: Type) {
  return <const More extends Details = Record<never, never>>(help: string, more?: More) =>
    ({ ...type, help, ...more }) as Type & { readonly help: string } & NoInfer<More>;
}

export const duration = keyOf({ type: 'duration' });
export const positiveDuration = keyOf({ type: 'duration', above: '0s' });
export const cpuTime = keyOf({ type: 'cpu-time' });
export const size = keyOf({ type: 'size', min: '1B' });
export const bitRate = keyOf({ type: 'bit-rate' });
export const ratio = keyOf({ type: 'ratio' });
export const number = keyOf({ type: 'number' });
export const wholeNumber = keyOf({ type: 'whole-number' });
export const flag = keyOf({ type: 'flag' });
export const name = keyOf({ type: 'name' });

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
