import { runJob } from '../jobs/executor.js';
import { type Inspection, PlugInCode } from './load.js';
import type { PlugInDescription } from './plug-in.js';

/**
 * Loads plug-in files in a separate thread, and returns their descriptions.
 *
 * @throws PlugInError for a plug-in that cannot be used or never finishes loading
 */
export async function describePlugIns(
  files: readonly string[],
  patienceMs?: number,
): Promise<readonly PlugInDescription[]> {
  return (await inspectPlugIns(files, patienceMs)).described;
}

/** Like `describePlugIns`, but also returns the hashes of the plug-ins' files, and whether runs with them can be cached. */
export async function inspectPlugIns(files: readonly string[], patienceMs?: number): Promise<Inspection> {
  if (files.length === 0) return new PlugInCode(files).inspect(undefined);
  return runJob({ url: new URL('./describe-worker.js', import.meta.url) }, files, { plugIns: files, patienceMs });
}
