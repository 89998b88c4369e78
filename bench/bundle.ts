// Bundles benchmarks with the sources that they import, as the program is bundled. V8 runs the single modules more slowly, so their
// times would not be those that users get.

import { dirname, join, relative, resolve } from 'node:path';
import { build, type Plugin } from 'vite';
import { forNode, SIMULATOR_GROUP } from '../scripts/bundling/for-node.ts';
import { insertions } from '../scripts/bundling/insertions.ts';
import { sourceUrls } from '../scripts/bundling/module-urls.ts';
import { youngClosures } from '../scripts/bundling/young-closures.ts';

const BENCH = import.meta.dirname;

/** Writes contender.cjs, and NAME.cjs for each benchmark, into `outDir`. @param checkout the root folder whose src/ is measured */
export async function bundleBenchmarks(
  names: readonly string[],
  { checkout, outDir }: { checkout: string; outDir: string },
): Promise<void> {
  const input = Object.fromEntries(['contender', ...names].map((name) => [name, join(BENCH, `${name}.ts`)]));
  await build({
    configFile: false,
    logLevel: 'warn',
    plugins: [sourcesOf(checkout), sourceUrls, insertions(youngClosures)],
    ssr: { noExternal: true, external: ['piscina'] },
    build: forNode({ outDir, input, output: { codeSplitting: { groups: [SIMULATOR_GROUP] } } }),
  });
}

/** Gives the benchmarks the sources of a checkout. contender.ts keeps its own, so that both builds run with the same V8 flags. */
function sourcesOf(checkout: string): Plugin {
  return {
    name: 'sources-of-checkout',
    enforce: 'pre',
    resolveId: {
      filter: { id: /^\.\.\/src\// },
      handler(id, importer = '') {
        const isBenchmark = resolve(dirname(importer)) === BENCH && relative(BENCH, importer) !== 'contender.ts';
        return isBenchmark ? this.resolve(join(checkout, 'bench', id)) : undefined;
      },
    },
  };
}
