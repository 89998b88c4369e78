/*
 * Loads the code of a built checkout, from 2.0.0 on. Its functions are assumed to have the same types as those of this checkout.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../../src/cli/failure.ts';
import type * as Library from '../../src/index.ts';

export interface Build {
  readonly folder: string;
  /** The bundled library, which runs the simulations. */
  readonly library: typeof Library;
}

/** @throws UsageError if the folder has no build, or one that is too old */
export function loadBuild(folder: string): Build {
  const library = resolve(folder, 'dist/program/library.cjs');
  if (!existsSync(library))
    throw new UsageError(`${folder}: expected a built checkout, found no dist/program`, 'run npm ci there');
  const { version }: { version: string } = JSON.parse(readFileSync(resolve(folder, 'package.json'), 'utf8'));
  if (Number.parseInt(version, 10) < 2)
    throw new UsageError(`${folder}: expected 2.0.0 or later, found ${version}`, 'check out a later release there');
  return { folder, library: createRequire(import.meta.url)(library) };
}

/**
 * Imports modules that the library does not export, and merges their exports.
 *
 * @param names paths below src/, without an extension
 * @throws UsageError if the checkout has no such module
 */
export async function importModules<Exports>({ folder }: Build, names: readonly string[]): Promise<Exports> {
  // Up to 2.1.0, Node cannot run the sources, and the build compiles each of them into dist/.
  const runsSources = readFileSync(resolve(folder, 'tsconfig.json'), 'utf8').includes('allowImportingTsExtensions');
  const modules = [];
  for (const name of names) {
    const path = runsSources ? `src/${name}.ts` : `dist/${name}.js`;
    const file = resolve(folder, path);
    if (!existsSync(file))
      throw new UsageError(`${folder}: expected ${path}`, 'use --part to leave out the part that needs this module');
    modules.push(await import(pathToFileURL(file).href));
  }
  return Object.assign({}, ...modules);
}
