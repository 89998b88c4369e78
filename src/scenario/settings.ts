import { BALANCER, balancerIn, balancerOptionIn } from './balancer-options.js';
import type { SweepAxis } from './config.js';
import { readYamlValue, type ScenarioDocument } from './document.js';
import type { ErrorPlace, ScenarioError } from './error.js';
import type { Problem } from './issues.js';
import { formatPath, type KeyPath, parsePath, startsWith, valueAt, withValueAt } from './path.js';

/** One `--set path=value`. */
export interface Setting {
  readonly path: string;
  /** Read as YAML: `15ms`, `true`, `{name: fixed}`. */
  readonly value: string;
  /** The flag that errors name; default `--set PATH`. */
  readonly flag?: string | undefined;
  /** Whether it was derived from the file rather than given by the user, so that an axis of the file may replace it. */
  readonly isDerived?: boolean;
}

export interface AppliedSetting {
  readonly path: KeyPath;
  /** The path of a word, as in `disk: ssd`, that it replaced with a map in order to set a key below. */
  readonly replacedAt?: KeyPath | undefined;
  readonly flag: string;
  readonly isDerived: boolean;
}

export function applySettings(original: unknown, set: readonly Setting[]) {
  let data = original;
  const settings: AppliedSetting[] = [];
  const errors: ScenarioError[] = [];
  const warnings: ScenarioError[] = [];
  for (const setting of set) {
    const flag = setting.flag ?? `--set ${setting.path}`;
    const applied = applySetting(data, setting);
    if ('problem' in applied) {
      errors.push({ place: { kind: 'flag', flag }, path: '', message: applied.problem, hint: applied.hint });
    } else {
      data = applied.data;
      const { path, replaced } = applied;
      settings.push({ path, replacedAt: replaced?.at, flag, isDerived: setting.isDerived === true });
      if (replaced !== undefined) {
        const message = `replaces ${formatPath(replaced.at)}: ${replaced.word} with a map, so nothing of that value applies any more`;
        warnings.push({ place: { kind: 'flag', flag }, path: '', message });
      }
    }
  }
  return { data, settings, errors, warnings };
}

export function applySetting(data: unknown, { path: text, value }: Setting) {
  const path = parsePath(text);
  if (!path)
    return {
      problem: `expected a path, found "${text}"`,
      hint: 'write section.key, as in network.members.egress.delay',
    };
  if (data !== null && (typeof data !== 'object' || Array.isArray(data))) {
    return {
      problem: 'expected a map of sections to set something in, found none',
      hint: 'see the shipped scenario hello',
    };
  }
  const read = readYamlValue(value, path);
  if ('problem' in read)
    return { problem: `expected a value, found "${value}": ${read.problem}`, hint: 'quote it if it is text' };
  const { expanded, replaced } = expandShorthand(data, path);
  const applied = withValueAt(expanded, path, text === 'measure' ? withRequested(data, read.value) : read.value);
  return 'problem' in applied
    ? { ...applied, hint: 'etcdsim schema prints every path' }
    : { ...applied, path, replaced };
}

/** What a flag asks to measure is added to what the scenario does. An empty list removes all. */
function withRequested(data: unknown, more: unknown): unknown {
  const before = valueAt(data, ['measure']);
  return Array.isArray(before) && Array.isArray(more) && more.length > 0 ? [...new Set([...before, ...more])] : more;
}

/**
 * Many keys take a word or a map. To set something below such a word, a map takes its place: `{name: round-robin}` for a balancer,
 * for which the word is short, and otherwise an empty one.
 *
 * @returns with `replaced` if the word is lost
 */
function expandShorthand(
  data: unknown,
  path: KeyPath,
): { readonly expanded: unknown; readonly replaced?: { readonly at: KeyPath; readonly word: unknown } } {
  if (balancerOptionIn(path) !== undefined && valueAt(data, BALANCER) === undefined) {
    const named = withValueAt(data, BALANCER, { name: balancerIn(data) });
    if ('data' in named) return { expanded: named.data };
  }
  const wordDepth = path.findIndex(
    (key, i) => typeof key === 'string' && typeof valueAt(data, path.slice(0, i)) === 'string',
  );
  if (wordDepth <= 0) return { expanded: data };
  const at = path.slice(0, wordDepth);
  const word = valueAt(data, at);
  const isName = isChoice(at);
  const written = withValueAt(data, at, isName ? { name: word } : {});
  const expanded = 'data' in written ? written.data : data;
  return isName ? { expanded } : { expanded, replaced: { at, word } };
}

/** The name of a balancer or variant is short for a map with that name. */
function isChoice(path: KeyPath): boolean {
  return path.at(-1) === 'balancer' || path.at(-1) === 'variant';
}

/** A problem is blamed on the flag that set the value or created the map around it; otherwise on the file. */
export function placeOf(problem: Problem, document: ScenarioDocument, settings: readonly AppliedSetting[]): ErrorPlace {
  const { path } = problem;
  const setter =
    settings.findLast((setting) => startsWith(path, setting.replacedAt ?? setting.path)) ??
    (document.has(path)
      ? undefined
      : settings.findLast((setting) => startsWith(setting.path, path) && path.length > 0));
  if (setter) return { kind: 'flag', flag: setter.flag };
  return document.place(path, problem.atKey ? 'key' : 'value');
}

/** A setting as the user gave it. */
interface ParsedSetting {
  readonly path: KeyPath;
  readonly value: unknown;
  readonly text: string;
}

/** Warnings about settings that have no effect, since a later one sets the same. As in other programs, that is allowed. */
export function conflictsBetween(set: readonly Setting[]): readonly ScenarioError[] {
  const given = set.flatMap(parseSetting);
  return given.flatMap((later, i) =>
    given
      .slice(0, i)
      .filter((earlier) => replaces(later, earlier))
      .map((earlier) => warning(earlier, `has no effect, since ${later.text} overrides it`)),
  );
}

/** Warnings about settings that have no effect, since an axis of the sweep gives other values. */
export function conflictsWithAxes(set: readonly Setting[], axes: readonly SweepAxis[]): readonly ScenarioError[] {
  return set.flatMap(parseSetting).flatMap((setting) => {
    const sameAxis = axes.find(({ path }) => path === formatPath(setting.path));
    // Beside an axis of balancers, the setting has become an axis itself.
    if (balancerOptionIn(setting.path) !== undefined && sameAxis?.values.length === 1) return [];
    const axis =
      sameAxis ??
      axes.find(({ path }) => {
        const varied = parsePath(path) ?? [];
        return startsWith(setting.path, varied) || valueSetAt(setting, varied) !== undefined;
      });
    if (axis === undefined) return [];
    if (!startsWith(setting.path, parsePath(axis.path)!)) {
      const problem = `has no effect on ${axis.path}, which the sweep varies`;
      return [warning(setting, problem, 'leave that part out; the rest of it still applies')];
    }
    const hint = `leave it out, or give it with each value of --vary ${axis.path}`;
    return [warning(setting, `has no effect, since the sweep varies ${axis.path}`, hint)];
  });
}

function parseSetting({ path: written, value: text, flag }: Setting): readonly ParsedSetting[] {
  const path = parsePath(written);
  const read = path && readYamlValue(text, path);
  if (read === undefined || 'problem' in read) return [];
  const isName = isChoice(path!) && typeof read.value === 'string';
  const value = isName ? { name: read.value } : read.value;
  return [{ path: path!, value, text: `${flag ?? `--set ${written}`}=${text}` }];
}

/** Whether the later setting replaces all that the earlier one set, or a part of it. */
function replaces(later: ParsedSetting, earlier: ParsedSetting): boolean {
  if (startsWith(earlier.path, later.path)) {
    return JSON.stringify(valueSetAt(later, earlier.path)) !== JSON.stringify(earlier.value);
  }
  const before = valueSetAt(earlier, later.path);
  return before !== undefined && JSON.stringify(before) !== JSON.stringify(later.value);
}

/** What a setting sets at a path; undefined if that lies elsewhere. */
function valueSetAt({ path, value }: ParsedSetting, at: KeyPath): unknown {
  return startsWith(at, path) ? valueAt(value, at.slice(path.length)) : undefined;
}

function warning({ text }: ParsedSetting, message: string, hint?: string): ScenarioError {
  return { place: { kind: 'flag', flag: text }, path: '', message, hint };
}
