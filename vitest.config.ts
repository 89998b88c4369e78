import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';

const SRC = fileURLToPath(new URL('src/', import.meta.url));
const DIST = fileURLToPath(new URL('dist/', import.meta.url));
/** The page is bundled, not compiled. */
const PAGE = fileURLToPath(new URL('src/page/', import.meta.url));

/** Gives tests the modules that tsc has compiled to dist/. Node loads them ten times faster than vitest, and a third faster they run. */
const compiled: Plugin = {
  name: 'compiled',
  enforce: 'pre',
  resolveId(id, importer) {
    if (!id.startsWith('.') || importer === undefined) return undefined;
    const file = resolve(dirname(importer), id);
    if (file.startsWith(PAGE)) return undefined;
    const module = file.replace(SRC, DIST);
    return module !== file && module.endsWith('.js') && existsSync(module) ? { id: module, external: true } : undefined;
  },
};

export default defineConfig(({ mode }) => ({
  // test/run.mjs compiles first. Without `--mode compiled`, tests use src/ as it is.
  plugins: mode === 'compiled' ? [compiled] : [],
  test: {
    // What a test runs is computed, unless it names a cache of its own.
    env: { ETCDSIM_CACHE: 'off' },
    // A busy machine may take its time; what hangs fails all the same.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    // By default one core has nothing to do, which is half of a small machine.
    maxWorkers: availableParallelism(),
    // With a larger young generation, tests that simulate take a tenth less CPU time. The few that start threads take a tenth more:
    // the program's compiled code fits only its own flags. src/program.ts explains the budget.
    execArgv: [
      '--min-semi-space-size=64',
      '--max-semi-space-size=64',
      ...(process.versions.v8.startsWith('11.') ? ['--interrupt-budget=200000'] : []),
    ],
    // Test files share the modules of src/, which takes less time than loading them for each.
    isolate: false,
    tags: [{ name: 'long', description: 'takes over two seconds of CPU time; `npm run test:quick` leaves it out' }],
    server: { deps: { external: [/\/dist\//] } },
  },
}));
