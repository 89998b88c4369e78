/*
 * Compares what `etcdsim drill` finds with two builds. A drill measures its failures in its own way, so it can change even if no metric
 * of a run does.
 */

import type { Case, CommandCase } from './case.ts';
import { type Change, changesBetween, type Outcome } from './changes.ts';
import { choicesFor } from './choices.ts';

const FAILURES =
  `leader-dies zone-gone leader-cut-off leader-paused two-members-down slow-disk member-restarts region-30ms
  twice-the-load twice-the-load`.split(/\s+/);

const optionsFor = (failure: string): string[] => ['--failures', failure, '--replications', '3'];

/** Makes a drill of one failure from a drawn scenario, which loses its own faults. */
export function drawDrill({ scenario, traits }: Case): CommandCase {
  const choices = choicesFor(`${scenario.name}-drill`);
  const options = optionsFor(choices.trait('failure', FAILURES));
  const kept = traits.filter((trait) => !trait.startsWith('fault'));
  return { scenario: { ...scenario, faults: [] }, options, traits: [...kept, ...choices.traits] };
}

/** One caller manages 42 writes per second, so twice the load overloads it. */
const ONE_WRITER = {
  name: 'one-writer',
  cluster: { leader: 'm1', disk: 'ssd' },
  network: { members: { egress: { delay: '5ms' } } },
  workload: { kind: 'mixed', streams: { writes: { operation: 'put', rate: '30/s', callers: 1 } } },
  stop: { after: '30s' },
};

/** Drills that a release once got wrong. */
export const FIXED_DRILLS: readonly CommandCase[] = [
  { scenario: ONE_WRITER, options: optionsFor('twice-the-load'), traits: ['family=fixed'] },
];

/** The `values` are the lowest and the highest value of each measure. */
interface DrillOutcome extends Outcome {
  /** Whether the summary gives an all-clear. */
  readonly isAllClear: boolean;
}

/** A row of the drill's JSON output. Its measures are the fields that have a median. */
type DrillRow = Readonly<Record<string, Partial<Record<'median' | 'least' | 'most', number>> | null>>;

/** @param output.json the output with `--format json` @param output.text the usual output */
export function drillOutcomeOf({ json, text }: { readonly json: string; readonly text: string }): DrillOutcome {
  const [row = {}]: DrillRow[] = JSON.parse(json);
  const measures = Object.entries(row).filter(([, measure]) => measure?.median !== undefined);
  const values = Object.fromEntries(measures.map(([name, measure]) => [name, [measure?.least, measure?.most]]));
  return { exitCode: 0, values, isAllClear: /no\s+impact/.test(text) };
}

export function changedDrill(before: DrillOutcome, after: DrillOutcome): Change[] {
  const changes = changesBetween(before, after);
  if (before.isAllClear !== after.isAllClear)
    changes.push({ kind: `"no impact" ${after.isAllClear ? 'appears' : 'disappears'}`, size: 1, detail: '' });
  return changes;
}
