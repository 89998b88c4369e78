import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { jobsOption, outOption, seedOption, setOption } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/**
 * `etcdsim forecast value`: measures what clients gain from *forecasting*: detecting a degraded leader, and moving the
 * leadership.
 */
export const valueCommand = () =>
  newCommand('value')
    .description("Compares the balancers in each cell of a scenario's sweep, and shows where forecasting helps.")
    .argument('[scenario]', 'a path, or the name of a built-in scenario', 'forecast-value')
    .option('--baseline <policy>', 'the balancer to compare the others with, written as in the scenario', 'pick-leader')
    .option(
      '--replications <n>',
      'paired runs per cell; default: as in the scenario (example: --replications 10)',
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
