import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/* Hashes of code, so that no result outlives the code that computed it. */

/** Defined by vite.program.config.ts. */
declare const IS_BUNDLED: true | undefined;

let ofProgram: string | undefined;

/** Of the files that this code runs from: the bundle, the single modules in dist/, or src/. */
export function programFingerprint(): string {
  const root = fileURLToPath(new URL('../../', import.meta.url));
  ofProgram ??=
    typeof IS_BUNDLED === 'undefined'
      ? folderFingerprint(root, /(?<!\.d)\.(?:js|ts|json)$/, { recursive: true })
      : folderFingerprint(join(root, 'program'), /\.cjs$/);
  return ofProgram;
}

/** Of the files in a folder whose names fit a pattern. */
export function folderFingerprint(folder: string, pattern: RegExp, { recursive = false } = {}): string {
  const hash = createHash('sha256');
  for (const name of readdirSync(folder, { recursive, encoding: 'utf8' }).sort()) {
    if (pattern.test(name)) hash.update(`${name}\0`).update(readFileSync(join(folder, name)));
  }
  return hash.digest('hex');
}

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
/** Code that looks at the machine while it is loaded, prints something, or imports what its text does not tell. */
const REACHES_OUT =
  /=\s*process\b|\b(?:process|console|globalThis|performance|crypto|import)[.[]\S|\b(?:Date|fetch)[.(]\S|Math\.random|\b(?:import|require)\(\s*[^'"\s]/;

/**
 * Of the text of plug-ins, and of the files that they import.
 *
 * @returns undefined if their text does not say all that they do, as with one that imports a package or reads a file
 */
export function plugInFingerprint(files: readonly string[]): string | undefined {
  const hash = createHash('sha256');
  const found = new Set(files.map((file) => resolve(file)));
  try {
    // The loop also visits what it adds.
    for (const file of found) {
      const text = readFileSync(file, 'utf8');
      if (REACHES_OUT.test(text)) return undefined;
      hash.update(`${text}\0`);
      for (const [, name = ''] of text.matchAll(IMPORT)) {
        if (name.startsWith('.')) found.add(createRequire(file).resolve(name));
        else if (name !== 'etcdsim') return undefined;
      }
    }
  } catch {
    // Loading the plug-in says what is missing.
    return undefined;
  }
  return hash.digest('hex');
}
