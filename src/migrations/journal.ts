/*
 * Reads a *journal* of the first release. A journal records a parameter sweep's progress as JSON lines: the first line
 * identifies the sweep, each line with an `index` is a completed run, and a line with `finished` marks the end.
 */

import type { CellResult } from '../analysis/judging/cell.js';
import type { SweepIdentity } from '../tools/sweep/identity.js';

type Line = Readonly<Record<string, unknown>>;

/**
 * That format has no sweep id in its lines, and no copy of the scenario's text or plug-ins. So the text is rebuilt from the
 * parsed scenario, and the plug-ins are listed as missing.
 */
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
