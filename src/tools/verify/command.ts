import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { formatOption, jobsOption, outOption, seedOption, setOption } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** `etcdsim verify SCENARIO`: the same scenario on real etcd. */
export const verifyCommand = () =>
  newCommand('verify')
    .description('Runs a scenario on real etcd on this machine, and compares the results with the simulation.')
    .argument('<scenario>', 'a file, or the name of a built-in scenario (example: hello)')
    .option(
      '--etcd <file>',
      'the etcd binary to start; default: the one on the PATH (example: --etcd ./etcd-v3.5.30-linux-amd64/etcd)',
    )
    .option(
      '--driver <file>',
      "sends the requests through Go's clientv3, using the program built from driver/; default: grpc-js, without retries (example: --driver ./etcdsim-driver)",
    )
    .option(
      '--proxy <file>',
      "runs this leader-proxy binary (built from balancer/) between each API server and etcd; the proxy uses the scenario's balancer (example: --proxy ./leader-proxy)",
    )
    .option(
      '--trials <n>',
      'number of runs on real etcd; more trials can detect smaller errors (example: --trials 3)',
      positiveCount,
      1,
    )
    .option(
      '--replications <n>',
      'number of simulated runs, which determine the expected range; default: 40 per trial (example: --replications 100)',
      positiveCount,
    )
    .option('--leave-out', 'drops unsupported settings from both real and simulated runs instead of failing')
    .addOption(
      new Option(
        '--network <kind>',
        'how the members are connected; default: namespaces if they are available (example: --network loopback)',
      ).choices(['namespaces', 'loopback'] as const),
    )
    .addOption(setOption())
    .addOption(seedOption())
    .option(
      '--balancer <name>',
      "short for --set client.balancer=NAME; default: the scenario's, else round-robin (example: --balancer pick-leader)",
    )
    .addOption(jobsOption())
    .addOption(formatOption())
    .addOption(outOption("the comparison, the scenario as it ran, and each trial's logs, scrapes and requests"))
    .addOption(reportOption('the measured and simulated timelines, one above the other'))
    .addHelpText(
      'after',
      `
verify starts its own servers and never connects to any others. It exits with code 1 if the real and
simulated results disagree, an assertion fails, the real history cannot be shown to be linearizable,
or the machine was too busy for a reliable result. See docs/guides/verify.md.

Examples:
  etcdsim verify hello
  etcdsim verify hello --balancer pick-leader --trials 3
  etcdsim verify slow-return --etcd ./etcd-3.5 --report return.html
  etcdsim verify paused-leader --driver ./etcdsim-driver
  etcdsim verify control-plane-start --set network.members.egress.delay=15ms
  etcdsim verify control-plane-start --balancer follow-leader --proxy ./leader-proxy
`,
    );
