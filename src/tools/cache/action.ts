/*
 * `etcdsim cache`: shows where the cache of results lies and how large it is, or clears it. The cache itself is in host/cache/.
 */

import type { OptionsOf } from '../../cli/command.js';
import { printStderr } from '../../cli/output/output.js';
import { printResults } from '../../cli/output/results.js';
import type { Session } from '../../cli/session.js';
import { openCache } from '../../host/cache/cache.js';
import { clear, usageOf } from '../../host/cache/store.js';
import { counted, sizeText } from '../../words/number.js';
import type { cacheCommand } from './command.js';

export default async function showCache(
  _: Session,
  action: 'clear' | undefined,
  { format }: OptionsOf<typeof cacheCommand>,
): Promise<void> {
  const cache = openCache();
  if (cache === undefined) {
    await printResults(format, {
      data: { folder: null, runs: 0, bytes: 0, limitBytes: 0 },
      text: () => 'The cache is off. Set ETCDSIM_CACHE to "on" or to a folder.\n',
    });
    return;
  }
  if (action === 'clear') {
    const { entries } = usageOf(cache);
    clear(cache);
    printStderr(`deleted ${counted(entries, 'run')}`);
  }
  const { folder, limitBytes } = cache;
  const { entries: runs, bytes } = usageOf(cache);
  await printResults(format, {
    data: { folder, runs, bytes, limitBytes },
    text: () => `${folder}\n${counted(runs, 'run')}, ${sizeText(bytes)} of at most ${sizeText(limitBytes)}\n`,
  });
}
