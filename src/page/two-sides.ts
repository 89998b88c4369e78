/*
 * The two sides of a comparison in the playground: the *pinned* scenario, and the present one, which the user edits.
 *
 * A comparison that the page offers is *paired*: it is about the settings in which its sides differ at first, and all other settings
 * are shared. A run that the user pinned stays as it is.
 *
 * Example: round robin is pinned beside pick leader. If the user changes the delay, both sides get the new delay.
 */

import { stringify } from 'yaml';
import { knownChoices } from '../explain/read-scenario.ts';
import { mended } from '../explain/sentence/mend.ts';
import { withoutValue, withWritten } from '../explain/sentence/splice.ts';
import { optionAt } from '../scenario/option-at.ts';
import { formatPath, isMap, type KeyPath, startsWith, valueAt } from '../scenario/path.ts';
import { listed } from '../words/list.ts';

/** A setting in which two scenarios differ. */
export interface SettingDifference {
  readonly path: KeyPath;
  /** Undefined if the pinned scenario leaves the setting out. */
  readonly pinned: unknown;
}

/** Keys that do not affect a run. */
const IGNORED = ['name', 'description', 'sweep', 'expect', 'measure', 'allow-quorum-loss'];
/** Settings that are compared as a whole, because their keys only make sense together. */
const WHOLE = ['client.balancer', 'network.zones'];

/** Compares two scenarios as plain data. A default that only one of them writes out is no difference. */
export function settingDifferences(
  presentData: unknown,
  pinnedData: unknown,
  path: KeyPath = [],
): readonly SettingDifference[] {
  const [present, pinned] = [valueAt(presentData, path), valueAt(pinnedData, path)];
  const name = formatPath(path);
  if (IGNORED.includes(name)) return [];

  if (isMap(present ?? {}) && isMap(pinned ?? {})) {
    const keys = Object.keys({ ...Object(present), ...Object(pinned) });
    const inner = keys.flatMap((key) => settingDifferences(presentData, pinnedData, [...path, key]));
    if (inner.length === 0 || !WHOLE.includes(name)) return inner;
  }
  return valueText(presentData, path) === valueText(pinnedData, path) ? [] : [{ path, pinned }];
}

/** The value of a setting, or its default, on one line. */
function valueText(data: unknown, path: KeyPath): string {
  const option = optionAt(data, path, knownChoices());
  const value =
    valueAt(data, path) ?? ('missing' in option ? 'none' : (option.written ?? option.optional ?? 'the default'));
  if (Array.isArray(value) && value.length === 0) return 'none';
  return typeof value === 'object' ? stringify(value, { flow: true, lineWidth: 0 }).trim() : String(value);
}

/** A setting with longer values, such as a matrix of RTTs, is only named. */
const MAX_VALUES_LENGTH = 70;

/** `The two runs differ in cluster.members (5 instead of 3).` Empty if they differ in nothing. */
export function differencesText(presentData: unknown, pinnedData: unknown): string {
  const texts = settingDifferences(presentData, pinnedData).map(({ path }) => {
    const values = `${valueText(presentData, path)} instead of ${valueText(pinnedData, path)}`;
    return values.length > MAX_VALUES_LENGTH ? formatPath(path) : `${formatPath(path)} (${values})`;
  });
  return texts.length === 0 ? '' : `The two runs differ in ${listed(texts)}.`;
}

/** The page has one control for these settings, so a comparison of one is about all of them. */
const DISTANCE: readonly KeyPath[] = [
  ['network', 'members', 'egress', 'delay'],
  ['network', 'clients', 'egress', 'delay'],
  ['network', 'zones'],
];

/** The settings that a paired comparison of these two scenarios is about. */
export function comparedSettingsOf(presentData: unknown, pinnedData: unknown): readonly SettingDifference[] {
  const differences = settingDifferences(presentData, pinnedData);
  const others = differences.filter(({ path }) => !DISTANCE.some((each) => startsWith(path, each)));
  if (others.length === differences.length) return differences;
  return [...others, ...DISTANCE.map((path) => ({ path, pinned: valueAt(pinnedData, path) }))];
}

/** The pinned side of a paired comparison: the present scenario, with the pinned values of the settings that are compared. */
export function pinnedSide(presentText: string, compared: readonly SettingDifference[]): string {
  let text = presentText;
  for (const { path, pinned } of compared) {
    text = pinned === undefined ? withoutValue(text, path) : withWritten(text, path, pinned);
  }
  return mended(text);
}
