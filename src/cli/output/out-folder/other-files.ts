/*
 * Names the older files beside new results, which a reader of the folder could take for a part of them: another command's results,
 * last week's report, or charts from an etcdsim release that did not yet record which files it wrote.
 */

import { lstatSync, readdirSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { printStderr } from '../output.ts';
import { KEPT_FOLDER_PREFIX } from './replace-results.ts';

const MAX_NAMES = 12;

interface CurrentFiles {
  /** What the command has read, has written, or is going to write. */
  readonly paths: readonly string[];
  /** When the command began. A file that has changed since, such as its redirected output, is not stale. */
  readonly sinceMs: number;
}

export function mentionOtherFiles(folder: string, { paths, sinceMs }: CurrentFiles): void {
  const isOther = (name: string): boolean => {
    if (name.startsWith('.') || name.startsWith(KEPT_FOLDER_PREFIX)) return false;
    if (paths.some((path) => (resolve(path) + sep).startsWith(resolve(folder, name) + sep))) return false;
    const found = lstatSync(join(folder, name), { throwIfNoEntry: false });
    return found !== undefined && found.size > 0 && found.mtimeMs < sinceMs;
  };
  const names = readdirSync(folder).filter(isOther).sort();
  if (names.length === 0) return;
  const rest = names.length > MAX_NAMES ? `, and ${names.length - MAX_NAMES} more` : '';
  printStderr(`note: also in ${folder}, but not part of these results: ${names.slice(0, MAX_NAMES).join(', ')}${rest}`);
}
