import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { jobsOption, outOption } from '../../cli/options.ts';
import { TRAINING_SETTINGS } from '../../run/forecast/training-episode.ts';

/** `etcdsim forecast dataset`: simulates training episodes with faults and records the leader's counters. */
export const dataSetCommand = () =>
  newCommand('dataset')
    .description(
      'Simulates episodes in which the leader is idle, delayed, overloaded or both, and records its counters.',
    )
    .addOption(
      new Option('--setting <name>', TRAINING_SETTINGS.map(({ name, summary }) => `${name}: ${summary}`).join('; '))
        .choices(TRAINING_SETTINGS.map(({ name }) => name))
        .default('thesis'),
    )
    .option(
      '--episodes <n>',
      'number of episodes; the default depends on --setting (example: --episodes 24)',
      positiveCount,
    )
    .option('--seed <text>', 'a whole number or a word (example: --seed 7)', '1')
    .addOption(jobsOption())
    .addOption(outOption('windows.csv (by default on stdout) and episodes.csv'))
    .addHelpText(
      'after',
      '\nExample:\n  etcdsim forecast dataset --setting recorded --episodes 24 --out data/recorded\n',
    );
