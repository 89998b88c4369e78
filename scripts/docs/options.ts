// The options of a scenario, and of balancers, faults and workloads, from their declarations.

import { markdownTable } from './results.ts';

const load = (path) => import(`../../src/${path}`);

/** Short names for the types that docs/reference/options.md explains once. */
const SHORT_TYPES = [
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

const shortType = (type) => SHORT_TYPES.reduce((text, [long, short]) => text.replaceAll(long, short), type);

/** An option that several owners declare identically is described only under the first of them. */
async function optionsTable(owners) {
  const { describeOptions } = await load('engine/index.ts');
  const firstOwners = new Map();
  const rows = owners.flatMap(({ name, options = {} }) => {
    const own = [];
    const repeated = new Map();
    for (const option of describeOptions(options)) {
      const row = [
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

/** What each built-in does, as `etcdsim list` says it. `kind` is `balancers`, `faults` or `workloads`. */
export function summariesTable(kind) {
  return async () => {
    const choices = (await load('scenario/index.ts')).SHIPPED_CHOICES[kind];
    return markdownTable(
      ['name', 'what it does'],
      choices.map(({ name, summary }) => [`\`${name}\``, summary]),
    );
  };
}

export async function balancerOptionsTable() {
  return optionsTable((await load('scenario/index.ts')).SHIPPED_CHOICES.balancers);
}

export async function faultOptionsTable() {
  return optionsTable((await load('scenario/index.ts')).SHIPPED_CHOICES.faults);
}

export async function workloadOptionsTable() {
  return optionsTable((await load('scenario/index.ts')).SHIPPED_CHOICES.workloads);
}

/** Every key of a scenario's section, such as `cluster`, including nested keys such as `cluster.cpu.cores`. */
export function sectionOptionsTable(section) {
  return async () => {
    const { SCENARIO } = await load('scenario/schema.ts');
    return keysTable(await keysBelow(SCENARIO.of[section], `${section}.`));
  };
}

/** The top-level keys of a scenario that are not sections, and the keys of its short sections. */
export async function topOptionsTable() {
  const { SCENARIO } = await load('scenario/schema.ts');
  const { cluster, network, client, sweep, workload, ...others } = SCENARIO.of;
  return keysTable(await keysBelow({ type: 'map', of: others }, ''));
}

/** The kinds of distribution that a duration may have instead of one value. */
export async function distributionsTable() {
  const { NETWORK } = await load('scenario/network.ts');
  const [distribution] = mapsIn(NETWORK['base-latency']).filter(isDistribution);
  const rows = [];
  for (const [name, option] of Object.entries(distribution.of)) {
    const [inner] = mapsIn(option);
    const [[kind, help, type]] = await keysBelow({ of: { [name]: option } }, '');
    const keys = inner === undefined ? [] : await keysBelow(inner, inner.at && `${inner.at}.`);
    rows.push([kind, help, keys.map(([key, meaning, value]) => `${key} (${value}): ${meaning}`).join('; ') || type]);
  }
  return markdownTable(['distribution', 'meaning', 'takes'], rows);
}

/** Keys that an earlier map declares identically share one row, which refers to that map. */
function keysTable(rows) {
  const firstParents = new Map();
  const references = new Map();
  const table = [];
  for (const row of rows) {
    const [path, ...description] = row;
    const [, parent = '', key] = /^`(?:(.*)\.)?(.*)`$/.exec(path);
    const declaration = [key, ...description].join();
    const first = firstParents.get(declaration) ?? parent;
    firstParents.set(declaration, first);
    const pair = `${parent} ${first}`;
    if (first === parent) table.push(row);
    else if (references.has(pair)) references.get(pair)[0] += `, \`.${key}\``;
    else {
      references.set(pair, [path, `as in \`${first}\``, '', '']);
      table.push(references.get(pair));
    }
  }
  return markdownTable(['option', 'meaning', 'value', 'default'], table);
}

/** Rows for the keys of a map. Keys that several maps share are listed only under the first map. */
async function keysBelow(map, prefix, known = new Map()) {
  const { describeOptions } = await load('engine/index.ts');
  const rows = [];
  const isInList = ([, option]) => Number(mapsIn(option).some(({ at }) => at.startsWith('[')));
  // List the settings for all members before the per-member overrides.
  for (const [name, option] of Object.entries(map.of).sort((a, b) => isInList(a) - isInList(b))) {
    const path = `${prefix}${name}`;
    const [{ help, type, default: otherwise }] = describeOptions({ [name]: option });
    const maps = mapsIn(option);
    const inner = maps.filter((each) => !isDistribution(each));
    const isKnown = inner.length > 0 && inner.every(({ of }) => known.has(of));
    const value = type.replace(/\bmaps: .*/, inner.length < maps.length ? 'a [distribution](#distributions)' : 'a map');
    const fallback = otherwise.replace(/^default:? /, '').replace(/^\{.*\}$/, inner.length > 0 ? 'see below' : '`$&`');
    rows.push([
      `\`${path}\``,
      help,
      isKnown ? `the same keys as \`${known.get(inner[0].of)}\`` : shortType(value),
      fallback || 'none',
    ]);
    if (isKnown) continue;
    for (const each of inner) {
      known.set(each.of, path);
      rows.push(...(await keysBelow(each, `${path}${each.at}.`, known)));
    }
  }
  return rows;
}

const isDistribution = ({ of }) => 'lognormal' in of;

/** The maps that a value may be or contain, and where: `[]` in a list, `.NAME` below user-defined names. */
function mapsIn(type, at = '') {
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

export async function sweepOptionsTable() {
  const { AXIS_AS_MAP, SWEEP } = await load('scenario/sweep/declaration.ts');
  const { describeOptions } = await load('engine/index.ts');
  const rows = (options, prefix) =>
    describeOptions(options).map(({ name, help, type, default: otherwise }) => [
      `\`${prefix}${name}\``,
      help,
      // The forms of an axis are described in separate rows.
      name === 'axes' ? 'map of paths, each with a list or a range' : shortType(type),
      otherwise.replace(/^default:? /, ''),
    ]);
  const table = [...rows(SWEEP, 'sweep.'), ...rows(AXIS_AS_MAP.of.of, 'sweep.axes.PATH.')];
  return markdownTable(['option', 'meaning', 'value', 'default'], table);
}
