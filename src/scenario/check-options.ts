/*
 * Checks the options that a scenario gives to a balancer, a workload, a fault or a *variant* (a plug-in that changes Raft or
 * etcd). Each of these *choices* declares its options. `declared` are those declarations, and `written` are the values in the
 * scenario.
 */

import {
  type BalancerChoice,
  type FileContent,
  type MapType,
  type OptionDeclaration,
  type OptionDeclarations,
  type OptionType,
  optionProblems,
  readValue,
  type WrittenOptions,
} from '../engine/index.ts';
import { type CheckContext, checkName } from './check-context.ts';
import { printable } from './error.ts';
import { placedHosts } from './fault-targets.ts';
import { problemOf } from './issues.ts';
import { type KeyPath, valueAt } from './path.ts';

/** Where a map of options is in the scenario. */
interface OptionPlace {
  readonly path: KeyPath;
  /** Other keys of that map, suggested for a misspelt one. */
  readonly others?: readonly string[];
  /** The fault's target, if these are the options of a fault. */
  readonly target?: string;
}

/**
 * Checks options against their declaration, and that the members, files and balancers that they name exist.
 *
 * @returns whether all of them could be read
 */
export function checkOptions(
  context: CheckContext,
  declared: OptionDeclarations,
  written: WrittenOptions,
  place: OptionPlace,
): boolean {
  const problems = optionProblems(declared, written);
  for (const { known, ...problem } of problems) {
    const others = problem.path.length === 1 ? (place.others ?? []) : [];
    const shown = known === undefined ? problem : { ...problem, known: [...others, ...known] };
    context.add(problemOf(shown, context.data, place.path));
  }
  const invalidNames = new Set(problems.map(({ path }) => path[0]));
  for (const [name, option] of Object.entries(declared)) {
    if (written[name] === undefined || invalidNames.has(name)) continue;
    checkReferences(context, option, written, name, place);
    checkLimit(context, { declared, written, name }, place);
  }
  return problems.length === 0;
}

/** Warns if an option exceeds the option that limits it, or that option's default. */
function checkLimit(
  context: CheckContext,
  { declared, written, name }: { declared: OptionDeclarations; written: WrittenOptions; name: string },
  place: OptionPlace,
): void {
  const { atMost } = declared[name]!;
  if (atMost === undefined) return;
  const value = written[name];
  const limit = written[atMost] ?? declared[atMost]?.default;
  if (typeof value !== 'number' || typeof limit !== 'number' || value <= limit) return;
  const limitText = written[atMost] === undefined ? `${limit} by default` : limit;
  context.add({
    path: [...place.path, name],
    message: `expected at most as many ${name} as ${atMost} (${limitText}), found ${value}`,
    hint: `lower ${name}, or raise ${atMost}`,
    isWarning: true,
  });
}

/** Checks what an option of a valid type refers to: a member, a file or a balancer. */
function checkReferences(
  context: CheckContext,
  option: OptionDeclaration,
  written: WrittenOptions,
  name: string,
  place: OptionPlace,
): void {
  const path: KeyPath = [...place.path, name];
  const value = written[name];
  switch (option.type) {
    case 'member':
      checkMember(context, option, String(value), path, place.target);
      break;
    case 'file':
      {
        const message = context.fileProblem?.(option.holds, String(value));
        if (message !== undefined) context.add({ path, message: printable(message), hint: FILE_HINTS[option.holds] });
      }
      break;
    case 'balancer':
      checkChoice(context, 'balancer', readValue(option, value).value as BalancerChoice, path);
      break;
    case 'list':
      if (option.of.type === 'map') checkElements(context, option.of.of, value as readonly WrittenOptions[], path);
      if (option.of.type === 'member') {
        for (const [i, member] of (value as readonly string[]).entries()) {
          checkMember(context, option.of, String(member), [...path, i], place.target);
        }
      }
      break;
    case 'names':
      if (option.of.type === 'map')
        checkNamedMaps(context, option.of, value as Readonly<Record<string, WrittenOptions>>, path);
      break;
  }
}

/**
 * Checks that a balancer or variant exists, and that its options are valid.
 *
 * @param path leads to its name, or to a map of its name and options
 */
export function checkChoice(
  context: CheckContext,
  what: 'balancer' | 'variant',
  { name, options }: BalancerChoice,
  path: KeyPath,
): void {
  const at = typeof valueAt(context.data, path) === 'object' ? [...path, 'name'] : path;
  const choices = context.choices[`${what}s`];
  if (!checkName(context, { path: at, name, what, known: choices.map((each) => each.name) })) return;
  const declared = choices.find((each) => each.name === name)?.options ?? {};
  checkOptions(context, declared, options, { path, others: ['name'] });
  if (what !== 'variant') return;
  // If an option's default names a member that does not exist, the variant would silently behave like stock etcd.
  const members = context.members?.map((member) => member.name);
  for (const [option, { type, default: member }] of Object.entries(declared)) {
    if (type !== 'member' || member === undefined || option in options || members?.includes(String(member)) !== false)
      continue;
    const message = `the option ${option} of ${name} is "${String(member)}" by default, expected one of ${members.join(', ')}`;
    context.add({ path, message, hint: `set cluster.variant.${option}` });
  }
}

/** Checks a member's name. With `roles`, the words `leader`, `follower`, `follower-2` and so on are accepted too. */
function checkMember(
  context: CheckContext,
  { roles, zones, otherThanTarget }: Extract<OptionType, { type: 'member' }>,
  name: string,
  path: KeyPath,
  target: string | undefined,
): void {
  if (context.members === undefined) return;
  const members = context.members.map((member) => member.name);
  const followers = members.slice(1).map((_, i) => (i === 0 ? 'follower' : `follower-${i + 1}`));
  const zoneNames = zones ? placedHosts(context.file).flatMap(({ zone }) => zone ?? []) : [];
  const known = [...(roles ? ['leader', ...followers] : []), ...members, ...zoneNames];
  const what = zoneNames.length > 0 ? 'member or zone' : 'member';
  const accepted = roles && name === 'follower-1' ? 'follower' : name;
  if (checkName(context, { path, name: accepted, what, known }) && otherThanTarget && name === target) {
    const message = `expected a member other than the target, found "${name}" twice`;
    context.add({ path, message, hint: `name another member, or leave ${String(path.at(-1))} out` });
  }
}

const FILE_HINTS: Readonly<Record<FileContent, string>> = {
  recording: "the path is relative to the scenario's folder",
  classifier: 'etcdsim forecast train makes models; models/ has the built-in ones',
};

/** Checks each element of a list, and that their names are unique. */
function checkElements(
  context: CheckContext,
  declared: OptionDeclarations,
  elements: readonly WrittenOptions[],
  path: KeyPath,
): void {
  const seen = new Set<unknown>();
  for (const [i, element] of elements.entries()) {
    checkOptions(context, declared, element, { path: [...path, i] });
    const { name } = element;
    if (name !== undefined && seen.has(name)) {
      const message = `expected each name once, found "${String(name)}" a second time`;
      context.add({ path: [...path, i, 'name'], message, hint: 'give each a unique name' });
    }
    seen.add(name);
  }
}

/** Checks maps under names that the user chose. In each, the key `others.by` may select a choice that has further options. */
function checkNamedMaps(
  context: CheckContext,
  { of: declared, others }: MapType,
  named: Readonly<Record<string, WrittenOptions>>,
  path: KeyPath,
): void {
  for (const [name, written] of Object.entries(named)) {
    const at = [...path, name];
    const [problem] = readValue({ type: 'name' }, name).problems;
    if (problem !== undefined) {
      context.add({ path: at, atKey: true, message: `expected ${problem.expected}, found "${printable(name)}"` });
    }
    const entries = Object.entries(written);
    const declaredEntries = entries.filter(([option]) => Object.hasOwn(declared, option));
    checkOptions(context, declared, Object.fromEntries(declaredEntries), { path: at });
    const choice = others?.choices.find((each) => each.name === written[others.by]);
    if (choice === undefined) continue;
    const choiceEntries = entries.filter(([option]) => !Object.hasOwn(declared, option));
    checkOptions(context, choice.options ?? {}, Object.fromEntries(choiceEntries), {
      path: at,
      others: Object.keys(declared),
    });
  }
}
