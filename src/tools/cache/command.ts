import { Argument } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.js';
import { checkFormatOption } from '../../cli/options.js';

/** `etcdsim cache`: the results of earlier runs. */
export const cacheCommand = () =>
  newCommand('cache')
    .description('Says where the results of earlier runs are kept and how much room they take, or deletes them.')
    .addArgument(new Argument('[action]', 'clear deletes them').choices(['clear']))
    .addOption(checkFormatOption())
    .addHelpText(
      'after',
      `
Environment:
  ETCDSIM_CACHE       another folder, "on" or "off"
  ETCDSIM_CACHE_SIZE  the limit; default: 500MB. Results that have not been used for the longest time go first

Examples:
  etcdsim cache
  etcdsim cache clear
`,
    );
