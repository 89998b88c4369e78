import type { Pulse } from '../../run/plug-ins/index.js';
import {
  type Counterexample,
  newCounterexample,
  type ReplayedRun,
  replaySchedule,
} from '../../run/schedules/counterexample.js';
import type { Universe } from './arbitraries.js';
import { type Exploration, type ExploreOptions, explore } from './explore.js';
import { shrinkSchedule } from './shrink.js';
import { withPlugInFiles } from './with-plug-ins.js';

/** A search as plain data, which can be passed to a worker. */
export interface SearchOrder {
  readonly runs: number;
  readonly seed: string;
  readonly universe: Universe;
  /** The files of the invariants, the balancers and the variant to use. */
  readonly plugIns: readonly string[];
  readonly variant?: Counterexample['variant'] | undefined;
  /** The version of etcdsim, for the counterexample. */
  readonly version: string;
}

export type SearchResult = Omit<Exploration, 'found'> & {
  /** The smallest schedule that violates the property, and its run. */
  readonly found: { readonly counterexample: Counterexample; readonly replayed: ReplayedRun } | undefined;
};

/** Looks for a schedule that violates a property, and shrinks it. */
export async function search(
  { runs, seed, universe, plugIns: files, variant, version }: SearchOrder,
  { pulse, ...control }: Pick<ExploreOptions, 'stop' | 'progress'> & { readonly pulse?: Pulse | undefined } = {},
): Promise<SearchResult> {
  const withPlugIns = withPlugInFiles(files, pulse);
  const { found, ...rest } = await explore({ runs, seed, universe, withPlugIns, ...control });
  if (found === undefined) return { ...rest, found: undefined };
  const schedule = await shrinkSchedule(found.schedule, {
    property: found.violation.property,
    withPlugIns,
    chosen: universe.settings,
    stop: control.stop,
  });
  const replayed = await withPlugIns((plugIns) => replaySchedule(schedule, { plugIns }));
  const violation = replayed.violation ?? found.violation;
  const counterexample = newCounterexample(schedule, violation, { version, plugIns: files, variant });
  return { ...rest, found: { counterexample, replayed } };
}
