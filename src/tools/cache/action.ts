/*
 * `etcdsim cache`: shows where the cache of results lies and how large it is, or clears it. The cache itself is in host/cache/.
 */

import type { OptionsOf } from '../../cli/command.ts';
import { printStderr } from '../../cli/output/output.ts';
import { printResults } from '../../cli/output/results.ts';
import type { Session } from '../../cli/session.ts';
import { openCache } from '../../host/cache/cache.ts';
import { clear, usageOf } from '../../host/cache/store.ts';
import { counted, sizeText } from '../../words/number.ts';
import type { cacheCommand } from './command.ts';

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
