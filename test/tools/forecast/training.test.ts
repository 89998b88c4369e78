import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { readModel } from '../../../src/model/forecast/read-model.ts';
import { score, splitByEpisode, verdictsOf } from '../../../src/tools/forecast/evaluation.ts';
import { trainNetwork } from '../../../src/tools/forecast/training/dense-network.ts';
import { predictWithXgboost, probes } from '../../../src/tools/forecast/training/predictions.ts';
import { trainXgboost } from '../../../src/tools/forecast/training/xgboost.ts';
import { samplesOf } from './samples.ts';

/* The trainers need their libraries. predictions.test.ts tests the trained models without those libraries. */

const TRAINING = fileURLToPath(new URL('../../../training', import.meta.url));

const streams = new Streams('1');
const samples = samplesOf(streams.stream('samples'), { episodes: 24, blur: 0.5 });
const { training, unseen } = splitByEpisode(samples, 0.25, streams.stream('split'));

describe("XGBoost's command line (apt-get install xgboost)", { tags: 'xgboost' }, () => {
  test("training is deterministic, and our evaluator matches XGBoost's predictions within 1e-6", () => {
    const text = trainXgboost(training);
    expect(trainXgboost(training)).toBe(text);
    const model = readModel(text, 'trained');
    const rows = probes(text, unseen, streams.stream('probes'));
    predictWithXgboost(text)(rows).forEach((expected, i) => {
      model.probabilities(rows[i]!).forEach((probability, state) => {
        expect(Math.abs(probability - expected[state]!), rows[i]!.join(', ')).toBeLessThan(1e-6);
      });
    });
    expect(score(verdictsOf(model, unseen)).macroF1).toBeGreaterThan(0.8);
    expect(model.importance!.reduce((sum, each) => sum + each, 0)).toBeCloseTo(1, 9);
  });
});

describe('TensorFlow.js (npm install --prefix training)', { tags: 'tensorflow' }, () => {
  test('training is deterministic, and our forward pass matches the library within 1e-6', async () => {
    const settings = { epochs: 8, batch: 32, learningRate: 0.003, seed: 1 };
    const { model: text, predict } = await trainNetwork(training, TRAINING, settings);
    expect((await trainNetwork(training, TRAINING, settings)).model).toBe(text);
    const model = readModel(text, 'trained');
    const rows = probes(text, unseen, streams.stream('network probes'));
    predict(rows).forEach((expected, i) => {
      model.probabilities(rows[i]!).forEach((probability, state) => {
        expect(Math.abs(probability - expected[state]!), rows[i]!.join(', ')).toBeLessThan(1e-6);
      });
    });
    expect(score(verdictsOf(model, unseen)).macroF1).toBeGreaterThan(0.6);
  });
});
