/*
 * A k-nearest-neighbour classifier of an etcd leader's state (0 idle, 1 delayed, 2 overloaded, 3 both). A *window* is one
 * training sample: the rates of the leader's counters between two scrapes, and its true state.
 */

import { type Classifier, checkFeatures, featureIndexes } from './classifier.ts';
import { COUNTERS, type Features, type LeaderCondition } from './features.ts';
import { BadModel, type ModelNode } from './model-node.ts';
import { standardisation, standardise } from './standardisation.ts';

const NEIGHBOURS = 5;

interface TrainingSample {
  readonly features: Features;
  readonly state: LeaderCondition;
}

/** The five most similar windows vote. Similar means close in the standardised logarithms of the rates. */
export function nearestNeighbour(training: readonly TrainingSample[]): Classifier {
  const scale = standardisation(training);
  const known = training.map(({ features, state }) => ({ at: standardise(features, scale), state }));
  return {
    name: 'nearest-neighbour',
    probabilities(features) {
      checkFeatures(features);
      const query = standardise(features, scale);
      const nearest = known
        .map(({ at, state }) => ({ state, distance: squaredDistance(at, query) }))
        .sort((a, b) => a.distance - b.distance)
        .slice(0, NEIGHBOURS);
      const votes = [0, 0, 0, 0];
      for (const { state } of nearest) votes[state]! += 1 / nearest.length;
      return votes;
    },
  };
}

/** Reads `{ features, windows: [[state, rate, ...], ...] }`. @throws BadModel */
export function readNearestNeighbour(root: ModelNode): Classifier {
  const counterIndexes = featureIndexes(root.field('features'));
  const windows = root.field('windows').items();
  if (windows.length < NEIGHBOURS) {
    throw new BadModel(`${root.path}.windows: expected at least ${NEIGHBOURS}, found ${windows.length}`);
  }
  return nearestNeighbour(
    windows.map((window) => {
      const [state, ...rates] = window.numbers(counterIndexes.length + 1);
      if (state !== 0 && state !== 1 && state !== 2 && state !== 3) window.wrong('a state from 0 to 3 first');
      return { state: state as LeaderCondition, features: COUNTERS.map((_, i) => rates[counterIndexes.indexOf(i)]!) };
    }),
  );
}

function squaredDistance(a: readonly number[], b: readonly number[]): number {
  let sum = 0;
  for (let i = 0; i < a.length; i++) {
    const difference = a[i]! - b[i]!;
    sum += difference * difference;
  }
  return sum;
}
