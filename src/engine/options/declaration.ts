/**
 * How balancers, faults, workloads, invariants and the sections of a scenario declare their options: once, in their own
 * file.
 *
 * A declaration is plain data, with all quantities as people write them in scenarios (`5s`, `64KiB`). So a plug-in can
 * declare its options without importing anything, and a declaration can be sent to another thread.
 */
export type OptionDeclarations = Readonly<Record<string, OptionDeclaration>>;

export type OptionDeclaration = OptionType & {
  /** What the option means: a short phrase without unit, range and default, which are added when it is displayed. */
  readonly help: string;
  /** The value if the scenario gives none, written as in a scenario. */
  readonly default?: string | number | boolean | WrittenOptions | readonly [];
  /** What happens without a value, in words. The resolved value is then undefined. */
  readonly optional?: string;
  /** Name of another option in the same declaration. A value above that option's is pointless and is reported to the user. */
  readonly atMost?: string;
  /** How the prose description of a scenario names each allowed value: `{ put: 'writes' }`. */
  readonly inWords?: Readonly<Record<string, string>>;
};
// An option with neither `default` nor `optional` is required.

export type OptionType =
  /** `15ms`, `2s`; resolved to µs. */
  | ({ readonly type: 'duration' } & OptionBounds<string>)
  /** CPU time of one small step, such as `0.5ns` or `90us`; resolved to µs. */
  | { readonly type: 'cpu-time' }
  /** `256B`, `64KiB`; resolved to bytes. */
  | ({ readonly type: 'size' } & OptionBounds<string>)
  /** `50/s`, always above 0; resolved to events per second. */
  | { readonly type: 'rate' }
  /** `200MB/s` or `unlimited`; resolved to bytes per second, 0 if unlimited. */
  | { readonly type: 'byte-rate' }
  /** `100Mbit` or `unlimited`; resolved to bits per second, 0 if unlimited. */
  | { readonly type: 'bit-rate' }
  /** `0.05` or `5%`; resolved to 0..1. */
  | { readonly type: 'ratio' }
  | ({ readonly type: 'number' } & OptionBounds<number>)
  | ({ readonly type: 'whole-number' } & OptionBounds<number>)
  | { readonly type: 'flag' }
  | { readonly type: 'one-of'; readonly words: readonly string[] }
  /** One of the words, or a map of words and weights; resolved to the map. */
  | { readonly type: 'weights'; readonly words: readonly string[] }
  /** Letters, digits, `-`, `_` and `.`. */
  | {
      readonly type: 'name';
      /** Names to suggest; plug-ins may add others. */
      readonly known?: readonly string[];
    }
  /** A whole number or a name; resolved to text. */
  | { readonly type: 'seed' }
  | { readonly type: 'text' }
  | {
      readonly type: 'member';
      /** `leader`, `follower`, `follower-2`, ... are allowed as well. */
      readonly roles?: true;
      /** The name of a zone is allowed as well. */
      readonly zones?: true;
      /** It must not be the member that the fault is injected into. */
      readonly otherThanTarget?: true;
    }
  | { readonly type: 'file'; readonly holds: FileContent }
  /** The name of a balancer, or a map of its name and options. */
  | { readonly type: 'balancer' }
  /** If the elements are maps with a `name`, the names must be unique. */
  | { readonly type: 'list'; readonly of: OptionType; readonly minLength?: number; readonly maxLength?: number }
  | MapType
  /** A map whose keys are any names. */
  | { readonly type: 'names'; readonly of: OptionType }
  /** The first type that accepts the value. */
  | { readonly type: 'any-of'; readonly of: readonly OptionType[] }
  | { readonly type: 'anything' }
  | DerivedType;

export interface MapType {
  readonly type: 'map';
  readonly of: OptionDeclarations;
  /** Keeps only the options that were written. Whoever merges several such maps fills in the defaults. */
  readonly isLayer?: true;
  /**
   * Allows undeclared keys. The value of the key `by` names one of the `choices`, and the undeclared keys are the options of
   * that choice. They are kept as written, under `options`.
   */
  readonly others?: { readonly by: string; readonly choices: readonly NamedOptions[] };
}

/**
 * A template for the prose description of a scenario, such as `{target} [moves] {delay} away`.
 *
 * - `{delay}` is replaced by the value of that option.
 * - `[moves]` marks the words that users click to choose something else. Without brackets, all words are clickable.
 * - In `{pods} new (pod|pods)`, the singular is used after a 1, and the plural after any other number.
 *
 * From a list of templates, the first whose options are all set is used, or else the last.
 */
export type Phrase = string | readonly string[];

/** A balancer, fault or workload with its options. */
export interface NamedOptions {
  readonly name: string;
  /** Without one, sentences use the name. */
  readonly phrase?: Phrase;
  readonly options?: OptionDeclarations;
  /** Values for required keys of the map that selects this choice. With this choice, those keys may be left out. */
  readonly implied?: WrittenOptions;
}

/** A value computed from one that has been read. Not for plug-ins: a function cannot be sent to another thread. */
export interface DerivedType {
  readonly type: 'derived';
  readonly of: OptionType;
  derive(value: never, complain: Complain): unknown;
}

/** Reports a problem with a value. @param path location of the problem inside the value */
export type Complain = (path: readonly (string | number)[], expected: string, hint?: string) => void;

/** What a file has to contain. A classifier may also be named without its file. */
export type FileContent = 'recording' | 'classifier';

/** Bounds are inclusive, except `above`. */
export interface OptionBounds<Written> {
  readonly min?: Written;
  readonly max?: Written;
  readonly above?: Written;
}

/** A balancer's name and its options as written in a scenario. */
export interface BalancerChoice {
  readonly name: string;
  readonly options: WrittenOptions;
}

/** What a scenario says about a balancer, fault or workload that it has chosen, apart from the name. */
export interface ChoiceConfig {
  /** The choice's own options. */
  readonly options: WrittenOptions;
  /** Set if the choice is a plug-in that has the name of a built-in. To find a built-in, use scenario/built-ins.ts. */
  readonly hidesBuiltIn?: boolean;
}

/** Options as a scenario writes them, before they are parsed: `{ 'poll-interval': '5s' }`. */
export type WrittenOptions = Readonly<Record<string, unknown>>;

/**
 * The values that declared options resolve to, in camel case and with the unit last: `poll-interval` becomes `pollIntervalUs`.
 */
export type OptionValues<Declared extends OptionDeclarations> = string extends keyof Declared
  ? Readonly<Record<string, unknown>>
  : {
      readonly [Name in keyof Declared & string as `${CamelCase<Name>}${UnitOf<Declared[Name], Name>}`]: ValueOf<
        Declared[Name]
      >;
    };

type CamelCase<Name extends string> = Name extends `${infer Head}-${infer Tail}`
  ? `${Head}${Capitalize<CamelCase<Tail>>}`
  : Name;

/** The unit suffix for an option's name; empty if its type has no unit, or the name already ends with it. */
type UnitOf<Of, Name extends string> = Of extends { type: infer Type extends keyof typeof UNIT_SUFFIX }
  ? CamelCase<Name> extends `${string}${(typeof UNIT_SUFFIX)[Type]}`
    ? ''
    : (typeof UNIT_SUFFIX)[Type]
  : '';

export const UNIT_SUFFIX = {
  duration: 'Us',
  'cpu-time': 'Us',
  size: 'Bytes',
  rate: 'PerSec',
  'byte-rate': 'BytesPerSec',
  'bit-rate': 'BitsPerSec',
} as const;

type ValueOf<Of> = Of extends { optional: string } ? OptionValue<Of> | undefined : OptionValue<Of>;

interface ValuesByType {
  duration: number;
  'cpu-time': number;
  size: number;
  rate: number;
  'byte-rate': number;
  'bit-rate': number;
  ratio: number;
  number: number;
  'whole-number': number;
  flag: boolean;
  balancer: BalancerChoice;
  anything: unknown;
}

/** The TypeScript type that an option type resolves to; `unknown` if it could be any option type. */
export type OptionValue<Of> = [OptionType] extends [Of] ? unknown : KnownValue<Of>;

type KnownValue<Of> = Of extends { type: infer Type extends keyof ValuesByType }
  ? ValuesByType[Type]
  : Of extends { type: 'one-of'; words: readonly (infer Word)[] }
    ? Word
    : Of extends { type: 'weights'; words: readonly (infer Word extends string)[] }
      ? Readonly<Partial<Record<Word, number>>>
      : Of extends { type: 'derived'; derive: (...parameters: never[]) => infer Derived }
        ? Derived
        : Of extends { type: 'any-of'; of: readonly (infer Each)[] }
          ? OptionValue<Each>
          : Of extends { type: 'list'; of: infer Element }
            ? readonly OptionValue<Element>[]
            : Of extends { type: 'names'; of: infer Each }
              ? Readonly<Record<string, OptionValue<Each>>>
              : Of extends { type: 'map'; of: infer Inner extends OptionDeclarations }
                ? MapValue<Of, OptionValues<Inner>>
                : string;

type MapValue<Of, Values> = Of extends { isLayer: true }
  ? Partial<Values>
  : Of extends { others: object }
    ? Values & { readonly options: WrittenOptions }
    : Values;
