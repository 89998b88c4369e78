/*
 * The `command` of a manifest: what `run`, `sweep` and `compare` were given, so that the manifest alone can repeat them.
 *
 * It has the scenarios' text, the hashes of the files that they name, and the options that shape the results. Options are kept as typed,
 * in the form `--metrics=put_*`, and the command's own parser reads them again. Options that only say where the results go, or how
 * fast they are computed, are left out. So a manifest can never make etcdsim write anywhere.
 */

import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { count, fitting, list, object, type Shaped, text, words } from '../../engine/shape.ts';
import { shellWord } from '../../words/shell.ts';

/** The options that only change figures. */
const FIGURE_OPTIONS: readonly string[] = [
  ...['x', 'series', 'panels', 'log', 'heat-map', 'dots', 'no-dots', 'cdf'],
  ...['title', 'x-label', 'y-label'],
];

/** The options that decide how a sweep's runs are shown. `merge` has them too. */
export const VIEW_OPTIONS: readonly string[] = ['metrics', 'baseline', ...FIGURE_OPTIONS];

/** All options that shape results, in the order in which a manifest lists them. */
const SHAPING_OPTIONS: readonly string[] = [
  ...['set', 'vary', 'where', 'samples', 'replications', 'replication', 'until', 'seed'],
  ...['balancer', 'variant', 'workload', 'fault', 'invariant'],
  ...['axis', 'drills', 'failure-rate', 'expect', 'breakdown', 'requests'],
  ...VIEW_OPTIONS,
];

const shapingOption = fitting<string>('an option that shapes the results', (typed) =>
  SHAPING_OPTIONS.includes(optionName(String(typed))),
);

/** Whether a path with `/` as its separator stays inside the folder that it starts from, on any system. */
export const isInnerPath = (path: string): boolean => path.split('/').every((name) => !/^\.{0,2}$|[\\:\0]/.test(name));

const innerPath = fitting<string>('a path inside the folder', (path) => typeof path === 'string' && isInnerPath(path));

/** The copies of plug-ins in the results folder (plug-in-copies.ts). */
const copiesShape = object({
  // Which copy stands for the file that a scenario or an option has named.
  plugIns: list(object({ scenario: count, named: text, copy: innerPath })),
  files: list(object({ name: innerPath, fingerprint: text })),
  packages: list(object({ name: text, version: text, 'fromRegistry?': text })),
});

export const commandShape = object({
  options: list(shapingOption),
  scenarios: list(object({ name: text, text })),
  // The recordings and classifiers.
  files: list(object({ path: text, holds: words(['recording', 'classifier']), fingerprint: text })),
  // For each plug-in, its own file and then all files that it imports.
  plugIns: list(list(object({ name: text, fingerprint: text }))),
  // Undefined without plug-ins, and before 2.2.
  'copies?': copiesShape,
  // Of the manifest's other fields. A journal's copy of the command has none.
  'checksum?': text,
});

export type RecordedCommand = Shaped<typeof commandShape>;
export type RecordedCopies = Shaped<typeof copiesShape>;
export type RecordedFile = RecordedCommand['files'][number];

const typedByCommand = new WeakMap<object, string[]>();

/** Makes a command remember the options that shape its results, as they were typed. */
export function remembersOptions<Of extends CommandUnknownOpts>(command: Of): Of {
  const typed: string[] = [];
  typedByCommand.set(command, typed);
  for (const name of SHAPING_OPTIONS) {
    command.on(`option:${name}`, (value?: string | null) =>
      typed.push(value == null ? `--${name}` : `--${name}=${value}`),
    );
  }
  return command;
}

export const typedOptionsOf = (command: object): readonly string[] => typedByCommand.get(command) ?? [];

/** `--metrics=put_*` gives `metrics`. */
export const optionName = (typed: string): string => /^--([\w-]*)/.exec(typed)?.[1] ?? '';

/** The values of one option: `--expect=errors=0` gives `errors=0`. */
export const valuesOfOption = (name: string, typed: readonly string[]): readonly string[] =>
  typed.filter((each) => optionName(each) === name).map((each) => each.slice(`--${name}=`.length));

/** Leaves out the recorded options that only concern files which this command does not write. */
export function usableOptions(
  recorded: readonly string[],
  { out, report }: { readonly out?: unknown; readonly report?: unknown },
): readonly string[] {
  const unused = [...((out ?? report) === undefined ? FIGURE_OPTIONS : []), ...(out === undefined ? ['requests'] : [])];
  return recorded.filter((typed) => !unused.includes(optionName(typed)));
}

/** The note that names the recorded options which a command applies, one to a line. */
export function optionsInForceNote(typed: readonly string[]): string {
  const lines = typed.map((each) => each.replace(/=(.*)/s, (_, value: string) => ` ${shellWord(value)}`));
  return `note: recorded options in force:${lines.map((line) => `\n  ${line}`).join('')}`;
}

/**
 * The recorded options together with the given ones. A given option replaces the recorded one, unless both can apply. An empty
 * `--where` or `--expect` only removes the recorded ones.
 *
 * @param fullPath completes the name of a setting, so that `members` replaces `cluster.members`
 */
export function combinedOptions(
  recorded: readonly string[],
  given: readonly string[],
  fullPath = (name: string) => name,
): readonly string[] {
  const replaces = (newer: string, older: string): boolean => {
    // These two may load a plug-in, which an axis can then name.
    if (optionName(newer) === 'vary' && ['balancer', 'variant'].includes(optionName(older))) return false;
    return claimsOf(newer, fullPath).some((claim) => claimsOf(older, fullPath).includes(claim));
  };
  // An axis takes the place of the one that it replaces, since the order of the axes is that of the columns.
  const kept = recorded.flatMap((older) => {
    const newer = given.filter((each) => replaces(each, older));
    return newer.length === 0 ? older : newer.filter((each) => [each, older].every(isAxis));
  });
  const added = given.filter((each) => !kept.includes(each) && !/^--(?:where|expect)=$/.test(each));
  const rankOf = (typed: string): number => SHAPING_OPTIONS.indexOf(optionName(typed));
  return [...kept, ...added].sort((a, b) => rankOf(a) - rankOf(b));
}

const isAxis = (typed: string): boolean => optionName(typed) === 'vary';

/** What an option decides. Two options with a claim in common cannot both apply. */
function claimsOf(typed: string, fullPath: (name: string) => string): readonly string[] {
  const name = optionName(typed);
  const [, value = ''] = typed.split('=');
  if (['set', 'vary'].includes(name)) return [`the setting ${fullPath(value.trim())}`];
  if (['balancer', 'variant', 'seed'].includes(name)) return [`the setting ${fullPath(name)}`];
  if (['fault', 'invariant', 'failure-rate'].includes(name)) return [typed];
  // An axis has only one place in a figure.
  if (['x', 'series', 'panels'].includes(name)) return [name, `the place of ${value}`];
  return [name.replace(/^no-/, '')];
}

/** The values of typed options, as `command` reads them. It must not have read anything yet. */
export function valuesOf(typed: readonly string[], command: CommandUnknownOpts): object {
  command.parseOptions([...typed]);
  return Object.fromEntries(
    Object.entries(command.opts()).filter(([key]) => command.getOptionValueSource(key) !== 'default'),
  );
}
