/*
 * Recognises the names that people guess for a membership change or a range delete, such as `remove-member`. They stay errors: this
 * file only supplies their hints. The most similar name, `replace-member`, would run without complaint and do something else.
 */

import type { CheckContext } from './check-context.ts';
import { printable } from './error.ts';
import { lineToPaste, type SettingExample } from './examples.ts';
import type { Problem } from './issues.ts';
import { type KeyPath, valueAt } from './path.ts';
import type { FaultFile } from './schema.ts';

/** The guessed names for each value of the option `change` of `change-members`, in lower case and without separators. */
const NAMES_BY_CHANGE: Readonly<Record<string, RegExp>> = {
  remove:
    /^(?:remove|(?:remove|delete)(?:member|node|voter)|(?:member|node)(?:remove|removal|delete)|leave|decommission)$/,
  add: /^(?:add(?:member|node|voter)?|(?:member|node)add|join)$/,
};

/** The guessed names for `delete-keys`. In etcd, `delete` applies to keys, and `remove` to members. */
const NAMES_OF_DELETE_KEYS = /^(?:del|delete|(?:del|delete|remove)(?:key|keys|range|prefix)|rangedelete)$/;

/** The hint for a fault with an unknown action, if that is a guessed name. Its line keeps the user's other keys. */
export function guessedFaultAdvice(
  { data, members = [] }: CheckContext,
  { action, target }: FaultFile,
  path: KeyPath,
): Problem['advise'] {
  const bareName = action.replace(/[-_ ]/g, '').toLowerCase();
  const written: object = Object(valueAt(data, path));
  if (NAMES_OF_DELETE_KEYS.test(bareName) || (bareName === 'remove' && 'prefix' in written)) {
    const mayMeanMember = bareName === 'delete' && !('prefix' in written);
    const memberNote = mayMeanMember ? ' (To remove a member, use change-members with change: remove.)' : '';
    return (place) => ({
      hint: `did you mean delete-keys?${memberNote}`,
      examples: [printable(lineToPaste({ path, value: { ...written, action: 'delete-keys' } }, place))],
    });
  }

  const change = Object.keys(NAMES_BY_CHANGE).find((each) => NAMES_BY_CHANGE[each]!.test(bareName));
  if (change === undefined) return undefined;

  const fault: SettingExample = { path, value: { ...written, action: 'change-members', change } };
  // Adding a member that is in the cluster already would do nothing.
  const isSpare = members.some(({ name, spare }) => name === target && spare);
  const spareNote = change === 'add' && !isSpare ? ', and give the new member spare: true in cluster.members' : '';
  return (place) => ({
    hint: `use change-members with change: ${change}${spareNote}`,
    examples: [printable(lineToPaste(fault, place))],
  });
}
