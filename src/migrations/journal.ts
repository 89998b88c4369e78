/*
 * Reads the *journals* of earlier releases. A journal records a parameter sweep's progress as JSON lines: the first line
 * identifies the sweep, each line with an `index` is a completed run, and a line with `finished` marks the end.
 */

import type { CellResult } from '../analysis/judging/cell.ts';
import { OPERATIONS_UNFINISHED, withUnfinishedAccepted } from '../run/measuring/not-injected.ts';
import type { SweepIdentity } from '../tools/sweep/identity.ts';

type Line = Readonly<Record<string, unknown>>;

/**
 * The first release's format has no sweep id in its lines, and no copy of the scenario's text or plug-ins. So the text is rebuilt from the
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
    completed: (rest.filter(({ index }) => index !== undefined) as unknown as readonly CellResult[]).map(
      withStoredVerdict,
    ),
    finished: rest.some(({ finished }) => finished === true),
  };
}

/**
 * Until 1.12.0, an unfinished step failed no assertion, and a run did not record whether its end had merely cut off a repetition.
 * Such a run, which lacks `operations_unfinished`, keeps its verdict.
 */
export function withStoredVerdict(run: CellResult): CellResult {
  if (run.metrics === undefined || OPERATIONS_UNFINISHED in run.metrics) return run;
  return { ...run, metrics: withUnfinishedAccepted(run.metrics) };
}
