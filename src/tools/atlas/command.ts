import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { formatOption, outOption, seedOption } from '../../cli/options.ts';

const SIZES = '3,4';
const REPLICATIONS = 2;
export const SEED = '1';

/** `etcdsim atlas`: finds out for every combination of broken links whether the cluster keeps a leader. */
export const atlasCommand = () =>
  newCommand('atlas')
    .description(
      'Runs every possible network partition, including partial and one-way ones, and reports which ones still allow a stable leader.',
    )
    .option('--members <list>', 'cluster sizes from 2 to 4, comma-separated (example: --members 3)', SIZES)
    .option('--replications <n>', 'runs per initial leader (example: --replications 10)', positiveCount, REPLICATIONS)
    .addOption(seedOption(SEED))
    .addOption(formatOption())
    .addOption(outOption('atlas.csv, atlas.txt and figures'))
    .addHelpText(
      'after',
      `
Each partition is a directed graph of the working links. Each graph is run with PreVote and
CheckQuorum both on and off. One partial partition of a five-member cluster is always included.

Example:
  etcdsim atlas --members 3 --format csv
`,
    );
