/* The file that `import --out` writes: a *twin*, which is a scenario that models the user's cluster. See cli/output/single-file.ts. */

import { type FileKind, matchesChecksum, withChecksum, writeSingleFile } from '../../cli/output/single-file.ts';
import { isReplaceable } from '../../cli/output/whole-file.ts';

const comment = (remark: string): string => `# ${remark}`;

/** Users edit twins, and may put lines of their own above the heading. */
export const TWIN_FILE: FileKind = {
  flag: '--out',
  what: 'a twin',
  start: /^\uFEFF?# Written by etcdsim import /m,
  isUnedited: (text) => matchesChecksum(text, comment),
};

/** A twin has keys that are named like etcd's flags. Read as a source, its assumptions would pass for facts. */
export const isTwin = (text: string): boolean => TWIN_FILE.start.test(text.slice(0, 10_000));

/** Only a regular file gets a checksum, since a pipe is never replaced. */
export async function writeTwin(path: string, text: string): Promise<void> {
  await writeSingleFile(TWIN_FILE, path, (await isReplaceable(path)) ? withChecksum(text, comment) : text);
}
