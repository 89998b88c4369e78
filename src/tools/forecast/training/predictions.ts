/*
 * Records what XGBoost or TensorFlow.js predicts with a trained classifier of the leader's state. etcdsim evaluates models with
 * its own code, for which these predictions are the reference.
 *
 * A *window* is one sample of a data set. Its features are the rates of the leader's counters over a few seconds.
 */

import type { Stream } from '../../../engine/index.ts';
import { COUNTERS, type Features, STATES } from '../../../model/forecast/features.ts';
import type { LabelledWindow } from '../samples.ts';
import { runXgboost } from './xgboost.ts';

/** What the library that trained a model predicts itself: one row of probabilities per row of features. */
export type Predict = (features: readonly Features[]) => number[][];

/**
 * Test inputs for a model: held-out (`unseen`) windows, windows with one value exactly on a tree's threshold (where float32 and
 * float64 could branch differently), ambiguous mixtures of two windows, and random rates of any magnitude.
 *
 * @param model the content of the model's JSON file
 */
export function probes(model: string, unseen: readonly LabelledWindow[], draws: Stream): Features[] {
  const windows = Array.from({ length: 60 }, () => draws.pickFrom(unseen).features);
  const thresholds = thresholdsOf(model);
  const onThresholds = Array.from({ length: thresholds.length > 0 ? 60 : 0 }, () => {
    const { feature, value } = draws.pickFrom(thresholds);
    return draws.pickFrom(unseen).features.map((each, i) => (i === feature ? value : each));
  });
  const mixed = Array.from({ length: 20 }, () => {
    const [one, other] = [draws.pickFrom(unseen).features, draws.pickFrom(unseen).features];
    return one.map((rate, i) => (draws.chance(0.5) ? rate : other[i]!));
  });
  const farOff = Array.from({ length: 20 }, () => COUNTERS.map(() => draws.uniform() * 10 ** draws.below(11)));
  return [...windows, ...onThresholds, ...mixed, ...farOff];
}

interface Tree {
  readonly left_children: readonly number[];
  readonly split_indices: readonly number[];
  readonly split_conditions: readonly number[];
}

/** The thresholds of an XGBoost model's trees; none for a network. */
function thresholdsOf(model: string): { readonly feature: number; readonly value: number }[] {
  const trees: readonly Tree[] = JSON.parse(model).learner?.gradient_booster.model.trees ?? [];
  return trees.flatMap((tree) =>
    tree.left_children.flatMap((child, i) =>
      child === -1 ? [] : [{ feature: tree.split_indices[i]!, value: Math.fround(tree.split_conditions[i]!) }],
    ),
  );
}

export function predictWithXgboost(model: string): Predict {
  return (features) => {
    const rows = features.map((row) => [0, ...row].join(','));
    const files = { 'model.json': model, 'test.csv': `${rows.join('\n')}\n` };
    const options = ['test:data="test.csv?format=csv&label_column=0"', 'model_in="model.json"', 'name_pred="pred.txt"'];
    const values = runXgboost('pred', options, files, 'pred.txt').trim().split(/\s+/).map(Number);
    return features.map((_, i) => values.slice(i * STATES.length, (i + 1) * STATES.length));
  };
}

/** The features and the predicted probabilities of each row. */
export function predictionsCsv(rows: readonly Features[], predict: Predict): string {
  const probabilities = predict(rows);
  const lines = rows.map((row, i) => [...row, ...probabilities[i]!].join(','));
  return `${[[...COUNTERS, 'p0', 'p1', 'p2', 'p3'].join(','), ...lines].join('\n')}\n`;
}
