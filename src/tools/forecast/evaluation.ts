/*
 * Scores classifiers of the leader's state: 0 idle, 1 delayed, 2 overloaded, 3 both.
 *
 * A *window* is one sample: the rates of the leader's counters over a few seconds. A *verdict* is the `Classification` of
 * one window. A *repeat* is one resampling of the training episodes, to show how much a score varies.
 */

import { sum } from 'd3-array';
import type { Stream } from '../../engine/index.ts';
import { type Classifier, classify } from '../../model/forecast/classifier.ts';
import { COUNTERS, type LeaderCondition, STATES } from '../../model/forecast/features.ts';
import { mean } from '../../run/statistics/statistics.ts';
import { episodesOf, type LabelledWindow } from './samples.ts';

/** The leader's true state in one window, and the predicted state (`said`). */
export interface Classification {
  readonly episode: number;
  readonly truth: LeaderCondition;
  readonly said: LeaderCondition;
}

export type Scores = ReturnType<typeof score>;

/** Mean and standard deviation over the repeats. */
type Spread = ReturnType<typeof spread>;

export interface Evaluation {
  readonly name: string;
  /** The kind of model, such as `xgboost`, whatever its file is called. */
  readonly kind?: string;
  /** The number of episodes of each state. */
  readonly episodes: readonly number[];
  /** Over all windows. */
  readonly scores: Scores;
  /** F1 of each state over the repeats. */
  readonly f1: readonly Spread[];
  readonly macroF1: Spread;
}

/** Precision, recall and F1 of each state; 0 where there is nothing to divide by. */
export function score(verdicts: readonly Omit<Classification, 'episode'>[]) {
  /** `confusion[truth][said]`: number of windows. */
  const confusion = STATES.map(() => STATES.map(() => 0));
  for (const { truth, said } of verdicts) confusion[truth]![said]!++;
  const hits = STATES.map((_, i) => confusion[i]![i]!);
  const classes = STATES.map((_, i) => {
    /** Number of windows that were truly in this state. */
    const support = sum(confusion[i]!);
    const precision = ratio(hits[i]!, sum(confusion.map((row) => row[i]!)));
    const recall = ratio(hits[i]!, support);
    return {
      state: i as LeaderCondition,
      support,
      precision,
      recall,
      f1: ratio(2 * precision * recall, precision + recall),
    };
  });
  const present = classes.filter(({ support }) => support > 0);
  return {
    windows: verdicts.length,
    accuracy: ratio(sum(hits), verdicts.length),
    /** Mean F1 of the states that occur. */
    macroF1: ratio(sum(present.map(({ f1 }) => f1)), present.length),
    classes,
    confusion,
  };
}

export function verdictsOf(classifier: Classifier, samples: readonly LabelledWindow[]): Classification[] {
  return samples.map(({ episode, state, features }) => ({
    episode,
    truth: state,
    said: classify(classifier, features),
  }));
}

/** Verdicts that repeat the true state of the previous window, for comparison: no real classifier knows that state. */
export function persistenceVerdicts(samples: readonly LabelledWindow[]): Classification[] {
  return samples.map(({ episode, state }, i) => ({ episode, truth: state, said: samples[i - 1]?.state ?? 0 }));
}

/**
 * Scores with their spread over the repeats of a stratified bootstrap.
 *
 * Each repeat draws whole episodes with replacement, as many of each state as there are. Windows of one episode resemble
 * each other, so drawing single windows would make the spread too small.
 */
export function evaluate(
  name: string,
  verdicts: readonly Classification[],
  repeats: number,
  draws: Stream,
): Evaluation {
  const groups = episodesByState(verdicts);
  const resampled = Array.from({ length: repeats }, () =>
    score(groups.flatMap((group) => group.flatMap(() => draws.pickFrom(group)))),
  );
  return evaluationOf(name, verdicts, resampled);
}

/** For each state, the windows of each episode that begins in that state. */
function episodesByState(verdicts: readonly Classification[]): readonly (readonly Classification[])[][] {
  const episodes = [...Map.groupBy(verdicts, ({ episode }) => episode).values()];
  return STATES.map((_, state) => episodes.filter(([first]) => first!.truth === state));
}

/** An evaluation from the scores of repeats that the caller has made. */
export function evaluationOf(
  name: string,
  verdicts: readonly Classification[],
  repeats: readonly Scores[],
): Evaluation {
  const scores = score(verdicts);
  const spreadOf = (value: (each: Scores) => number): Spread =>
    spread(repeats.length > 0 ? repeats.map(value) : [value(scores)]);
  return {
    name,
    episodes: episodesByState(verdicts).map(({ length }) => length),
    scores,
    f1: STATES.map((_, i) => spreadOf(({ classes }) => classes[i]!.f1)),
    macroF1: spreadOf(({ macroF1 }) => macroF1),
  };
}

/** For each feature, how much macro F1 drops when its values are shuffled among the windows. */
export function permutationImportance(
  classifier: Classifier,
  samples: readonly LabelledWindow[],
  draws: Stream,
): number[] {
  const baselineF1 = score(verdictsOf(classifier, samples)).macroF1;
  return COUNTERS.map((_, feature) => {
    const shuffled = draws.shuffled(samples.map(({ features }) => features[feature]!));
    const permuted = samples.map((sample, i) => ({ ...sample, features: sample.features.with(feature, shuffled[i]!) }));
    return baselineF1 - score(verdictsOf(classifier, permuted)).macroF1;
  });
}

export type Split = ReturnType<typeof splitByEpisode>;

/** A train/test split by episode, never by window, stratified by state. A state with two episodes or more is on both sides. */
export function splitByEpisode(samples: readonly LabelledWindow[], unseenShare: number, draws: Stream) {
  const stateOf = new Map<number, LeaderCondition>(samples.map(({ episode, state }) => [episode, state]));
  const unseen = new Set<number>();
  for (const state of [0, 1, 2, 3]) {
    const episodes = draws.shuffled(episodesOf(samples).filter((episode) => stateOf.get(episode) === state));
    const count = Math.min(Math.max(Math.round(episodes.length * unseenShare), 1), episodes.length - 1);
    for (const episode of episodes.slice(0, Math.max(count, 0))) unseen.add(episode);
  }
  return {
    training: samples.filter(({ episode }) => !unseen.has(episode)),
    unseen: samples.filter(({ episode }) => unseen.has(episode)),
  };
}

function spread(values: readonly number[]) {
  const centre = mean(values);
  const squares = sum(values.map((value) => (value - centre) * (value - centre)));
  return { mean: centre, deviation: values.length < 2 ? 0 : Math.sqrt(squares / (values.length - 1)) };
}

function ratio(part: number, whole: number): number {
  return whole === 0 ? 0 : part / whole;
}
