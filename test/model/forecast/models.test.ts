import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { COUNTERS, ratesBetween } from '../../../src/model/forecast/features.ts';
import { readModel } from '../../../src/model/forecast/read-model.ts';

const MODELS = fileURLToPath(new URL('../../../models/', import.meta.url));

function shipped(name: string): Record<string, unknown> {
  return JSON.parse(readFileSync(`${MODELS}${name}.json`, 'utf8')) as Record<string, unknown>;
}

/** A copy of a shipped model with the value at `path` replaced or removed. */
function changed(name: string, path: readonly (string | number)[], value?: unknown): string {
  const model = shipped(name);
  let at = model as Record<string | number, unknown>;
  for (const step of path.slice(0, -1)) at = at[step] as Record<string | number, unknown>;
  const last = path[path.length - 1]!;
  if (value === undefined) delete at[last];
  else at[last] = value;
  return JSON.stringify(model);
}

const TREE = ['learner', 'gradient_booster', 'model', 'trees', 0] as const;

describe('reading a model file', () => {
  test.each([
    ['{', /^x:1:2: not valid JSON: expected a comma or }, found the end$/],
    ['{}', /^x: not a model: expected "learner" \(XGBoost\), "layers" \(network\), "thresholds" or "windows"$/],
    ['{"thresholds":{"loadBytes":1}}', /^x\.thresholds\.slowApplies: missing$/],
    ['{"thresholds":{"loadBytes":-1}}', /^x\.thresholds\.loadBytes: expected a number above 0, found -1$/],
    ['{"thresholds":{"loadBytes":"NaN"}}', /^x\.thresholds\.loadBytes: expected a finite number, found "NaN"$/],
    [
      changed('thesis-xgboost', ['learner', 'objective', 'name'], 'reg:squarederror'),
      /objective\.name: expected multi:softprob/,
    ],
    [
      changed('thesis-xgboost', ['learner', 'learner_model_param', 'num_class'], '3'),
      /expected 4 classes \(idle, delay, overload, both\), found 3/,
    ],
    [
      changed('thesis-xgboost', ['learner', 'feature_names', 4], 'etcd_slow'),
      /no feature "etcd_slow"; there are etcd_disk/,
    ],
    [
      changed('thesis-xgboost', ['learner', 'feature_names'], COUNTERS.slice(0, 4)),
      /missing feature etcd_server_slow_apply_total/,
    ],
    [changed('thesis-xgboost', [...TREE, 'left_children', 0], 0), /node 0 has no proper children/],
    [changed('thesis-xgboost', [...TREE, 'split_indices', 0], 7), /split_indices\[0\]: no feature 7/],
    [
      changed('thesis-xgboost', [...TREE, 'split_conditions', 0], null),
      /split_conditions\[0\]: expected a finite number, found null/,
    ],
    [changed('thesis-xgboost', [...TREE, 'right_children']), /right_children: missing/],
    [changed('thesis-ann', ['deviation', 2], 0), /x\.deviation: expected numbers above 0/],
    [changed('thesis-ann', ['mean'], [1, 2]), /x\.mean: expected 5 numbers, found 2/],
    [changed('thesis-ann', ['layers', 1, 'weights'], [[1]]), /x\.layers\[1\]\.weights: expected 128 rows, found 1/],
    [changed('thesis-ann', ['layers'], []), /x\.layers: expected at least one/],
  ])('rejects invalid file %# with an error that describes the problem', (text, message) => {
    expect(() => readModel(text, 'x')).toThrow(message);
  });

  test('accepts the unmodified shipped models', () => {
    for (const name of ['thesis-xgboost', 'thesis-ann', 'thesis-threshold-rule']) {
      expect(() => readModel(JSON.stringify(shipped(name)), name)).not.toThrow();
    }
  });
});

test.each(['thesis-xgboost', 'thesis-ann', 'thesis-threshold-rule'])(
  'the model %s rejects missing and non-finite features',
  (name) => {
    const model = readModel(JSON.stringify(shipped(name)), name);
    expect(() => model.probabilities([1, 2, 3, 4])).toThrow('missing feature etcd_server_slow_apply_total');
    expect(() => model.probabilities([1, 2, Number.NaN, 4, 5])).toThrow(
      'feature etcd_network_peer_sent_bytes_total: expected a finite number, found NaN',
    );
    expect(() => model.probabilities([1, Number.POSITIVE_INFINITY, 3, 4, 5])).toThrow(/client_grpc_sent.*Infinity/);
  },
);

test('ratesBetween returns per-second rates, or undefined if a counter decreased or is missing', () => {
  const reading = (atUs: number, ...values: number[]) => ({
    atUs,
    values: new Map(COUNTERS.map((counter, i) => [counter as string, values[i]!])),
  });
  expect(ratesBetween(reading(0, 0, 10, 0, 0, 0), reading(5e6, 50, 20, 0, 0, 1))).toEqual([10, 2, 0, 0, 0.2]);
  expect(ratesBetween(reading(0, 50, 0, 0, 0, 0), reading(5e6, 40, 0, 0, 0, 0))).toBeUndefined();
  expect(ratesBetween({ atUs: 0, values: new Map() }, reading(5e6, 0, 0, 0, 0, 0))).toBeUndefined();
});
