import { newCommand } from '../../cli/command.ts';
import { titleOption, xLabelOption, yLabelOption } from '../../cli/figure-labels.ts';
import { metricsOption } from '../../cli/metric-choice.ts';
import { formatOption, outOption } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';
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
} from './view-options.ts';

/** `etcdsim merge DIR...`: joins the shards of a sweep. */
export const mergeCommand = () =>
  newCommand('merge')
    .description(
      "Merges a sweep's shards (see --shard) into the files that an unsharded sweep would write, or redraws the figures of a finished sweep.",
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
    .addOption(reportOption('a summary, a chart and a table whose values link to their runs'))
    .option('--partial', 'merges even if runs are missing; default: lists the missing runs and exits with code 1')
    .addHelpText(
      'after',
      `
If runs are missing, merge writes nothing and prints the commands that run them. It does not need
the scenario's files. docs/guides/experiments.md shows how to run shards on a cluster or in CI.

Examples:
  etcdsim merge shards --out results
  etcdsim merge shards/shard-3 shards/shard-4 --partial
  etcdsim merge results --out results --panels balancer --log y
`,
    );
