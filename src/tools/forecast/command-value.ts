import { positiveCount } from '../../cli/arguments.js';
import { newCommand } from '../../cli/command.js';
import { jobsOption, outOption, seedOption, setOption } from '../../cli/options.js';
import { reportOption } from '../../cli/report-file.js';

/**
 * `etcdsim forecast value`: measures what clients gain from *forecasting*: detecting a degraded leader, and moving the
 * leadership.
 */
export const valueCommand = () =>
  newCommand('value')
    .description('Compares the balancers of a scenario in each case of its sweep, and says where forecasting pays.')
    .argument('[scenario]', 'a path, or the name of a built-in scenario', 'forecast-value')
    .option(
      '--baseline <policy>',
      'the policy that the others are compared with, as the scenario writes it',
      'pick-leader',
    )
    .option(
      '--replications <n>',
      "paired runs per cell; by default the scenario's (example: --replications 10)",
      positiveCount,
    )
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(outOption('answer.md, differences.csv and by-length.svg'))
    .addOption(reportOption('a summary, a chart and tables whose values open as runs'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim forecast value forecast-loop\n  etcdsim forecast value --out results/forecast/value\n',
    );
