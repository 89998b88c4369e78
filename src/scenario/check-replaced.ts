/*
 * Warns if one host's settings silently drop a value of its group.
 *
 * A host's `egress` replaces the whole `egress` of all members or all clients, and a member's `disk` replaces the cluster's. They are
 * not merged key by key. So giving m1 `egress: { loss: 1% }` also removes the delay that all members have.
 */

import { listed } from '../words/list.ts';
import type { CheckContext } from './check-context.ts';
import { lineToPaste } from './examples.ts';
import { formatPath, isMap, type KeyPath, valueAt } from './path.ts';
import { MONITOR_HOST } from './resolve-network.ts';
import { VOLUME_TYPES } from './volumes.ts';

/** A key that chooses a preset, and the keys whose values that preset brings along. */
const SET_BY_PRESET: Readonly<Record<string, readonly string[]>> = {
  profile: ['delay', 'jitter', 'loss', 'distribution'],
  volume: ['fsync', 'write-rate'],
};

/** Keys that only describe another key's value, and so mean nothing if that one is switched off. */
const DETAIL_OF: Readonly<Record<string, string>> = {
  distribution: 'jitter',
  correlation: 'jitter',
  'loss-correlation': 'loss',
};

/** One host's map of settings, and the group's map that it replaces. */
interface Replacement {
  readonly host: string;
  readonly path: KeyPath;
  readonly groupPath: KeyPath;
}

export function checkReplaced(context: CheckContext): void {
  const { hosts = [], members = [] } = context;
  for (const host of hosts.filter((each) => each !== MONITOR_HOST)) {
    const group = members.some(({ name }) => name === host) ? 'members' : 'clients';
    const path = ['network', 'hosts', host, 'egress'];
    warnOfDroppedKeys(context, { host, path, groupPath: ['network', group, 'egress'] });
  }
  for (const [i, { name }] of members.entries()) {
    warnOfDroppedKeys(context, { host: name, path: ['cluster', 'members', i, 'disk'], groupPath: ['cluster', 'disk'] });
  }
}

function warnOfDroppedKeys({ data, add }: CheckContext, { host, path, groupPath }: Replacement): void {
  const [own, written] = [valueAt(data, path), valueAt(data, groupPath)];
  const ofGroup = VOLUME_TYPES.some((type) => type === written) ? { volume: { type: written } } : written;
  if (!isMap(own) || !isMap(ofGroup)) return;
  const isReplaced = (key: string): boolean =>
    key in own ||
    Object.keys(own).some((preset) => SET_BY_PRESET[preset]?.includes(key)) ||
    (key === 'profile' && ['delay', 'jitter', 'loss'].every((each) => each in own)) ||
    isOff(own[DETAIL_OF[key] ?? key]);
  const dropped = Object.entries(ofGroup).filter(([key, value]) => !isReplaced(key) && !isOff(value));
  if (dropped.length === 0) return;

  add({
    path,
    atKey: true,
    message: `replaces all of ${formatPath(groupPath)}, so ${host} loses its ${listed(dropped.map(([key]) => key))}`,
    advise: (place) => ({
      hint: `the two are not merged; repeat what ${host} should keep, or switch it off with 0 or unlimited:`,
      examples:
        place === 'flag'
          ? dropped.map(([key, value]) => lineToPaste({ path: [...path, key], value }, place))
          : [lineToPaste({ path, value: Object.fromEntries(dropped) }, place)],
    }),
    isWarning: true,
    isCorrected: true,
  });
}

/** Whether a written value is the same as leaving its key out: `0ms`, `0%`, or `unlimited`. */
function isOff(value: unknown): boolean {
  return value === 'unlimited' || Number.parseFloat(String(value)) === 0;
}
