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

/** Where the values of an axis come from. */
export type AxisSource =
  | { readonly values: readonly AxisValue[] }
  | { readonly range: WrittenRange }
  /** Each sample has one of these. */
  | { readonly oneOf: readonly string[] }
  | RangeProblem;

/** An axis as it is written. */
export interface WrittenAxis {
  readonly path: string;
  readonly place: ErrorPlace;
  readonly source: AxisSource;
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
  const fileAxes = entries.slice(0, MAX_AXES).flatMap(([path, content]): WrittenAxis[] => {
    if (vary.some((axis) => axis.path === path)) return [];
    if (settings.some((setting) => !setting.isDerived && formatPath(setting.path) === path)) return [];
    const at: KeyPath = ['sweep', 'axes', path];
    const place = (of: KeyPath, atKey: boolean) => placeOf({ path: of, message: '', atKey }, document, settings);
    if (!Array.isArray(content)) {
      const source = typeof content === 'string' ? sourceInText(content) : sourceInMap(content);
      return source === undefined ? [] : [{ path, place: place(at, true), source, sourcePlace: place(at, false) }];
    }
    const fromFile = !settings.some((setting) => startsWith(at, setting.path));
    const values = content.slice(0, MAX_AXIS_VALUES).map((value, i) => ({
      text: asText(fromFile ? document.textOf([...at, i]) : undefined, value),
      place: place([...at, i], false),
    }));
    const axis = { path, place: place(at, true), source: { values }, sourcePlace: place(at, false) };
    return values.length === 0 ? [] : [axis];
  });
  return [...fileAxes, ...vary.map(variedAxis)];
}

function variedAxis({ path, values }: SweepAxis): WrittenAxis {
  const place: ErrorPlace = { kind: 'flag', flag: `--vary ${path}` };
  const listed = () =>
    values.map((text): AxisValue => ({ text, place: { kind: 'flag', flag: `${place.flag}=${text}` } }));
  const source = sourceInList(values) ?? sourceInMapText(values, path) ?? { values: listed() };
  return { path, place, source, sourcePlace: place };
}

function sourceInText(text: string): AxisSource {
  return (
    sourceInList(text.split(',')) ?? {
      problem: `expected a list of values or a range such as 0ms..60ms,step=15ms, found "${text}"`,
      hint: `did you mean [${text}]?`,
    }
  );
}

function sourceInList(parts: readonly string[]): AxisSource | undefined {
  const range = writtenRange(parts);
  return range === undefined || 'problem' in range ? range : { range };
}

/** Reads `{ from: 1, to: 9, points: 3 }`; undefined for any other value that happens to be a map. */
function sourceInMapText([text = '', ...others]: readonly string[], path: string): AxisSource | undefined {
  if (others.length > 0 || !text.startsWith('{')) return undefined;
  const read = readYamlValue(text, [path]);
  const source = 'value' in read ? sourceInMap(read.value) : undefined;
  if (source === undefined) return undefined;
  const [first] = readOption(SPREAD, (read as { value: unknown }).value).problems;
  if (first === undefined) return source;
  const { path: at, message, hint } = problemOf(first, (read as { value: unknown }).value);
  return { problem: at.length === 0 ? message : `${formatPath(at)}: ${message}`, hint };
}

/** @returns undefined for anything but a range or a `one-of` */
function sourceInMap(content: unknown): AxisSource | undefined {
  if (typeof content !== 'object' || content === null) return undefined;
  const { from, to, 'one-of': oneOf, ...others } = content as Readonly<Record<string, unknown>>;
  if (Array.isArray(oneOf)) return { oneOf: oneOf.map((value) => asText(undefined, value)) };
  if (!isQuantity(from) || !isQuantity(to)) return undefined;
  const options = Object.entries(others).map(([name, value]) => [name, String(value)] as const);
  return { range: { from: String(from), to: String(to), ...Object.fromEntries(options) } };
}

function isQuantity(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && /^\.?\d/.test(value));
}

/** As written, or as JSON if that has several lines: a value has to fit into the head of a table. */
function asText(written: string | undefined, value: unknown): string {
  if (written !== undefined && !written.includes('\n')) return written;
  return typeof value === 'string' ? value : JSON.stringify(value);
}
