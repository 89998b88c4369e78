/*
 * Runs more replications (the same scenario with other random numbers) in the background, to qualify the headline of a
 * run.
 * If a run is *pinned* for comparison, they test whether the difference is significant. Otherwise they try *alternatives*
 * (small changes, such as another balancer), and give the *range* of the headline's metric. A *pair* is one run of each of
 * two scenarios with the same replication number.
 */

import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue';
import { compareValues, isUndecided } from '../../analysis/judging/comparison.js';
import { isCutShort } from '../../analysis/judging/cut-short.js';
import { applyEdits } from '../../explain/sentence/edit.js';
import {
  type AlternativeComparison,
  alternativesOf,
  compare,
  mostInformative,
} from '../../explain/verdict/alternatives.js';
import { CUT_SHORT, significanceText } from '../../explain/verdict/difference.js';
import { rangeText } from '../../explain/verdict/range.js';
import type { VerdictMetric } from '../../explain/verdict/verdict.js';
import { exactValue } from '../../run/measuring/bounds.js';
import type { MetricValue, RunResult } from '../../run/result.js';
import { counted } from '../../words/number.js';
import type { PlayableScenario } from '../known-runs.js';
import { type PlayedRun, session, validScenario } from '../session.js';
import { currentVerdict, plainVerdict } from '../shown-run.js';
import { runCache, SimulationThread } from '../simulation-thread.js';

/** Number of runs behind the range, including the one on the page. */
const RUNS = 20;
/** Minimum number of runs for a range. */
const MIN_RUNS = 5;
/** Runs of an alternative, each beside a run of the scenario with the same random numbers. */
const PAIRS = 5;
/** A run with more events gets no replications. The limits are in events, not time, so that all machines show the same. */
const MAX_EVENTS = 500_000;
/** The budget for all runs behind the range, so that longer scenarios get fewer runs. */
const MAX_TOTAL_EVENTS = 5_000_000;
/** The delay before the first uncached run, so that none starts while the user drags a number. */
const DEBOUNCE_MS = 400;

const thread = new SimulationThread();
const range = ref('');
/** What the most telling alternative would have given, in the metric of `plainVerdict`. */
export const comparison = shallowRef<AlternativeComparison>();
/** The headline if the difference from the pinned run may be due to chance or to unanswered requests, and otherwise empty. */
const chanceAnswer = ref('');

/** The headline, corrected by the replications so far, and the line below it, which gives their spread. */
export const currentAnswer = computed((): { readonly answer: string; readonly range: string } => {
  const { answer = '', isDifference = false } = currentVerdict.value ?? {};
  if (!isDifference) return { answer, range: range.value };
  if (chanceAnswer.value) return { answer: chanceAnswer.value, range: range.value };
  return { answer, range: range.value || 'in this one run; others may differ' };
});

let current: MoreRuns | undefined;

/**
 * Computes more runs in the background for every run that is shown, until the calling component is unmounted. They end at
 * once when the scenario changes.
 *
 * @param isForDifferences whether to run replications only when a run is pinned
 */
export function useMoreRuns({ isForDifferences = false } = {}): void {
  watch(session.text, stop, { flush: 'sync' });
  watch(
    [session.run, session.pinned],
    ([run, pinned]) => {
      stop();
      range.value = '';
      comparison.value = undefined;
      chanceAnswer.value = '';
      if (run === undefined || run.text !== session.text.value || run.events > MAX_EVENTS) return;
      // A report stores a recording because its run takes long. It is simulated again only when the reader asks.
      if (run.known !== undefined) return;
      if (isForDifferences && pinned === undefined) return;
      current = new MoreRuns(run);
      void current.start();
    },
    { immediate: true },
  );
  onScopeDispose(stop);
}

function stop(): void {
  current = undefined;
  thread.stop();
}

/** The background work for one displayed run. It ends early once it is no longer `current`. */
class MoreRuns {
  private readonly run: PlayedRun;
  /** The results of the unchanged scenario: the run on the page, and then the replications that follow it. */
  private readonly results: RunResult[];
  /** The event count of the largest run so far. */
  private peakEvents: number;
  private pause: Promise<void> | undefined;

  constructor(run: PlayedRun) {
    this.run = run;
    this.results = [run.result];
    this.peakEvents = run.events;
  }

  async start(): Promise<void> {
    const { figure } = currentVerdict.value ?? {};
    const pinned = session.pinned.value;
    if (figure === undefined) return;
    if (pinned !== undefined && pinned.text !== this.run.text) {
      await this.testSignificance(pinned, figure);
      return;
    }
    await this.tryAlternatives();
    const runs = Math.min(RUNS, Math.floor(MAX_TOTAL_EVENTS / this.peakEvents));
    if (runs >= MIN_RUNS && (await this.replicateUpTo(runs))) range.value = rangeText(this.values(figure), figure);
  }

  private get isCurrent(): boolean {
    return current === this;
  }

  private values({ metric }: VerdictMetric): readonly (number | undefined)[] {
    return this.results.map(({ metrics }) => exactValue(metrics[metric]));
  }

  /** Finds out whether the difference from the pinned run is significant. */
  private async testSignificance(pinned: PlayedRun, figure: VerdictMetric): Promise<void> {
    const pairs = await this.pairsWith(pinned.text, figure);
    if (pairs === undefined) return;
    if (pairs.isCutShort) {
      chanceAnswer.value = CUT_SHORT.answer;
      range.value = CUT_SHORT.reason;
      return;
    }
    const compared = compareValues(figure.metric, pairs.own, pairs.others);
    const isChance = compared.outcome.kind === 'no-significant-difference';
    if (isChance)
      chanceAnswer.value = isUndecided(compared)
        ? 'Undecided: the difference may be chance.'
        : 'No significant difference.';
    range.value = isChance ? `in ${counted(PAIRS, 'pair')} of runs` : significanceText(pairs.own, pairs.others, figure);
  }

  private async tryAlternatives(): Promise<void> {
    const { figure } = plainVerdict.value ?? {};
    if (figure === undefined) return;
    const comparisons: AlternativeComparison[] = [];
    for (const alternative of alternativesOf(this.run.settings, figure)) {
      // Building the alternative's scenario blocks the page, so wait in case the user is dragging a number.
      if (!this.isCached(PAIRS - 1)) await this.debounce();
      if (!this.isCurrent) return;
      const pairs = await this.pairsWith(applyEdits(this.run.text, alternative.edits), figure);
      if (pairs !== undefined && !pairs.isCutShort) comparisons.push(compare(alternative, pairs, figure));
    }
    if (this.isCurrent) comparison.value = mostInformative(comparisons);
  }

  /** The metric in `PAIRS` runs of this scenario and of `text`; undefined if a run has no exact value, or is too long. */
  private async pairsWith(text: string, figure: VerdictMetric) {
    const other = validScenario(text);
    const others: MetricValue[] = [];
    for (let offset = 0; offset < PAIRS; offset++) {
      const found = (await this.resultOf(other, offset))?.metrics[figure.metric];
      if (found === undefined || found.isLowerBound || this.peakEvents > 2 * MAX_EVENTS) return undefined;
      others.push(found);
    }
    if (!(await this.replicateUpTo(PAIRS))) return undefined;
    const own = this.values(figure)
      .slice(0, PAIRS)
      .filter((value) => value !== undefined);
    if (own.length < PAIRS) return undefined;
    const ownMetrics = this.results.slice(0, PAIRS).map(({ metrics }) => metrics[figure.metric]);
    return { own, others: others.map(({ value }) => value), isCutShort: isCutShort(ownMetrics, others) };
  }

  /** Runs the unchanged scenario until there are `count` results. @returns false if a run failed or the work was cancelled */
  private async replicateUpTo(count: number): Promise<boolean> {
    while (this.results.length < count) {
      const result = await this.resultOf(session.valid.value, this.results.length);
      if (result === undefined) return false;
      this.results.push(result);
    }
    return this.isCurrent;
  }

  private isCached(offset: number, scenario = session.valid.value): boolean {
    const replication = this.run.result.manifest.replication + offset;
    return scenario !== undefined && runCache.find({ scenario, replication, record: false }) !== undefined;
  }

  private debounce(): Promise<void> {
    this.pause ??= new Promise((resolve) => setTimeout(resolve, DEBOUNCE_MS));
    return this.pause;
  }

  /** Undefined if the run failed, or is no longer wanted. @param offset from the replication of the run on the page */
  private async resultOf(scenario: PlayableScenario | undefined, offset: number): Promise<RunResult | undefined> {
    if (scenario === undefined) return undefined;
    if (!this.isCached(offset, scenario)) await this.debounce();
    if (!this.isCurrent) return undefined;
    const replication = this.run.result.manifest.replication + offset;
    const answer = await thread.run({ scenario, replication, record: false });
    if (answer?.kind !== 'ran' || !this.isCurrent) return undefined;
    this.peakEvents = Math.max(this.peakEvents, answer.events);
    return answer.result;
  }
}
