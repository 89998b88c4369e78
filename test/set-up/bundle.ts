import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'vite';

/*
 * With `--mode compiled`, tests get src/ bundled as the program is, except that every module can be imported. The bundle loads and runs
 * faster than the sources do in vitest.
 */

const SRC = fileURLToPath(new URL('../../src/', import.meta.url));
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

/** Makes `import.meta.url` point to the source file, so that relative paths resolve as they do without bundling. */
const urls: Plugin = {
  name: 'urls',
  enforce: 'pre',
  transform: {
    filter: { code: 'import.meta.url' },
    handler: (code, id) => ({
      code: code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(id))),
      map: null,
    }),
  },
};

/** vitest calls this before the first test. */
export async function setup(): Promise<void> {
  await build({
    configFile: false,
    logLevel: 'warn',
    plugins: [urls],
    build: {
      ssr: true,
      outDir: OUT,
      target: 'node26',
      minify: false,
      sourcemap: true,
      reportCompressedSize: false,
      rolldownOptions: {
        input: Object.fromEntries([...NAMES].map(([source, name]) => [name, source])),
        checks: { bundlerTimings: false, ineffectiveDynamicImport: false, ineffectiveChunkOptimization: false },
        onLog: (level, log, print) => log.code === 'EMPTY_BUNDLE' || print(level, log),
        output: {
          format: 'cjs',
          topLevelVar: false,
          sourcemapExcludeSources: true,
          comments: false,
          entryFileNames: '[name].cjs',
          chunkFileNames: '[name]-[hash].cjs',
          codeSplitting: {
            groups: [{ name: 'simulator', test: /[\\/]src[\\/](?:engine|model|scenario|run[\\/]run\.ts)/ }],
          },
        },
      },
    },
  });
}
