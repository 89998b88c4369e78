/*
 * `--waive PROPERTY` of `check` and `replay`, and the library's `waive`: a property that the user knows to be violated, so that the search goes on to others.
 */

import {
  A_BUSY_TRANSFER_SUCCEEDS,
  A_DEAF_LEADER_IS_REPLACED,
  A_TRANSFER_SUCCEEDS,
  builtInProperties,
  checkedProperties,
  waiverName,
} from '../../checking/properties.ts';
import { LEADER_STEPS_DOWN } from '../../checking/step-down.ts';
import { UsageError } from '../../cli/failure.ts';
import { nearest } from '../../engine/index.ts';

/** For some properties, a stricter one that cannot hold without it. Waiving the first waives the second too. */
const STRICTER_FORMS: ReadonlyMap<string, string> = new Map([
  [A_TRANSFER_SUCCEEDS, A_BUSY_TRANSFER_SUCCEEDS],
  [LEADER_STEPS_DOWN, A_DEAF_LEADER_IS_REPLACED],
]);

/**
 * @param names as they were typed: in any case, and with hyphens or spaces
 * @param refuse makes the error for the option's user, from the text that follows the option's name
 * @returns the properties' own names, and those of their stricter forms
 * @throws for an unknown name
 */
export function waivedProperties(
  names: readonly string[] = [],
  refuse = (text: string, hint?: string): Error => new UsageError(`--waive${text}`, hint),
): string[] {
  const properties = new Map(builtInProperties().map((property) => [waiverName(property), property]));
  const waived = new Set<string>();
  for (const name of names) {
    const property = properties.get(waiverName(name));
    if (property === undefined) {
      const close = nearest(waiverName(name), [...properties.keys()]);
      const hint =
        close === undefined ? `expected one of ${[...properties.keys()].join(', ')}` : `did you mean ${close}?`;
      throw refuse(` ${name}: no such property`, hint);
    }
    waived.add(property).add(STRICTER_FORMS.get(property) ?? property);
  }
  if (
    Object.values(checkedProperties())
      .flat()
      .every((each) => waived.has(each))
  )
    throw refuse(': no property is left to check');
  return [...waived];
}
