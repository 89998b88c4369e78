import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { counted, countText } from '../words/number.js';
import { say } from './output.js';

/** Lets a command use the results of earlier runs, unless it gets `--no-cache`, and say at its end how many it found. */
export function cached<Of extends CommandUnknownOpts>(command: Of): Of {
  const load = () => import('../run/cache/cache.js');
  command
    .option('--no-cache', 'computes every run anew, and keeps none; default: runs that are known are not repeated')
    .hook('preAction', async () => {
      const { openCache, setCommandCache } = await load();
      setCommandCache(command.getOptionValue('cache') ? openCache() : undefined);
    })
    .hook('postAction', async () => {
      const { commandCache, countsOf, setCommandCache } = await load();
      const cache = commandCache();
      setCommandCache(undefined);
      if (cache === undefined) return;
      const { runs, known, unsaved } = countsOf(cache);
      if (known > 0) say(knownText(known, runs));
      if (unsaved > 0) {
        const hint = 'ETCDSIM_CACHE names another folder, or "off"';
        say(`warning: ${counted(unsaved, 'run')} could not be kept in ${cache.folder}; ${hint}`);
      }
    });
  return command;
}

function knownText(known: number, runs: number): string {
  if (runs === 1) return 'the run was known';
  return `${countText(known)} of ${countText(runs)} runs ${known === 1 ? 'was' : 'were'} known`;
}
