/*
 * Reads one module of a user's plug-in, and compiles it into a function that can be evaluated anew for each simulation run.
 *
 * It also notes what the cache of results needs to know: the file's *fingerprint* (hash), the modules that it imports, and
 * whether it depends on anything else, such as the clock.
 */

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { compileFunction } from 'node:vm';
import { fingerprint } from '../../files/fingerprints.ts';
import { plugInPaths } from '../source-line.ts';
import { commonJsBody, esModuleBody, HOST, type Host, type StaticImport } from './as-function.ts';
import { externalDependencyOf } from './outside.ts';
import { withoutTypes } from './strip-types.ts';
import { literalText, requiredName, type Syntax, syntaxOf } from './syntax.ts';

/** The two ways to load a module, which find packages differently. */
export type LoadMethod = 'import' | 'require';

/** How a module is evaluated. */
export type ModuleCode =
  | {
      readonly format: 'module';
      readonly imports: readonly StaticImport[];
      readonly start: (host: Host) => Generator | AsyncGenerator;
    }
  | { readonly format: 'commonjs'; readonly run: (this: unknown, ...parameters: readonly unknown[]) => void }
  | { readonly format: 'json' }
  /** A module of Node, or etcdsim's library. All runs share it. */
  | { readonly format: 'shared' }
  /** What only Node may be able to load: an addon, or a file that needs a loader of the user's. */
  | { readonly format: 'foreign'; readonly problem?: unknown };

/** A module as it was read, once for all runs. */
export type ModuleFile = ModuleCode & {
  /** Its real path; a URL if it is no file. */
  readonly path: string;
  readonly text: string;
  readonly fingerprint: string;
  /** The modules that it imports or requires with a literal specifier. */
  readonly names: readonly { readonly method: LoadMethod; readonly specifier: string }[];
  /** A dependency on anything but its text and its imports, such as `uses Date`; undefined if it has none. */
  readonly outside: string | undefined;
  /** Whether it uses `console`. */
  readonly prints: boolean;
};

const NO_CODE = { text: '', fingerprint: '', names: [], outside: undefined, prints: false } as const;

export function sharedModule(path: string): ModuleFile {
  return { ...NO_CODE, format: 'shared', path };
}

export function foreignModule(path: string, problem?: unknown): ModuleFile {
  return { ...NO_CODE, format: 'foreign', path, problem, outside: 'cannot be analyzed' };
}

/** @param path a real path */
export function readModule(path: string): ModuleFile {
  // A checkout on Windows may have other line ends.
  const text = readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
  const read = { path, text: text.replace(/^\uFEFF/, ''), fingerprint: fingerprint(text) };
  if (extname(path) === '.json') return { ...NO_CODE, ...read, format: 'json' };
  try {
    const code = javaScriptOf(path, read.text);
    return code === undefined ? { ...foreignModule(path), ...read } : { ...compileModule(path, code), ...read };
  } catch (problem) {
    return { ...foreignModule(path, problem), ...read };
  }
}

const COMMON_JS_PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname', HOST];

function compileModule(path: string, code: string): ModuleCode & Pick<ModuleFile, 'names' | 'outside' | 'prints'> {
  plugInPaths.add(path);
  const syntax = parseModule(path, code);
  const analysis = {
    names: [
      ...syntax.importCalls.map(({ source }) => ({ method: 'import' as const, specifier: literalText(source) })),
      ...syntax.globals.map((use) => ({ method: 'require' as const, specifier: requiredName(use) })),
    ].flatMap(({ method, specifier }) => (specifier === undefined ? [] : { method, specifier })),
    outside: externalDependencyOf(code, syntax),
    prints: syntax.globals.some(({ node }) => node.name === 'console'),
  };
  if (syntax.program.sourceType !== 'module') {
    const run = compileFunction(commonJsBody(code, syntax), COMMON_JS_PARAMETERS, { filename: path });
    return { ...analysis, format: 'commonjs', run: run as () => void };
  }
  const { body, imports } = esModuleBody(code, syntax);
  const start = compileFunction(body, [HOST], { filename: path }) as (host: Host) => Generator;
  const names = [...imports.map(({ specifier }) => ({ method: 'import' as const, specifier })), ...analysis.names];
  return { ...analysis, names, format: 'module', imports, start };
}

/** As in Node, the extension decides about the format, then `package.json`, then the syntax. */
function parseModule(path: string, code: string): Syntax {
  const type =
    { m: 'module', c: 'commonjs' }[/\.([mc])[jt]s$/.exec(path)?.[1] ?? ''] ??
    packageFilesAbove(path).next().value?.json['type'];
  if (type !== 'module') {
    try {
      return syntaxOf(code, 'commonjs');
    } catch (error) {
      if (type === 'commonjs') {
        // Let V8 throw the syntax error, since its message is more familiar than the parser's.
        compileFunction(code, COMMON_JS_PARAMETERS, { filename: path });
        throw error;
      }
    }
  }
  return syntaxOf(code, 'module');
}

/** The package.json files in the folders above a module, the nearest first. As in Node, the search ends at `node_modules`. */
export function* packageFilesAbove(
  path: string,
): Generator<{ readonly folder: string; readonly json: Readonly<Record<string, unknown>> }, undefined> {
  const folder = dirname(path);
  if (folder === path || basename(folder) === 'node_modules') return;
  const file = join(folder, 'package.json');
  if (existsSync(file)) yield { folder, json: JSON.parse(readFileSync(file, 'utf8').replace(/^\uFEFF/, '')) };
  yield* packageFilesAbove(folder);
}

/** @returns undefined if this Node does not load such a file as JavaScript */
function javaScriptOf(path: string, text: string): string | undefined {
  const code = text.replace(/^#!/, '//');
  if (/^(?:\.[mc]?js)?$/.test(extname(path))) return code;
  return /\.[mc]?ts$/.test(path) ? withoutTypes(code) : undefined;
}
