/*
 * Divides the modules of a plug-in into its *own files*, which a results folder copies, and the npm packages that it uses. A module
 * belongs to a package if it is reached through a package's name, as in `import 'simple-statistics'`. No code is run.
 */

import { realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { type ModuleFile, packageFilesAbove } from './module-file.ts';
import type { ModuleGraph } from './module-graph.ts';

export interface UsedPackage {
  /** As it is imported. */
  readonly name: string;
  readonly version: string;
  /** What installs it, as `dependencies` would have it. Undefined if it came from a folder, a git URL or another such place. */
  readonly fromRegistry?: string;
}

export interface PlugInParts {
  /** By the path at which they are imported, which differs from a module's real path if there is a symlink. The plug-in's file is first. */
  readonly ownFiles: ReadonlyMap<string, ModuleFile>;
  /** Those that the own files import, and then their dependencies. */
  readonly packages: readonly UsedPackage[];
  /** The names of the packages that the own files import, but that cannot be found. */
  readonly absentPackages: readonly string[];
}

/** Matches the name of a package at the start of a specifier. */
const PACKAGE_NAME = /^(?![./#]|\w+:)(?:@[^/]+\/)?[^/]+/;

export function partsOf(entry: ModuleFile, graph: ModuleGraph): PlugInParts {
  const ownFiles = new Map([[entry.path, entry]]);
  const packages: UsedPackage[] = [];
  const absentPackages: string[] = [];

  // Breadth first, so that a package of the own files comes before another version of it. The map grows while it is iterated.
  // Its values are the paths of own files.
  const reached = new Map<ModuleFile, string | undefined>([[entry, entry.path]]);
  for (const [file, ownPath] of reached) {
    for (const { specifier, target } of graph.importsOf(file)) {
      if (specifier === 'etcdsim' || target?.format === 'shared' || target?.fingerprint === '') continue;
      const name = PACKAGE_NAME.exec(specifier)?.[0];
      if (target === undefined) {
        if (name !== undefined && ownPath !== undefined) absentPackages.push(name);
        continue;
      }
      const path =
        name === undefined && ownPath !== undefined ? importedPath({ file, ownPath }, specifier, target) : undefined;
      if (path !== undefined) ownFiles.set(path, target);
      if (name !== undefined && !packages.some((each) => each.name === name))
        packages.push(packageOf(name, file, target));
      if (!reached.has(target)) reached.set(target, path);
    }
  }
  return { ownFiles, packages, absentPackages };
}

/** Where an imported file has to lie, so that the same specifier finds it without symlinks. */
function importedPath(from: { file: ModuleFile; ownPath: string }, specifier: string, target: ModuleFile): string {
  if (!specifier.startsWith('.')) return target.path;
  const [real, wanted] = [from.file.path, from.ownPath].map((path) => resolve(dirname(path), specifier)) as [
    string,
    string,
  ];
  if (statSync(real, { throwIfNoEntry: false })?.isFile()) return wanted;
  // `require` adds an extension or `/index.js`, and `import` decodes its URL.
  const folder = statSync(dirname(real), { throwIfNoEntry: false }) && realpathSync(dirname(real));
  return folder === undefined ? target.path : join(dirname(wanted), relative(folder, target.path));
}

/** The fields of a package.json that say where a package comes from. etcdsim writes the last one (plug-in-copies.ts). */
const DEPENDENCY_FIELDS = ['dependencies', 'devDependencies', 'optionalDependencies', 'notFromRegistry'];

function packageOf(name: string, importer: ModuleFile, module: ModuleFile): UsedPackage {
  // A package may have further package.json files in its subfolders, which only give a module type.
  const own = packageFilesAbove(module.path).find(({ json }) => json['name'] !== undefined)?.json ?? {};
  const version = String(own['version'] ?? 'unknown');
  const [field, wanted] =
    packageFilesAbove(importer.path)
      .flatMap(({ json }) => DEPENDENCY_FIELDS.map((each) => [each, Object(json[each])[name]] as const))
      .find(([, range]) => typeof range === 'string') ?? [];

  // A registry may have a stranger's package of the same name, so any sign of another origin counts.
  const isLinked = !module.path.includes(`${sep}node_modules${sep}`);
  const isElsewhere = field === 'notFromRegistry' || /^(?!npm:).*[:/]/.test(wanted ?? '');
  if (isLinked || isElsewhere || own['private'] === true || own['version'] === undefined) return { name, version };
  return { name, version, fromRegistry: own['name'] === name ? version : `npm:${own['name']}@${version}` };
}
