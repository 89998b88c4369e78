import { newCommand } from '../../cli/command.js';
import { titleOption, xLabelOption, yLabelOption } from '../../cli/figure-labels.js';
import { metricsOption } from '../../cli/metric-choice.js';
import { formatOption, outOption } from '../../cli/options.js';
import { reportOption } from '../../cli/report-file.js';
import {
  baselineOption,
  cdfOption,
  dotsOption,
  heatMapOption,
  logOption,
  noDotsOption,
  panelsOption,
  seriesOption,
  xOption,
} from './view-options.js';

/** `etcdsim merge DIR...`: joins the shards of a sweep. */
export const mergeCommand = () =>
  newCommand('merge')
    .description(
      'Merges the shards of a sweep (--shard) into the same files as an unsharded sweep writes, or draws a finished sweep again.',
    )
    .argument('<folders...>', 'the --out folders of the shards, or a folder that contains them (example: shards)')
    .addOption(outOption('the files of the whole sweep'))
    .addOption(metricsOption('the key metrics'))
    .addOption(baselineOption())
    .addOption(xOption())
    .addOption(seriesOption())
    .addOption(panelsOption())
    .addOption(logOption())
    .addOption(heatMapOption())
    .addOption(dotsOption())
    .addOption(noDotsOption())
    .addOption(cdfOption())
    .addOption(titleOption())
    .addOption(xLabelOption())
    .addOption(yLabelOption())
    .addOption(formatOption())
    .addOption(reportOption('a summary, a chart and a table whose values open as runs'))
    .option('--partial', 'merges even if runs are missing; default: lists them and exits with code 1')
    .addHelpText(
      'after',
      `
If runs are missing, nothing is written, and the commands to run them are printed. The scenario's files are not needed.
docs/guides/experiments.md shows how to run the shards with Slurm, Kubernetes, GNU parallel and in CI.

Examples:
  etcdsim merge shards --out results
  etcdsim merge shards/shard-3 shards/shard-4 --partial
  etcdsim merge results --out results --panels balancer --log y
`,
    );
