import { drills } from '../../analysis/drills/drills.ts';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { chosenFailures, failureRateOption } from '../../cli/failure-choice.ts';
import {
  expectOption,
  formatOption,
  jobsOption,
  junitOption,
  outOption,
  seedOption,
  setOption,
  variantOption,
} from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** Default number of runs per failure. */
const REPLICATIONS = 5;

/** `etcdsim drill SCENARIO`: what the users of a cluster see of its failures. */
export const drillCommand = () =>
  newCommand('drill')
    .description('Shows how a leader crash, a zone outage and other failures affect clients.')
    .argument('<scenario>', 'a file (such as an imported one) or the name of a built-in scenario (example: hello)')
    .option(
      '--failures <names>',
      'failures to inject, comma-separated; default: all (example: --failures "leader-dies,zone-gone")',
      chosenFailures,
    )
    .option(
      '--replications <n>',
      'independent runs per failure (example: --replications 20)',
      positiveCount,
      REPLICATIONS,
    )
    .addOption(failureRateOption())
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(variantOption())
    .addOption(formatOption())
    .addOption(outOption('drill.txt, drill.csv, drill.json, drill.svg and paper.svg'))
    .addOption(expectOption('drill.leader-dies.no_writes < 3s'))
    .addOption(junitOption())
    .addOption(reportOption('a summary, a chart and a table that links each failure to its run'))
    .addHelpText(
      'after',
      `
Failures:
${drills.map(({ name, summary }) => `  ${name.padEnd(20)} ${summary}`).join('\n')}

Examples:
  etcdsim drill my-cluster.yaml --report drill.html
  etcdsim drill kubernetes-restart --failures "leader-dies,zone-gone" --replications 20
  etcdsim drill hello --set cluster.raft.election-timeout=3s
`,
    );
