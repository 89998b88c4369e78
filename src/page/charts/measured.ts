/* Finds measurements of real clusters that were taken with exactly the settings of a simulated run, to show beside it. */
import { readScenario } from '../../explain/read-scenario.ts';
import type { ReproduceRow } from '../../run/result.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { millisecondsText } from '../../words/duration.ts';

/** An experiment on real clusters that a scenario repeats. */
export interface Experiment {
  /** The YAML of the built-in scenario. */
  readonly text: string;
  /** One row per measured value. A row's `cell` has the settings that it overrides in the scenario. */
  readonly rows: readonly ReproduceRow[];
  /** The words that follow a row's value, such as `to start`; undefined to skip the row. */
  readonly describe: (row: ReproduceRow) => string | undefined;
  /** `thesis, table 6.1` */
  readonly source: string;
}

export interface MeasuredOverlay {
  /** `80.8 s until it was up` */
  readonly text: string;
  readonly source: string;
}

const cache = new WeakMap<Experiment, ReadonlyMap<string, readonly MeasuredOverlay[]>>();

/** What was measured with exactly these settings; empty if nothing was. */
export function measuredWith(
  settings: ResolvedScenario,
  experiments: readonly Experiment[],
): readonly MeasuredOverlay[] {
  const conditions = conditionsOf(settings);
  return experiments.flatMap((experiment) => {
    const overlays = cache.getOrInsertComputed(experiment, () => overlaysByConditions(experiment));
    return overlays.get(conditions) ?? [];
  });
}

function overlaysByConditions({
  text,
  rows,
  describe,
  source,
}: Experiment): ReadonlyMap<string, readonly MeasuredOverlay[]> {
  const overlays = new Map<string, MeasuredOverlay[]>();
  for (const row of rows) {
    const what = describe(row);
    if (what === undefined) continue;
    const set = Object.entries(row.cell).map(([path, value]) => ({ path, value }));
    const parsed = readScenario(text, { set });
    if (!parsed.ok) continue;
    const conditions = conditionsOf(parsed.scenario);
    const value = row.unit === 's' ? `${row.measured.toFixed(1)} s` : millisecondsText(row.measured);
    overlays.set(conditions, [...(overlays.get(conditions) ?? []), { text: `${value} ${what}`, source }]);
  }
  return overlays;
}

/** The settings that must match those of the real experiment. */
function conditionsOf({ cluster, network, client, workload, faults }: ResolvedScenario): string {
  return JSON.stringify([cluster, network, client, workload, faults]);
}
