/*
 * What all classifiers of an etcd leader's *state* (0 idle, 1 delayed, 2 overloaded, 3 both) share. Their *features* are the
 * rates of five Prometheus counters (`COUNTERS`). Trained models are read from JSON files; a `ModelNode` is a value in such a
 * file, with its path for error messages.
 */

import { exp } from '../../engine/index.ts';
import { COUNTERS, type Features, type LeaderCondition, STATES } from './features.ts';
import { BadModel, type ModelNode } from './model-node.ts';

/** Estimates from a leader's rates which state it is in. */
export interface Classifier {
  readonly name: string;
  /**
   * One probability per state; they add up to 1.
   *
   * @param features in the order of `COUNTERS`
   * @throws BadModel if a feature is missing or not a finite number
   */
  probabilities(features: Features): readonly number[];
  /** The weight of each feature, adding up to 1, for models that have such weights. */
  readonly importance?: readonly number[];
}

/** The likeliest state; the lowest one if several are equally likely. */
export function classify(classifier: Classifier, features: Features): LeaderCondition {
  const probabilities = classifier.probabilities(features);
  return probabilities.indexOf(Math.max(...probabilities)) as LeaderCondition;
}

/**
 * Position in `COUNTERS` of each feature that a model file names.
 *
 * @throws BadModel unless the file names exactly our features
 */
export function featureIndexes(names: ModelNode): number[] {
  const indexes = names.items().map((node) => {
    const name = node.text();
    const index = (COUNTERS as readonly string[]).indexOf(name);
    if (index < 0) throw new BadModel(`${node.path}: no feature "${name}"; there are ${COUNTERS.join(', ')}`);
    return index;
  });
  const missing = COUNTERS.find((_, i) => !indexes.includes(i));
  if (missing !== undefined) throw new BadModel(`${names.path}: missing feature ${missing}`);
  if (indexes.length !== COUNTERS.length) throw new BadModel(`${names.path}: a feature is listed twice`);
  return indexes;
}

/** @throws BadModel if a feature is missing or not a finite number */
export function checkFeatures(features: Features): void {
  COUNTERS.forEach((counter, i) => {
    const value = features[i];
    if (value === undefined) throw new BadModel(`missing feature ${counter}`);
    if (!Number.isFinite(value)) throw new BadModel(`feature ${counter}: expected a finite number, found ${value}`);
  });
}

/** @throws BadModel unless a model has one output per state */
export function checkClasses(count: number, path: string): void {
  if (count !== STATES.length) {
    throw new BadModel(`${path}: expected ${STATES.length} classes (${STATES.join(', ')}), found ${count}`);
  }
}

/** Powers in single precision and their sum in double, as the libraries compute it. Source: XGBoost src/common/math.h. */
export function softmax(scores: readonly number[]): number[] {
  const largest = Math.max(...scores);
  const powers = scores.map((score) => Math.fround(exp(Math.fround(score - largest))));
  const sum = Math.fround(powers.reduce((total, power) => total + power, 0));
  return powers.map((power) => Math.fround(power / sum));
}

/** The format of the models that are not XGBoost's own. The releases before 0.2.0 wrote it without a `format` field. */
export const MODEL_FORMAT = 'etcdsim-model-2';
