import { MODEL_FORMAT } from '../../../model/forecast/classifier.ts';
import { COUNTERS } from '../../../model/forecast/features.ts';
import type { MODEL_KINDS } from '../command-train.ts';
import type { LabelledWindow } from '../samples.ts';
import type { Predict } from './predictions.ts';

type ModelKind = (typeof MODEL_KINDS)[number];

interface Trained {
  /** Content of the model file. */
  readonly text: string;
  readonly settings: Readonly<Record<string, number>>;
  /** The training library's own prediction function; only for `xgboost` and `ann` (a neural network). */
  readonly predict?: Predict;
}

/**
 * Trains a classifier of the leader's state. Each sample is a *window*: the rates of the leader's counters over a few seconds.
 *
 * @param tensorflow the folder that TensorFlow.js is installed in; only for `ann`
 * @throws NoTrainer if the library is missing or fails
 */
export async function train(kind: ModelKind, samples: readonly LabelledWindow[], tensorflow: string): Promise<Trained> {
  switch (kind) {
    case 'xgboost': {
      const { trainXgboost, XGBOOST_SETTINGS } = await import('./xgboost.ts');
      const { predictWithXgboost } = await import('./predictions.ts');
      const text = trainXgboost(samples);
      return { text, settings: XGBOOST_SETTINGS, predict: predictWithXgboost(text) };
    }
    case 'ann': {
      const { NETWORK_SETTINGS, trainNetwork } = await import('./dense-network.ts');
      const { model, predict } = await trainNetwork(samples, tensorflow);
      return { text: model, settings: NETWORK_SETTINGS, predict };
    }
    case 'threshold-rule': {
      const { fitThresholds } = await import('./thresholds.ts');
      const thresholds = fitThresholds(samples);
      return { text: `${JSON.stringify({ format: MODEL_FORMAT, thresholds })}\n`, settings: { ...thresholds } };
    }
    case 'nearest-neighbour': {
      // Overlapping windows add nothing, so only the non-overlapping ones (`apart`) are stored.
      const windows = samples.filter(({ apart }) => apart).map(({ state, features }) => [state, ...features]);
      return { text: `${JSON.stringify({ format: MODEL_FORMAT, features: COUNTERS, windows })}\n`, settings: {} };
    }
  }
}
