/*
 * Uses a counterexample as a regression test, for `etcdsim replay` and for the library's `checkFixed`.
 *
 * A counterexample's *schedule* has shrunk to steps that hit a narrow window, and its seed decides the timeouts and endpoints. Any
 * change to the model or to a *variant* (a user's change to the protocol) can move that window while the bug stays. So one run
 * without a violation proves nothing, and a fix has to pass three tests:
 *
 * 1. The recorded steps show no violation, with the recorded seed or with further seeds.
 * 2. If the user's own code runs in the cluster, two *short searches* find none either. The *narrow* one keeps the schedule's settings
 *    and kinds of faults, where the bug is most likely to return. The *wide* one keeps only what the user had fixed, since shrinking has
 *    chosen the smallest cluster, and a fix may cover no other. It runs at both levels, since what is left of a bug may be
 *    easier to find at the other level.
 * 3. If the code with the bug is still at hand, the recorded steps still fail on that code.
 *
 * All three count runs instead of seconds, so the verdict is the same on every machine and with any number of threads.
 */

import type { CheckLevel } from '../checking/index.ts';
import type { PlugInDescription } from '../host/plug-ins/index.ts';
import { balancers } from '../model/client/balancers/index.ts';
import type { Budget } from './batches.ts';
import { type Counterexample, type ReplayedRun, replaySchedule } from './counterexample.ts';
import { whyNotCore } from './left-out.ts';
import { type AnySchedule, isCore, LEVEL_NAMES, LEVELS, runAtItsLevel } from './levels.ts';
import { type RunSetup, runOnce } from './run-once.ts';
import type { SearchPlan, SearchResult, Shrunk } from './search.ts';
import { whyUnjudged } from './unjudged.ts';

/** How many seeds a replay tries: the recorded one, and those that follow it. */
export const REPLAYED_SEEDS = 101;

/** The sizes of the short searches. The narrow one runs only at the level of the counterexample. */
const SHORT_SEARCH_RUNS: Readonly<Record<SearchWidth, Budget>> = {
  narrow: { core: 1500, members: 200 },
  wide: { core: 8000, members: 400 },
};

export type SearchWidth = 'narrow' | 'wide';

/** The run that stands for all seeds of a replay: the first with a violation, or else the one with the recorded seed. */
export interface SeededRun extends ReplayedRun {
  /** The seed of this run, if it is not the recorded one. */
  readonly otherSeed?: number;
}

/** Runs the recorded steps with one seed after another, until a run has a violation. `unjudged` is set only if it holds for every seed. */
export async function replayUntilViolated(
  { schedule, violation: { property } }: Pick<Counterexample, 'schedule' | 'violation'>,
  setup: RunSetup,
): Promise<SeededRun> {
  const first = await runOnce(setup, (options) => replaySchedule(schedule, options, property));
  if (first.violation !== undefined) return first;

  let { unjudged } = first;
  for (let i = 1; i < REPLAYED_SEEDS; i++) {
    const reseeded = { ...schedule, seed: schedule.seed + i };
    // Recording a run for its diagram is slow, so only a run that fails is repeated for that.
    const run = await runOnce(setup, (options) => runAtItsLevel(reseeded, options));
    if (run.violation !== undefined)
      return { ...(await runOnce(setup, (options) => replaySchedule(reseeded, options))), otherSeed: reseeded.seed };
    if (whyUnjudged(property, reseeded, run) === undefined) unjudged = undefined;
  }
  return { ...first, unjudged };
}

/** What a short search draws, and how many runs it makes. */
export type ShortSearch = Pick<SearchPlan, 'seed' | 'budget' | 'constraints' | 'coreSettings'>;

/** The runs that `judgeFix` asks for. The command line makes them in worker threads, and the library in the calling thread. */
export interface FixRunner {
  /** The plug-ins of the corrected code. */
  readonly described: readonly PlugInDescription[];
  /** Searches the corrected code, and shrinks a schedule that fails. */
  search(plan: ShortSearch): Promise<SearchResult>;
  /** Replays the counterexample on the code with the bug. Resolves to undefined if that code is not at hand. */
  replayBug(): Promise<ReplayedRun | undefined>;
}

/** What a fix has passed. */
export interface FixReport {
  /** The number of seeds with which the recorded steps ran. */
  readonly seeds: number;
  /** The number of random runs of both short searches. It is 0 if no variant and no balancer of your own took part. */
  readonly searchRuns: number;
  /** How many of those runs drew anew what you had not fixed. It is 0 if the counterexample does not say what that was. */
  readonly wideSearchRuns: number;
  /** How many of the `wideSearchRuns` were runs of the Raft core. */
  readonly wideCoreRuns: number;
  /** Whether the recorded steps were seen to fail on the code with the bug. False if that code was not at hand. */
  readonly isBugReproduced: boolean;
}

export type FixVerdict =
  | { readonly kind: 'passed'; readonly report: FixReport }
  /** A short search has found a violation. */
  | { readonly kind: 'failed'; readonly shrunk: Shrunk; readonly width: SearchWidth }
  /** Nothing was violated, but nothing would have been with the bug either. */
  | { readonly kind: 'inconclusive'; readonly reason: string };

/**
 * Makes the second and the third test of a fix.
 *
 * @param counterexample its schedule names the corrected variant, if there is one
 * @param replayed the result of the first test, which has found no violation
 */
export async function judgeFix(
  { schedule, fixed, violation: { property } }: Counterexample,
  replayed: ReplayedRun,
  runner: FixRunner,
): Promise<FixVerdict> {
  const runs = { searchRuns: 0, wideSearchRuns: 0, wideCoreRuns: 0 };
  let hasSearchJudged = false;
  for (const [width, plan] of shortSearchesOf(schedule, fixed, runner.described)) {
    const { shrunk, levels } = await runner.search(plan);
    if (shrunk !== undefined) {
      // The new counterexample is to be tested like this one.
      const { fixed: _ofShortSearch, ...found } = shrunk.counterexample;
      return { kind: 'failed', width, shrunk: { ...shrunk, counterexample: { ...found, ...(fixed && { fixed }) } } };
    }
    const count = levels.core.runs + levels.members.runs;
    runs.searchRuns += count;
    if (width === 'wide') Object.assign(runs, { wideSearchRuns: count, wideCoreRuns: levels.core.runs });
    hasSearchJudged ||= LEVELS.some((level) => levels[level].occasions[property]);
  }

  // A true fix may keep the recorded steps from ever reaching the property. It is then enough that the search has reached it.
  if (replayed.unjudged !== undefined && !hasSearchJudged)
    return { kind: 'inconclusive', reason: `the run did not judge ${property}, since ${replayed.unjudged}` };

  const withBug = await runner.replayBug();
  if (withBug !== undefined && withBug.violation === undefined) {
    const reason = `even with the bug, the recorded steps violate nothing with any of ${REPLAYED_SEEDS} seeds`;
    return { kind: 'inconclusive', reason };
  }
  return { kind: 'passed', report: { seeds: REPLAYED_SEEDS, ...runs, isBugReproduced: withBug !== undefined } };
}

/** Whether a user's plug-in takes part in the run, so that an edit of it can shift the timing under every seed. */
function runsOwnCode(schedule: AnySchedule): boolean {
  if (schedule.settings.variant !== undefined) return true;
  return !isCore(schedule) && !balancers.some(({ name }) => name === schedule.settings.balancer);
}

function shortSearchesOf(
  schedule: AnySchedule,
  fixed: Counterexample['fixed'],
  plugIns: readonly PlugInDescription[],
): Map<SearchWidth, ShortSearch> {
  const searches = new Map<SearchWidth, ShortSearch>();
  if (!runsOwnCode(schedule)) return searches;
  searches.set('narrow', narrowSearchOf(schedule));
  if (fixed !== undefined) searches.set('wide', wideSearchOf(schedule, fixed, plugIns));
  return searches;
}

/** The Raft core cannot be restricted to kinds of faults, so its search shares only the settings. */
function narrowSearchOf(schedule: AnySchedule): ShortSearch {
  const budget = { ...SHORT_SEARCH_RUNS.narrow, [isCore(schedule) ? 'members' : 'core']: 0 };
  const search = { seed: String(schedule.seed), budget };
  if (isCore(schedule)) return { ...search, constraints: {}, coreSettings: schedule.settings };
  const { settings, steps, failIfSlow } = schedule;
  const actions = [...new Set(steps.flatMap((step) => (step.kind === 'fault' ? step.action : [])))];
  return { ...search, constraints: { settings, hasAllSettings: true, actions, failIfSlow } };
}

function wideSearchOf(
  schedule: AnySchedule,
  { settings, faults }: NonNullable<Counterexample['fixed']>,
  plugIns: readonly PlugInDescription[],
): ShortSearch {
  const { variant } = schedule.settings;
  const constraints = {
    settings: { ...settings, ...(variant && { variant }) },
    ...(faults && { actions: faults }),
    failIfSlow: isCore(schedule) ? undefined : schedule.failIfSlow,
  };
  // Without a variant, the user's code is a balancer, which takes no part in the Raft core.
  const hasCore = variant !== undefined && whyNotCore(constraints, plugIns) === undefined;
  const budget = { ...SHORT_SEARCH_RUNS.wide, ...(!hasCore && { core: 0 }) };
  return { seed: `${schedule.seed}/wide`, budget, constraints };
}

/** Such as `random runs of the Raft core with the recorded settings`. */
export function shortSearchText(level: CheckLevel, width: SearchWidth): string {
  const runs = `random runs of ${level === 'core' ? `the ${LEVEL_NAMES.core}` : LEVEL_NAMES.members}`;
  if (width === 'wide') return `${runs}, drawn as in the search that found the bug`;
  return `${runs} with the recorded settings${level === 'core' ? '' : ' and kinds of faults'}`;
}

/** What a pass says if its counterexample allowed no wide search. */
export const NO_WIDE_SEARCH =
  'not checked: other settings than the recorded ones, since the counterexample does not say which ones you had fixed';
