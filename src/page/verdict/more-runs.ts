import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue';
import { applyEdits } from '../../explain/sentence/edit.js';
import {
  type AlternativeComparison,
  alternativesOf,
  compare,
  mostTelling,
} from '../../explain/verdict/alternatives.js';
import { chanceText } from '../../explain/verdict/difference.js';
import { rangeText } from '../../explain/verdict/range.js';
import type { VerdictMetric } from '../../explain/verdict/verdict.js';
import { compareValues } from '../../run/judging/comparison.js';
import { exactValue } from '../../run/measuring/bounds.js';
import type { RunResult } from '../../run/result.js';
import { counted } from '../../words/number.js';
import type { PlayableScenario } from '../known-runs.js';
import { type PlayedRun, session, validScenario } from '../session.js';
import { plainVerdict, presentVerdict } from '../shown-run.js';
import { knownRuns, SimulationThread } from '../simulation-thread.js';

/** Number of runs behind the range, including the one on the page. */
const RUNS = 20;
/** Minimum number of runs for a range. */
const MIN_RUNS = 5;
/** Runs of an alternative, each beside a run of the scenario with the same random numbers. */
const PAIRS = 5;
/** Longer scenarios get fewer runs, and very long ones none, on every machine alike. */
const MAX_EVENTS = 500_000;
const MAX_EVENTS_OF_ALL = 5_000_000;
/** While somebody drags a number, nothing is computed. */
const PAUSE_MS = 400;

const thread = new SimulationThread();
const range = ref('');
/** What the most telling alternative would have given, in the metric of `plainVerdict`. */
export const comparison = shallowRef<AlternativeComparison>();
/** Whether the difference from the pinned run may be chance. */
const isChance = ref(false);

/** The headline, as sure as the runs so far allow, and the line below it: how far apart they were. */
export const presentAnswer = computed((): { readonly answer: string; readonly range: string } => {
  const { answer = '', isDifference = false } = presentVerdict.value ?? {};
  if (!isDifference) return { answer, range: range.value };
  if (isChance.value) return { answer: 'No significant difference.', range: range.value };
  return { answer, range: range.value || 'in this one run; others may differ' };
});

let present: MoreRuns | undefined;

/**
 * Computes more runs in the background for every run that is shown, as long as the component lives that calls it. They end at
 * once when the scenario changes.
 *
 * @param isForDifferences whether only a comparison with a pinned run gets any
 */
export function followWithMoreRuns({ isForDifferences = false } = {}): void {
  watch(session.text, stop, { flush: 'sync' });
  watch(
    [session.run, session.pinned],
    ([run, pinned]) => {
      stop();
      range.value = '';
      comparison.value = undefined;
      isChance.value = false;
      if (run === undefined || run.text !== session.text.value || run.events > MAX_EVENTS) return;
      // A report stores a recording because its run takes long. It is simulated again only when the reader asks.
      if (run.known !== undefined) return;
      if (isForDifferences && pinned === undefined) return;
      present = new MoreRuns(run);
      void present.go();
    },
    { immediate: true },
  );
  onScopeDispose(stop);
}

function stop(): void {
  present = undefined;
  thread.stop();
}

/** All runs that belong to one run of the page. */
class MoreRuns {
  private readonly run: PlayedRun;
  /** Of the scenario itself, by replication. */
  private readonly results: RunResult[];
  private mostEvents: number;
  private pause: Promise<void> | undefined;

  constructor(run: PlayedRun) {
    this.run = run;
    this.results = [run.result];
    this.mostEvents = run.events;
  }

  async go(): Promise<void> {
    const { figure } = presentVerdict.value ?? {};
    const pinned = session.pinned.value;
    if (figure === undefined) return;
    if (pinned !== undefined && pinned.text !== this.run.text) {
      await this.holdAgainst(pinned, figure);
      return;
    }
    await this.tryAlternatives();
    const runs = Math.min(RUNS, Math.floor(MAX_EVENTS_OF_ALL / this.mostEvents));
    if (runs >= MIN_RUNS && (await this.fill(runs))) range.value = rangeText(this.values(figure), figure);
  }

  private get isWanted(): boolean {
    return present === this;
  }

  private values({ metric }: VerdictMetric): readonly (number | undefined)[] {
    return this.results.map(({ metrics }) => exactValue(metrics[metric]));
  }

  /** Finds out whether the difference from the pinned run is significant. */
  private async holdAgainst(pinned: PlayedRun, figure: VerdictMetric): Promise<void> {
    const pairs = await this.pairsWith(pinned.text, figure);
    if (pairs === undefined) return;
    isChance.value = compareValues(figure.metric, pairs.own, pairs.others).outcome.kind === 'no-significant-difference';
    range.value = isChance.value ? `in ${counted(PAIRS, 'pair')} of runs` : chanceText(pairs.own, pairs.others, figure);
  }

  private async tryAlternatives(): Promise<void> {
    const { figure } = plainVerdict.value ?? {};
    if (figure === undefined) return;
    const comparisons: AlternativeComparison[] = [];
    for (const alternative of alternativesOf(this.run.settings, figure)) {
      // Working out the other scenario would hold up a number that is being dragged.
      if (!this.isKnown(PAIRS - 1)) await this.paused();
      if (!this.isWanted) return;
      const pairs = await this.pairsWith(applyEdits(this.run.text, alternative.edits), figure);
      if (pairs !== undefined) comparisons.push(compare(alternative, pairs, figure));
    }
    if (this.isWanted) comparison.value = mostTelling(comparisons);
  }

  /** The first values of the scenario and of another; undefined if one did not always get there, or takes too long. */
  private async pairsWith(text: string, figure: VerdictMetric) {
    const other = validScenario(text);
    const others: number[] = [];
    for (let replication = 0; replication < PAIRS; replication++) {
      const value = exactValue((await this.resultOf(other, replication))?.metrics[figure.metric]);
      if (value === undefined || this.mostEvents > 2 * MAX_EVENTS) return undefined;
      others.push(value);
    }
    if (!(await this.fill(PAIRS))) return undefined;
    const own = this.values(figure)
      .slice(0, PAIRS)
      .filter((value) => value !== undefined);
    return own.length < PAIRS ? undefined : { own, others };
  }

  /** Runs the scenario itself until this many results are there. @returns whether they are */
  private async fill(count: number): Promise<boolean> {
    while (this.results.length < count) {
      const result = await this.resultOf(session.valid.value, this.results.length);
      if (result === undefined) return false;
      this.results.push(result);
    }
    return this.isWanted;
  }

  private isKnown(replication: number, scenario = session.valid.value): boolean {
    return scenario !== undefined && knownRuns.find({ scenario, replication, record: false }) !== undefined;
  }

  private paused(): Promise<void> {
    this.pause ??= new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    return this.pause;
  }

  /** Undefined if the run failed, or is no longer wanted. */
  private async resultOf(scenario: PlayableScenario | undefined, replication: number): Promise<RunResult | undefined> {
    if (scenario === undefined) return undefined;
    if (!this.isKnown(replication, scenario)) await this.paused();
    if (!this.isWanted) return undefined;
    const answer = await thread.run({ scenario, replication, record: false });
    if (answer?.kind !== 'ran' || !this.isWanted) return undefined;
    this.mostEvents = Math.max(this.mostEvents, answer.events);
    return answer.result;
  }
}
