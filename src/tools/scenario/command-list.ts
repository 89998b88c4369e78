import { Argument, Option } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.ts';

const WHAT = ['balancers', 'workloads', 'faults', 'settings', 'scenarios', 'suites', 'mutants', 'metrics'] as const;

/** What there are lists of. */
export type Listable = (typeof WHAT)[number];

/** `etcdsim list balancers|...`: lists the names that can be used in scenarios and commands. */
export const listCommand = () =>
  newCommand('list')
    .description(
      'Lists the available settings, balancers, workloads, faults, scenarios, suites, mutants (seeded bugs) or metrics, with a short description.',
    )
    .addArgument(new Argument('[what]', 'what to list; default: an overview of the choices').choices(WHAT))
    .argument('[words...]', 'lists only entries with these words in their name or description (example: quota)')
    .addOption(new Option('--format <format>', 'output format').choices(['table', 'json']).default('table' as const))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim list balancers\n  etcdsim list settings bandwidth\n  etcdsim list workloads closed-loop\n',
    );
