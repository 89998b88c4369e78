/*
 * Parses and evaluates the conditions of `--where` and `sweep.where`, such as `members == 3 or 2 * delay < 30ms`.
 *
 * A condition selects which cells of a sweep run. An operand is a setting's path or a literal, optionally times a number. A
 * literal is parsed with the type of the setting on the other side. An axis of *named cases*, whose values stand for
 * several settings each, is compared by name: `design != today`.
 */

import { nearest, type OptionType, readValue } from '../../engine/index.ts';
import { eitherOf } from '../../words/list.ts';
import type { Choices } from '../choices.ts';
import { readYamlValue } from '../document.ts';
import { type FoundOption, optionAt } from '../option-at.ts';
import { parsePath, valueAt } from '../path.ts';
import { SCENARIO } from '../schema.ts';
import { respelled } from '../spelling.ts';
import { caseCalled, caseNames, pathOfCases, unknownCase, unquoted } from './cases.ts';

/** A condition that cells have to meet, such as `2 * network.members.egress.delay <= client.request-timeout`. */
export interface Condition {
  readonly text: string;
  /** Paths of the options that it compares. */
  readonly paths: readonly string[];
  /**
   * @param data the cell's scenario as written
   * @param cases the cell's named case, for each axis that has cases
   * @throws BadCondition if the scenario has no such options
   */
  holds(data: unknown, cases: Readonly<Record<string, string>>): boolean;
}

export class BadCondition extends Error {
  override readonly name = 'BadCondition';
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

const OPERATORS: Readonly<Record<string, (order: number) => boolean>> = {
  '<=': (order) => order <= 0,
  '>=': (order) => order >= 0,
  '!=': (order) => order !== 0,
  '==': (order) => order === 0,
  '<': (order) => order < 0,
  '>': (order) => order > 0,
  '=': (order) => order === 0,
};
const COMPARISON = /^(.+?)\s*(<=|>=|!=|==|<|>|=)\s*([^<>=!].*)$/s;

interface KnownPaths {
  /** The known balancers, faults and workloads, including those of plug-ins. */
  readonly choices: Choices;
  /** The scenario as written. */
  readonly data: unknown;
  /** Paths of the sweep's axes. */
  readonly axes: readonly string[];
}

/** Reads comparisons that are combined by `and` and `or`, where `and` binds more tightly. @throws BadCondition */
export function readCondition(text: string, known: KnownPaths): Condition {
  // What is quoted, such as the name of a case, is never split.
  const quotes = /(?<=[=\s])(["']).*?\1/g;
  const split = (part: string, word: string, sign: string): readonly string[] => {
    const separators = new RegExp(`${quotes.source}|\\s+${word}\\s+|\\s*${sign}\\s*`, 'gi');
    return part.replace(separators, (match, quote) => (quote ? match : '\0')).split('\0');
  };
  const alternatives = split(text, 'or', '\\|\\|').map((part) =>
    split(part, 'and', '&&').map((comparison) => readComparison(comparison.trim(), known)),
  );
  return {
    text,
    paths: alternatives.flat().flatMap(({ paths }) => paths),
    holds: (data, cases) => alternatives.some((all) => all.every(({ holds }) => holds(data, cases))),
  };
}

function readComparison(text: string, { choices, axes, data: scenario }: KnownPaths): Condition {
  const [, left = '', operator = '', right = ''] = COMPARISON.exec(text) ?? [];
  if (operator === '') {
    const hint = 'such as network.members.egress.delay <= client.request-timeout; combine several with "and" and "or"';
    throw new BadCondition(`expected a comparison with <, <=, ==, !=, >= or >, found "${text}"`, hint);
  }
  const names = caseNames(scenario, left);
  if (names !== undefined)
    return {
      text,
      paths: [],
      holds: caseTest(
        { axis: left, operator, name: caseCalled(unquoted(right), valueAt(scenario, pathOfCases(left))) },
        names,
      ),
    };

  // After `==` or `!=`, a word is a value, even if an axis ends in it: `faults[0].target == leader`.
  const isOrdered = /[<>]/.test(operator);
  const sides = [readOperand(left, axes), readOperand(right, isOrdered ? axes : [])] as const;
  const paths = sides.flatMap(({ path }) => path ?? []);
  if (paths.length === 0) {
    const meant = axesEndingIn(left.trim(), axes);
    const hint =
      meant.length > 0 ? `did you mean ${eitherOf(meant)}?` : 'write paths in full, as in network.members.egress.delay';
    throw new BadCondition(`expected the path of an option, found "${left.trim()}"`, hint);
  }
  return {
    text,
    paths,
    holds(data) {
      const found = sides.map(({ path }) => (path === undefined ? undefined : optionFor(path, data, choices)));
      const type = (found[0] ?? found[1])!.type;
      const [a, b] = sides.map(({ text: written, factor }, i) => {
        const option = found[i];
        const value =
          option === undefined
            ? literalValue(String(respelled(written, type, { choices, data })), type)
            : optionValue(written, { ...option, written: respelled(option.written, option.type, { choices, data }) });
        return typeof value.value === 'number' ? { ...value, value: value.value * factor } : value;
      }) as [Comparable, Comparable];
      if (a.kind !== b.kind) throw new BadCondition(`expected two values of one kind, found ${a.kind} and ${b.kind}`);
      if (isOrdered && typeof a.value === 'string') {
        throw new BadCondition(`expected == or != between words, found ${operator}`);
      }
      return OPERATORS[operator]!(a.value === b.value ? 0 : a.value < b.value ? -1 : 1);
    },
  };
}

/** The test for a comparison such as `design != today`. @param names all cases of the axis */
function caseTest(
  { axis, operator, name }: Readonly<Record<'axis' | 'operator' | 'name', string>>,
  names: readonly string[],
): Condition['holds'] {
  if (/[<>]/.test(operator)) {
    throw new BadCondition(`expected == or != before a case, found ${operator}`, `such as ${axis} != "${names[0]}"`);
  }
  if (!names.includes(name)) {
    const { problem, hint } = unknownCase(name, names);
    throw new BadCondition(problem, hint);
  }
  return (data, cases) => {
    const ownCase = caseCalled(unquoted(cases[axis] ?? ''), valueAt(data, pathOfCases(axis)));
    return OPERATORS[operator]!(ownCase === name ? 0 : 1);
  };
}

interface Operand {
  readonly text: string;
  /** Undefined for a literal. */
  readonly path: string | undefined;
  readonly factor: number;
}

const axesEndingIn = (name: string, axes: readonly string[]) => axes.filter((path) => path.endsWith(`.${name}`));

/** `15ms`, `client.balancer` or `10 * delay`. As in `--baseline`, the end of a path names an axis, if it fits only one. */
function readOperand(text: string, axes: readonly string[]): Operand {
  const [, leadingFactor, term, trailingFactor] =
    /^(?:(\d+(?:\.\d+)?)\s*\*\s*)?(.*?)(?:\s*\*\s*(\d+(?:\.\d+)?))?$/s.exec(text.trim())!;
  const [section] = parsePath(term!) ?? [];
  const isPath = section !== undefined && Object.hasOwn(SCENARIO.of, section);
  const [axis, secondAxis] = axesEndingIn(term!, axes);
  let path = secondAxis === undefined ? axis : undefined;
  if (isPath) path = term;
  return {
    text: path ?? term!,
    path,
    factor: Number(leadingFactor ?? 1) * Number(trailingFactor ?? 1),
  };
}

function optionFor(path: string, data: unknown, choices: Choices): FoundOption {
  const found = optionAt(data, parsePath(path)!, choices);
  if (!('missing' in found)) return found;
  const { missing, known } = found;
  const parentPath = missing.replace(/\.?[^.]*$/, '');
  const suggestion = nearest(missing.slice(parentPath.length).replace('.', ''), known);
  const others = known.length === 0 ? `${parentPath} has no options` : `${parentPath} has ${known.join(', ')}`;
  const hint = suggestion === undefined ? others : `did you mean ${parentPath}.${suggestion}?`;
  throw new BadCondition(`expected the path of an option, found ${missing}`, hint);
}

interface Comparable {
  readonly value: number | string;
  /** Such as `a duration`. Only values of the same kind can be compared. */
  readonly kind: string;
}

function optionValue(path: string, { type, written, optional }: FoundOption): Comparable {
  if (written !== undefined) return read(type, written);
  // Some options explain their default instead of declaring it, and the explanation is often a value: `0ms`.
  const otherwise = optional === undefined ? undefined : tryRead(type, optional);
  if (otherwise !== undefined && 'kind' in otherwise) return otherwise;
  const hint = `write it into the scenario${optional === undefined ? '' : `; without it: ${optional}`}`;
  throw new BadCondition(`expected a value to compare, but ${path} has none`, hint);
}

function literalValue(text: string, type: OptionType): Comparable {
  const yaml = readYamlValue(text, []);
  return read(type, 'value' in yaml ? yaml.value : text);
}

function read(type: OptionType, written: unknown): Comparable {
  const reading = tryRead(type, written);
  if ('kind' in reading) return reading;
  throw new BadCondition(`expected ${reading.expected}, found ${JSON.stringify(written)}`, reading.hint);
}

const KINDS: Readonly<Record<string, string>> = {
  duration: 'a duration',
  'cpu-time': 'a duration',
  size: 'a size',
  rate: 'a rate',
  'byte-rate': 'a byte rate',
  'bit-rate': 'a bit rate',
  ratio: 'a number',
  number: 'a number',
  'whole-number': 'a number',
};

function tryRead(
  type: OptionType,
  written: unknown,
): Comparable | { readonly expected: string; readonly hint?: string | undefined } {
  if (type.type === 'derived') return tryRead(type.of, written);
  // Balancers and faults with options are compared by name.
  if (isNamed(written)) return { value: written.name, kind: 'a word' };
  if (typeof written === 'object') return { value: JSON.stringify(written), kind: 'a word' };
  if (type.type === 'any-of') {
    const readings = type.of.map((each) => tryRead(each, written));
    return readings.find((reading) => 'kind' in reading) ?? readings[0]!;
  }
  const { value, problems } = readValue(type, written);
  if (problems.length > 0) return problems[0]!;
  // Versions are declared in ascending order, so their indexes can be compared.
  if (type.type === 'one-of' && type.words.every((word) => /^\d[\d.]*$/.test(word))) {
    return { value: type.words.indexOf(String(value)), kind: 'a version' };
  }
  return typeof value === 'number'
    ? { value, kind: KINDS[type.type] ?? 'a number' }
    : { value: String(value), kind: 'a word' };
}

function isNamed(written: unknown): written is { readonly name: string } {
  return typeof (written as { name?: unknown } | null)?.name === 'string';
}
