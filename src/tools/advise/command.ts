import { Option } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.js';
import { checkFormatOption, jobsOption, outOption, seedOption, setOption } from '../../cli/options.js';
import { reportOption } from '../../cli/report-file.js';
import { GOALS } from './advice.js';

/** `etcdsim advise SCENARIO`: what a cluster should set, and what it gains. */
export const adviseCommand = () =>
  newCommand('advise')
    .description(
      'Says what a cluster should change (timeouts, leader, balancer), what that gains, and which flags to set.',
    )
    .argument('<scenario>', 'a file, such as one that etcdsim import wrote, or the name of a scenario that ships')
    .addOption(
      new Option(
        '--goal <goal>',
        'what matters: outage: the time without a leader after it died; latency: of requests; stability: no needless elections; mix: the relative gain in either',
      )
        .choices(GOALS)
        .default('mix' as const),
    )
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(checkFormatOption())
    .addOption(
      outOption('advice.txt, advice.json, the changed scenario (advised.yaml), manifest.json and machine.json'),
    )
    .addOption(reportOption('the advice, the flags to paste, and what was tried, which opens as runs'))
    .addHelpText(
      'after',
      `
It first runs the scenario without its faults. If the cluster is unhealthy even then, it looks
for the setting that cures it. Then it tries each change in simulations of the cluster.

Examples:
  etcdsim advise my-cluster.yaml --report advice.html
  etcdsim advise balancers-zones --goal latency
`,
    );
