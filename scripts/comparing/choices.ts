/*
 * The random choices from which one scenario is drawn. A *trait* is a choice that is remembered, such as `network=zones`, so that a
 * report can say what a group of scenarios has in common.
 */

import { Streams } from '../../src/engine/index.ts';

/** @param name seeds all random choices */
export function choicesFor(name) {
  const stream = new Streams(name).stream('scenario');
  const traits = new Set();
  const draw = (...values) => stream.pickFrom(values);
  const trait = (key, values) => {
    const value = draw(...values);
    traits.add(`${key}=${value}`);
    return value;
  };
  return { draw, trait, traits };
}
