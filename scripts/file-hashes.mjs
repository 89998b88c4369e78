// Tells whether files have changed since some work was done with them.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';

/** All files below a folder, in order; or the file itself. */
export function filesIn(path) {
  if (!statSync(path).isDirectory()) return [path];
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map((file) => join(file.parentPath, file.name)).sort();
}

/** Of the names and contents of files, and of anything else that counts. Names are taken relative to `root`. */
export function hashOf(files, more = '', root = '.', contentOf = readFileSync) {
  const hash = createHash('sha256').update(more);
  for (const file of files) hash.update(`${relative(root, file)}\0`).update(contentOf(file));
  return hash.digest('hex');
}
