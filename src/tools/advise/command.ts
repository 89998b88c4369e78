import { Option } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.ts';
import { checkFormatOption, jobsOption, outOption, seedOption, setOption } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';
import { GOALS } from './advice.ts';

/** `etcdsim advise SCENARIO`: what a cluster should set, and what it gains. */
export const adviseCommand = () =>
  newCommand('advise')
    .description(
      'Recommends changes to a cluster (timeouts, leader, endpoints, balancer), with the expected gain and the flags to set.',
    )
    .argument('<scenario>', 'a file, such as one that etcdsim import wrote, or the name of a built-in scenario')
    .addOption(
      new Option(
        '--goal <goal>',
        'what to optimize. outage: time without a leader after a leader crash; latency: request latency; stability: no spurious elections; mix: all of these, ranked by relative improvement',
      )
        .choices(GOALS)
        .default('mix' as const),
    )
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(checkFormatOption())
    .addOption(outOption("advice.txt with the rollouts' commands, advice.json and the changed scenario (advised.yaml)"))
    .addOption(reportOption('the advice, the flags to paste, and links to the runs that were tried'))
    .addHelpText(
      'after',
      `
advise first runs the scenario without its faults. If the cluster is unhealthy even then, it looks
for a setting that fixes the problem. It then simulates each candidate change and its rollout.
With --set cluster.distribution=k3s (or kubeadm, rke2, talos or openshift), the recommended
settings are printed in that distribution's format.

Examples:
  etcdsim advise my-cluster.yaml --report advice.html
  etcdsim advise balancers-zones --goal latency
`,
    );
