/*
 * The options of `etcdsim forecast evaluate`. Its classifiers tell whether the leader is idle, delayed, overloaded or both,
 * from a *window*: a few seconds of the leader's counters. An *episode* is a period in one state, and a *setting* is a recipe
 * for episodes.
 */

import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.js';
import { newCommand } from '../../cli/command.js';
import { formatOption, jobsOption, outOption } from '../../cli/options.js';
import { EPISODE_SETTINGS } from '../../run/forecast/episode.js';

/** Seed of the episodes that models are judged on. No model that ships was trained on them. */
const UNSEEN_SEED = 'unseen';

/** `etcdsim forecast evaluate`: shows how often classifiers and baselines are right. */
export const evaluateCommand = () =>
  newCommand('evaluate')
    .description('Scores classifiers and baselines on a data set, or on new simulated episodes.')
    .argument('[model...]', "names of built-in models, or .json files; by default the setting's four models")
    .option('--data <file>', 'a data set, simulated or real; by default new episodes are simulated')
    .addOption(
      new Option('--setting <name>', 'setting of the new episodes and of the default models')
        .choices(EPISODE_SETTINGS.map(({ name }) => name))
        .default('thesis'),
    )
    .option('--episodes <n>', 'number of new episodes; default: from --setting', positiveCount)
    .option('--train <file>', 'a data set to train a nearest neighbour and a threshold rule on, for comparison')
    .option('--retrain', 'also trains XGBoost and a threshold rule on part of the data, and scores them on the rest')
    .option('--repeats <n>', 'number of draws of episodes, or of trainings, to get the spread', positiveCount, 10)
    .addOption(
      new Option('--windows <which>', 'clean: the state did not change during the window; apart: no two overlap')
        .choices(['clean', 'apart', 'all'] as const)
        .default('clean' as const),
    )
    .option('--seed <text>', 'seed of new episodes and of the repeats', UNSEEN_SEED)
    .addOption(jobsOption())
    .addOption(formatOption())
    .addOption(outOption('scores.csv, report.txt and confusion-MODEL.svg'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim forecast evaluate --setting thesis --out results/forecast/thesis\n' +
        '  etcdsim forecast evaluate recorded-xgboost --data recorded.csv --retrain\n',
    );
