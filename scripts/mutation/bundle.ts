import { resolve } from 'node:path';
import { build } from 'vite';

// The same rewrites as in the program's own bundle, without which a search is much slower.
const { insertions } = await import('../bundling/insertions.ts');
const { youngClosures } = await import('../bundling/young-closures.ts');

/**
 * Bundles source files with one file of the model replaced by its mutation.
 *
 * @param name the bundle's name; scripts that run at the same time need different names
 * @returns the folder, which has a `.cjs` file for each input
 */
export async function bundleWith({ file, code }, { name, input }) {
  const outDir = resolve(`node_modules/.cache/mutated-${name}`);
  const load = (id) => (id.endsWith(`/src/model/${file}`) ? code : undefined);
  const output = { format: 'cjs', topLevelVar: false, entryFileNames: '[name].cjs', chunkFileNames: '[name].cjs' };
  await build({
    configFile: false,
    logLevel: 'silent',
    plugins: [{ name: 'mutated', enforce: 'pre', load }, insertions(youngClosures)],
    build: { ssr: true, outDir, minify: false, rolldownOptions: { input, output } },
  });
  return outDir;
}
