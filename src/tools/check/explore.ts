import type { Violation } from '../../checking/index.js';
import { type Stream, Streams } from '../../engine/index.js';
import { CoverageReport, type CoverageSummary } from '../../run/schedules/coverage.js';
import { type CheckRunOptions, runSchedule } from '../../run/schedules/run-schedule.js';
import type { Schedule, Step } from '../../run/schedules/schedule.js';
import { fitted, schedules, type Universe } from './arbitraries.js';
import { type WithPlugIns, withoutPlugIns } from './with-plug-ins.js';

export interface ExploreOptions extends Pick<CheckRunOptions, 'mutant'> {
  readonly withPlugIns?: WithPlugIns | undefined;
  readonly runs: number;
  readonly seed: string;
  readonly universe?: Universe;
  /** Checked before each run; true ends the search. */
  readonly stop?: () => boolean;
  readonly progress?: (runs: number) => void;
}

export interface Exploration {
  /** The first schedule that violates a property. */
  readonly found: { readonly schedule: Schedule; readonly violation: Violation } | undefined;
  readonly runs: number;
  readonly coverage: CoverageSummary;
  /** The number of client operations that were judged. */
  readonly operations: number;
  /** The number of events in the simulators. */
  readonly events: number;
}

/** The number of schedules to keep that reached a new state. */
const CORPUS = 400;
const BATCH = 64;

/**
 * Runs random schedules until one violates a property.
 *
 * Half of them are new. The others vary an earlier one that reached new states of the protocol. The same options give the
 * same schedules.
 */
export async function explore(options: ExploreOptions): Promise<Exploration> {
  const { runs, seed, universe = {}, stop, progress, mutant, withPlugIns = withoutPlugIns } = options;
  const { default: fc } = await import('fast-check');
  const { sketches } = universe;
  const arbitrary = schedules(fc, universe);
  const draws = new Streams(seed).stream('check');
  const coverage = new CoverageReport();
  const corpus: Schedule[] = [];
  let fresh: Schedule[] = [];
  let found: Exploration['found'];
  let events = 0;
  let operations = 0;
  let run = 0;
  while (run < runs && found === undefined && !stop?.()) {
    run++;
    if (fresh.length === 0) fresh = fc.sample(arbitrary, { seed: draws.below(0x7fffffff), numRuns: BATCH });
    const next = fresh.pop()!;
    const sketched = sketches && draws.chance(0.5) ? { ...next, steps: sketches[run % sketches.length]! } : undefined;
    const parent = sketched ?? (corpus.length > 0 && draws.chance(0.5) ? draws.pickFrom(corpus) : undefined);
    const schedule = parent === undefined ? next : crossed(parent, next, draws);
    const result = await withPlugIns((plugIns) => runSchedule(schedule, { mutant, plugIns }));
    events += result.events;
    operations += result.coverage.counts.operations;
    const isNovel = coverage.add(result.coverage);
    if (result.violation !== undefined) found = { schedule, violation: result.violation };
    else if (isNovel && corpus.length < CORPUS) corpus.push(schedule);
    else if (isNovel) corpus[draws.below(CORPUS)] = schedule;
    progress?.(run);
  }
  return { found, runs: run, coverage: coverage.summary(), operations, events };
}

/** A variation of the parent: some of its steps are moved or left out, and some steps of another schedule are added. */
function crossed(parent: Schedule, other: Schedule, draws: Stream): Schedule {
  const steps: Step[] = [];
  for (const step of parent.steps) {
    if (draws.chance(0.1)) continue;
    const moves = draws.chance(0.2);
    steps.push(moves ? { ...step, atMs: Math.max(0, step.atMs + draws.below(400) - 200) } : step);
  }
  for (const step of other.steps) if (draws.chance(step.kind === 'fault' ? 0.4 : 0.1)) steps.push(step);
  return {
    ...parent,
    seed: draws.chance(0.5) ? parent.seed : other.seed,
    steps: fitted(steps, parent.settings, parent.runMs),
  };
}
