import { nearest, type OptionProblem } from '../engine/index.js';
import { withoutSecrets } from '../words/address.js';
import { printable, type ScenarioError } from './error.js';
import { likelyPaths } from './find-path.js';
import { formatPath, type KeyPath, valueAt } from './path.js';

/** A problem with its path, before its line and column are looked up. */
export interface Problem {
  readonly path: KeyPath;
  /** Whether the error points at the key instead of the value. */
  readonly atKey?: boolean;
  readonly message: string;
  readonly hint?: string | undefined;
  /** Whether it is only a warning, so that the scenario still runs. */
  readonly isWarning?: boolean;
  /** Whether the written value was replaced, such as by a minimum. Only such warnings are given for the cells of a sweep. */
  readonly isCorrected?: boolean;
}

/** Puts a problem with options into words. @param data the whole scenario @param above path of the map with the options */
export function problemOf({ path, known, expected, hint }: OptionProblem, data: unknown, above: KeyPath = []): Problem {
  const at = [...above, ...path];
  return known ? unknownKey(at, data, known) : mismatch(at, data, expected, hint);
}

function unknownKey(path: KeyPath, data: unknown, known: readonly string[]): Problem {
  const key = String(path.at(-1));
  const close =
    nearest(key, known) ?? known.find((name) => name.replaceAll('-', '') === key.replace(/[-_]/g, '').toLowerCase());
  const meant = close ?? likelyPaths(path, data).slice(0, 3).join(' or ');
  const hint = meant === '' ? 'remove it, or see what etcdsim schema prints' : `did you mean ${printable(meant)}?`;
  const expected = known.length === 0 ? 'no key here' : `one of ${known.join(', ')}`;
  const found = printable(key);
  return { path, atKey: true, message: `unknown key "${found}"; expected ${expected}`, hint };
}

function mismatch(path: KeyPath, data: unknown, expected: string, hint?: string): Problem {
  const value = valueAt(data, path);
  if (value === undefined) return { path, message: `missing; expected ${expected}`, hint };
  return { path, message: `expected ${expected}, found ${describe(value)}`, hint: drawnTimeHint(path, value) ?? hint };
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
const WHERE_TO_LOOK = 'the shipped scenario hello shows how one is written, and etcdsim schema prints every key';

export function toError(problem: Problem, place: ScenarioError['place']): ScenarioError {
  const { path, message, hint = WHERE_TO_LOOK } = problem;
  return { place, path: formatPath(path), message, hint };
}
