/*
 * Evaluates a trained XGBoost model that classifies an etcd leader's state (0 idle, 1 delayed, 2 overloaded, 3 both) from the
 * rates of its counters. `counterIndexes` maps the model's order of features to that of `COUNTERS`.
 */

import { type Classifier, checkClasses, checkFeatures, featureIndexes, softmax } from './classifier.ts';
import { COUNTERS, type Features } from './features.ts';
import { BadModel, type ModelNode } from './model-node.ts';

/** A decision tree as arrays indexed by node. Node 0 is the root; the children of a leaf are -1. */
interface Tree {
  readonly left: readonly number[];
  readonly right: readonly number[];
  /** The feature that a node splits on, in the model's order. */
  readonly feature: readonly number[];
  /** A feature below this value goes left; in a leaf, the leaf's value. Single precision. */
  readonly condition: readonly number[];
  readonly gain: readonly number[];
  /** The class that the leaves add to. */
  readonly classIndex: number;
}

/**
 * Reads XGBoost's JSON model with objective multi:softprob, as its command line writes it, with `feature_names` filled in.
 *
 * Features, leaves and their sums are in single precision, as in the library: at a threshold, a double could take the
 * other branch. Source: XGBoost doc/model.schema, src/predictor/cpu_predictor.cc, v1.7.
 */
export function readXgboostModel(root: ModelNode): Classifier {
  const learner = root.field('learner');
  const objective = learner.field('objective').field('name');
  if (objective.text() !== 'multi:softprob') objective.wrong('multi:softprob');
  const params = learner.field('learner_model_param');
  const classes = params.field('num_class');
  checkClasses(classes.number(), classes.path);
  const baseScore = Math.fround(params.field('base_score').number());
  const counterIndexes = featureIndexes(learner.field('feature_names'));
  const model = learner.field('gradient_booster').field('model');
  const treeInfo = model.field('tree_info').numbers();
  const trees = model.field('trees').items();
  if (trees.length === 0 || trees.length !== treeInfo.length) {
    throw new BadModel(`${model.path}.trees: expected ${treeInfo.length} and at least one, found ${trees.length}`);
  }
  const parsedTrees = trees.map((tree, i) => readTree(tree, treeInfo[i]!, classes.number(), counterIndexes.length));
  return {
    name: 'xgboost',
    importance: importanceOf(parsedTrees, counterIndexes),
    probabilities(features) {
      checkFeatures(features);
      const inputs = counterIndexes.map((index) => Math.fround(features[index]!));
      const margins = new Array<number>(classes.number()).fill(baseScore);
      for (const tree of parsedTrees) {
        margins[tree.classIndex] = Math.fround(margins[tree.classIndex]! + leafValue(tree, inputs));
      }
      return softmax(margins);
    },
  };
}

function readTree(node: ModelNode, classIndex: number, classes: number, features: number): Tree {
  const left = node.field('left_children').numbers();
  const count = left.length;
  const right = node.field('right_children').numbers(count);
  const feature = node.field('split_indices').numbers(count);
  if (!Number.isInteger(classIndex) || classIndex < 0 || classIndex >= classes) {
    throw new BadModel(`${node.path}: expected a class below ${classes}, found ${classIndex}`);
  }
  for (let i = 0; i < count; i++) {
    const isLeaf = left[i] === -1;
    // Children come after their parent, so every walk through the tree ends.
    const valid = (child: number): boolean =>
      isLeaf ? child === -1 : Number.isInteger(child) && child > i && child < count;
    if (!valid(left[i]!) || !valid(right[i]!)) throw new BadModel(`${node.path}: node ${i} has no proper children`);
    if (!isLeaf && !(Number.isInteger(feature[i]) && feature[i]! >= 0 && feature[i]! < features)) {
      throw new BadModel(`${node.path}.split_indices[${i}]: no feature ${feature[i]}`);
    }
  }
  if (count === 0) throw new BadModel(`${node.path}: has no nodes`);
  return {
    left,
    right,
    feature,
    condition: node.field('split_conditions').numbers(count).map(Math.fround),
    gain: node.field('loss_changes').numbers(count),
    classIndex,
  };
}

function leafValue({ left, right, feature, condition }: Tree, inputs: Features): number {
  let at = 0;
  while (left[at] !== -1) at = inputs[feature[at]!]! < condition[at]! ? left[at]! : right[at]!;
  return condition[at]!;
}

/** Each feature's share of the total gain of all splits. XGBoost: importance_type "total_gain". */
function importanceOf(trees: readonly Tree[], counterIndexes: readonly number[]): number[] {
  const gains = COUNTERS.map(() => 0);
  for (const { left, feature, gain } of trees) {
    left.forEach((child, i) => {
      if (child !== -1) gains[counterIndexes[feature[i]!]!]! += gain[i]!;
    });
  }
  const total = gains.reduce((sum, gain) => sum + gain, 0);
  return gains.map((gain) => (total > 0 ? gain / total : 0));
}
