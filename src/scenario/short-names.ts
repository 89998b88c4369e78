/*
 * Warns if a *short name*, the end of a path such as `delay`, may not mean the setting that the user intends. Short names appear in
 * flags, in the axes of a sweep, and in *named cases* (axis values that set several settings).
 *
 * Example: a file's only delay is that of m3. `--vary delay=10ms,100ms` delays the other members, so it gets a warning with
 * `--vary network.hosts.m3.egress.delay=10ms,100ms` to paste.
 */

import { readValue } from '../engine/index.ts';
import { eitherOf, listed } from '../words/list.ts';
import { shellWord } from '../words/shell.ts';
import { valuesIn } from './change.ts';
import type { Choices } from './choices.ts';
import type { SweepAxis } from './config.ts';
import { readYamlValue, type ScenarioDocument } from './document.ts';
import { type ErrorPlace, printable, type ScenarioError } from './error.ts';
import { overrideOf } from './every-member.ts';
import { fullPathIn, pathsOf, plugInPaths, standardDocument, withFullPaths } from './find-path.ts';
import { optionAt } from './option-at.ts';
import { formatPath, isMap, type KeyPath, parsePath, valueAt, withoutValueAt } from './path.ts';
import type { Setting } from './settings.ts';

/** `--set` and `--vary` with their paths as the user typed them. */
export interface TypedFlags {
  readonly set?: readonly Setting[] | undefined;
  readonly vary?: readonly SweepAxis[] | undefined;
}

/** One place that names a setting: a flag, an axis of the file, or a key of a named case. */
interface NameUse {
  readonly name: string;
  /** The full path that the name stands for. */
  readonly path: string;
  readonly place: ErrorPlace;
  /** The first of its values, as YAML. */
  readonly value: string;
  /** The same flag or line for another path. */
  readonly lineFor: (path: string) => string;
}

export function usesInFlags(
  { set = [], vary = [] }: TypedFlags,
  input: string | Uint8Array,
  choices: Choices,
): readonly NameUse[] {
  const useOf = (flag: string, name: string, values: readonly string[]): NameUse => ({
    name,
    path: withFullPaths([{ path: name }], input, choices, set)[0]!.path,
    place: { kind: 'flag', flag: `${flag} ${name}` },
    value: values[0] ?? '',
    lineFor: (path) => `${flag} ${shellWord(`${path}=${values.join()}`)}`,
  });
  return [
    ...set.map(({ path, value }) => useOf('--set', path, [value])),
    ...vary.map(({ path, values }) => useOf('--vary', path, values)),
  ];
}

/** @param document as it is written */
export function usesInAxes(document: ScenarioDocument, choices: Choices): readonly NameUse[] {
  const { data } = standardDocument(document, choices);
  const settings = withoutValueAt(data, ['sweep']);
  const childrenOf = (at: KeyPath): readonly KeyPath[] => {
    const map = valueAt(document.data, at);
    return isMap(map) ? Object.keys(map).map((key) => [...at, key]) : [];
  };
  const useAt = (at: KeyPath, scenario: unknown): NameUse => {
    const [name, value, text] = [String(at.at(-1)), valueAt(document.data, at), document.textOf(at) ?? ''];
    return {
      name,
      path: fullPathIn(name, scenario, choices),
      place: document.place(at, 'key'),
      value: JSON.stringify([value].flat()[0] ?? null),
      lineFor: (path) =>
        `${path.includes('[') ? `"${path}"` : path}: ${text.includes('\n') ? JSON.stringify(value) : text}`,
    };
  };
  return childrenOf(['sweep', 'axes']).flatMap((axis) => {
    const cases = childrenOf([...axis, 'cases']);
    return cases.length === 0 ? useAt(axis, settings) : cases.flatMap(childrenOf).map((key) => useAt(key, data));
  });
}

/** These only group other settings, so nobody means them by `members=5` or `clients=4`. */
const HOST_GROUPS: readonly string[] = ['network.members', 'network.clients'];
const MAX_NAMED = 3;

interface NameContext {
  /** The scenario before `--set`, and after it. */
  readonly before: unknown;
  readonly after: unknown;
  readonly choices: Choices;
}

/** Warns once of each short name whose key the scenario sets only elsewhere, or that hides the option of a plug-in. */
export function shortNameWarnings(
  uses: readonly NameUse[],
  { before, after, choices }: NameContext,
): readonly ScenarioError[] {
  const warnings: ScenarioError[] = [];
  const seen = new Set<string>();
  for (const { name, path, place, lineFor } of uses) {
    if (name === path || seen.has(name)) continue;
    seen.add(name);
    const isAxis = place.kind === 'flag' && valueAt(before, ['sweep', 'axes', path]) !== undefined;
    const keys = parsePath(path) ?? [];
    if (isAxis || valueAt(before, keys) !== undefined || overrideOf(before, keys) !== undefined) continue;

    // A user who also names the other setting knows that both exist, and needs no warning.
    const isOther = (other: string): boolean =>
      other.endsWith(`.${name}`) && !HOST_GROUPS.includes(other) && uses.every((use) => use.path !== other);
    const written = valuesIn(withoutValueAt(after, ['sweep']))
      .map(([at]) => formatPath(at))
      .filter(isOther);
    const others = written.length > 0 ? written : plugInPaths(name, after, choices).filter(isOther);
    if (others.length === 0) continue;

    const named = others.slice(0, MAX_NAMED);
    const all = listed(others.length > MAX_NAMED ? [...named, `${others.length - MAX_NAMED} more`] : named);
    warnings.push({
      place,
      path: '',
      message: printable(`${name} means ${path}, not the ${written.length > 0 ? "scenario's" : "plug-in's"} ${all}`),
      hint: 'write the full path of the setting that you mean, as in',
      examples: named.map((other) => printable(lineFor(other))),
    });
  }
  return warnings;
}

/** If a short name's setting refuses a value that other settings of that name take, the error's hint names those. */
export function withOtherMeanings(
  error: ScenarioError,
  uses: readonly NameUse[],
  { after, choices }: NameContext,
): ScenarioError {
  const use = uses.find(({ name, path }) => name !== path && path === error.path);
  const read = use && readYamlValue(use.value, []);
  if (use === undefined || read === undefined || 'problem' in read) return error;
  const takesValue = (path: string): boolean => {
    const option = optionAt(after, parsePath(path) ?? [], choices);
    return !('missing' in option) && readValue(option.type, read.value).problems.length === 0;
  };
  const candidates = [...plugInPaths(use.name, after, choices), ...pathsOf(use.name, after).map(formatPath)];
  const others = candidates.filter((path) => path.endsWith(`.${use.name}`) && takesValue(path)).slice(0, MAX_NAMED);
  if (others.length === 0 || takesValue(use.path)) return error;
  const hint = `${use.name} means ${use.path}; did you mean ${eitherOf(others)}?`;
  return { ...error, hint, examples: others.map((other) => printable(use.lineFor(other))) };
}
