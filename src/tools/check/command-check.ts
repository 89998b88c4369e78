import { newCommand } from '../../cli/command.js';
import {
  checkFormatOption,
  invariantOption,
  PRIVILEGES_WARNING,
  seedOption,
  setOption,
  variantOption,
} from '../../cli/options.js';
import { reportOption } from '../../cli/report-file.js';

/** `etcdsim check`: looks for bugs. */
export const checkCommand = () =>
  newCommand('check')
    .description(
      'Looks for bugs: runs random schedules of requests and faults until one violates a property of Raft or etcd, and ' +
        'shrinks that schedule. It can also check a variant, a recorded history or a balancer plug-in.',
    )
    .argument('[scenario]', 'sets up the cluster and selects the kinds of faults (default: all kinds)')
    .option(
      '--balancer <name|file>',
      `checks a balancer against the rules in docs/studies/balancers.md instead: a built-in one, or a file (${PRIVILEGES_WARNING}; example: --balancer ./mine.js)`,
    )
    .addOption(variantOption())
    .addOption(setOption())
    .addOption(invariantOption())
    .option(
      '--history <file>',
      'checks a recorded history instead: a Jepsen log or JSON (example: --history etcd_003.log)',
    )
    .option(
      '--mutant <name|all>',
      'injects a known bug (a mutant) and looks for it; see "etcdsim list mutants" (example: --mutant all)',
    )
    .option(
      '--runs <n>',
      'how many schedules to run; default: 500, with --mutant as many as the bug needs, with --balancer 5 (example: --runs 10000)',
      Number,
    )
    .addOption(seedOption('random, and printed; fixed with --mutant and --balancer'))
    .option('--out <folder>', 'where to write the schedules that violate a property', 'counterexamples')
    .addOption(reportOption('the violation, explained and replayable'))
    .addOption(checkFormatOption())
    .addHelpText(
      'after',
      `
Exit codes: 0 no violation (with --mutant: every bug was found); 1 a violation (a bug was not found); 2 bad input.

Examples:
  etcdsim check --runs 10000
  etcdsim check --mutant all --format json
  etcdsim check --mutant commits-older-terms --report bug.html
  etcdsim check --variant examples/variants/lease-reads.js --set cluster.members=3
  etcdsim check --history etcd_003.log
  etcdsim check --balancer examples/sticky-balancer.js --runs 50 --seed 7
  etcdsim check --invariant examples/applied-order-invariant.js
`,
    );
