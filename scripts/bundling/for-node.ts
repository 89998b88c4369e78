/* The bundler's settings that the program shares with the bundles of the tests and the benchmarks, so that all run the same code. */

import type { BuildEnvironmentOptions, Rolldown } from 'vite';

/** A file with the whole simulator, and with everything that it imports. */
export const SIMULATOR_GROUP = { name: 'simulator', test: /[\\/]src[\\/](?:run|scenario)[\\/]index\.ts$/, priority: 1 };

interface NodeBundle {
  readonly outDir: string;
  /** The source of each entry point, by name. Its bundle is NAME.cjs. */
  readonly input: Readonly<Record<string, string>>;
  readonly output: Rolldown.OutputOptions;
}

/** Vite's `build` settings for a bundle of CommonJS files. */
export function forNode({ outDir, input, output }: NodeBundle): BuildEnvironmentOptions {
  return {
    ssr: true,
    outDir,
    emptyOutDir: true,
    target: 'node26',
    minify: false,
    sourcemap: true,
    reportCompressedSize: false,
    rolldownOptions: {
      input,
      checks: { bundlerTimings: false, ineffectiveDynamicImport: false, ineffectiveChunkOptimization: false },
      // A module that has only types gives an empty file.
      onLog: (level, log, print) => log.code === 'EMPTY_BUNDLE' || print(level, log),
      // Without comments that hold the paths of packages, every checkout builds the same bytes, and their shards can be merged.
      experimental: { attachDebugInfo: 'none' },
      output: {
        format: 'cjs',
        // V8 builds the value of a `const` into the code, but has to look up a `var` each time.
        topLevelVar: false,
        sourcemapExcludeSources: true,
        comments: { legal: true, annotation: false, jsdoc: false },
        entryFileNames: '[name].cjs',
        chunkFileNames: '[name]-[hash].cjs',
        ...output,
      },
    },
  };
}
