import { positiveCount, shard } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { titleOption, xLabelOption, yLabelOption } from '../../cli/figure-labels.ts';
import { metricsOption } from '../../cli/metric-choice.ts';
import {
  balancerOption,
  expectOption,
  faultOption,
  formatOption,
  invariantOption,
  jobsOption,
  junitOption,
  outOption,
  runPlugInsOption,
  samplesOption,
  seedOption,
  setOption,
  untilOption,
  variantOption,
  varyOption,
  whereOption,
  workloadOption,
} from '../../cli/options.ts';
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

/** `etcdsim sweep SCENARIO`: runs every combination of the axes' values, with several replications. */
export const sweepCommand = () =>
  newCommand('sweep')
    .description(
      'Runs a scenario for every combination of axis values (a cell), and prints means with confidence intervals.',
    )
    .argument(
      '<scenario>',
      'a file, the name of a built-in scenario, or the manifest.json of earlier results (example: thesis-init-time)',
    )
    .optionsGroup('What to run:')
    .addOption(varyOption())
    .addOption(setOption())
    .addOption(whereOption())
    .addOption(samplesOption())
    .option(
      '--replications <n>',
      "independent runs per cell; default: the scenario's, else 1 (example: --replications 5)",
      positiveCount,
    )
    .addOption(untilOption())
    .addOption(seedOption())
    .optionsGroup('What to print and write:')
    .addOption(metricsOption('the key metrics'))
    .addOption(baselineOption())
    .addOption(formatOption())
    .addOption(
      outOption(
        'summary.md, sweep.json, .csv and .svg, paper.svg, ratio.svg and ratio-paper.svg, and the individual runs (runs.csv, .parquet, cells.jsonl)',
      ),
    )
    .addOption(reportOption('a summary, a chart and a table whose values link to their runs'))
    .addOption(expectOption())
    .addOption(junitOption())
    .optionsGroup('Figures (with --out or --report):')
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
    .optionsGroup('Plug-ins:')
    .addOption(balancerOption())
    .addOption(variantOption())
    .addOption(workloadOption())
    .addOption(faultOption())
    .addOption(invariantOption())
    .addOption(runPlugInsOption())
    .optionsGroup('Large sweeps:')
    .addOption(jobsOption())
    .option('--resume', 'resumes from the finished runs in --out, if there are any; default: starts from scratch')
    .option(
      '--shard <i/n>',
      'runs only shard i of n, for use in job arrays; i may count from 0 or from 1; "etcdsim merge" combines the shards; default: all (example: --shard 2/8)',
      shard,
    )
    .addHelpText(
      'after',
      `
Examples:
  etcdsim sweep hello --vary "network.members.egress.delay=0ms,15ms,30ms" --replications 3
  etcdsim sweep thesis-init-time --vary "members=3,5" --baseline members=3 --out sizes
  etcdsim sweep thesis-init-time --vary delay=30ms --cdf --out latencies
  etcdsim sweep balancers-init --until "total: 1%"
  etcdsim sweep apiserver-init-time --jobs 4 --out results/init
  etcdsim sweep apiserver-init-time --jobs 4 --out results/init --resume
`,
    );
