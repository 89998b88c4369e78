/*
 * Resolves and remembers the modules of users' plug-ins, and lists the files that a plug-in consists of, for the cache key of a
 * run.
 *
 * A *shared* module (one of Node's, or etcdsim's library) is the same object in all runs. A *foreign* module cannot be analysed,
 * and is left to Node. A *fingerprint* is the hash of a file.
 */

import { realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { foreignModule, type LoadMethod, type ModuleFile, readModule, sharedModule } from './module-file.ts';

const DIST = fileURLToPath(new URL('../../../../dist/', import.meta.url));
/**
 * A plug-in that imports `etcdsim` gets the library of the running code, whether or not its folder has such a package. In the bundle,
 * this URL names the bundled library.
 */
const LIBRARY = fileURLToPath(new URL('../../../index.ts', import.meta.url));

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync', 'node-addons']);

/** What a module is made of, with all that it imports. */
export interface Contents {
  /** The module itself, then the target of each import, depth first. Names are relative to the module's folder. */
  readonly files: readonly { readonly name: string; readonly fingerprint: string }[];
  /** The first dependency on anything but these files, such as `table.js uses Date`; undefined if there is none. */
  readonly outside: string | undefined;
  /** Whether any of the files uses `console`. */
  readonly prints: boolean;
}

/** The modules of plug-ins. Each is read and compiled once, so that later edits do not reach whoever uses this graph. */
export class ModuleGraph {
  private readonly files = new Map<string, ModuleFile>();
  /** The resolved imports of each module, by keys such as `require ./table.js`. */
  private readonly links = new Map<ModuleFile, Map<string, ModuleFile>>();

  at(path: string): ModuleFile {
    const real = realpathSync(path);
    return this.once(real, () => (real === LIBRARY || real.startsWith(DIST) ? sharedModule(real) : readModule(real)));
  }

  /** @throws Node's error if there is no such module */
  resolve(from: ModuleFile, method: LoadMethod, specifier: string): ModuleFile {
    const links = this.links.get(from) ?? new Map<string, ModuleFile>();
    const key = `${method} ${specifier}`;
    const found = links.get(key) ?? this.find(from.path, method, specifier);
    this.links.set(from, links.set(key, found));
    return found;
  }

  /** The imports of a module that have a literal specifier. One that cannot be resolved has no target. */
  importsOf(file: ModuleFile): readonly { readonly specifier: string; readonly target?: ModuleFile }[] {
    return file.names.map(({ method, specifier }) => {
      try {
        return { specifier, target: this.resolve(file, method, specifier) };
      } catch {
        return { specifier };
      }
    });
  }

  /** Walks the imports of `entry`. An import with a computed specifier is included only if it has been loaded already. */
  contentsOf(entry: ModuleFile): Contents {
    const files: Contents['files'][number][] = [];
    const seen = new Set<ModuleFile>();
    let outside: string | undefined;
    const visit = (file: ModuleFile): void => {
      const name = nameOf(file.path, dirname(entry.path));
      files.push({ name, fingerprint: file.fingerprint });
      if (seen.has(file)) return;
      seen.add(file);
      if (file.outside !== undefined) outside ??= `${name} ${file.outside}`;
      for (const { specifier, target } of this.importsOf(file)) {
        if (target === undefined) outside ??= `${name} imports ${specifier}, which is missing`;
      }
      // Sort by specifier, since the order of loading may depend on the other plug-ins.
      for (const [, target] of [...(this.links.get(file) ?? [])].sort(([a], [b]) => (a < b ? -1 : 1))) {
        if (target.format !== 'shared') visit(target);
        else if (isBuiltin(target.path)) outside ??= `${name} imports ${target.path}`;
      }
    };
    visit(entry);
    return { files, outside, prints: [...seen].some(({ prints }) => prints) };
  }

  private find(from: string, method: LoadMethod, specifier: string): ModuleFile {
    if (specifier === 'etcdsim') return this.at(LIBRARY);
    if (isBuiltin(specifier)) return this.once(specifier, () => sharedModule(specifier.replace(/^(node:)?/, 'node:')));
    if (method === 'require') return this.at(createRequire(from).resolve(specifier));
    const url = moduleResolve(specifier, pathToFileURL(from), IMPORT_CONDITIONS);
    return url.protocol === 'file:' ? this.at(fileURLToPath(url)) : this.once(url.href, () => foreignModule(url.href));
  }

  /** The module with this key, which `make` creates on first use. */
  private once(key: string, make: () => ModuleFile): ModuleFile {
    const file = this.files.getOrInsertComputed(key, make);
    return file;
  }
}

/** A path that is the same in every copy of a plug-in. */
function nameOf(path: string, folder: string): string {
  if (path.startsWith('data:')) return 'a data: URL';
  return relative(folder, path)
    .replaceAll(sep, '/')
    .replace(/^.*node_modules\//, '');
}
