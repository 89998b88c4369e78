import { describe, expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { loadModel } from '../../../src/host/files/models.ts';
import { classify } from '../../../src/model/forecast/classifier.ts';
import { nearestNeighbour } from '../../../src/model/forecast/nearest-neighbour.ts';
import { thresholdRule } from '../../../src/model/forecast/threshold-rule.ts';
import {
  evaluate,
  persistenceVerdicts,
  score,
  splitByEpisode,
  verdictsOf,
} from '../../../src/tools/forecast/evaluation.ts';
import { scoresText } from '../../../src/tools/forecast/evaluation-text.ts';
import { fitThresholds } from '../../../src/tools/forecast/training/thresholds.ts';
import { SEEDS } from '../../seeds.ts';
import { samplesOf } from './samples.ts';

test('classification scores match a worked example', () => {
  const truth = [0, 0, 0, 1, 1, 2] as const;
  const said = [0, 0, 1, 1, 0, 3] as const;
  const { confusion, classes, accuracy, macroF1 } = score(truth.map((each, i) => ({ truth: each, said: said[i]! })));
  expect(confusion).toEqual([
    [2, 1, 0, 0],
    [1, 1, 0, 0],
    [0, 0, 0, 1],
    [0, 0, 0, 0],
  ]);
  expect(classes.map(({ precision, recall }) => [precision, recall])).toEqual([
    [2 / 3, 2 / 3],
    [1 / 2, 1 / 2],
    [0, 0],
    [0, 0],
  ]);
  expect(accuracy).toBeCloseTo(0.5, 12);
  // The mean over the three states that occur.
  expect(macroF1).toBeCloseTo((2 / 3 + 1 / 2 + 0) / 3, 12);
});

test("the score table shows deviations only for states with several episodes, and the thesis's scores for the model type", () => {
  const verdicts = [
    { episode: 0, truth: 0, said: 0 },
    { episode: 1, truth: 0, said: 1 },
    { episode: 2, truth: 1, said: 1 },
  ] as const;
  const text = scoresText([{ ...evaluate('mine', verdicts, 10, new Streams('1').stream('test')), kind: 'xgboost' }]);
  expect(text).toMatch(/^mine +idle +1.000 +0.500 +0.667 +0.\d+ +0.936$/m);
  expect(text).toMatch(/^mine +delay +0.500 +1.000 +0.667 +0.974$/m);
  expect(text).toMatch(/^mine +macro +0.667 +0.917$/m);
});

test('the persistence baseline is wrong once per state change, and at the start unless that is idle', () => {
  const draws = new Streams('1').stream('test');
  const samples = samplesOf(draws, { episodes: 8 });
  const wrong = persistenceVerdicts(samples).filter(({ truth, said }) => truth !== said);
  expect(wrong).toHaveLength(7);
  const [first] = persistenceVerdicts(samples.filter(({ episode }) => episode > 0));
  expect(first).toMatchObject({ truth: 1, said: 0 });
});

describe.each(SEEDS.map(String))('model evaluation with seed %s', (seed) => {
  const streams = new Streams(seed);
  const samples = samplesOf(streams.stream('samples'));

  test('the train/test split keeps episodes whole and puts every state in both sets', () => {
    const { training, unseen } = splitByEpisode(samples, 0.25, streams.stream('split'));
    const episodes = (side: readonly { episode: number }[]) => new Set(side.map(({ episode }) => episode));
    expect([...episodes(unseen)].filter((episode) => episodes(training).has(episode))).toEqual([]);
    expect(training.length + unseen.length).toBe(samples.length);
    for (const side of [training, unseen]) expect(new Set(side.map(({ state }) => state)).size).toBe(4);
  });

  test('the threshold and nearest-neighbour models generalise to unseen episodes', () => {
    const clear = samplesOf(streams.stream('clear samples'), { blur: 0.05 });
    const { training, unseen } = splitByEpisode(clear, 0.25, streams.stream('split again'));
    for (const model of [thresholdRule(fitThresholds(training)), nearestNeighbour(training)]) {
      const { macroF1 } = evaluate(model.name, verdictsOf(model, unseen), 10, streams.stream('repeats'));
      expect(macroF1.mean, model.name).toBeGreaterThan(0.95);
    }
  });

  test('recorded-xgboost correctly classifies a typical window of each state', () => {
    const typical = samplesOf(streams.stream('typical'), { episodes: 4, windows: 1, blur: 0 });
    const model = loadModel('recorded-xgboost');
    expect(typical.map(({ features }) => classify(model, features))).toEqual([0, 1, 2, 3]);
  });

  test('F1 varies between repeats only for states with misclassified windows', () => {
    const verdicts = verdictsOf(thresholdRule(fitThresholds(samples)), samples);
    const right = evaluate(
      'right',
      verdicts.map((verdict) => ({ ...verdict, said: verdict.truth })),
      10,
      streams.stream('a'),
    );
    expect(right.macroF1).toEqual({ mean: 1, deviation: 0 });
    // Every window in one of the four idle episodes is misclassified as delayed.
    const wrong = verdicts.map((verdict) => ({
      ...verdict,
      said: verdict.episode === 0 ? (1 as const) : verdict.truth,
    }));
    const off = evaluate('off', wrong, 30, streams.stream('b'));
    expect(off.f1[0]!.deviation).toBeGreaterThan(0);
    expect(off.f1[2]!).toEqual({ mean: 1, deviation: 0 });
  });
});
