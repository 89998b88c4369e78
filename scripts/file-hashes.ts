// Hashes files to detect whether they have changed since they were last used.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';

/** Lists all files below a folder, sorted. If the path is a file, returns only that file. */
export function filesIn(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.map((file) => join(file.parentPath, file.name)).sort();
}

/** Hashes the names and contents of files, plus any extra input in `more`. Names are relative to the working directory. */
export function hashOf(files: readonly string[], more = ''): string {
  const hash = createHash('sha256').update(more);
  for (const file of files) hash.update(`${relative('.', file)}\0`).update(readFileSync(file));
  return hash.digest('hex');
}
