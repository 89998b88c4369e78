import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The package's root: the folder above `dist`. */
export const PACKAGE_ROOT = fileURLToPath(new URL('../../', import.meta.url));

export function version(): string {
  const text = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

/** The commit that was built, such as `36832d48`; undefined if it was built without its repository, or if the sources are running. */
export function commit(): string | undefined {
  try {
    // In the bundle, this is dist/commit.
    return readFileSync(new URL('../commit', import.meta.url), 'utf8') || undefined;
  } catch {
    return undefined;
  }
}

/** The version with its commit: `0.2.0 (36832d48)`. For display only: stored results have the version without the commit. */
export function build(): string {
  const built = commit();
  return built === undefined ? version() : `${version()} (${built})`;
}
