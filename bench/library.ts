import { fileURLToPath } from 'node:url';
import { type Library, libraryIn } from '../scripts/built-library.ts';

/** Loads the library as users get it. @param dist the URL of a build's `dist/` */
export function libraryOf(dist: string): Library {
  return libraryIn(fileURLToPath(new URL('..', dist)));
}
