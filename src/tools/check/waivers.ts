/*
 * `--waive PROPERTY` of `check` and `replay`: a property that the user knows to be violated, so that the search goes on to others.
 */

import { checkedProperties } from '../../checking/properties.js';
import { UsageError } from '../../cli/failure.js';
import { nearest } from '../../engine/index.js';

/**
 * @param names as they were typed: in any case, and with hyphens or spaces
 * @returns the properties' own names
 * @throws UsageError for an unknown name
 */
export function waivedProperties(names: readonly string[] = []): string[] {
  const plain = (name: string): string => name.toLowerCase().replaceAll(' ', '-');
  const properties = new Map(
    Object.values(checkedProperties())
      .flat()
      .map((property) => [plain(property), property]),
  );
  const waived = new Set<string>();
  for (const name of names) {
    const property = properties.get(plain(name));
    if (property === undefined) {
      const close = nearest(plain(name), [...properties.keys()]);
      const hint =
        close === undefined ? `expected one of ${[...properties.keys()].join(', ')}` : `did you mean ${close}?`;
      throw new UsageError(`--waive ${name}: no such property`, hint);
    }
    waived.add(property);
  }
  if (waived.size === properties.size) throw new UsageError('--waive: no property is left to check');
  return [...waived];
}
