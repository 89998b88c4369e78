/*
 * The files that a manifest's scenarios name: plug-ins, recordings and classifiers. A manifest has only their hashes (*fingerprints*).
 * When it is repeated, each file is looked for *beside* it: at its relative path from the manifest's folder, or else by its bare name.
 */

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { fingerprint } from '../../host/files/fingerprints.js';
import { modelText } from '../../host/files/models.js';
import { readTextFile } from '../../host/files/text-file.js';
import { traceText } from '../../host/files/trace-file.js';
import { ModuleGraph } from '../../host/plug-ins/modules/index.js';
import { UsageError } from '../failure.js';
import type { ScenarioSource, ValidScenario } from '../scenario-file.js';
import type { RecordedCommand, RecordedFile } from './recorded-command.js';

type RecordedFiles = Pick<RecordedCommand, 'files' | 'plugIns'>;

export function recordedFiles(sources: readonly ScenarioSource[], valid: readonly ValidScenario[]): RecordedFiles {
  const files = valid.flatMap(({ namedFiles }, i) =>
    [...namedFiles]
      // Any other classifier is built in.
      .filter(([path, holds]) => holds === 'recording' || path.endsWith('.json'))
      .map(([path, holds]) => {
        const text = holds === 'recording' ? traceText(resolve(dirname(sources[i]!.path), path)) : modelText(path);
        return { path, holds, fingerprint: fingerprint(text) };
      }),
  );
  return { files, plugIns: [...new Set(valid.flatMap(({ plugIns }) => plugIns))].map(contentsOf) };
}

/** A plug-in's file and its imports. It runs no code. */
function contentsOf(file: string): RecordedCommand['plugIns'][number] {
  const graph = new ModuleGraph();
  return graph.contentsOf(graph.at(file)).files;
}

/** The path from the manifest's folder to a file beside it. @throws UsageError if it is missing */
function beside(manifest: string, file: string): string {
  const places = isAbsolute(file) ? [basename(file)] : [file, basename(file)];
  const found = places.find((place) => existsSync(join(dirname(manifest), place)));
  if (found !== undefined) return found;
  throw new UsageError(
    `${manifest}: needs ${basename(file)}, which is missing`,
    `copy that file into ${resolve(dirname(manifest))}`,
  );
}

function changed(manifest: string, name: string): UsageError {
  return new UsageError(
    `${manifest}: ${name} is not the file that these results were made with`,
    "use the original file; to run with this one, give the scenario's file instead of the manifest",
  );
}

/** The path by which a scenario in the manifest's folder names a recording or classifier. @throws UsageError if it is missing or changed */
function dataFileBeside(manifest: string, file: RecordedFile): string {
  const place = beside(manifest, file.path);
  const path = join(dirname(manifest), place);
  if (fingerprint(file.holds === 'recording' ? traceText(path) : modelText(path)) !== file.fingerprint)
    throw changed(manifest, path);
  // Only a recording's path starts from the scenario's folder.
  return file.holds === 'recording' || resolve(path) === resolve(place) ? place : path;
}

/** Returns a function that gives recordings and classifiers their new paths in a scenario or an option. It replaces only whole paths. */
export function relocation(manifest: string, files: readonly RecordedFile[]): (text: string) => string {
  if (files.length === 0) return (text) => text;
  const places = new Map(files.map((file) => [file.path, dataFileBeside(manifest, file)]));
  const longestFirst = [...places.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
  const wholePath = new RegExp(`(?<=^|[\\s"'=,[{])(?:${longestFirst.join('|')})(?=$|[\\s"',\\]}])`, 'g');
  return (text) => text.replace(wholePath, (path) => places.get(path)!);
}

/** What a manifest knows about its plug-ins. Before 2.1, only a sweep had hashes, and none of a plug-in's imports. */
export type PlugInHashes =
  { readonly withImports: RecordedCommand['plugIns'] } | { readonly ofOwnFiles: readonly string[] } | undefined;

/** The absolute path of a plug-in. @throws UsageError if it, or a file that it imports, is missing or changed */
export function plugInBeside(manifest: string, file: string, hashes: PlugInHashes): string {
  const path = join(dirname(manifest), beside(manifest, file));
  if (hashes === undefined) return resolve(path);
  if ('ofOwnFiles' in hashes) {
    if (!hashes.ofOwnFiles.includes(fingerprint(readTextFile(path, { expected: 'a plug-in' }))))
      throw changed(manifest, path);
    return resolve(path);
  }

  const found = contentsOf(path);
  const recorded = hashes.withImports.find(([own]) => own?.fingerprint === found[0]!.fingerprint);
  if (recorded === undefined) throw changed(manifest, path);
  const different = recorded.find((each, i) => each.fingerprint !== found[i]?.fingerprint) ?? found[recorded.length];
  if (different === undefined) return resolve(path);
  if (found.some(({ name }) => name === different.name))
    throw changed(manifest, `${different.name}, which ${path} imports,`);
  throw new UsageError(`${manifest}: ${path} imports ${different.name}, which is missing`, 'copy that file too');
}
