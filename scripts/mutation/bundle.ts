import { resolve } from 'node:path';
import { build, type Rolldown } from 'vite';
import { insertions } from '../bundling/insertions.ts';
import { youngClosures } from '../bundling/young-closures.ts';
import type { Mutation } from './sample.ts';

interface BundleOptions {
  /** Scripts that run at the same time need different names. */
  readonly name: string;
  readonly input: string[];
}

/**
 * Bundles source files with one file of the model replaced by its mutation.
 *
 * @returns the folder, which has a `.cjs` file for each input
 */
export async function bundleWith({ file, code }: Mutation, { name, input }: BundleOptions): Promise<string> {
  const outDir = resolve(`node_modules/.cache/mutated-${name}`);
  const load = (id: string): string | undefined => (id.endsWith(`/src/model/${file}`) ? code : undefined);
  const output: Rolldown.OutputOptions = {
    format: 'cjs',
    topLevelVar: false,
    entryFileNames: '[name].cjs',
    chunkFileNames: '[name].cjs',
  };
  await build({
    configFile: false,
    logLevel: 'silent',
    // Without the rewrites of the program's own bundle, a search would be much slower.
    plugins: [{ name: 'mutated', enforce: 'pre', load }, insertions(youngClosures)],
    build: { ssr: true, outDir, minify: false, rolldownOptions: { input, output } },
  });
  return outDir;
}
