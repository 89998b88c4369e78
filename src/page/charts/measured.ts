import { readScenario } from '../../explain/read-scenario.js';
import type { ReproduceRow } from '../../run/result.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { millisecondsText } from '../../words/duration.js';

/** An experiment on real clusters that a scenario repeats. */
export interface Experiment {
  /** The scenario as it ships. */
  readonly text: string;
  readonly rows: readonly ReproduceRow[];
  /** What was measured, for each row that counts: `until it was up`. */
  readonly describe: (row: ReproduceRow) => string | undefined;
  /** `thesis, table 6.1` */
  readonly source: string;
}

export interface MeasuredOverlay {
  /** `80.8 s until it was up` */
  readonly text: string;
  readonly source: string;
}

const known = new WeakMap<Experiment, ReadonlyMap<string, readonly MeasuredOverlay[]>>();

/** What was measured with exactly these settings; empty if nothing was. */
export function measuredWith(
  settings: ResolvedScenario,
  experiments: readonly Experiment[],
): readonly MeasuredOverlay[] {
  const conditions = conditionsOf(settings);
  return experiments.flatMap((experiment) => {
    let figures = known.get(experiment);
    if (figures === undefined) {
      figures = figuresByConditions(experiment);
      known.set(experiment, figures);
    }
    return figures.get(conditions) ?? [];
  });
}

function figuresByConditions({
  text,
  rows,
  describe,
  source,
}: Experiment): ReadonlyMap<string, readonly MeasuredOverlay[]> {
  const figures = new Map<string, MeasuredOverlay[]>();
  for (const row of rows) {
    const what = describe(row);
    if (what === undefined) continue;
    const set = Object.entries(row.cell).map(([path, value]) => ({ path, value }));
    const parsed = readScenario(text, { set });
    if (!parsed.ok) continue;
    const conditions = conditionsOf(parsed.scenario);
    const value = row.unit === 's' ? `${row.measured.toFixed(1)} s` : millisecondsText(row.measured);
    figures.set(conditions, [...(figures.get(conditions) ?? []), { text: `${value} ${what}`, source }]);
  }
  return figures;
}

/** The settings that must match those of the real experiment. */
function conditionsOf({ cluster, network, client, workload, faults }: ResolvedScenario): string {
  return JSON.stringify([cluster, network, client, workload, faults]);
}
