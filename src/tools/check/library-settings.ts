/*
 * Reads the settings and the faults that a test passes to `checkSafety`, `schedules` or `coreSchedules`.
 *
 * A setting is *nested* (`{ settings: { voters: 5 } }`) or *flat* (`{ voters: 5 }`). In the arbitraries, an invalid value gives a warning
 * and not an error, since tests that passed it have always run. The search has two *levels*: complete etcd members, and Raft alone (the *core*).
 */

import type { CheckLevel } from '../../checking/index.ts';
import { warnOnce } from '../../cli/library/library-arguments.ts';
import { nearest } from '../../engine/index.ts';
import { isObject } from '../../engine/shape.ts';
import { describe } from '../../host/plug-ins/arguments.ts';
import { balancers } from '../../model/client/balancers/index.ts';
import { coreSettingsShape } from '../../search/core/schedule.ts';
import { CHECKED_FAULTS, UNCHECKED_FAULTS } from '../../search/members/drawn-faults.ts';
import { PLAIN_SETTINGS, settingsShape } from '../../search/members/schedule.ts';
import { shortTimeoutWarnings } from '../../search/members/timeouts.ts';
import { CORE_SETTINGS, MEMBER_SETTINGS, type SettingDescription } from './setting-names.ts';

type Values = Readonly<Record<string, unknown>>;

const LEVELS = {
  members: { described: MEMBER_SETTINGS, shape: settingsShape, other: 'core', user: 'schedules and checkSafety' },
  core: { described: CORE_SETTINGS, shape: coreSettingsShape, other: 'members', user: 'coreSchedules' },
} as const;

export interface SettingsReader {
  readonly functionName: string;
  readonly level: CheckLevel;
  /** The options that may stand beside flat settings, so that a misspelt one gets the right suggestion. */
  readonly options?: readonly string[];
}

/** One way in which a function takes settings. */
export interface SettingsForm {
  readonly given: object | undefined;
  /** What becomes of an invalid value. Some forms use it, since values such as `voters: 9` have always run. */
  readonly ifInvalid: 'used' | 'dropped' | 'refused';
}

/**
 * Reads a function's settings, and warns of each unknown name, invalid value and timeout that is too short.
 *
 * @param forms where two of them differ, the earlier one counts
 * @returns also the `problems` of the forms that refuse invalid values, which the caller has to throw
 */
export function readSettings(
  reader: SettingsReader,
  ...forms: readonly SettingsForm[]
): { readonly settings: Values; readonly problems: string[] } {
  const { functionName, level } = reader;
  let settings: Values = {};
  for (const values of forms.map((form) => valuesOf(form, reader))) {
    for (const [name, value] of Object.entries(values)) {
      if (name in settings && JSON.stringify(settings[name]) !== JSON.stringify(value))
        warnOnce(
          `${functionName} got ${name} both inside and outside of settings; it uses ${describe(settings[name])}`,
        );
    }
    settings = { ...values, ...settings };
  }
  if (level === 'members')
    for (const warning of shortTimeoutWarnings(settings)) warnOnce(`${functionName}: ${warning}`);
  const refused = forms.filter(({ ifInvalid }) => ifInvalid === 'refused');
  const problems = refused.flatMap(({ given }) => problemsIn({ ...PLAIN_SETTINGS, ...given }, level, 'settings'));
  return { settings, problems };
}

function valuesOf({ given, ifInvalid }: SettingsForm, reader: SettingsReader): Values {
  const known = knownSettings(given, reader);
  if (ifInvalid === 'refused') return known;
  const values: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(known)) {
    const problems = problemsIn({ [name]: value }, reader.level, '');
    const problem = problems.findLast((text) => text.startsWith(`.${name}`) && !text.endsWith(': missing'));
    const verb = ifInvalid === 'used' ? 'may give wrong results with' : 'ignores';
    if (problem !== undefined) warnOnce(`${reader.functionName} ${verb} the setting ${problem.slice(1)}`);
    if (problem === undefined || ifInvalid === 'used') values[name] = value;
  }
  return values;
}

function problemsIn(values: object, level: CheckLevel, path: string): string[] {
  return [...LEVELS[level].shape(values, path), ...balancerShape(values, path)];
}

/** The settings that exist at the level and have a value. Warns of the others. */
export function knownSettings(given: object | undefined, reader: SettingsReader): Values {
  const known: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(given ?? {})) {
    if (value === undefined) continue;
    if (Object.hasOwn(LEVELS[reader.level].described, name)) known[name] = value;
    else warnOnce(`${reader.functionName} has no setting "${name}"; ${hintFor(name, value, reader)}`);
  }
  return known;
}

/** The shape of stored settings accepts any balancer's name, but a drawn schedule can run only a built-in one. */
export function balancerShape({ balancer }: { readonly balancer?: unknown }, path: string): readonly string[] {
  const names = balancers.map(({ name }) => name);
  if (balancer === undefined || names.includes(balancer as string)) return [];
  return [`${path}.balancer: expected one of ${names.join(', ')}, found ${describe(balancer)}`];
}

function hintFor(name: string, value: unknown, { level, options = [] }: SettingsReader): string {
  if (name === 'variant') return 'pass a variant as the option "variant" of checkSafety or checkSchedule';
  const { described, other } = LEVELS[level];
  const scenarioSetting = settingForScenarioKey(name, described);
  if (scenarioSetting === undefined && Object.hasOwn(LEVELS[other].described, name))
    return `it exists only in ${LEVELS[other].user}`;

  // A section of a scenario, such as `cluster: { members: 5 }`, is recognised by its keys.
  const inSection = isObject(value) ? leafKeys(value).map((key) => settingForScenarioKey(key, described)) : [];
  const names = Object.keys(described);
  const close = scenarioSetting ?? nearest(name, [...names, ...options]) ?? inSection.find(Boolean);
  return close === undefined ? `its settings are ${names.join(', ')}` : `did you mean ${close}?`;
}

function leafKeys(section: Values): string[] {
  return Object.entries(section).flatMap(([key, value]) => (isObject(value) ? leafKeys(value) : key));
}

/** The setting that a scenario calls `key`. The key may be a whole path or its last part, in kebab-case or in camelCase. */
function settingForScenarioKey(
  key: string,
  described: Readonly<Record<string, SettingDescription>>,
): string | undefined {
  const plain = (path: string): string => path.split('.').at(-1)!.replaceAll('-', '').toLowerCase();
  const found = Object.entries(described).find(
    ([, { scenarioKey }]) => scenarioKey && plain(scenarioKey) === plain(key),
  );
  return found?.[0];
}

/** Finds a setting of complete members by its own name, or by the key that sets the same thing in a scenario. */
export function memberSettingFor(name: string): string | undefined {
  return Object.hasOwn(MEMBER_SETTINGS, name) ? name : settingForScenarioKey(name, MEMBER_SETTINGS);
}

/** Which kinds of faults the schedules of complete members have. */
export interface FaultChoice {
  /** Only these kinds are injected, such as `['crash', 'partition']`. Default: all. */
  readonly faults?: readonly string[];
  /** These kinds are never injected, such as `['clock-drift']`. */
  readonly withoutFaults?: readonly string[];
}

/** The names of the faults to draw from; undefined if the test has made no choice. */
export function chosenFaults(functionName: string, choice: FaultChoice): readonly string[] | undefined {
  const [faults, withoutFaults] = (['faults', 'withoutFaults'] as const).map((option) => {
    const problem = problemWithFaults(choice[option] ?? []);
    if (problem === undefined) return choice[option] ?? undefined;
    // Dropping only the misspelt name could leave a search without any fault.
    warnOnce(`${functionName} ignores the option ${option}: ${problem}`);
    return undefined;
  });
  for (const name of faults ?? []) {
    if (Object.hasOwn(UNCHECKED_FAULTS, name)) warnOnce(`${functionName}: ${whyNotInjected(name)}`);
  }
  if (faults === undefined && !withoutFaults?.length) return undefined;
  return CHECKED_FAULTS.filter((name) => (faults?.includes(name) ?? true) && !withoutFaults?.includes(name));
}

/** What is wrong with a list of the names of faults; undefined if nothing is. */
export function problemWithFaults(names: unknown): string | undefined {
  if (!Array.isArray(names)) return `expected a list of names, such as ['crash'], found ${describe(names)}`;
  return names
    .filter((name) => !Object.hasOwn(UNCHECKED_FAULTS, name))
    .map(whyNotInjected)
    .find((problem) => problem !== undefined);
}

/** Why no schedule has a fault of this name; undefined if schedules can have it. */
export function whyNotInjected(name: unknown): string | undefined {
  if (CHECKED_FAULTS.includes(name as string)) return undefined;
  const reason = Object.entries(UNCHECKED_FAULTS).find(([unchecked]) => unchecked === name)?.[1];
  if (reason !== undefined) return `the fault ${name} is ignored: ${reason}`;
  const close = nearest(String(name), CHECKED_FAULTS);
  const hint = close === undefined ? `expected one of ${CHECKED_FAULTS.join(', ')}` : `did you mean ${close}?`;
  return `no fault ${describe(name)}; ${hint}`;
}
