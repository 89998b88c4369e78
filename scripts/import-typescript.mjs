import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

/**
 * Imports a TypeScript file that the build does not compile, by its path below scripts/.
 * Node alone would not find its imports, which name `.js` files.
 */
export async function importTypeScript(path) {
  const root = fileURLToPath(new URL('..', import.meta.url));
  const { module } = await runnerImport(`/scripts/${path}`, { root });
  return module;
}
