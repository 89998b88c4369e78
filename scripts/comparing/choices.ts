/*
 * The random choices from which one scenario is drawn. A *trait* is a choice that is remembered, such as `network=zones`, so that a
 * report can say what a group of scenarios has in common.
 */

import { Streams } from '../../src/engine/index.ts';

/** Draws one of its arguments. */
export type Draw = <Values extends readonly unknown[]>(...values: Values) => Values[number];

export interface Choices {
  readonly draw: Draw;
  /** Draws one of the values, and remembers it as the trait `key=value`. */
  readonly trait: <Value extends string | number>(key: string, values: readonly Value[]) => Value;
  /** Draws the name of one of a table's entries as a trait, and returns that entry. */
  readonly entry: <Entry>(key: string, table: Readonly<Record<string, Entry>>) => Entry;
  readonly traits: ReadonlySet<string>;
}

/** @param name seeds all random choices */
export function choicesFor(name: string): Choices {
  const stream = new Streams(name).stream('scenario');
  const traits = new Set<string>();
  const draw: Draw = (...values) => stream.pickFrom(values);
  const trait: Choices['trait'] = (key, values) => {
    const value = stream.pickFrom(values);
    traits.add(`${key}=${value}`);
    return value;
  };
  return { draw, trait, entry: (key, table) => table[trait(key, Object.keys(table))]!, traits };
}
