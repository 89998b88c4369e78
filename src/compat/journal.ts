import type { CellResult } from '../run/index.js';
import type { SweepIdentity } from '../tools/sweep/identity.js';

type Line = Readonly<Record<string, unknown>>;

/** Reads what 123462c4 wrote: without the sweep's id in each line, and without a copy of the scenario's text and plug-ins. */
export function fromFirstFormat(first: Line, rest: readonly Line[]) {
  const identity = first as unknown as SweepIdentity;
  const plugIns = Object(identity.scenario)['plug-ins'];
  return {
    identity,
    source: {
      // JSON is YAML.
      text: JSON.stringify(identity.scenario),
      set: [],
      vary: identity.axes,
      plugIns: [],
      files: { missing: Array.isArray(plugIns) ? plugIns.map(String) : [] },
    },
    completed: rest.filter(({ index }) => index !== undefined) as unknown as readonly CellResult[],
    finished: rest.some(({ finished }) => finished === true),
  };
}
