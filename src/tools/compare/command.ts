/*
 * The options of `etcdsim compare`. An *axis* is a setting that a sweep varies. A *design* is a scenario that is compared as a
 * whole, and a *drill* is a standard failure under which designs can be compared.
 */

import { Option } from '@commander-js/extra-typings';
import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { chosenFailures, failureRateOption } from '../../cli/failure-choice.ts';
import { metricsOption } from '../../cli/metric-choice.ts';
import {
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
  variantOption,
  varyOption,
  whereOption,
  workloadOption,
} from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** The metrics that are compared by default. */
export const METRICS = [
  'total',
  'wait_mean',
  'wait_p99',
  'put_latency_mean',
  'put_latency_p99',
  'lget_latency_mean',
  'lget_latency_p99',
  'errors',
  'request_share_*',
  'peer_sent',
  'api_latency_mean',
  'api_latency_p99',
  'api_calls_failed',
  'pod_start_mean',
  'leases_lost',
];

export const BALANCER_AXIS = 'client.balancer';

/** The failures in which designs differ most. */
const USUAL_DRILLS = ['leader-dies', 'zone-gone', 'two-members-down'];

/** `etcdsim compare SCENARIO...`: compares scenarios, or the values of an axis, with one of them, in pairs of runs. */
export const compareCommand = () =>
  newCommand('compare')
    .description('Compares designs, balancers or the values of any axis, and says which is better and by how much.')
    .argument(
      '<scenario...>',
      'files, names of built-in scenarios, or the manifest.json of earlier results (example: balancers)',
    )
    .option('--axis <path>', 'the axis to compare (example: --axis network.members.egress.delay)', BALANCER_AXIS)
    .option(
      '--baseline <value>',
      "what the others are compared with: a value, AXIS=VALUE or a design; default: the axis's first value, or the first design (example: --baseline delay=0ms)",
    )
    .addOption(
      new Option(
        '--drills [failures]',
        'also compares the designs under these failures from "etcdsim drill", given as a comma-separated list or "all" (example: --drills "zone-gone,upgrade")',
      )
        .preset(USUAL_DRILLS.join(','))
        .argParser(chosenFailures),
    )
    .addOption(failureRateOption())
    .addOption(metricsOption(METRICS.join(', ')))
    .option(
      '--replications <n>',
      "number of paired runs per comparison; default: the scenario's, or 5 when comparing designs that specify only one (example: --replications 20)",
      positiveCount,
    )
    .addOption(varyOption())
    .addOption(whereOption())
    .addOption(samplesOption())
    .addOption(jobsOption())
    .addOption(setOption())
    .addOption(seedOption())
    .addOption(variantOption())
    .addOption(workloadOption())
    .addOption(faultOption())
    .addOption(invariantOption())
    .addOption(runPlugInsOption())
    .addOption(formatOption())
    .addOption(
      outOption('summary.md and .svg, differences.csv and .txt, paper.svg and (for an axis) one figure per metric'),
    )
    .addOption(expectOption())
    .addOption(junitOption())
    .addOption(reportOption('a summary of each scenario, with values that link to their runs'))
    .addHelpText(
      'after',
      `
Each run uses the same random numbers as a baseline run, which makes small differences detectable.
If there are no balancers to compare, each scenario or cell is treated as a design. The output then
shows how the designs differ, and how they perform normally and (with --drills) under failures.

Examples:
  etcdsim compare today.yaml planned.yaml --drills
  etcdsim compare decisions/zones --vary "cluster.members=3,5" --drills
  etcdsim compare balancers balancers-zones --out results/balancers
  etcdsim compare hello --vary "client.balancer=round-robin,pick-leader" --replications 10
`,
    );
