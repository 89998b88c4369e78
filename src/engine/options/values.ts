/*
 * Checks options as a scenario writes them against their declarations, and converts them to the values that code uses.
 * Example: `{ 'poll-interval': '5s' }`, declared as a duration, becomes `{ pollIntervalUs: 5000000 }`.
 * This file handles the composite types, whose `of` declares their contents; read.ts parses scalars.
 */

import {
  type BalancerChoice,
  type MapType,
  type OptionDeclarations,
  type OptionType,
  type OptionValues,
  UNIT_SUFFIX,
  type WrittenOptions,
} from './declaration.ts';
import { readScalar } from './read.ts';

/** A problem with one option. `path` leads to it from the map of all options. */
export interface OptionProblem {
  readonly path: readonly (string | number)[];
  /** The allowed keys, if the problem is an unknown key. */
  readonly known?: readonly string[];
  readonly expected: string;
  readonly hint?: string | undefined;
}

/** An option that does not match its declaration. Scenarios are checked earlier, so only a caller's code can cause this. */
export class OptionError extends Error {
  override readonly name = 'OptionError';
}

/** Checks options against their declaration. Reports unknown options, missing options and invalid values. */
export function optionProblems(declared: OptionDeclarations, written: WrittenOptions): readonly OptionProblem[] {
  return readMap({ type: 'map', of: declared }, written).problems;
}

/**
 * Converts options as written into the values that the code works with: without units, and with defaults filled in.
 *
 * @throws OptionError if an option is invalid
 */
export function optionValues<const Declared extends OptionDeclarations>(
  declared: Declared,
  written: WrittenOptions,
): OptionValues<Declared> {
  const { value, problems } = readMap({ type: 'map', of: declared }, written);
  const [first] = problems;
  if (first !== undefined) throw new OptionError(`option ${first.path.join('.')}: expected ${first.expected}`);
  return value as OptionValues<Declared>;
}

/** A cache, since every scenario converts hundreds of names. The number of declared options bounds its size. */
const camelCases = new Map<string, string>();

/** `poll-interval` of type duration -> `pollIntervalUs`; `max-request-bytes` of type size stays `maxRequestBytes`. */
export function valueName(name: string, { type }: OptionType): string {
  let camelCase = camelCases.get(name);
  if (camelCase === undefined) {
    camelCase = name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    camelCases.set(name, camelCase);
  }
  const suffix = type in UNIT_SUFFIX ? UNIT_SUFFIX[type as keyof typeof UNIT_SUFFIX] : '';
  return camelCase.endsWith(suffix) ? camelCase : camelCase + suffix;
}

interface OptionReading<Value = unknown> {
  readonly value?: Value;
  readonly problems: readonly OptionProblem[];
}

/**
 * Reads a map. Keys with problems are missing from the value.
 *
 * With `isLayer`, the map will be merged with others, so it gets no defaults and no option is required. With `others`,
 * undeclared keys are allowed, and are kept unparsed under `options`.
 */
function readMap(
  { of: declared, isLayer, others }: MapType,
  written: WrittenOptions,
): OptionReading & { readonly value: Record<string, unknown> } {
  const known = Object.keys(declared);
  const undeclared = Object.entries(written).filter(([name]) => !Object.hasOwn(declared, name));
  const values: Record<string, unknown> = others === undefined ? {} : { options: Object.fromEntries(undeclared) };
  const problems: OptionProblem[] = [];
  for (const [name] of others === undefined ? undeclared : []) {
    problems.push({ path: [name], known, expected: known.length === 0 ? 'no option' : `one of ${known.join(', ')}` });
  }
  const implied = others?.choices.find(({ name }) => name === written[others.by])?.implied;
  for (const [name, option] of Object.entries(declared)) {
    const own = Object.hasOwn(written, name) ? written[name] : implied?.[name];
    const given = own === undefined && !isLayer ? option.default : own;
    if (given === undefined && (isLayer || option.optional !== undefined)) continue;
    const reading = readValue(option, given);
    if (reading.problems.length === 0) values[valueName(name, option)] = reading.value;
    else problems.push(...prefixPaths(name, reading.problems));
  }
  return { value: values, problems };
}

/** Reads one value of any type. */
export function readValue(of: OptionType, given: unknown): OptionReading {
  switch (of.type) {
    case 'balancer':
      return readBalancer(given);
    case 'weights':
      return readWeights(of.words, given);
    case 'map':
      return isMap(given) ? readMap(of, given) : invalid('a map');
    case 'names': {
      if (!isMap(given)) return invalid('a map');
      const readings = Object.entries(given).map(([name, value]) => [name, readValue(of.of, value)] as const);
      return {
        value: Object.fromEntries(readings.map(([name, { value }]) => [name, value])),
        problems: readings.flatMap(([name, { problems }]) => prefixPaths(name, problems)),
      };
    }
    case 'list': {
      if (!Array.isArray(given)) return invalid('a list');
      if (given.length < (of.minLength ?? 0)) return invalid(`a list of at least ${of.minLength}`);
      if (given.length > (of.maxLength ?? Number.POSITIVE_INFINITY))
        return invalid(`a list of at most ${of.maxLength}`);
      const readings = given.map((element) => readValue(of.of, element));
      return {
        value: readings.map(({ value, problems }) => (problems.length === 0 ? value : undefined)),
        problems: readings.flatMap(({ problems }, i) => prefixPaths(i, problems)),
      };
    }
    case 'any-of':
      return readAnyOf(of.of, given);
    case 'anything':
      return given === undefined || given === null ? invalid('a value') : { value: given, problems: [] };
    case 'derived': {
      const { value, problems } = readValue(of.of, given);
      if (problems.length > 0) return { problems };
      const complaints: OptionProblem[] = [];
      const derived = of.derive(value as never, (path, expected, hint) => complaints.push({ path, expected, hint }));
      return { value: derived, problems: complaints };
    }
    default: {
      const reading = readScalar(of, given);
      return reading.ok ? { value: reading.value, problems: [] } : invalid(reading.expected, reading.hint);
    }
  }
}

/** Prefers a type of the same shape (map or list), so that problems inside the value are reported where they are. */
function readAnyOf(types: readonly OptionType[], given: unknown): OptionReading {
  const isCollection = typeof given === 'object' && given !== null;
  const fitting = types.find((type) => collectionOf(type) === (Array.isArray(given) ? 'list' : 'map'));
  if (isCollection && fitting !== undefined) return readValue(fitting, given);
  const readings = types
    .filter((type) => isCollection || collectionOf(type) === undefined)
    .map((type) => readValue(type, given));
  const valid = readings.find(({ problems }) => problems.length === 0);
  if (valid !== undefined) return valid;
  const problems = readings.map((reading) => reading.problems[0]!);
  const expected = [...new Set(problems.map((problem) => problem.expected))].join(', or ');
  return invalid(expected, isCollection ? undefined : problems.find(({ hint }) => hint !== undefined)?.hint);
}

function collectionOf(type: OptionType): 'map' | 'list' | undefined {
  if (type.type === 'derived') return collectionOf(type.of);
  if (type.type === 'names') return 'map';
  return type.type === 'map' || type.type === 'list' ? type.type : undefined;
}

function readBalancer(given: unknown): OptionReading<BalancerChoice> {
  const { name, ...options } = isMap(given) ? given : { name: given };
  const reading = readScalar({ type: 'name' }, name);
  if (reading.ok) return { value: { name: String(name), options }, problems: [] };
  return invalid('the name of a balancer, or a map of its name and options', reading.hint);
}

function readWeights(words: readonly string[], given: unknown): OptionReading<Readonly<Record<string, number>>> {
  if (!isMap(given)) {
    const reading = readScalar({ type: 'one-of', words }, given);
    if (reading.ok) return { value: { [String(reading.value)]: 1 }, problems: [] };
    return invalid(`${reading.expected}, or a map of their weights`, reading.hint);
  }
  const weight = { type: 'number', min: 0, max: 1e9, optional: '0', help: '' } as const;
  const problems = optionProblems(Object.fromEntries(words.map((word) => [word, weight])), given);
  const hasWeight = Object.values(given).some((value) => typeof value === 'number' && value > 0);
  if (problems.length === 0 && !hasWeight) return invalid('at least one weight above 0');
  return { value: given as Readonly<Record<string, number>>, problems };
}

function prefixPaths(key: string | number, problems: readonly OptionProblem[]): readonly OptionProblem[] {
  return problems.map((problem) => ({ ...problem, path: [key, ...problem.path] }));
}

function invalid(expected: string, hint?: string) {
  return { problems: [{ path: [], expected, hint }] };
}

export function isMap(value: unknown): value is WrittenOptions {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
