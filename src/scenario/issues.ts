/*
 * Words the problems found in a scenario, such as an unknown key or a value of the wrong type, and adds a hint and lines to
 * paste. `data` is the whole scenario as plain data, and `place` says whether the value came from the file or from a flag.
 */

import { nearest, type OptionProblem, readValue } from '../engine/index.ts';
import { withoutSecrets } from '../words/address.ts';
import { type ErrorPlace, printable, type ScenarioError } from './error.ts';
import { lineToPaste, type SettingExample, yamlLine } from './examples.ts';
import { keyByOtherName, type Translation, translationOf, type UnknownKey } from './guessed-keys.ts';
import { listItemPath } from './list-item-path.ts';
import { formatPath, isMap, type KeyPath, startsWith, valueAt } from './path.ts';
import { SCENARIO } from './schema.ts';
import {
  examplesFor,
  isWeight,
  LIST_SETTINGS,
  otherWorkloadSuggestions,
  type Suggestion,
  suggestionsFor,
  withRequiredKeys,
} from './suggestions.ts';

/** A problem with its path, before its line and column are looked up. */
export interface Problem {
  readonly path: KeyPath;
  /** Whether the error points at the key instead of the value. */
  readonly atKey?: boolean;
  readonly message: string;
  readonly hint?: string | undefined;
  /** Computes a hint if `hint` is missing. It is lazy, since a file may have thousands of problems, of which few are reported. */
  readonly advise?: (place: ErrorPlace['kind']) => Advice;
  /** Whether it is only a warning, so that the scenario still runs. */
  readonly isWarning?: boolean;
  /**
   * Whether the run will differ from what was written, for example because a value is raised to its minimum. Only such warnings
   * are reported for the individual combinations of a sweep.
   */
  readonly isCorrected?: boolean;
  /** Whether it warns of a setting without effect. A sweep reports that only if the setting has no effect in any combination. */
  readonly isDisabled?: boolean;
}

type Advice = Pick<ScenarioError, 'hint' | 'examples'>;

/** Turns a finding of the option parser into a message. @param above the path of the map that holds the options */
export function problemOf({ path, known, expected, hint }: OptionProblem, data: unknown, above: KeyPath = []): Problem {
  const at = [...above, ...path];
  return known ? unknownKey(at, data, known) : mismatch(at, data, expected, hint);
}

function unknownKey(path: KeyPath, data: unknown, known: readonly string[]): Problem {
  const expected = known.length === 0 ? 'no key here' : `one of ${known.join(', ')}`;
  const message = `unknown key "${printable(String(path.at(-1)))}"; expected ${expected}`;
  return { path, atKey: true, message, advise: (place) => adviceOnKey(path, { data, known, place }) };
}

/** A longer line would be wrapped, and could not be pasted. */
const MAX_EXAMPLE_LENGTH = 98;

function adviceOnKey(
  path: KeyPath,
  {
    data,
    known,
    place,
  }: { readonly data: unknown; readonly known: readonly string[]; readonly place: ErrorPlace['kind'] },
): Advice {
  const key = String(path.at(-1));
  if (path[0] === 'sweep' && nearest(key, known) === undefined) {
    const examples = [
      'sweep: { axes: { cluster.members: [3, 5] } }',
      'sweep: { axes: { design: { cases: { today: {}, larger: { members: 5 } } } } }',
    ];
    return { hint: 'an axis has a list of values, or named cases', examples };
  }
  if (formatPath(path.slice(0, -1)) === 'network.zones' && nearest(key, known) === undefined) {
    const value = { rtt: '10ms', of: { m1: 'a', m2: 'b', m3: 'c', client1: 'a' } };
    const examples = [lineToPaste({ path: ['network', 'zones'], value }, place)];
    return { hint: 'give the RTT between zones, and the zone of each host', examples };
  }
  const unknown = { path, data, known };
  const translation = translationOf(unknown) ?? (place === 'flag' ? settingInListItem(unknown) : undefined);
  if (translation !== undefined) return withLines(translation, { unknown, place });
  const suggestions = suggestionsFor(unknown);
  if (suggestions.length === 0) return { hint: isWeight(unknown) ? OTHER_OPERATIONS : NO_SUGGESTION };

  // A key that only has the wrong name is quicker to correct than to paste.
  const value = valueAt(data, path);
  const needsLine = (example: SettingExample): boolean =>
    !isBeside(example.path, path) || (isCollection(value) && !isDeepEqual(example.value, value));
  const complete = (example: SettingExample) => (place === 'file' ? withRequiredKeys(example, data) : example);
  const shown = suggestions.map((each) => ({
    ...each,
    examples: known.includes(each.name) ? each.examples.filter(needsLine) : each.examples.map(complete),
  }));
  const advice = withLines(didYouMean(shown), { unknown, place });
  // Pasting a line with another value than the user's would run another experiment.
  const dropsValue =
    !isCollection(value) &&
    advice.examples!.length > 0 &&
    shown.every(({ examples }) => !examples.some((each) => contains(each.value, value)));
  return dropsValue ? { ...advice, hint: `${advice.hint} Put in your own value.` } : advice;
}

/** For `--set fault.at=1s`: the same key in one of the scenario's faults. Setting the whole list would drop the other keys and items. */
function settingInListItem({ path, data }: UnknownKey): Translation | undefined {
  const written = valueAt(data, path);
  const [only, ...others] = isMap(written) ? Object.entries(written) : [];
  if (only === undefined || others.length > 0) return undefined;
  const [key, value] = only;
  const item = listItemPath([...path, key], data);
  if (item === undefined || item.isListNeeded) return undefined;
  return didYouMean([{ name: formatPath(item.path), examples: [{ path: item.path, value }] }]);
}

/** Nothing says what the key was for, so removing it may change the experiment. */
const NO_SUGGESTION = `remove it if it is only a note; otherwise, ${LIST_SETTINGS}`;

const OTHER_OPERATIONS =
  'give its weight to one of these, or use the workload mixed, which also has lists, watches and leases';

const isCollection = (value: unknown): boolean => typeof value === 'object' && value !== null;
const isDeepEqual = (a: unknown, b: unknown): boolean => yamlLine(a) === yamlLine(b);
const contains = (whole: unknown, part: unknown): boolean =>
  whole === part || (isCollection(whole) && Object.values(whole as object).some((each) => contains(each, part)));
const isBeside = (path: KeyPath, other: KeyPath): boolean =>
  path.length === other.length && startsWith(path, other.slice(0, -1));

function didYouMean(suggestions: readonly Suggestion[]): Translation {
  return {
    hint: `did you mean ${printable(suggestions.map(({ name }) => name).join(' or '))}?`,
    examples: suggestions.flatMap(({ examples }) => examples),
  };
}

/** Turns the examples into lines to paste, and says where they go if that is not where the unknown key is. */
function withLines(
  { hint, examples }: Translation,
  { unknown: { path, data }, place }: { readonly unknown: UnknownKey; readonly place: ErrorPlace['kind'] },
): Advice {
  const isInPlace = place !== 'flag' && examples.every((each) => isBeside(each.path, path));
  const lineOf = (example: SettingExample): string =>
    lineToPaste(isInPlace ? { ...example, path: example.path.slice(-1) } : example, place);
  const fitting = examples.filter((each) => lineOf(each).length <= MAX_EXAMPLE_LENGTH);
  const lines = [...new Set(fitting.map(lineOf))].map((line) => printable(withoutSecrets(line)));
  const where = place === 'flag' ? undefined : whereToPaste(examples, { path, data, isInPlace });
  return { hint: where === undefined ? hint : `${hint}${hint.endsWith('?') ? '' : '.'} ${where}`, examples: lines };
}

/** A key that is pasted a second time is an error, and pasting a section over the first would drop that section's other keys. */
function whereToPaste(
  examples: readonly SettingExample[],
  { path, data, isInPlace }: Pick<UnknownKey, 'path' | 'data'> & { readonly isInPlace: boolean },
): string | undefined {
  const [first, ...others] = examples;
  if (first === undefined || others.some((each) => each.path[0] !== first.path[0])) return undefined;
  const [section] = first.path;
  const exists = valueAt(data, first.path) !== undefined;
  if (formatPath(first.path) === 'workload' && exists) return 'It replaces your workload.';
  if (isInPlace && path.length > 1)
    return exists && others.length === 0 ? `It replaces your ${first.path.at(-1)}.` : undefined;
  if (first.path.some((key) => typeof key === 'number')) return undefined;
  if (isCollection(valueAt(data, [section!]))) return `Merge it into your top-level ${section} section.`;
  return path.length > 1 && first.path.length === 1 ? 'It belongs at the top level.' : undefined;
}

function mismatch(path: KeyPath, data: unknown, expected: string, hint?: string): Problem {
  const advise = (place: ErrorPlace['kind']): Advice => {
    // `--set clients=4` has been taken for `network.clients`, since the scenario's workload has no such option.
    const ofWorkloads = place === 'flag' && path.length === 2 ? otherWorkloadSuggestions(path, data) : [];
    if (ofWorkloads.length > 0)
      return withLines(didYouMean(ofWorkloads), { unknown: { path, data, known: [] }, place });
    const examples = examplesFor(path, data, meantValue(path, data)).map((each) => printable(lineToPaste(each, place)));
    return examples.length > 0 ? { hint: 'for example', examples } : {};
  };
  const value = valueAt(data, path);
  if (value === undefined)
    return { path, message: `missing; expected ${possibleTargets(path, data) ?? expected}`, hint, advise };
  return {
    path,
    message: `expected ${expected}, found ${describe(value)}`,
    hint: drawnTimeHint(path, value) ?? hint,
    advise,
  };
}

/** What a rejected value may stand for: a list if it is one of the list's items, or the operation `lget` if it is `read`. */
function meantValue(path: KeyPath, data: unknown): unknown {
  const value = valueAt(data, path);
  if (isMap(value)) return [value];
  if (path.at(-1) !== 'operations' || typeof value !== 'string') return undefined;
  return keyByOtherName({ path: [value], data: {}, known: ['put', 'lget'] });
}

/** What a fault's `target` may be; undefined for any other path. */
function possibleTargets(path: KeyPath, data: unknown): string | undefined {
  if (path.length !== 3 || path[0] !== 'faults' || path[2] !== 'target') return undefined;
  const { members } = SCENARIO.of.cluster.of;
  const read = readValue(members, valueAt(data, ['cluster', 'members']) ?? members.default);
  const names =
    read.problems.length === 0
      ? (read.value as readonly { readonly name: string }[]).map(({ name }) => name)
      : ["a member's name"];
  return `one of ${['leader', 'follower', ...names].join(', ')}`;
}

/** A hint for a fault time that is written as `1s..5s`, which only a sweep axis accepts. */
function drawnTimeHint(path: KeyPath, value: unknown): string | undefined {
  if (path[0] !== 'faults' || path.at(-1) !== 'at' || typeof value !== 'string') return undefined;
  const [, min, max] = /^([\w.]{1,20}?)\.\.([\w.]{1,20})$/.exec(value) ?? [];
  return max && `to draw it for each replication, write { uniform: { min: ${min}, max: ${max} } }`;
}

function describe(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (value instanceof Uint8Array) return 'binary data';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'object') return Object.keys(value).length === 0 ? 'an empty map' : 'a map';
  if (typeof value !== 'string') return String(value);
  const text = printable(withoutSecrets(value));
  return `"${text.length > 60 ? `${text.slice(0, 57)}...` : text}"`;
}

/** The hint of problems without one of their own. */
const WHERE_TO_LOOK = `docs/guides/recipes.md has examples, and ${LIST_SETTINGS}`;

export function toError(problem: Problem, place: ScenarioError['place']): ScenarioError {
  const { path, message, hint, advise } = problem;
  const advice = hint === undefined ? advise?.(place.kind) : { hint };
  return { place, path: formatPath(path), message, hint: WHERE_TO_LOOK, ...advice };
}
