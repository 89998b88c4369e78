/* Loads single modules of a checkout: this one, or another such as the last release. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/**
 * Loads a module with Node's own loader. In a test, `import` would let Vite transform every module, which is slow.
 *
 * @param path relative to src/, without the extension
 */
export function moduleOf<Module>(checkout: string, path: string): Module {
  // Node cannot run the sources of releases up to 2.1, whose imports name `.js` files. Their build has a file for each module.
  const runsSources = readFileSync(resolve(checkout, 'src/index.ts'), 'utf8').includes("from './library.ts'");
  return createRequire(import.meta.url)(resolve(checkout, runsSources ? `src/${path}.ts` : `dist/${path}.js`));
}
