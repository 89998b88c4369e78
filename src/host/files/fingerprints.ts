import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A short hash of a text: the first 16 hexadecimal digits of its SHA-256. */
export function fingerprint(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** Defined by config/vite.program.config.ts. */
declare const IS_BUNDLED: true | undefined;

let cachedProgramFingerprint: string | undefined;

/** Identifies the build by the files that this code runs from: the bundle, or src/. */
export function programFingerprint(): string {
  const root = fileURLToPath(new URL('../../', import.meta.url));
  cachedProgramFingerprint ??=
    typeof IS_BUNDLED === 'undefined'
      ? folderFingerprint(root, /(?<!\.d)\.(?:ts|json)$/, { recursive: true })
      : folderFingerprint(join(root, 'program'), /\.cjs$/);
  return cachedProgramFingerprint;
}

/** Hashes the names and contents of the files in a folder whose names match a pattern. */
export function folderFingerprint(folder: string, pattern: RegExp, { recursive = false } = {}): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(folder, { recursive, encoding: 'utf8' }).sort()) {
    if (pattern.test(name)) hash.update(`${name}\0`).update(readFileSync(join(folder, name)));
  }
  return hash.digest('hex');
}
