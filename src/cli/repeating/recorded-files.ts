/*
 * The files that a manifest's scenarios name: plug-ins, recordings and classifiers. A manifest has their hashes (*fingerprints*).
 *
 * When it is repeated, a plug-in is looked for among the folder's copies (plug-in-copies.ts). Any other file is looked for *beside* the
 * manifest: at its relative path from the manifest's folder, or else by its bare name. If anything is missing or changed, one error lists
 * all of it. A manifest looks like data, so none of its plug-ins is loaded unless the user allows it, and its hash is right.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { fingerprint } from '../../host/files/fingerprints.ts';
import { modelText } from '../../host/files/models.ts';
import { readTextFile } from '../../host/files/text-file.ts';
import { traceText } from '../../host/files/trace-file.ts';
import { ModuleGraph, partsOf, type UsedPackage } from '../../host/plug-ins/modules/index.ts';
import { listed } from '../../words/list.ts';
import { shellWord } from '../../words/shell.ts';
import { UsageError } from '../failure.ts';
import type { ScenarioSource, ValidScenario } from '../scenario-file.ts';
import { copiesFolderIn, fingerprintOfCopy } from './plug-in-copies.ts';
import type { RecordedCommand, RecordedFile } from './recorded-command.ts';

export function recordedFiles(
  sources: readonly ScenarioSource[],
  valid: readonly ValidScenario[],
): Pick<RecordedCommand, 'files' | 'plugIns'> {
  const files = valid.flatMap(({ namedFiles }, i) =>
    [...namedFiles]
      // Any other classifier is built in.
      .filter(([path, holds]) => holds === 'recording' || path.endsWith('.json'))
      .map(([path, holds]) => {
        const text = holds === 'recording' ? traceText(resolve(dirname(sources[i]!.path), path)) : modelText(path);
        return { path, holds, fingerprint: fingerprint(text) };
      }),
  );
  const graph = new ModuleGraph();
  const plugIns = [...new Set(valid.flatMap(({ plugIns }) => plugIns))];
  return { files, plugIns: plugIns.map((file) => graph.contentsOf(graph.at(file)).files) };
}

/** What a manifest says about its files, and what the user allows. */
export interface NeededFiles {
  readonly dataFiles: readonly RecordedFile[];
  /** The files of its plug-ins, as the scenarios and options name them. */
  readonly plugIns: readonly string[];
  /** Undefined before 2.1. */
  readonly command: RecordedCommand | undefined;
  /** Before 2.1, only a sweep had hashes, and none of a plug-in's imports. */
  readonly olderHashes: readonly string[] | undefined;
  readonly runsPlugIns: boolean;
}

/** One reason why a manifest cannot be repeated. */
interface Obstacle {
  readonly problem: string;
  readonly hint?: string;
  /** The argument of `npm install` that removes it, and the folder for that command. */
  readonly install?: { readonly wanted: string; readonly folder: string };
}

const missing = (path: string): Obstacle => ({ problem: `${path} is missing`, hint: 'copy the missing files there' });
const changed = (path: string): Obstacle => ({
  problem: `${path} is not the file that these results were made with`,
  hint: "use the original files; to run with changed ones, give the scenario's file instead of the manifest",
});

/** The manifest may come from anybody, so only a plain name and version go into a command. */
const INSTALLABLE = /^(?:@[\w.-]+\/)?\w[\w.-]*@(?:npm:(?:@[\w.-]+\/)?\w[\w.-]*@)?\d+\.\d+\.\d+(?:[-+][\w.+-]+)?$/;

/** Finds the files of one manifest. */
export class ManifestFiles {
  private readonly manifest: string;
  private readonly folder: string;
  private readonly needed: NeededFiles;
  private readonly graph = new ModuleGraph();

  constructor(manifest: string, needed: NeededFiles) {
    this.manifest = manifest;
    this.folder = dirname(manifest);
    this.needed = needed;
  }

  /**
   * Returns a function that gives recordings and classifiers their new paths in a scenario or an option. It replaces only whole paths.
   *
   * @throws UsageError if one is missing or changed
   */
  relocation(): (text: string) => string {
    const { dataFiles } = this.needed;
    if (dataFiles.length === 0) return (text) => text;
    if (dataFiles.some((file) => this.dataObstacles(file).length > 0)) throw this.error([]);
    const places = new Map(
      dataFiles.map(({ path, holds }) => {
        const place = this.placeBeside(path);
        const fromHere = join(this.folder, place);
        // Only a recording's path starts from the scenario's folder.
        return [path, holds === 'recording' || resolve(fromHere) === resolve(place) ? place : fromHere];
      }),
    );
    const longestFirst = [...places.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
    const wholePath = new RegExp(`(?<=^|[\\s"'=,[{])(?:${longestFirst.join('|')})(?=$|[\\s"',\\]}])`, 'g');
    return (text) => text.replace(wholePath, (path) => places.get(path)!);
  }

  /**
   * The absolute path of a plug-in.
   *
   * @param scenario the index of the recorded scenario that names it, if that is known
   * @throws UsageError if it may not run, or if anything that it needs is missing or changed
   */
  plugIn(file: string, scenario: number | undefined): string {
    const path = this.plugInPath(file, scenario);
    if (!this.needed.runsPlugIns || this.plugInObstacles(path).length > 0) throw this.error([path]);
    return resolve(path);
  }

  /** The path from the manifest's folder at which a file is, or else its bare name. */
  private placeBeside(file: string): string {
    return !isAbsolute(file) && existsSync(join(this.folder, file)) ? file : basename(file);
  }

  /** Where a plug-in is, or else where it should be. */
  private plugInPath(file: string, scenario?: number): string {
    const { copies } = this.needed.command ?? {};
    const beside = join(this.folder, this.placeBeside(file));
    const named = copies?.plugIns.filter(
      (each) => each.named === file && (scenario ?? each.scenario) === each.scenario,
    );
    // Two scenarios may give the same name to different files.
    const [name, ...others] = new Set(named?.map(({ copy }) => copy));
    if (name === undefined || others.length > 0) return beside;
    const copy = join(copiesFolderIn(this.folder, copies!), name);
    return existsSync(copy) || !existsSync(beside) ? copy : beside;
  }

  private dataObstacles({ path: written, holds, fingerprint: recorded }: RecordedFile): readonly Obstacle[] {
    const path = join(this.folder, this.placeBeside(written));
    if (!existsSync(path)) return [missing(path)];
    return fingerprint(holds === 'recording' ? traceText(path) : modelText(path)) === recorded ? [] : [changed(path)];
  }

  private plugInObstacles(path: string): readonly Obstacle[] {
    const { command, olderHashes } = this.needed;
    const isThere = existsSync(path);
    if (command === undefined) {
      if (!isThere) return [missing(path)];
      const isSame = olderHashes?.includes(fingerprint(readTextFile(path, { expected: 'a plug-in' }))) ?? true;
      return isSame ? [] : [changed(path)];
    }

    // Each list has the plug-in's file, and then all files that it imports.
    const found = isThere ? this.graph.contentsOf(this.graph.at(path)).files : [];
    const hashesOf = (files: typeof found): string => files.map((each) => each.fingerprint).join();
    if (command.plugIns.some((files) => hashesOf(files) === hashesOf(found))) return [];
    const recorded =
      command.plugIns.find(([own]) => own?.fingerprint === found[0]?.fingerprint) ??
      command.plugIns.find(([own]) => own?.name === basename(path));
    if (recorded === undefined) return [isThere ? changed(path) : missing(path)];

    const notFound = recorded.filter((file) => !found.some((each) => each.fingerprint === file.fingerprint));
    const obstacles = this.importObstacles(path, notFound);
    const different = recorded.find((each, i) => each.fingerprint !== found[i]?.fingerprint) ?? found.at(-1)!;
    return obstacles.length > 0 ? obstacles : [changed(`${different.name}, which ${path} imports,`)];
  }

  /** Why the imports of a plug-in do not lead to these recorded files. A file may be intact, but hidden behind one that is not. */
  private importObstacles(path: string, notFound: RecordedCommand['plugIns'][number]): readonly Obstacle[] {
    const { copies } = this.needed.command!;
    const parts = existsSync(path) ? partsOf(this.graph.at(path), this.graph) : undefined;
    const packageFolders = createRequire(resolve(path)).resolve.paths('any-package') ?? [];
    const existing = (name: string, folders: readonly string[]) =>
      folders.map((folder) => join(folder, name)).find((each) => existsSync(each));
    const obstacles: Obstacle[] = [];

    // Packages. Before 2.2, a manifest had only the hashes of their files.
    const unversioned = copies === undefined ? (parts?.absentPackages ?? []) : [];
    for (const name of unversioned)
      obstacles.push({ problem: `the package ${name} is missing; the manifest does not record its version` });
    for (const used of copies?.packages ?? []) {
      const file = existing(`${used.name}/package.json`, packageFolders);
      const imported = parts?.packages.find(({ name }) => name === used.name);
      const version = imported?.version ?? (file && JSON.parse(readFileSync(file, 'utf8')).version);
      if (version !== used.version) obstacles.push(this.packageObstacle(used, version, path));
    }

    // Own files.
    for (const { name, fingerprint: recorded } of notFound) {
      const isOwn = copies?.files.some((each) => each.fingerprint === recorded);
      if (isOwn === false || unversioned.some((each) => name.startsWith(`${each}/`))) continue;
      const file = existing(name, isOwn ? [dirname(path)] : [dirname(path), ...packageFolders]);
      if (file === undefined) obstacles.push(missing(join(dirname(path), name)));
      else if (fingerprintOfCopy(readFileSync(file, 'utf8')) !== recorded) obstacles.push(changed(file));
    }
    for (const file of parts?.ownFiles.values() ?? []) {
      if (file.format !== 'foreign' || !(file.problem instanceof Error)) continue;
      obstacles.push({
        problem: `${file.path} does not load: ${file.problem.message}`,
        hint: 'if a package.json above it says "type": "commonjs", put one with "type": "module" beside the file',
      });
    }
    return obstacles;
  }

  private packageObstacle({ name, version, fromRegistry }: UsedPackage, found: unknown, plugIn: string): Obstacle {
    const problem = `the package ${name} ${version} is missing${found === undefined ? '' : ` (found ${found})`}`;
    const wanted = `${name}@${fromRegistry}`;
    if (!INSTALLABLE.test(wanted)) return { problem: `${problem}; it came from no registry, so ask the author for it` };
    const copies = copiesFolderIn(this.folder, this.needed.command!.copies!);
    return { problem, install: { wanted, folder: plugIn.startsWith(copies) ? copies : this.folder } };
  }

  /** Lists everything that keeps the manifest from being repeated. @param asked the paths of plug-ins that are needed for certain */
  private error(asked: readonly string[]): UsageError {
    const { dataFiles, plugIns, command, runsPlugIns } = this.needed;
    const paths = plugIns.flatMap((file) => {
      const copies = command?.copies?.plugIns.filter(({ named }) => named === file) ?? [];
      return copies.length > 0 ? copies.map(({ scenario }) => this.plugInPath(file, scenario)) : this.plugInPath(file);
    });
    const allPaths = [...new Set([...asked, ...paths])];
    const obstacles = [
      ...dataFiles.flatMap((file) => this.dataObstacles(file)),
      ...allPaths.flatMap((path) => this.plugInObstacles(path)),
    ];

    const problems = new Set(obstacles.map(({ problem }) => problem));
    const hints = new Set(obstacles.flatMap(({ hint }) => hint ?? []));
    const installs = obstacles.flatMap(({ install }) => install ?? []);
    for (const [folder, group] of Map.groupBy(installs, ({ folder }) => folder)) {
      const words = [folder, ...new Set(group.map(({ wanted }) => wanted))].map(shellWord);
      hints.add(`install the packages:\n  npm install --ignore-scripts --no-save --prefix ${words.join(' ')}`);
    }
    if (!runsPlugIns && allPaths.length > 0) {
      problems.add(`the code of ${listed(allPaths)} would run with your privileges`);
      hints.add('if you trust that code, add --run-plug-ins');
    }
    const list = problems.size === 1 ? ` ${[...problems][0]}` : [...problems].map((each) => `\n  ${each}`).join('');
    return new UsageError(`${this.manifest}:${list}`, [...hints].join('\n') || undefined);
  }
}
