/*
 * The copies of plug-ins that make a results folder complete. They are the plug-ins' own files, at their paths from the folder that
 * contains them all, and a package.json with their module type and the versions of the npm packages that they use.
 *
 * A manifest lists the copies with their hashes (*fingerprints*). output/out-folder/copies-folder.ts chooses their subfolder.
 *
 * Example: `study/bandit.ts` imports `./lib/window.ts`. The copies are `bandit.ts`, `lib/window.ts` and `package.json`.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import { greatest } from 'd3-array';
import { fingerprint } from '../../host/files/fingerprints.ts';
import {
  type ModuleFile,
  ModuleGraph,
  packageFilesAbove,
  partsOf,
  type UsedPackage,
} from '../../host/plug-ins/modules/index.ts';
import { toJson } from '../../report/json.ts';
import { COPIES_FOLDER, type Copies, isWithin } from '../output/out-folder/copies-folder.ts';
import { KEPT_FOLDER_PREFIX } from '../output/out-folder/replace-results.ts';
import { printStderr } from '../output/output.ts';
import type { ScenarioSource, ValidScenario } from '../scenario-file.ts';
import { isInnerPath, type RecordedCopies } from './recorded-command.ts';

/** As for a module, line ends do not count. */
export const fingerprintOfCopy = (text: string): string => fingerprint(text.replaceAll('\r\n', '\n'));

/** Reads the plug-ins of the scenarios. Call it before the runs, since the user may edit the files meanwhile. */
export function copiesOf(
  sources: readonly ScenarioSource[],
  valid: readonly ValidScenario[],
): { readonly copies: Copies; readonly recorded: RecordedCopies } | undefined {
  const graph = new ModuleGraph();
  const plugIns = valid.flatMap(({ plugInPaths = new Map<string, string>() }, scenario) =>
    [...plugInPaths].map(([named, path]) => {
      const isOriginal = sources[scenario]!.locatePlugIn === undefined || resolve(named) === path;
      return { scenario, named, isOriginal, entry: graph.at(path), ...partsOf(graph.at(path), graph) };
    }),
  );
  if (plugIns.length === 0) return undefined;

  // An addon is no text, and would not load on another kind of machine.
  const files = new Map(plugIns.flatMap(({ ownFiles }) => [...ownFiles]).filter(([path]) => !path.endsWith('.node')));
  const packages = plugIns
    .flatMap(({ packages }) => packages)
    .filter(({ name }, i, all) => all.findIndex((each) => each.name === name) === i)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const scopes = scopesOf(files);
  let root = dirname(plugIns[0]!.entry.path);
  while (root !== dirname(root) && ![...scopes.keys()].every((folder) => isWithin(root, folder))) root = dirname(root);
  const nameOf = (path: string): string => relative(root, path).replaceAll(sep, '/');

  // A package.json that a plug-in imports has to stay as it is, so the own files come last.
  const texts = packageFiles(new Map([...scopes].map(([folder, scope]) => [nameOf(folder) || '.', scope])), packages);
  for (const [path, file] of files) texts.set(nameOf(path), readFileSync(file.path, 'utf8'));
  const sorted = new Map([...texts].filter(([name]) => isInnerPath(name)).sort(([a], [b]) => (a < b ? -1 : 1)));
  // An original needs its package.json in order to load, even if both began as copies.
  const originals = plugIns
    .flatMap(({ isOriginal, ownFiles }) => (isOriginal ? [...ownFiles.values()] : []))
    .flatMap(({ path }) => [path, join(packageFilesAbove(path).next().value?.folder ?? dirname(path), 'package.json')]);
  return {
    copies: { texts: sorted, originals },
    recorded: {
      plugIns: plugIns
        .map(({ scenario, named, entry }) => ({ scenario, named, copy: nameOf(entry.path) }))
        .filter(({ copy }) => sorted.has(copy)),
      files: [...sorted].map(([name, text]) => ({ name, fingerprint: fingerprintOfCopy(text) })),
      packages,
    },
  };
}

/** What the nearest package.json says about loading the files of a folder. */
interface Scope {
  readonly type: unknown;
  /** Only if a file uses such an import, as in `import '#table'`. */
  readonly imports?: unknown;
}

/** The scope of each folder that has an own file, or that `imports` start from. */
function scopesOf(files: ReadonlyMap<string, ModuleFile>): ReadonlyMap<string, Scope> {
  const scopes = new Map<string, Scope>();
  for (const [path, file] of files) {
    const [nearest] = packageFilesAbove(file.path);
    const type = nearest?.json['type'];
    scopes.getOrInsert(dirname(path), { type });
    if (nearest && file.names.some(({ specifier }) => specifier.startsWith('#')))
      scopes.set(nearest.folder, { type, imports: nearest.json['imports'] });
  }
  return scopes;
}

/** One package.json at the top, which also shields the copies from the reader's own, and one in each folder that needs another scope. */
function packageFiles(scopes: ReadonlyMap<string, Scope>, packages: readonly UsedPackage[]): Map<string, string> {
  const written = new Map([['.', scopes.get('.') ?? { type: [...scopes.values()][0]?.type }]]);
  const inherited = (folder: string): Scope => written.get(folder) ?? inherited(posix.dirname(folder));
  for (const [folder, scope] of [...scopes]
    .filter(([name]) => isInnerPath(name))
    .sort(([a], [b]) => a.length - b.length)) {
    if (scope.imports !== undefined || scope.type !== inherited(folder).type) written.set(folder, scope);
  }

  const versions = (some: readonly UsedPackage[]) =>
    some.length === 0
      ? undefined
      : Object.fromEntries(some.map((each) => [each.name, each.fromRegistry ?? each.version]));
  const dependencies = versions(packages.filter(({ fromRegistry }) => fromRegistry));
  const notFromRegistry = versions(packages.filter(({ fromRegistry }) => !fromRegistry));
  return new Map(
    [...written].map(([folder, scope]) => [
      posix.join(folder, 'package.json'),
      toJson(folder === '.' ? { private: true, ...scope, dependencies, notFromRegistry } : scope),
    ]),
  );
}

/** The unchanged copies in a subfolder. */
function copiesIn(subfolder: string, { files }: RecordedCopies): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const { name, fingerprint: recorded } of files) {
    const path = join(subfolder, name);
    const text = statSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, 'utf8') : undefined;
    if (text !== undefined && fingerprintOfCopy(text) === recorded) texts.set(name, text);
  }
  return texts;
}

/**
 * The subfolder of a results folder that has the copies of its manifest, or that should have them. If the manifest has moved into a
 * subfolder such as `kept-sweep`, to make room for other results, its copies may have stayed behind.
 */
export function copiesFolderIn(folder: string, recorded: RecordedCopies): string {
  const isKept = basename(resolve(folder)).startsWith(KEPT_FOLDER_PREFIX);
  const subfolders = (isKept ? [folder, join(folder, '..')] : [folder]).flatMap((parent) =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && entry.name.startsWith(COPIES_FOLDER))
      .map(({ name }) => join(parent, name))
      .sort(),
  );
  return greatest(subfolders, (subfolder) => copiesIn(subfolder, recorded).size) ?? join(folder, COPIES_FOLDER);
}

/** The copies that `merge` carries along from the folders of the shards. Warns of those that none of them has. */
export function storedCopies(folders: readonly string[], recorded: RecordedCopies): Copies {
  const found = new Map(folders.flatMap((folder) => [...copiesIn(copiesFolderIn(folder, recorded), recorded)]));
  const names = recorded.files.map(({ name }) => name);
  const lacking = names.filter((name) => !found.has(name));
  if (lacking.length > 0) printStderr(`warning: no shard has an unchanged copy of ${lacking.join(', ')}`);
  return {
    texts: new Map(names.filter((name) => found.has(name)).map((name) => [name, found.get(name)!])),
    originals: [],
  };
}
