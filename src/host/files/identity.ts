/*
 * Describes the files that a run uses, by the *fingerprint* (hash) of their content.
 *
 * The *identity* of a run is the build of etcdsim, the scenario, and the contents of these files. Paths never count, so a file
 * can be moved. Cache keys are made of these parts, and so is the journal from which an interrupted sweep resumes.
 */

import { fingerprint } from './fingerprints.ts';

/** A file that a run uses. */
export interface Input {
  /** For messages: `today.jsonl`, `table.js, imported by the balancer mine`. */
  readonly name: string;
  readonly fingerprint: string;
  /** How the scenario refers to it; undefined for the files of plug-ins. */
  readonly path?: string;
}

/** The input for a file that a scenario names, such as recorded traffic or a classifier. `path` is as the scenario writes it. */
export function fileInput(path: string, text: string): Input {
  return { name: path, fingerprint: fingerprint(text), path };
}

/** What is known about the code of plug-ins. */
export interface PlugInIdentity {
  /** The plug-ins' files, and all files that they import. */
  readonly inputs: readonly Input[];
  /** What else the plug-ins depend on. Any entry rules out caching: `the balancer mine: table.js uses Date`. */
  readonly unknown: readonly string[];
  /** Whether the plug-ins print something, which a cached run would not repeat. */
  readonly prints: boolean;
}

/** The fingerprints of inputs. A file that the scenario names in several ways counts once. */
export function inputFingerprints(inputs: readonly Input[]): string[] {
  const fingerprintsOf = (some: readonly Input[]): string[] => some.map((input) => input.fingerprint);
  return [
    ...new Set(fingerprintsOf(inputs.filter(({ path }) => path))),
    ...fingerprintsOf(inputs.filter(({ path }) => !path)),
  ];
}

/** Replaces the path of each input in `data` by `file 1`, `file 2`, ... Files with equal contents get the same number. */
export function withoutPaths<Data>(data: Data, inputs: readonly Input[]): Data {
  const contents = inputFingerprints(inputs);
  const placeholders = new Map<string, string>();
  for (const input of inputs)
    if (input.path) placeholders.set(input.path, `file ${contents.indexOf(input.fingerprint) + 1}`);
  if (placeholders.size === 0) return data;
  const replaced = (value: unknown): unknown => {
    if (typeof value === 'string')
      return placeholders.get(value) ?? (value.startsWith('{') ? replacedInMapText(value) : value);
    if (Array.isArray(value)) return value.map(replaced);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, replaced(each)]));
  };
  /** The value of a sweep's axis may be a whole map as text: `{file: today.jsonl}`. */
  const replacedInMapText = (text: string): string =>
    text.replace(/[^\s"',{}][^"',{}]*/g, (entry) => {
      const path = entry.replace(/^[\w-]+:\s+/, '').trim();
      return entry.replace(path, placeholders.get(path) ?? path);
    });
  return replaced(data) as Data;
}

/** A file has changed since a sweep recorded its fingerprint in the journal, from which `--resume` continues. */
export class InputChanged extends Error {
  override readonly name = 'InputChanged';
}

/** @throws InputChanged if a file that a run has read has another fingerprint than the expected input of that name */
export function checkUnchanged(found: readonly Input[], expected: readonly Input[]): void {
  for (const { name, fingerprint: content } of found) {
    const named = expected.filter((input) => input.name === name);
    if (named.length === 0 || named.some((input) => input.fingerprint === content)) continue;
    throw new InputChanged(
      `${name} has changed since the sweep began\nhint: restore it and use --resume, or start again with another --out`,
    );
  }
}
