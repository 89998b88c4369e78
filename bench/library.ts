import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Imports the library as users get it: the bundle, or the separate modules in versions that had no bundle. */
export function libraryIn(dist) {
  const bundle = `${dist}program/library.cjs`;
  return import(existsSync(fileURLToPath(bundle)) ? bundle : `${dist}index.js`);
}
