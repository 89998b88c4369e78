/*
 * Fills dist/types, which ships, with the type declarations reachable from the package's exports. The compiler writes one for every
 * module into dist/declarations, and most of those are internal.
 */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';

const [ALL, SHIPPED] = ['dist/declarations', 'dist/types'];
const ARBITRARIES = 'tools/check/arbitraries';
const IMPORTED_SOURCE = /(?<=(?:from |import[ (])['"]\.[\w./-]+)\.ts(?=['"])/g;

export function writePublicTypes(): void {
  rmSync(SHIPPED, { recursive: true, force: true });
  // Iterating over a set also visits the items that are added during the loop.
  const reachable = new Set(['index.d.ts', `${ARBITRARIES}.d.ts`]);
  for (const file of reachable) {
    const text = readFileSync(join(ALL, file), 'utf8');
    mkdirSync(dirname(join(SHIPPED, file)), { recursive: true });
    // The sources import `.ts` files, which do not ship. Every release of TypeScript finds the declarations of a `.js` file.
    writeFileSync(join(SHIPPED, file), text.replace(IMPORTED_SOURCE, '.js'));
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      const imported = join(dirname(file), fileName.replace(/\.ts$/, '.d.ts'));
      if (fileName.startsWith('.') && existsSync(join(ALL, imported))) reachable.add(imported);
    }
  }

  // `require` and `import` get the same CommonJS program, so its types are those of CommonJS modules.
  writeFileSync(join(SHIPPED, 'package.json'), '{ "type": "commonjs" }\n');
  // fast-check has separate types for ES modules, and its classes are compatible only within one module format.
  const types = join(SHIPPED, ARBITRARIES);
  writeFileSync(`${types}.d.mts`, `${readFileSync(`${types}.d.ts`)}export * as default from './arbitraries.mjs';\n`);
}
