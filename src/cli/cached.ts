import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { counted, countText } from '../words/number.ts';
import { printStderr } from './output/output.ts';

/** Lets a command use the results of earlier runs, unless it gets `--no-cache`, and say at its end how many it found. */
export function cached<Of extends CommandUnknownOpts>(command: Of): Of {
  const load = () => import('../host/cache/cache.ts');
  command
    .option('--no-cache', 'recomputes every run and does not cache the results; default: reuses cached runs')
    .hook('preAction', async () => {
      const { openCache, setCommandCache } = await load();
      setCommandCache(command.getOptionValue('cache') ? openCache() : undefined);
    })
    .hook('postAction', async () => {
      const { commandCache, countsOf, setCommandCache } = await load();
      const cache = commandCache();
      setCommandCache(undefined);
      if (cache === undefined) return;
      const { runs, cached: hits, unsaved } = countsOf(cache);
      if (hits > 0) printStderr(hitsText(hits, runs));
      if (unsaved > 0) {
        const hint = 'set ETCDSIM_CACHE to another folder, or to "off"';
        printStderr(`warning: ${counted(unsaved, 'run')} could not be cached in ${cache.folder}; ${hint}`);
      }
    });
  return command;
}

function hitsText(hits: number, runs: number): string {
  if (runs === 1) return 'the run was cached';
  return `${countText(hits)} of ${countText(runs)} runs ${hits === 1 ? 'was' : 'were'} cached`;
}
