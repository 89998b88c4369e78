/*
 * A neural network that classifies an etcd leader's state (0 idle, 1 delayed, 2 overloaded, 3 both) from the rates of its
 * counters.
 */

import { type Classifier, checkClasses, checkFeatures, featureIndexes, softmax } from './classifier.ts';
import { BadModel, type ModelNode } from './model-node.ts';
import { standardise } from './standardisation.ts';

interface Layer {
  /** One row per input, one column per output. */
  readonly weights: readonly (readonly number[])[];
  readonly biases: readonly number[];
}

/**
 * A dense network: standardised log(1 + rate) as input, ReLU in the hidden layers, softmax over the states.
 *
 * File: `{ features, mean, deviation, layers: [{ weights, biases }] }`, where mean and deviation are those of the
 * logarithms over the training set. Single precision, as in TensorFlow.js.
 */
export function readDenseNetwork(root: ModelNode): Classifier {
  const counterIndexes = featureIndexes(root.field('features'));
  const mean = root.field('mean').numbers(counterIndexes.length);
  const deviation = root.field('deviation').numbers(counterIndexes.length);
  if (deviation.some((each) => each <= 0)) throw new BadModel(`${root.path}.deviation: expected numbers above 0`);
  let width = counterIndexes.length;
  const layers = root
    .field('layers')
    .items()
    .map((layer): Layer => {
      const biases = layer.field('biases').numbers().map(Math.fround);
      const rows = layer.field('weights').items();
      if (rows.length !== width) {
        throw new BadModel(`${layer.path}.weights: expected ${width} rows, found ${rows.length}`);
      }
      width = biases.length;
      return { weights: rows.map((row) => row.numbers(width).map(Math.fround)), biases };
    });
  if (layers.length === 0) throw new BadModel(`${root.path}.layers: expected at least one`);
  checkClasses(width, `${root.path}.layers`);
  return {
    name: 'ann',
    probabilities(features) {
      checkFeatures(features);
      const inputs = counterIndexes.map((index) => features[index]!);
      let values = standardise(inputs, { mean, deviation });
      layers.forEach((layer, i) => {
        values = forward(layer, values);
        if (i < layers.length - 1) values = values.map((value) => Math.max(0, value));
      });
      return softmax(values);
    },
  };
}

function forward({ weights, biases }: Layer, inputs: readonly number[]): number[] {
  return biases.map((bias, column) => {
    let sum = 0;
    for (let row = 0; row < inputs.length; row++) sum += inputs[row]! * weights[row]![column]!;
    return Math.fround(sum + bias);
  });
}
