import { jsonProblem } from '../../words/json-problem.ts';
import { type Classifier, MODEL_FORMAT } from './classifier.ts';
import { readDenseNetwork } from './dense-network.ts';
import { BadModel, ModelNode } from './model-node.ts';
import { readNearestNeighbour } from './nearest-neighbour.ts';
import { readThresholdRule } from './threshold-rule.ts';
import { readXgboostModel } from './xgboost-model.ts';

/**
 * Reads a trained classifier of the leader's state: XGBoost's own JSON, a dense network, a threshold rule, or the training
 * samples ("windows") of a nearest-neighbour classifier.
 *
 * @param name the file's name, for error messages
 * @throws BadModel
 */
export function readModel(text: string, name: string): Classifier {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    const { line, column, text: problem } = jsonProblem(text);
    throw new BadModel(`${name}:${line}:${column}: not valid JSON: ${problem}`);
  }
  const root = new ModelNode(data, name);
  if (root.has('format') && root.field('format').text() !== MODEL_FORMAT) root.field('format').wrong(MODEL_FORMAT);
  if (root.has('learner')) return readXgboostModel(root);
  if (root.has('layers')) return readDenseNetwork(root);
  if (root.has('thresholds')) return readThresholdRule(root);
  if (root.has('windows')) return readNearestNeighbour(root);
  throw new BadModel(
    `${name}: not a model: expected "learner" (XGBoost), "layers" (network), "thresholds" or "windows"`,
  );
}
