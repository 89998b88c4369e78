import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { formatOption, jobsOption, outOption } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** `etcdsim reproduce [SUITE...]`: compares measurements of real clusters with the simulation. */
export const reproduceCommand = () =>
  newCommand('reproduce')
    .description('Compares measurements of real etcd and kube-apiserver with the simulation.')
    .argument('[suite...]', 'suites to run; default: all of them (example: thesis-init)')
    .option('--list', 'lists the suites without running them')
    .option('--all', "prints every row and each suite's notes; default: a summary and the rows outside their tolerance")
    .option('--strict', 'exits with code 1 even if a result is a known miss')
    .addOption(
      new Option(
        '--reference <folder>',
        'folder with third-party raw data, which etcdsim does not include; without it, the raft-paper suite is skipped (example: --reference ../reference)',
      ).env('ETCDSIM_REFERENCE'),
    )
    .option(
      '--replications <n>',
      'runs per combination of settings; default: as many as each suite needs, 8 for thesis-init (example: --replications 30)',
      positiveCount,
    )
    .addOption(jobsOption())
    .addOption(formatOption())
    .addOption(outOption('SUITE.csv, SUITE.json and the figures'))
    .addOption(reportOption('the simulated results next to the measurements, with links to the runs'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim reproduce thesis-init --report thesis.html\n  etcdsim reproduce thesis-init --replications 30 --out results/reproduce\n  etcdsim reproduce latency --all\n  etcdsim reproduce --list\n',
    );
