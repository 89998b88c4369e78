// Loads the library from a checkout's bundle, for scripts that test another version or an edited copy.

import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type * as library from '../src/index.ts';

/** What the package `etcdsim` exports. */
export type Library = typeof library;

/** @param checkout a folder in which `npm run build` has run */
export function libraryIn(checkout: string): Library {
  return createRequire(import.meta.url)(resolve(checkout, 'dist/program/library.cjs'));
}
