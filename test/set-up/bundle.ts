import { readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'vite';
import { buildDist } from '../../scripts/build.ts';
import { forNode } from '../../scripts/bundling/for-node.ts';
import { bundledFile, sourceUrls, URL_OF_MODULE } from '../../scripts/bundling/module-urls.ts';

/*
 * With `--mode compiled`, tests get src/ bundled as the program is, except that every module can be imported. The bundle loads and runs
 * faster than the sources do in vitest. dist/ is brought up to date first.
 */

const SRC = fileURLToPath(new URL('../../src/', import.meta.url));
const PROGRAM = new URL('../../dist/program/', import.meta.url);
const OUT = fileURLToPath(new URL('../../dist/for-tests/', import.meta.url));

/** The playground has its own build, and the entry points start running as soon as they are loaded. */
const LEFT_OUT = /^page[\\/]|^(?:main|program)\.ts$|\.d\.ts$/;

/** The bundle's file for each module of src/, without its extension. */
const NAMES = new Map(
  readdirSync(SRC, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !LEFT_OUT.test(path))
    .map((path) => [join(SRC, path), path.replace(/\.ts$/, '').replace(/[\\/]/g, '.')]),
);

/** The file to load in place of a source; undefined if there is none. */
export function bundled(source: string): string | undefined {
  const name = NAMES.get(source);
  return name && `${OUT}${name}.cjs`;
}

/** Threads, processes and plug-ins get the program's bundle, since loading the sources would take each of them over a second. */
const programUrls: Plugin = {
  name: 'program-urls',
  enforce: 'pre',
  transform: {
    filter: { code: 'import.meta.url' },
    handler(code, id) {
      const changed = code.replace(URL_OF_MODULE, (found, path?: string) => {
        if (path === undefined) return found;
        const url = new URL(bundledFile(relative(SRC, join(dirname(id), path))), PROGRAM);
        return `new URL(${JSON.stringify(url)}, import.meta.url`;
      });
      return { code: changed, map: null };
    },
  },
};

/** vitest calls this before the first test. */
export async function setup(): Promise<void> {
  if ((await buildDist()) !== 0) throw new Error('the build has failed');
  const groups = [{ name: 'simulator', test: /[\\/]src[\\/](?:engine|model|scenario|run[\\/]run\.ts)/ }];
  await build({
    configFile: false,
    logLevel: 'warn',
    plugins: [programUrls, sourceUrls],
    build: forNode({
      outDir: OUT,
      input: Object.fromEntries([...NAMES].map(([source, name]) => [name, source])),
      output: { comments: false, codeSplitting: { groups } },
    }),
  });
}
