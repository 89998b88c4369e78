/*
 * Runs more replications (the same scenario with other random numbers) in the background, to qualify the headline of a
 * run.
 * If a run is *pinned* for comparison, they test whether the difference is significant. Otherwise they try *alternatives*
 * (small changes, such as another balancer), and give the *range* of the headline's metric. A *pair* is one run of each of
 * two scenarios with the same replication number. If the pairs do not decide a comparison, the user can ask for more.
 */

import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue';
import { applyEdits } from '../../explain/sentence/edit.ts';
import {
  type Alternative,
  type AlternativeComparison,
  alternativesOf,
  mostInformative,
} from '../../explain/verdict/alternatives.ts';
import { boundOfDifference, CUT_SHORT } from '../../explain/verdict/difference.ts';
import { needsMoreRuns, pairedResultOf, RUNS_WITH_FAULTS } from '../../explain/verdict/paired-result.ts';
import { rangeText } from '../../explain/verdict/range.ts';
import type { VerdictMetric } from '../../explain/verdict/verdict.ts';
import { exactValue } from '../../run/measuring/bounds.ts';
import type { MetricValue, RunResult } from '../../run/result.ts';
import type { PlayableScenario } from '../known-runs.ts';
import { type PlayedRun, session, validScenario } from '../session.ts';
import { currentVerdict, differenceCount, plainVerdict } from '../shown-run.ts';
import { runCache, SimulationThread } from '../simulation-thread.ts';
import { type MeanAnswer, meanAnswerOf } from './headline.ts';

/** Number of runs behind the range, including the one on the page. */
const RUNS = 20;
/** Minimum number of runs for a range. */
const MIN_RUNS = 5;
/** The number of pairs with which a comparison begins. */
const FIRST_PAIRS = 5;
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
/** The result of all pairs with the pinned run, which replaces that of the one pair on the page. */
export const meanAnswer = shallowRef<MeanAnswer>();

/** How far the first pairs with the pinned run have come. Undefined once they have ended, or if none can run. */
const firstPairs = shallowRef<{ readonly done: number; readonly all: number; readonly isStopped?: true }>();

/** The offer to add pairs to an undecided comparison. */
interface Offer {
  /** How many pairs there will be in all. */
  readonly pairs: number;
  /** Runs them; undefined while they are running. */
  readonly accept?: () => void;
}
export const offer = shallowRef<Offer>();

/** Whether the page says that the pairs so far do not decide a comparison. */
const showsUndecided = ref(false);
/** Whether the last attempt to add pairs gave no result. */
const haveMorePairsFailed = ref(false);

/** Why an undecided or unfinished comparison does not go on; otherwise empty. */
export const noOfferReason = computed((): string => {
  if (!showsUndecided.value && firstPairs.value === undefined) return '';
  if (haveMorePairsFailed.value) return 'A further run was too long or gave no exact value.';
  return session.errors.value.length > 0 ? 'More runs need valid YAML.' : '';
});

/** Whether the headline is about several pairs of runs, or waits for them. */
export const isAboutPairs = computed(() => firstPairs.value !== undefined || meanAnswer.value !== undefined);

/** The headline, the line below it, and for a comparison the two means once they are known. */
export const currentAnswer = computed((): MeanAnswer => {
  const { answer = '', isDifference = false } = currentVerdict.value ?? {};
  if (!isDifference) return { answer, range: range.value, means: '' };
  if (firstPairs.value !== undefined) {
    const { done, all, isStopped } = firstPairs.value;
    return {
      answer: 'Comparing…',
      range: isStopped ? '' : `running pair ${Math.min(done + 1, all)} of ${all}`,
      means: '',
    };
  }
  return meanAnswer.value ?? { answer, range: 'in this one run; others may differ', means: '' };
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
      forget();
      if (run === undefined || run.text !== session.text.value || run.events > MAX_EVENTS) return;
      // A report stores a recording because its run takes long. It is simulated again only when the reader asks.
      if (run.known !== undefined) return;
      if (isForDifferences && pinned === undefined) return;
      current = new MoreRuns(run);
      current.start();
    },
    { immediate: true },
  );
  onScopeDispose(forget);
}

/** Drops the results too, since they belong to one run. */
function forget(): void {
  stop();
  range.value = '';
  comparison.value = undefined;
  meanAnswer.value = undefined;
  firstPairs.value = undefined;
  showsUndecided.value = false;
  haveMorePairsFailed.value = false;
}

function stop(): void {
  current = undefined;
  offer.value = undefined;
  firstPairs.value &&= { ...firstPairs.value, isStopped: true };
  thread.stop();
}

/** One round of a comparison. */
interface Stage {
  readonly pairs: number;
  /** Whether these pairs are enough for a conclusion. If they are not, only an undecided result is shown. */
  readonly isFinal: boolean;
}

/** Runs the pairs of a stage, and shows their result. Resolves to true if that result is undecided. */
type Comparing = (stage: Stage) => Promise<boolean>;

/** The background work for one displayed run. It ends early once it is no longer `current`. */
class MoreRuns {
  private readonly run: PlayedRun;
  /** The results of the unchanged scenario: the run on the page, and then the replications that follow it. */
  private readonly results: RunResult[];
  /** The event count of the largest run so far. */
  private peakEvents: number;
  private pause: Promise<void> | undefined;
  /** The runs that need no click. Runs that the user asks for wait until these are done, since all share one thread. */
  private unasked: Promise<void> | undefined;
  /** The alternatives that are still of interest; undefined: all. */
  private alternatives: readonly Alternative[] | undefined;

  constructor(run: PlayedRun) {
    this.run = run;
    this.results = [run.result];
    this.peakEvents = run.events;
  }

  start(): void {
    this.unasked = this.runUnasked();
  }

  private async runUnasked(): Promise<void> {
    const { figure } = currentVerdict.value ?? {};
    if (figure === undefined) return;
    const pinned = session.pinned.value?.text === this.run.text ? undefined : session.pinned.value;
    const compare: Comparing = (stage) =>
      pinned ? this.compareWithPinned(pinned, figure, stage.pairs) : this.tryAlternatives(stage);

    const hasFaults = [this.run, pinned].some((run) => run !== undefined && run.settings.faults.length > 0);
    if (pinned !== undefined) {
      // The one pair on the page is no result, so the headline waits for all pairs.
      const pairs = hasFaults ? RUNS_WITH_FAULTS : FIRST_PAIRS;
      firstPairs.value = { done: 0, all: pairs };
      await this.extend(compare, pairs);
      if (this.isCurrent) firstPairs.value = undefined;
      return;
    }

    // With faults, the first pairs can only show that more are needed, and those follow without a click.
    const isUndecided = await compare({ pairs: FIRST_PAIRS, isFinal: !hasFaults });
    if (isUndecided && hasFaults) offer.value = { pairs: RUNS_WITH_FAULTS };
    else if (isUndecided) this.offerMore(compare, FIRST_PAIRS);
    await this.findRange(figure);
    if (hasFaults) await this.extend(compare, RUNS_WITH_FAULTS);
  }

  private async findRange(figure: VerdictMetric): Promise<void> {
    const runs = Math.min(RUNS, Math.floor(MAX_TOTAL_EVENTS / this.peakEvents));
    if (runs < MIN_RUNS || !(await this.replicateUpTo(runs))) return;
    range.value = rangeText(this.values(figure).slice(0, runs), figure);
  }

  /** Repeats a comparison with more pairs. */
  private async extend(compare: Comparing, pairs: number): Promise<void> {
    const isUndecided = await compare({ pairs, isFinal: true });
    if (!this.isCurrent) return;
    // If the new pairs gave no result, the page still shows that of the earlier pairs.
    haveMorePairsFailed.value = showsUndecided.value && !isUndecided;
    if (isUndecided) this.offerMore(compare, pairs);
    else offer.value = undefined;
  }

  private offerMore(compare: Comparing, pairsSoFar: number): void {
    const pairs = Math.max(RUNS, 2 * pairsSoFar);
    const accept = (): void => {
      offer.value = { pairs };
      void this.unasked?.then(() => this.extend(compare, pairs));
    };
    offer.value = { pairs, accept };
  }

  private get isCurrent(): boolean {
    return current === this;
  }

  private values({ metric }: VerdictMetric): readonly (number | undefined)[] {
    return this.results.map(({ metrics }) => exactValue(metrics[metric]));
  }

  /** Finds out whether the run differs from the pinned run on average. */
  private async compareWithPinned(pinned: PlayedRun, figure: VerdictMetric, pairs: number): Promise<boolean> {
    const found = await this.pairsWith(pinned.text, figure, pairs);
    if (found === undefined) return false;
    const { bound } = found;
    if (bound === 'unknown') {
      meanAnswer.value = { answer: CUT_SHORT.answer, range: CUT_SHORT.reason, means: '' };
      showsUndecided.value = false;
      return false;
    }
    const result = pairedResultOf({ values: found.own, reference: found.others }, figure);
    const isUndecided = needsMoreRuns(result);
    meanAnswer.value = meanAnswerOf(
      result,
      { ...figure, bound },
      { run: this.run, pinned, differences: differenceCount.value },
    );
    showsUndecided.value = isUndecided;
    return isUndecided;
  }

  /** Compares the scenario with its alternatives. Once the user has been offered more pairs, only the shown alternative gets them. */
  private async tryAlternatives({ pairs, isFinal }: Stage): Promise<boolean> {
    const { figure } = plainVerdict.value ?? {};
    if (figure === undefined) return false;
    const comparisons: AlternativeComparison[] = [];
    for (const alternative of this.alternatives ?? alternativesOf(this.run.settings, figure)) {
      // Building the alternative's scenario blocks the page, so wait in case the user is dragging a number.
      if (!this.isCached(FIRST_PAIRS - 1)) await this.debounce();
      if (!this.isCurrent) return false;
      const found = await this.pairsWith(applyEdits(this.run.text, alternative.edits), figure, pairs);
      // The hint names both means, which would mislead if open requests had kept one too low.
      if (found === undefined || found.bound !== undefined) continue;
      comparisons.push({ alternative, ...pairedResultOf({ values: found.others, reference: found.own }, figure) });
    }
    const best = mostInformative(comparisons);
    if (!this.isCurrent || best === undefined) return false;
    const isUndecided = needsMoreRuns(best);
    if (isFinal) this.alternatives = [best.alternative];
    if (isFinal || isUndecided) comparison.value = best;
    showsUndecided.value = isUndecided;
    return isUndecided;
  }

  /** The metric in `count` runs of this scenario and of `text`; undefined if a run has no exact value, or is too long. */
  private async pairsWith(text: string, figure: VerdictMetric, count: number) {
    const other = validScenario(text);
    const others: MetricValue[] = [];
    for (let offset = 0; offset < count; offset++) {
      const found = (await this.resultOf(other, offset))?.metrics[figure.metric];
      if (found === undefined || found.isLowerBound || this.peakEvents > 2 * MAX_EVENTS) return undefined;
      others.push(found);
      if (!(await this.replicateUpTo(offset + 1))) return undefined;
      firstPairs.value &&= { done: offset + 1, all: count };
    }
    const own = this.values(figure)
      .slice(0, count)
      .filter((value) => value !== undefined);
    if (own.length < count) return undefined;
    const ownMetrics = this.results.slice(0, count).map(({ metrics }) => metrics[figure.metric]!);
    const bound = boundOfDifference(figure.metric, ownMetrics, others);
    return { own, others: others.map(({ value }) => value), bound };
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
