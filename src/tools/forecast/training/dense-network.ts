/*
 * Trains a small neural network that classifies the leader's state (idle, delayed, overloaded or both). Each sample is a
 * *window*: the rates of the leader's counters over a few seconds.
 */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../cli/package-info.ts';
import { Streams } from '../../../engine/index.ts';
import { MODEL_FORMAT } from '../../../model/forecast/classifier.ts';
import { COUNTERS, STATES } from '../../../model/forecast/features.ts';
import { type Standardisation, standardisation, standardise } from '../../../model/forecast/standardisation.ts';
import type { LabelledWindow } from '../samples.ts';
import { NoTrainer } from './xgboost.ts';

/** The hidden layers of the network in the thesis; see docs/studies/thesis.md. */
const HIDDEN_UNITS = [128, 64, 32] as const;

export const NETWORK_SETTINGS = { epochs: 30, batch: 64, learningRate: 0.001, seed: 1 };

/** The part of TensorFlow.js that we use. The package itself is optional. */
interface Tensor {
  dataSync(): Float32Array;
  readonly shape: readonly number[];
  dispose(): void;
}
interface Model {
  add(layer: unknown): void;
  compile(how: object): void;
  fit(x: Tensor, y: Tensor, how: object): Promise<unknown>;
  predict(x: Tensor): Tensor;
  readonly layers: readonly { getWeights(): readonly Tensor[] }[];
}
interface TensorFlow {
  setBackend(name: string): Promise<boolean>;
  ready(): Promise<void>;
  sequential(): Model;
  tensor2d(rows: readonly (readonly number[])[]): Tensor;
  readonly layers: { dense(how: object): unknown };
  readonly initializers: { glorotUniform(how: object): unknown };
  readonly train: { adam(rate: number): unknown };
}

/**
 * Trains the thesis's network with TensorFlow.js's plain JavaScript backend and fixed seeds.
 *
 * @param folder where TensorFlow.js is installed: `npm install --prefix training`
 * @returns the model as `readDenseNetwork` reads it, and TensorFlow.js's own predictions for rows of features
 * @throws NoTrainer
 */
export async function trainNetwork(samples: readonly LabelledWindow[], folder: string, settings = NETWORK_SETTINGS) {
  const tf = await tensorFlow(folder);
  const scale = standardisation(samples);
  const model = tf.sequential();
  const widths = [...HIDDEN_UNITS, STATES.length];
  widths.forEach((units, i) => {
    model.add(
      tf.layers.dense({
        units,
        activation: i < HIDDEN_UNITS.length ? 'relu' : 'softmax',
        kernelInitializer: tf.initializers.glorotUniform({ seed: settings.seed * 100 + i }),
        ...(i === 0 ? { inputShape: [COUNTERS.length] } : {}),
      }),
    );
  });
  model.compile({ optimizer: tf.train.adam(settings.learningRate), loss: 'categoricalCrossentropy' });
  // TensorFlow.js would shuffle with Math.random.
  const draws = new Streams(String(settings.seed)).stream('forecast/training/order');
  for (let epoch = 0; epoch < settings.epochs; epoch++) {
    const shuffled = draws.shuffled(samples);
    const x = tf.tensor2d(shuffled.map(({ features }) => standardise(features, scale)));
    const y = tf.tensor2d(shuffled.map(({ state }) => STATES.map((_, i) => (i === state ? 1 : 0))));
    await model.fit(x, y, { epochs: 1, batchSize: settings.batch, shuffle: false, verbose: 0 });
    x.dispose();
    y.dispose();
  }
  return {
    model: serialised(model, scale),
    predict(features: readonly (readonly number[])[]): number[][] {
      const values = model.predict(tf.tensor2d(features.map((row) => standardise(row, scale)))).dataSync();
      return features.map((_, i) => [...values.slice(i * STATES.length, (i + 1) * STATES.length)]);
    },
  };
}

function serialised(model: Model, { mean, deviation }: Standardisation): string {
  const layers = model.layers.map((layer) => {
    const [kernel, bias] = layer.getWeights();
    const values = kernel!.dataSync();
    const [rows, columns] = kernel!.shape as [number, number];
    const weights = Array.from({ length: rows }, (_, row) =>
      [...values.slice(row * columns, (row + 1) * columns)].map(float32Digits),
    );
    return { weights, biases: [...bias!.dataSync()].map(float32Digits) };
  });
  return `${JSON.stringify({ format: MODEL_FORMAT, features: COUNTERS, mean, deviation, layers })}\n`;
}

/** A single-precision number, with no more digits than it takes to restore it. */
function float32Digits(value: number): number {
  return Number(value.toPrecision(9));
}

/** A clone has a lock file for TensorFlow.js in training/. The package has no such folder, and uses its peer dependency. */
function installCommand(folder: string): string {
  const isClone = folder === join(PACKAGE_ROOT, 'training') && existsSync(folder);
  return isClone ? 'npm ci --prefix training' : 'npm install @tensorflow/tfjs';
}

async function tensorFlow(folder: string): Promise<TensorFlow> {
  const tf = loadFrom(join(folder, 'package.json')) ?? loadFrom(import.meta.url);
  if (tf === undefined) {
    throw new NoTrainer(
      `TensorFlow.js is not installed, neither in ${folder} nor beside etcdsim: ${installCommand(folder)}`,
    );
  }
  await tf.setBackend('cpu');
  await tf.ready();
  return tf;
}

/** @param from the file that resolves the import */
function loadFrom(from: string): TensorFlow | undefined {
  try {
    return createRequire(from)('@tensorflow/tfjs') as TensorFlow;
  } catch {
    return undefined;
  }
}
