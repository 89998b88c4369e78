import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vite';
import { copyingSpreads } from './scripts/spreads.js';

const ROOT = fileURLToPath(new URL('.', import.meta.url));
const SRC = `${ROOT}src`;
const OUT = `${ROOT}dist/program`;

const THREAD = 'thread:';

/**
 * A file that a thread runs, `new URL('./cell-worker.js', import.meta.url)`, gets a bundle of its own. All other paths start
 * from where tsc puts the module, as if it were not bundled.
 */
const urls: Plugin = {
  name: 'urls',
  enforce: 'pre',
  transform(code, id) {
    if (!id.startsWith(SRC) || !code.includes('import.meta.url')) return undefined;
    const place = (file: string) => relative(SRC, file).replace(/\.ts$/, '.js');
    const bundled = code.replace(/(?:new URL\('(\.\/[\w-]+)\.js', )?import\.meta\.url/g, (found, path?: string) => {
      const file = resolve(dirname(id), `${path}.ts`);
      if (path === undefined || !existsSync(file)) {
        return found.replace('import.meta.url', `new URL('../${place(id)}', import.meta.url).href`);
      }
      const fileName = place(file).replaceAll('/', '-').replace(/js$/, 'cjs');
      this.emitFile({ type: 'chunk', id: THREAD + file, fileName });
      return `new URL('./${fileName}', import.meta.url`;
    });
    // Lines stay where they are, so their map does not change.
    return { code: bundled, map: null };
  },
  resolveId: (id) => (id.startsWith(THREAD) ? id : null),
  load(id) {
    if (!id.startsWith(THREAD)) return null;
    // Piscina looks for the default export of an ES module.
    return `
      import { useCompiledCode } from '${SRC}/cli/compiled-code.ts';
      useCompiledCode();
      const thread = import('${id.slice(THREAD.length)}');
      export default async (task) => (await thread).default(task);
      export const __esModule = true;
    `;
  },
};

/** Loads Node's modules when they are first used. `node:crypto` alone takes as long as all of the program that help needs. */
const lazyNodeModules: Plugin = {
  name: 'lazy-node-modules',
  renderChunk: (code) => ({
    code: code.replace(/^let (\w+) = require\("(node:[\w/]+)"\);$/gm, (declared, name: string, module: string) =>
      // What needs the default export copies the whole module.
      code.includes(`\n${name} = `)
        ? declared
        : `let ${name} = new Proxy({}, { get: (_, key) => require("${module}")[key] });`,
    ),
    map: null,
  }),
};

/** Text without other letters can be read without being decoded. */
const ascii: Plugin = {
  name: 'ascii',
  generateBundle(_, bundle) {
    for (const file of Object.values(bundle)) {
      if (file.type !== 'chunk') continue;
      file.code = file.code.replace(
        /[^\0-\x7f]/g,
        (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
      );
    }
  },
};

/** Commander loads this module, which takes a while, for a feature that etcdsim does not use: commands that are programs of their own. */
const noChildProcess: Plugin = {
  name: 'no-child-process',
  enforce: 'pre',
  resolveId: (id, importer) =>
    id === 'node:child_process' && importer?.includes('/node_modules/commander/') ? '\0no-child-process' : null,
  load: (id) => (id === '\0no-child-process' ? 'module.exports = {};' : null),
};

/** Where the program was in the first release. Scripts may still name that file. */
const earlierPlace: Plugin = {
  name: 'earlier-place',
  closeBundle() {
    mkdirSync(`${ROOT}dist/cli`, { recursive: true });
    writeFileSync(`${ROOT}dist/cli/main.js`, "#!/usr/bin/env node\nimport '../main.js';\n");
  },
};

/** Runs a first command, since the next ones find its compiled code. */
const firstRun: Plugin = {
  name: 'first-run',
  closeBundle() {
    const cache = mkdtempSync(join(tmpdir(), 'etcdsim-'));
    try {
      const env = { ...process.env, ETCDSIM_CACHE: cache, ETCDSIM_CACHE_SIZE: '' };
      execFileSync(process.execPath, [`${OUT}/program.cjs`, 'run', 'hello'], { env });
    } finally {
      rmSync(cache, { recursive: true });
    }
  },
};

/**
 * Bundles the command line for Node. Loading hundreds of modules one by one would take longer than most commands.
 *
 * It consists of CommonJS files, since only of these can Node 20 keep the compiled code: see src/cli/compiled-code.ts.
 */
export default defineConfig({
  plugins: [urls, copyingSpreads, noChildProcess, lazyNodeModules, ascii, earlierPlace, firstRun],
  define: { IS_BUNDLED: 'true' },
  // Piscina starts threads from files of its own.
  ssr: { noExternal: true, external: ['piscina'] },
  build: {
    ssr: true,
    outDir: OUT,
    emptyOutDir: true,
    target: 'node20.19',
    minify: false,
    sourcemap: true,
    reportCompressedSize: false,
    license: { fileName: 'licenses.md' },
    rolldownOptions: {
      input: { program: `${SRC}/program.ts`, library: `${SRC}/index.ts` },
      checks: { bundlerTimings: false, ineffectiveDynamicImport: false, ineffectiveChunkOptimization: false },
      output: {
        format: 'cjs',
        // V8 builds the value of a `const` into the code, but has to look up a `var` each time.
        topLevelVar: false,
        sourcemapExcludeSources: true,
        comments: { legal: true, annotation: false, jsdoc: false },
        entryFileNames: '[name].cjs',
        chunkFileNames: '[name]-[hash].cjs',
        // A file with everything that a module needs. What is in an earlier one is not repeated.
        codeSplitting: {
          groups: [
            { name: 'start', test: /\/src\/cli\/compiled-code\.ts$/, priority: 4 },
            { name: 'import-file', test: /\/src\/run\/plug-ins\/import-file\.ts$/, priority: 3 },
            { name: 'commands', test: /\/src\/commands\.ts$/, priority: 2 },
            { name: 'simulator', test: /\/src\/(?:run|scenario)\/index\.ts$/, priority: 1 },
          ],
        },
      },
    },
  },
});
