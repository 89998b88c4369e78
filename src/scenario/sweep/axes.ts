/*
 * Collects the axes of a sweep as the user wrote them, in `sweep.axes` or with `--vary`. read-sweep.ts calls `writtenAxes`, and
 * values.ts then expands the ranges to values.
 *
 * An *axis* is a setting that the sweep varies. Its *source* is the form in which its values are given:
 *
 *     [0ms, 15ms]                          a list
 *     0ms..60ms,step=15ms                  a range, as text
 *     { from: 0ms, to: 60ms, points: 5 }   a range, as a map
 *     { one-of: [3.5, 3.6] }               values from which each sample draws one
 *
 * Values stay text, as written, since tables and files show them that way. Each has a *place* for errors: its line, or its flag.
 */

import { readValue as readOption } from '../../engine/index.js';
import type { SweepAxis } from '../config.js';
import { readYamlValue, type ScenarioDocument } from '../document.js';
import type { ErrorPlace } from '../error.js';
import { problemOf } from '../issues.js';
import { formatPath, type KeyPath, startsWith, valueAt } from '../path.js';
import { type AppliedSetting, placeOf } from '../settings.js';
import { MAX_AXES, MAX_AXIS_VALUES, SPREAD } from './declaration.js';
import { type RangeProblem, type WrittenRange, writtenRange } from './range.js';

export interface AxisValue {
  readonly text: string;
  readonly place: ErrorPlace;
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
  const axes: WrittenAxis[] = [];
  for (const [path, content] of entries.slice(0, MAX_AXES)) {
    const isVaried = vary.some((axis) => axis.path === path);
    const isSet = settings.some((setting) => !setting.isDerived && formatPath(setting.path) === path);
    if (isVaried || isSet) continue;
    const axis = axisOfScenario(path, content, { document, settings });
    if (axis !== undefined) axes.push(axis);
  }
  return [...axes, ...vary.map(axisOfFlag)];
}

/** Reads one entry of `sweep.axes`. Returns undefined if the entry is malformed or an empty list. */
function axisOfScenario(
  path: string,
  content: unknown,
  { document, settings }: { readonly document: ScenarioDocument; readonly settings: readonly AppliedSetting[] },
): WrittenAxis | undefined {
  const entry: KeyPath = ['sweep', 'axes', path];
  const placeOfValue = (at: KeyPath) => placeOf({ path: at, message: '' }, document, settings);

  let source: AxisSource | undefined;
  if (typeof content === 'string') {
    source = sourceInText(content);
  } else if (!Array.isArray(content)) {
    source = sourceInMap(content);
  } else if (content.length > 0) {
    // If a flag such as `--set sweep.axes=...` gave this list, the text of the file says nothing about it.
    const isFromFile = !settings.some((setting) => startsWith(entry, setting.path));
    const values = content.slice(0, MAX_AXIS_VALUES).map((value, i) => {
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
  const [firstProblem] = readOption(SPREAD, read.value).problems;
  if (firstProblem === undefined) return source;
  const { path: at, message, hint } = problemOf(firstProblem, read.value);
  return { problem: at.length === 0 ? message : `${formatPath(at)}: ${message}`, hint };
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
