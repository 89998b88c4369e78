/*
 * Collects the axes of a sweep as the user wrote them, in `sweep.axes` or with `--vary`. read-sweep.ts calls `writtenAxes`, and
 * values.ts then expands the ranges to values.
 *
 * An axis's *source* is the form in which its values are given:
 *
 *     [0ms, 15ms]                          a list
 *     0ms..60ms,step=15ms                  a range, as text
 *     { from: 0ms, to: 60ms, points: 5 }   a range, as a map
 *     { one-of: [3.5, 3.6] }               values from which each sample draws one
 *     { cases: { near: {}, far: {...} } }  named cases (cases.ts)
 *
 * Values stay text, as written, since tables and files show them that way. Each has a *place* for errors: its line, or its flag.
 */

import { readValue as readOption } from '../../engine/index.ts';
import type { SweepAxis } from '../config.ts';
import { readYamlValue, type ScenarioDocument } from '../document.ts';
import type { ErrorPlace } from '../error.ts';
import { type Problem, problemOf, toError } from '../issues.ts';
import { formatPath, type KeyPath, parsePath, startsWith, valueAt } from '../path.ts';
import { type AppliedSetting, placeOf } from '../settings.ts';
import { caseNames, pathOfCases, settingsOfCase, unquoted } from './cases.ts';
import { AXIS_AS_MAP, MAX_AXES, MAX_AXIS_VALUES } from './declaration.ts';
import { type RangeProblem, type WrittenRange, writtenRange } from './range.ts';

export interface AxisValue {
  readonly text: string;
  readonly place: ErrorPlace;
  /** Only for a named case: where it sets the value or key that a problem is about, if it does. */
  readonly placeOfProblem?: (problem: Problem) => ErrorPlace | undefined;
}

/** The form in which the values of an axis are given, or the reason why they cannot be read. */
export type AxisSource =
  | { readonly values: readonly AxisValue[] }
  | { readonly range: WrittenRange }
  /** Each sample draws one of these values. */
  | { readonly oneOf: readonly string[] }
  | RangeProblem;

/** An axis as it is written. */
export interface WrittenAxis {
  readonly path: string;
  /** Where the path is written. */
  readonly place: ErrorPlace;
  readonly source: AxisSource;
  /** Where the values are written. */
  readonly sourcePlace: ErrorPlace;
}

/**
 * The axes of the file and of `--vary`. An axis of the file is dropped if `--vary` or `--set` has the same path, or if it is
 * malformed, which the schema check reports.
 */
export function writtenAxes(
  document: ScenarioDocument,
  data: unknown,
  settings: readonly AppliedSetting[],
  vary: readonly SweepAxis[],
): readonly WrittenAxis[] {
  const written = valueAt(data, ['sweep', 'axes']);
  const entries = Object.entries(typeof written === 'object' && written !== null ? written : {});
  const ofFlag = (axis: SweepAxis): WrittenAxis =>
    axisOfFlag(caseNames(data, axis.path) ? { ...axis, values: axis.values.map(unquoted) } : axis);
  const axes: WrittenAxis[] = [];
  const last = new Set(vary);
  for (const [path, content] of entries.slice(0, MAX_AXES)) {
    const varied = vary.find((axis) => axis.path === path);
    if (varied?.keepsPlace && last.delete(varied)) axes.push(ofFlag(varied));
    const isSet = settings.some((setting) => !setting.isDerived && formatPath(setting.path) === path);
    if (varied !== undefined || isSet) continue;
    const axis = axisOfScenario(path, content, { document, data, settings });
    if (axis !== undefined) axes.push(axis);
  }
  return [...axes, ...[...last].map(ofFlag)];
}

interface WrittenScenario {
  readonly document: ScenarioDocument;
  /** After `--set`. */
  readonly data: unknown;
  readonly settings: readonly AppliedSetting[];
}

/** The named cases of an axis, in the order of the file. */
function sourceInCases(axis: string, { document, data, settings }: WrittenScenario): AxisSource {
  const names = caseNames(data, axis)!;
  if (!/^[a-z][\w.-]*$/i.test(axis)) {
    return { problem: `expected one word as the name of an axis of cases, found "${axis}"`, hint: 'such as design' };
  }
  if (names.length === 0 || names.length > MAX_AXIS_VALUES) {
    const problem = `expected 1 to ${MAX_AXIS_VALUES} cases, found ${names.length}`;
    return { problem, hint: 'such as cases: { today: {}, larger: { members: 5 } }' };
  }
  // Other values of axes are YAML, which a name must not be taken for.
  const badName = names.find((name) => /^$|^[\s[{"']|\s$|\p{Cc}/u.test(name));
  if (badName !== undefined) {
    const problem = `expected the name of a case, found ${JSON.stringify(badName)}`;
    return { problem, hint: 'write one line that starts with neither a bracket, a quote nor a space' };
  }

  const values = names.map(
    (text): AxisValue => ({
      text,
      place: placeOf({ path: [...pathOfCases(axis), text], message: '', atKey: true }, document, settings),
      placeOfProblem(problem) {
        for (const { path, writtenAt } of settingsOfCase(data, axis, text)!) {
          const keys = parsePath(path) ?? [];
          if (!startsWith(problem.path, keys) && !startsWith(keys, problem.path)) continue;
          return placeOf({ ...problem, path: [...writtenAt, ...problem.path.slice(keys.length)] }, document, settings);
        }
        return undefined;
      },
    }),
  );
  // Restore the order of the file, since JavaScript puts integer keys such as `5` first.
  const position = ({ place }: AxisValue): number => (place.kind === 'file' ? place.line * 1e6 + place.column : 0);
  return { values: values.sort((a, b) => position(a) - position(b)) };
}

/** Reads one entry of `sweep.axes`. Returns undefined if the entry is malformed or an empty list. */
function axisOfScenario(
  path: string,
  content: unknown,
  { document, data, settings }: WrittenScenario,
): WrittenAxis | undefined {
  const entry: KeyPath = ['sweep', 'axes', path];
  const placeOfValue = (at: KeyPath) => placeOf({ path: at, message: '' }, document, settings);

  let source: AxisSource | undefined;
  if (caseNames(data, path) !== undefined) {
    source = sourceInCases(path, { document, data, settings });
  } else if (typeof content === 'string') {
    source = sourceInText(content);
  } else if (!Array.isArray(content)) {
    source = sourceInMap(content);
  } else if (content.length > 0) {
    const values = content.slice(0, MAX_AXIS_VALUES).map((value, i) => {
      // The file's text does not count if `--set sweep.axes=...` gave this list, or a plug-in's name has replaced its file.
      const isFromFile =
        !settings.some((setting) => startsWith(entry, setting.path)) &&
        JSON.stringify(value) === JSON.stringify(valueAt(document.data, [...entry, i]));
      const asWritten = isFromFile ? document.textOf([...entry, i]) : undefined;
      return { text: asText(asWritten, value), place: placeOfValue([...entry, i]) };
    });
    source = { values };
  }
  if (source === undefined) return undefined;

  const place = placeOf({ path: entry, message: '', atKey: true }, document, settings);
  return { path, place, source, sourcePlace: placeOfValue(entry) };
}

/** Reads one `--vary`, whose text has already been split at its commas. */
function axisOfFlag({ path, values: parts }: SweepAxis): WrittenAxis {
  const flag = `--vary ${path}`;
  let source = rangeInParts(parts) ?? sourceInMapText(parts, path);
  if (source === undefined) {
    const values = parts.map((text): AxisValue => ({ text, place: { kind: 'flag', flag: `${flag}=${text}` } }));
    source = { values };
  }
  const place: ErrorPlace = { kind: 'flag', flag };
  return { path, place, source, sourcePlace: place };
}

/** In a file, a text can only be a range, since a list needs brackets. */
function sourceInText(text: string): AxisSource {
  const range = rangeInParts(text.split(','));
  if (range !== undefined) return range;
  return {
    problem: `expected a list of values or a range such as 0ms..60ms,step=15ms, found "${text}"`,
    hint: `did you mean [${text}]?`,
  };
}

/** Reads `['0ms..60ms', 'step=15ms']`. Returns undefined if the parts do not look like a range. */
function rangeInParts(parts: readonly string[]): AxisSource | undefined {
  const range = writtenRange(parts);
  if (range === undefined) return undefined;
  return 'problem' in range ? range : { range };
}

/**
 * Reads a flag's value such as `{ from: 1, to: 9, points: 3 }`. Returns undefined for any other map, such as `{ name: pick-leader }`,
 * which is an ordinary value of the axis.
 */
function sourceInMapText([text = '', ...others]: readonly string[], path: string): AxisSource | undefined {
  if (others.length > 0 || !text.startsWith('{')) return undefined;
  const read = readYamlValue(text, [path]);
  if ('problem' in read) return undefined;
  const source = sourceInMap(read.value);
  if (source === undefined) return undefined;

  // The schema check covers such a map in the file, but never sees the map of a flag.
  const [firstProblem] = readOption(AXIS_AS_MAP, read.value).problems;
  if (firstProblem === undefined) return source;
  const { path: at, message, hint } = toError(problemOf(firstProblem, read.value), { kind: 'flag', flag: '--vary' });
  return { problem: at.length === 0 ? message : `${at}: ${message}`, hint };
}

/** Returns undefined for anything but a map with `one-of`, or with `from` and `to`. */
function sourceInMap(content: unknown): AxisSource | undefined {
  if (typeof content !== 'object' || content === null) return undefined;
  const { from, to, 'one-of': oneOf, ...others } = content as Readonly<Record<string, unknown>>;
  if (Array.isArray(oneOf)) return { oneOf: oneOf.map((value) => asText(undefined, value)) };
  if (!isQuantity(from) || !isQuantity(to)) return undefined;
  const options = Object.entries(others).map(([name, value]) => [name, String(value)] as const);
  return { range: { from: String(from), to: String(to), ...Object.fromEntries(options) } };
}

/** Whether a value is a number, or a text that begins like one, such as `15ms`. */
function isQuantity(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && /^\.?\d/.test(value));
}

/** A value as it was written. If that is unknown or has several lines, JSON is used, since the value must fit into a table's header. */
function asText(written: string | undefined, value: unknown): string {
  if (written !== undefined && !written.includes('\n')) return written;
  return typeof value === 'string' ? value : JSON.stringify(value);
}
