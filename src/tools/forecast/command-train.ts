/*
 * The options of `etcdsim forecast train`. Its classifiers tell whether the leader is idle, delayed, overloaded or both, from a
 * *window*: a few seconds of the leader's counters. `ann` is a neural network.
 */

import { join } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.ts';
import { UsageError } from '../../cli/failure.ts';
import { PACKAGE_ROOT } from '../../cli/package-info.ts';

export const MODEL_KINDS = ['xgboost', 'ann', 'threshold-rule', 'nearest-neighbour'] as const;

/** `etcdsim forecast train`: makes a model file and its card from a data set. */
export const trainCommand = () =>
  newCommand('train')
    .description('Trains a classifier on most episodes of a data set, and scores it on the rest.')
    .addOption(new Option('--model <kind>', 'kind of model to train').choices(MODEL_KINDS).makeOptionMandatory())
    .requiredOption('--data <file>', 'the data set (example: --data data/thesis/windows.csv)')
    .requiredOption(
      '--out <file>',
      'the model file to write; its model card goes into a .md file beside it (example: --out models/mine.json)',
    )
    .option('--unseen <share>', 'share of the episodes of each state to hold out as the test set', unseenShare, 0.25)
    .option('--seed <text>', 'seed for choosing the test set (example: --seed 7)', '1')
    .addOption(
      new Option('--tensorflow <folder>', 'folder that TensorFlow.js is installed in; only for ann').default(
        join(PACKAGE_ROOT, 'training'),
        'training/ in the package',
      ),
    )
    .option(
      '--predictions <file>',
      "writes the training library's own predictions for a sample of windows to a CSV file; only for xgboost and ann",
    )
    .addHelpText(
      'after',
      '\nxgboost needs the xgboost program (apt-get install xgboost). ann, a neural network, needs\n' +
        'TensorFlow.js (npm install @tensorflow/tfjs; in a clone, npm ci --prefix training).\n' +
        '\nExample:\n  etcdsim forecast train --model xgboost --data data/thesis/windows.csv --out mine.json\n',
    );

function unseenShare(text: string): number {
  const value = Number(text);
  if (!(value > 0 && value < 1)) throw new UsageError(`--unseen ${text}: expected a share between 0 and 1`);
  return value;
}
