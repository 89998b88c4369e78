/*
 * A small module loader for users' plug-ins. Node evaluates a module only once, but each simulation run needs fresh variables.
 *
 * A `ModuleFile` is a module compiled into a function, and an `Instance` is its state in one `Evaluation`. As in ECMAScript,
 * modules are first linked and then evaluated. A *foreign* module, such as a native addon, cannot be compiled here and is left to
 * Node. A *host* is the object through which compiled code imports and exports.
 */

import nodeModule, { createRequire } from 'node:module';
import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { resolve as resolveUrl } from 'import-meta-resolve';
import { importUrl } from '../import-file.ts';
import type { Host } from './as-function.ts';
import { foreignModule, type ModuleFile } from './module-file.ts';
import type { ModuleGraph } from './module-graph.ts';

type Namespace = Record<string, unknown>;

/** A module with its state. */
interface Instance {
  readonly file: ModuleFile;
  /** What `import` sees. */
  readonly namespace: Namespace;
  /** The `module` of CommonJS. */
  readonly module: { exports: unknown };
  /** The targets of its static imports. */
  readonly imports: Instance[];
  /** Runs its code; undefined once that has begun. */
  run: (() => unknown) | undefined;
  /** What `run` returned: a promise if the module awaits something. */
  result: unknown;
  isDone: boolean;
}

/** Yields whatever has to be awaited. */
type EvaluationTask = Generator<Promise<unknown>, void>;

const nodeRequire = createRequire(import.meta.url);
/** Counts the imports of foreign modules, to give each a unique URL. */
let foreignImports = 0;

/** One evaluation of modules, as a new process would do it. No state is shared with another, and all of it can be garbage-collected. */
export class Evaluation {
  private readonly graph: ModuleGraph;
  private readonly instances = new Map<ModuleFile, Instance>();

  constructor(graph: ModuleGraph) {
    this.graph = graph;
  }

  /** Does what `import()` does, but the namespace is wrapped, since a module may export `then`. */
  async import(file: ModuleFile): Promise<{ readonly namespace: Namespace }> {
    const instance = this.link(file);
    for (const promise of this.evaluate(instance, new Set())) await promise;
    return { namespace: instance.namespace };
  }

  private require(file: ModuleFile): unknown {
    if (file.format === 'foreign') return nodeRequire(file.path);
    const instance = this.link(file);
    // `evaluate` yields only if something has to be awaited.
    for (const _ of this.evaluate(instance, new Set())) {
      const error = new Error(`require() cannot load ${file.path}, which uses top-level await`);
      throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' });
    }
    const { namespace, module } = instance;
    if (file.format !== 'module') return module.exports;
    // Follow Node's rules for `require()` of an ES module.
    if ('module.exports' in namespace) return namespace['module.exports'];
    if (!('default' in namespace)) return namespace;
    return Object.create(null, { __esModule: { value: true }, ...Object.getOwnPropertyDescriptors(namespace) });
  }

  /** Creates the instances of a module and of its static imports, without running their code. */
  private link(file: ModuleFile): Instance {
    const linked = this.instances.get(file);
    if (linked !== undefined) return linked;
    const instance: Instance = {
      file,
      namespace: Object.create(null),
      module: { exports: {} },
      imports: [],
      run: () => this.runScript(instance),
      result: undefined,
      isDone: false,
    };
    this.instances.set(file, instance);
    if (file.format === 'foreign') instance.run = () => importForeign(instance);
    if (file.format !== 'module') return instance;
    try {
      for (const { specifier } of file.imports) this.graph.resolve(file, 'import', specifier);
    } catch (problem) {
      // An import cannot be resolved here. Leave the module to Node, where a custom loader may resolve it.
      instance.run = () => importForeign({ ...instance, file: foreignModule(file.path, problem) });
      return instance;
    }
    for (const { specifier } of file.imports)
      instance.imports.push(this.link(this.graph.resolve(file, 'import', specifier)));
    const body = file.start(this.hostOf(instance));
    // The first `next` declares the exports, and the second runs the module's code.
    void body.next();
    instance.run = () => body.next();
    exportStars(instance);
    return instance;
  }

  /** Runs a module after its imports. @param seen the modules that this traversal has reached, to break import cycles */
  private *evaluate(instance: Instance, seen: Set<Instance>): EvaluationTask {
    if (instance.isDone || seen.has(instance)) return;
    seen.add(instance);
    for (const imported of instance.imports) {
      yield* this.evaluate(imported, seen);
      if (imported.file.format !== 'module') exportStars(instance);
    }
    exportStars(instance);
    const { run } = instance;
    // The module's code is still running further up the stack, in a cycle of `require` calls.
    if (run === undefined && instance.result === undefined) return;
    try {
      instance.run = undefined;
      checkImports(instance);
      instance.result ??= run?.();
    } catch (error) {
      this.instances.delete(instance.file);
      throw error;
    }
    if (instance.result instanceof Promise) yield instance.result;
    instance.isDone = true;
  }

  /** Runs any module but an ES module. */
  private runScript(instance: Instance): void {
    const { file, module, namespace } = instance;
    if (file.format === 'commonjs') {
      const require = this.requireIn(file);
      const { path } = file;
      Object.assign(module, { id: path, filename: path, path: dirname(path), paths: [], children: [], require });
      file.run.call(module.exports, module.exports, require, module, path, dirname(path), this.hostOf(instance));
    } else if (file.format === 'json') {
      module.exports = JSON.parse(file.text);
    } else {
      module.exports = file.path === 'node:module' ? this.moduleApi() : nodeRequire(file.path);
    }
    const exports = Object(module.exports);
    const names = file.format === 'json' ? [] : Object.keys(exports);
    const getters = Object.fromEntries(names.map((name) => [name, () => exports[name]]));
    addExports(namespace, { ...getters, default: () => module.exports });
  }

  private requireIn(file: ModuleFile): NodeJS.Require {
    const require = (specifier: string): unknown => this.require(this.graph.resolve(file, 'require', specifier));
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      createRequire(file.path).resolve(specifier, options);
    return Object.assign(require, nodeRequire, { resolve, cache: {}, main: undefined });
  }

  /** `node:module`, with a `createRequire` that stays in this evaluation. */
  private moduleApi(): object {
    const ownRequire = (from: string | URL): NodeJS.Require => {
      const path = typeof from === 'string' && isAbsolute(from) ? from : fileURLToPath(from);
      const importer = [...this.instances.keys()].find((file) => file.path === path);
      return this.requireIn(importer ?? foreignModule(path));
    };
    return new Proxy(nodeModule, { get: (api, key) => (key === 'createRequire' ? ownRequire : Reflect.get(api, key)) });
  }

  private hostOf({ file, namespace, imports }: Instance): Host {
    let meta: object | undefined;
    return {
      imports: imports.map((imported) => imported.namespace),
      export: (getters) => addExports(namespace, getters),
      import: async (specifier) => (await this.import(this.graph.resolve(file, 'import', String(specifier)))).namespace,
      get meta() {
        const url = pathToFileURL(file.path).href;
        const resolve = (specifier: string): string => resolveUrl(specifier, url);
        meta ??= { url, filename: file.path, dirname: dirname(file.path), main: false, resolve };
        return meta;
      },
    };
  }
}

/** Lets Node import a module. The unique URL fragment makes Node evaluate the module again, though not its imports. */
async function importForeign({ file, namespace }: Instance): Promise<void> {
  const url = isAbsolute(file.path) ? pathToFileURL(file.path).href : file.path;
  try {
    const exports = await importUrl(`${url}#${++foreignImports}`);
    addExports(namespace, Object.fromEntries(Object.keys(exports).map((name) => [name, () => exports[name]])));
  } catch (error) {
    throw (file.format === 'foreign' && file.problem) || error;
  }
}

/** Adds the exports that a namespace lacks, and keeps all of them sorted, as the language demands. */
function addExports(namespace: Namespace, getters: Readonly<Record<string, () => unknown>>): void {
  const added = Object.keys(getters).filter((name) => !(name in namespace));
  if (added.length === 0) return;
  for (const name of [...Object.keys(namespace), ...added].sort()) {
    const get = Object.getOwnPropertyDescriptor(namespace, name)?.get ?? getters[name]!;
    delete namespace[name];
    Object.defineProperty(namespace, name, { get, enumerable: true, configurable: true });
  }
}

/** Does what `export * from` says, with the exports that are known so far. */
function exportStars({ file, namespace, imports }: Instance): void {
  if (file.format !== 'module') return;
  for (const [i, { namespace: from }] of imports.entries()) {
    if (!file.imports[i]!.exportsAll) continue;
    const added = Object.keys(from).filter((name) => name !== 'default' && !(name in namespace));
    addExports(namespace, Object.fromEntries(added.map((name) => [name, () => from[name]])));
  }
}

/** @throws SyntaxError, as Node does, if a module imports a name that is not exported */
function checkImports({ file, imports }: Instance): void {
  if (file.format !== 'module') return;
  for (const [i, { namespace, isDone, file: from }] of imports.entries()) {
    const { specifier, names } = file.imports[i]!;
    const missing = isDone && from.format !== 'commonjs' ? names.find((name) => !(name in namespace)) : undefined;
    if (missing === undefined) continue;
    throw new SyntaxError(`The requested module '${specifier}' does not provide an export named '${missing}'`);
  }
}
