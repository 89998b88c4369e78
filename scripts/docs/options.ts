// The options of a scenario, and of balancers, faults and workloads, from their declarations.

import {
  describeOptions,
  type NamedOptions,
  type OptionDeclarations,
  type OptionType,
} from '../../src/engine/index.ts';
import { SHIPPED_CHOICES } from '../../src/scenario/index.ts';
import { NETWORK } from '../../src/scenario/network.ts';
import { SCENARIO } from '../../src/scenario/schema.ts';
import { AXIS_AS_MAP, SWEEP } from '../../src/scenario/sweep/declaration.ts';
import { markdownTable } from './results.ts';

type OptionRow = [option: string, meaning: string, value: string, otherwise: string];

/** A map that a value may be or contain, and where: `[]` in a list, `.NAME` below user-defined names. */
interface InnerMap {
  readonly of: OptionDeclarations;
  readonly at: string;
}

/** Short names for the types that docs/reference/options.md explains once. */
const SHORT_TYPES: readonly (readonly [long: string, short: string])[] = [
  ['ratio 0..1 or percentage', 'ratio'],
  ['true or false', 'boolean'],
  ['whole number', 'integer'],
  ['rate (50/s)', 'rate'],
  ['name of a member', 'member'],
  ['leader, follower, follower-2, ... or the member', 'leader, follower, follower-2, ... or a member'],
  ['duration, or a [distribution]', '[distribution]'],
  [' above ', ' >'],
  [' at least ', ' ≥'],
  [' at most ', ' ≤'],
];

const shortType = (type: string): string =>
  SHORT_TYPES.reduce((text, [long, short]) => text.replaceAll(long, short), type);

/** An option that several owners declare identically is described only under the first of them. */
function optionsTable(owners: readonly NamedOptions[]): string {
  const firstOwners = new Map<string, string>();
  const rows = owners.flatMap(({ name, options = {} }) => {
    const own: OptionRow[] = [];
    const repeated = new Map<string, string[]>();
    for (const option of describeOptions(options)) {
      const row: OptionRow = [
        `\`${option.name}\``,
        option.help,
        shortType(option.type),
        option.default.replace(/^default:? /, ''),
      ];
      const first = firstOwners.get(row.join()) ?? name;
      firstOwners.set(row.join(), first);
      if (first === name) own.push(row);
      else repeated.set(first, [...(repeated.get(first) ?? []), row[0]]);
    }
    const references = [...repeated].map(([first, names]) => [names.join(', '), `as in \`${first}\``, '', '']);
    return [...own, ...references].map((row, i) => [i === 0 ? `\`${name}\`` : '', ...row]);
  });
  return markdownTable(['name', 'option', 'meaning', 'value', 'default'], rows);
}

/** What each built-in does, as `etcdsim list` says it. */
export function summariesTable(kind: 'balancers' | 'faults' | 'workloads'): () => string {
  return () => {
    const choices = SHIPPED_CHOICES[kind];
    return markdownTable(
      ['name', 'what it does'],
      choices.map(({ name, summary }) => [`\`${name}\``, summary]),
    );
  };
}

export function balancerOptionsTable(): string {
  return optionsTable(SHIPPED_CHOICES.balancers);
}

export function faultOptionsTable(): string {
  return optionsTable(SHIPPED_CHOICES.faults);
}

export function workloadOptionsTable(): string {
  return optionsTable(SHIPPED_CHOICES.workloads);
}

/** Every key of a scenario's section, such as `cluster`, including nested keys such as `cluster.cpu.cores`. */
export function sectionOptionsTable(section: 'cluster' | 'network' | 'client'): () => string {
  return () => keysTable(keysBelow(SCENARIO.of[section].of, `${section}.`));
}

/** The top-level keys of a scenario that are not sections, and the keys of its short sections. */
export function topOptionsTable(): string {
  const { cluster, network, client, sweep, workload, ...others } = SCENARIO.of;
  return keysTable(keysBelow(others, ''));
}

/** The kinds of distribution that a duration may have instead of one value. */
export function distributionsTable(): string {
  const distribution = mapsIn(NETWORK['base-latency']).find(isDistribution)!;
  const rows = [];
  for (const [name, option] of Object.entries(distribution.of)) {
    const [inner] = mapsIn(option);
    const [kind, help, type] = keysBelow({ [name]: option }, '')[0]!;
    const keys = inner === undefined ? [] : keysBelow(inner.of, inner.at && `${inner.at}.`);
    rows.push([kind, help, keys.map(([key, meaning, value]) => `${key} (${value}): ${meaning}`).join('; ') || type]);
  }
  return markdownTable(['distribution', 'meaning', 'takes'], rows);
}

/** Keys that an earlier map declares identically share one row, which refers to that map. */
function keysTable(rows: readonly OptionRow[]): string {
  const firstParents = new Map<string, string>();
  const references = new Map<string, OptionRow>();
  const table: OptionRow[] = [];
  for (const row of rows) {
    const [path, ...description] = row;
    const [, parent = '', key] = /^`(?:(.*)\.)?(.*)`$/.exec(path)!;
    const declaration = [key, ...description].join();
    const first = firstParents.get(declaration) ?? parent;
    firstParents.set(declaration, first);
    const pair = `${parent} ${first}`;
    if (first === parent) table.push(row);
    else if (references.has(pair)) references.get(pair)![0] += `, \`.${key}\``;
    else {
      references.set(pair, [path, `as in \`${first}\``, '', '']);
      table.push(references.get(pair)!);
    }
  }
  return markdownTable(['option', 'meaning', 'value', 'default'], table);
}

/** Rows for the keys of a map. Keys that several maps share are listed only under the first map. */
function keysBelow(
  keys: OptionDeclarations,
  prefix: string,
  known = new Map<OptionDeclarations, string>(),
): OptionRow[] {
  const rows: OptionRow[] = [];
  const isInList = ([, option]: [string, OptionType]): number =>
    Number(mapsIn(option).some(({ at }) => at.startsWith('[')));
  // List the settings for all members before the per-member overrides.
  for (const [name, option] of Object.entries(keys).sort((a, b) => isInList(a) - isInList(b))) {
    const path = `${prefix}${name}`;
    const { help, type, default: otherwise } = describeOptions({ [name]: option })[0]!;
    const maps = mapsIn(option);
    const inner = maps.filter((each) => !isDistribution(each));
    const isKnown = inner.length > 0 && inner.every(({ of }) => known.has(of));
    const value = type.replace(/\bmaps: .*/, inner.length < maps.length ? 'a [distribution](#distributions)' : 'a map');
    const fallback = otherwise.replace(/^default:? /, '').replace(/^\{.*\}$/, inner.length > 0 ? 'see below' : '`$&`');
    rows.push([
      `\`${path}\``,
      help,
      isKnown ? `the same keys as \`${known.get(inner[0]!.of)}\`` : shortType(value),
      fallback || 'none',
    ]);
    if (isKnown) continue;
    for (const each of inner) {
      known.set(each.of, path);
      rows.push(...keysBelow(each.of, `${path}${each.at}.`, known));
    }
  }
  return rows;
}

const isDistribution = ({ of }: InnerMap): boolean => 'lognormal' in of;

function mapsIn(type: OptionType, at = ''): InnerMap[] {
  switch (type.type) {
    case 'map':
      return [{ of: type.of, at }];
    case 'derived':
      return mapsIn(type.of, at);
    case 'any-of':
      return type.of.flatMap((each) => mapsIn(each, at));
    case 'list':
      return mapsIn(type.of, `${at}[]`);
    case 'names':
      return mapsIn(type.of, `${at}.NAME`);
    default:
      return [];
  }
}

export function sweepOptionsTable(): string {
  const rows = (options: OptionDeclarations, prefix: string): OptionRow[] =>
    describeOptions(options).map(({ name, help, type, default: otherwise }) => [
      `\`${prefix}${name}\``,
      help,
      // The forms of an axis are described in separate rows.
      name === 'axes' ? 'map of paths, each with a list or a range' : shortType(type),
      otherwise.replace(/^default:? /, ''),
    ]);
  const table = [...rows(SWEEP, 'sweep.'), ...rows(mapsIn(AXIS_AS_MAP)[0]!.of, 'sweep.axes.PATH.')];
  return markdownTable(['option', 'meaning', 'value', 'default'], table);
}
