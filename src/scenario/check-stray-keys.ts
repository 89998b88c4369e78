/*
 * Names the unknown keys of a fault, a workload or a stream whose `action`, `kind` or `operation` is missing or unknown. That key
 * decides which options there are, so the usual check cannot run. But the unknown key is often the missing one under another name.
 */

import type { CheckContext } from './check-context.ts';
import type { Choice } from './choices.ts';
import { keyByOtherName } from './guessed-keys.ts';
import { problemOf } from './issues.ts';
import { isMap, type KeyPath, valueAt } from './path.ts';

interface ChoosingMap {
  readonly path: KeyPath;
  /** The key that chooses, such as `action`. */
  readonly by: string;
  /** The keys that the map may have whatever it chooses. */
  readonly known: readonly string[];
  readonly choices: readonly Pick<Choice, 'options'>[];
}

export function checkStrayKeys(context: CheckContext, { path, by, known, choices }: ChoosingMap): void {
  const { data, add } = context;
  const written = valueAt(data, path);
  if (!isMap(written)) return;
  // An unknown choice may be a plug-in's, which can have any option.
  const isChosen = written[by] !== undefined;
  if (isChosen && context.choices.unloadedPlugIns) return;
  for (const key of Object.keys(written).filter((each) => !known.includes(each))) {
    const isOption = choices.some(({ options = {} }) => Object.hasOwn(options, key));
    const meant = keyByOtherName({ path: [...path, key], data, known });
    const isStray = isChosen ? meant !== undefined && !isOption : meant === by || !isOption;
    if (isStray) add(problemOf({ path: [key], known, expected: '' }, data, path));
  }
}
