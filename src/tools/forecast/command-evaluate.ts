/*
 * The options of `etcdsim forecast evaluate`. Its classifiers tell whether the leader is idle, delayed, overloaded or both,
 * from a *window*: a few seconds of the leader's counters. A *setting* is a recipe for training episodes.
 */

import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { formatOption, jobsOption, outOption } from '../../cli/options.ts';
import { TRAINING_SETTINGS } from '../../run/forecast/training-episode.ts';

/** Seed of the episodes that models are judged on. No model that ships was trained on them. */
const UNSEEN_SEED = 'unseen';

/** `etcdsim forecast evaluate`: shows how often classifiers and baselines are right. */
export const evaluateCommand = () =>
  newCommand('evaluate')
    .description('Scores classifiers and baselines on a data set, or on new simulated episodes.')
    .argument('[model...]', 'names of built-in models, or .json files; default: the four models for --setting')
    .option('--data <file>', 'a simulated or real data set to score on; default: simulates new episodes')
    .addOption(
      new Option('--setting <name>', 'the kind of episodes to simulate, which also selects the default models')
        .choices(TRAINING_SETTINGS.map(({ name }) => name))
        .default('thesis'),
    )
    .option('--episodes <n>', 'number of new episodes; the default depends on --setting', positiveCount)
    .option('--train <file>', 'trains two baselines, a nearest neighbour and a threshold rule, on this data set')
    .option('--retrain', 'also trains XGBoost and a threshold rule on part of the data, and scores them on the rest')
    .option(
      '--repeats <n>',
      'how often to resample the episodes or repeat the training, to estimate the spread of the scores',
      positiveCount,
      10,
    )
    .addOption(
      new Option(
        '--windows <which>',
        'which windows to score: clean (without a change of state), apart (not overlapping) or all',
      )
        .choices(['clean', 'apart', 'all'] as const)
        .default('clean' as const),
    )
    .option('--seed <text>', 'seed for the new episodes and the repeats', UNSEEN_SEED)
    .addOption(jobsOption())
    .addOption(formatOption())
    .addOption(outOption('scores.csv, report.txt and confusion-MODEL.svg'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim forecast evaluate --setting thesis --out results/forecast/thesis\n' +
        '  etcdsim forecast evaluate recorded-xgboost --data recorded.csv --retrain\n',
    );
