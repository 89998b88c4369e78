/*
 * Classifies an etcd leader's state (0 idle, 1 delayed, 2 overloaded, 3 both) by thresholds on the rates of two counters: bytes
 * sent to clients, and slow applies.
 */

import { type Classifier, checkFeatures } from './classifier.ts';
import type { Features, LeaderCondition } from './features.ts';
import { BadModel, type ModelNode } from './model-node.ts';

/** Positions in `COUNTERS` of the two features that the rule looks at. */
export const CLIENT_BYTES = 1;
export const SLOW_APPLIES = 4;

/** Three thresholds, as a person might write them into an alert. */
export interface Thresholds {
  /** Client bytes/s from which a leader is under load. */
  readonly loadBytes: number;
  /** Slow applies/s from which a leader without load is delayed. */
  readonly slowApplies: number;
  /** Client bytes/s below which a leader under load is delayed as well. */
  readonly delayedBytes: number;
}

/** Client bytes show load. Delay shows in slow applies without load, and in a lower throughput with it. */
export function thresholdRule({ loadBytes, slowApplies, delayedBytes }: Thresholds): Classifier {
  const stateOf = (features: Features): LeaderCondition => {
    const bytes = features[CLIENT_BYTES]!;
    if (bytes < loadBytes) return features[SLOW_APPLIES]! >= slowApplies ? 1 : 0;
    return bytes < delayedBytes ? 3 : 2;
  };
  return {
    name: 'threshold-rule',
    probabilities(features) {
      checkFeatures(features);
      const state = stateOf(features);
      return [0, 1, 2, 3].map((each) => (each === state ? 1 : 0));
    },
  };
}

/** Reads `{ thresholds: { loadBytes, slowApplies, delayedBytes } }`. @throws BadModel */
export function readThresholdRule(root: ModelNode): Classifier {
  const node = root.field('thresholds');
  const positive = (name: string): number => {
    const value = node.field(name).number();
    if (value <= 0) throw new BadModel(`${node.path}.${name}: expected a number above 0, found ${value}`);
    return value;
  };
  return thresholdRule({
    loadBytes: positive('loadBytes'),
    slowApplies: positive('slowApplies'),
    delayedBytes: positive('delayedBytes'),
  });
}
