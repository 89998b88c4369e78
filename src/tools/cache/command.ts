import { Argument } from '@commander-js/extra-typings';
import { newCommand } from '../../cli/command.ts';
import { checkFormatOption } from '../../cli/options.ts';

/** `etcdsim cache`: the results of earlier runs. */
export const cacheCommand = () =>
  newCommand('cache')
    .description('Shows the location and size of the result cache, or clears it.')
    .addArgument(new Argument('[action]', '"clear" deletes all cached runs').choices(['clear']))
    .addOption(checkFormatOption())
    .addHelpText(
      'after',
      `
Environment:
  ETCDSIM_CACHE       another folder, "on" or "off"
  ETCDSIM_CACHE_SIZE  the size limit; default: 500MB. The least recently used results are evicted first

Examples:
  etcdsim cache
  etcdsim cache clear
`,
    );
