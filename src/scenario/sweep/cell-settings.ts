/* Turns a *cell* of a sweep, which has one value of each axis, into the settings that run it. */

import { withDefaultsSpelledOut } from '../bare-names.ts';
import type { SweepAxis } from '../config.ts';
import { readYamlValue } from '../document.ts';
import { parsePath } from '../path.ts';

/** The settings that turn a scenario into one cell of its sweep. They mean the same in `--set`, where there are no axes. */
export function settingsOfCell(
  cell: Readonly<Record<string, string>>,
  axes: readonly SweepAxis[],
): { path: string; value: string }[] {
  return Object.entries(cell).map(([path, value]) => {
    const axis = axes.find((each) => each.path === path);
    return { path, value: axis === undefined ? value : valueToSet(axis, value) };
  });
}

/** An axis of a sweep that has been read, or of one that is being read (values.ts). */
type AnyAxis = Pick<SweepAxis, 'path' | 'cases'> & { readonly values: readonly (string | { readonly text: string })[] };

/** A sweep sets each value many times. */
const spelledOutValues = new WeakMap<object, ReadonlyMap<string, string>>();

/** The value of an axis as it is, unless it has a bare name that means the defaults (bare-names.ts). */
export function valueToSet(axis: AnyAxis, value: string): string {
  if (!spelledOutValues.has(axis)) {
    const path = parsePath(axis.path) ?? [];
    const texts = [...new Set(axis.values.map((each) => (typeof each === 'string' ? each : each.text)))];
    const hasMaps = axis.cases === undefined && texts.some((text) => text.includes(':'));
    const values = hasMaps ? texts.map((text) => Reflect.get(readYamlValue(text, path), 'value') as unknown) : [];
    const changed = values.flatMap((each, i) => {
      const spelledOut = withDefaultsSpelledOut(each, path, values);
      return spelledOut === each ? [] : [[texts[i]!, JSON.stringify(spelledOut)] as const];
    });
    spelledOutValues.set(axis, new Map(changed));
  }
  return spelledOutValues.get(axis)!.get(value) ?? value;
}
