import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { collectAxis, positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import {
  balancerOption,
  expectOption,
  formatOption,
  jobsOption,
  outOption,
  seedOption,
  setOption,
  variantOption,
} from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** The default number of runs per value of the setting, unless the scenario asks for more than one. */
export const REPLICATIONS = 3;
/** A limit that fails with one seed in ten passes this many seeds with a probability of 4 %. */
export const CONFIRMING_SEEDS = 30;

/** `etcdsim limit SCENARIO`: how far one setting can go before an assertion fails. */
export const limitCommand = () =>
  newCommand('limit')
    .description('Finds how far one setting can go before an assertion fails, and names the bottleneck.')
    .argument('<scenario>', 'a file, or the name of a built-in scenario (example: decisions/capacity)')
    .addOption(
      new Option(
        '--vary <path=low..high>',
        'the setting and the range to search, with units (example: --vary workload.nodes=100..20000)',
      ).argParser(collectAxis),
    )
    .addOption(expectOption('api_latency_p99 < 1s'))
    .option(
      '--replications <n>',
      `number of runs that decide whether the limit passes; default: the scenario's, else ${REPLICATIONS}, and ${CONFIRMING_SEEDS} if chance can move the limit (example: --replications 10)`,
      positiveCount,
    )
    .addOption(
      new Option('--precision <percent>', 'largest gap between passing and failing values (example: --precision 2%)')
        .argParser(parsePercentage)
        .default(0.2, '20%'),
    )
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(balancerOption())
    .addOption(variantOption())
    .addOption(formatOption())
    .addOption(outOption('limit.txt, limit.json, limit.csv and limit.svg'))
    .addOption(reportOption('the limit, a chart with the threshold, and values that link to their runs'))
    .addHelpText(
      'after',
      `
The scenario's own assertions and assertions on drills are checked too. The exit code is 0
whether or not the range has a limit, and 1 if no value could be checked.

Examples:
  etcdsim limit decisions/capacity --vary workload.nodes=100..20000 --expect "api_latency_p99 < 1s"
  etcdsim limit hello --vary cluster.disk.fsync=1ms..1s --expect "put_latency_p99 < 200ms"
  etcdsim limit hello --vary cluster.raft.election-timeout=500ms..10s --expect "drill.leader-dies.no_writes < 5s"
`,
    );

/** Parses a percentage: `20%` gives 0.2. */
function parsePercentage(text: string): number {
  const percent = Number(/^([\d.]+) ?%$/.exec(text)?.[1]);
  if (percent >= 0.1 && percent <= 100) return percent / 100;
  throw new InvalidArgumentError('Expected a percentage from 0.1% to 100%.');
}
