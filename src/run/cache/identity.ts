import { fingerprint } from './fingerprints.js';

/*
 * The identity of a run is the build, the scenario, and the contents of the files that it uses. Paths never count. The cache's keys and
 * the journals of sweeps are both made of these parts.
 */

/** A file that a run uses. */
export interface Input {
  /** For messages: `today.jsonl`, `table.js, imported by the balancer mine`. */
  readonly name: string;
  /** Of its content. */
  readonly fingerprint: string;
  /** How the scenario refers to it; undefined for the files of plug-ins. */
  readonly path?: string;
}

/** A recording or a model. @param path as the scenario has it */
export function fileInput(path: string, text: string): Input {
  return { name: path, fingerprint: fingerprint(text), path };
}

/** What is known about the code of plug-ins. */
export interface PlugInIdentity {
  /** Their files, and all that those import. */
  readonly inputs: readonly Input[];
  /** Their dependencies on anything else, which rule out caching: `the balancer mine: table.js uses Date`. */
  readonly unknown: readonly string[];
  /** Whether they print something, which a cached run would not. */
  readonly prints: boolean;
}

/** The fingerprints of inputs. A file that the scenario names in several ways counts once. */
export function contentsOf(inputs: readonly Input[]): string[] {
  const fingerprintsOf = (some: readonly Input[]): string[] => some.map((input) => input.fingerprint);
  return [
    ...new Set(fingerprintsOf(inputs.filter(({ path }) => path))),
    ...fingerprintsOf(inputs.filter(({ path }) => !path)),
  ];
}

/** Replaces the path of each input in `data` by `file 1`, `file 2`, ... Files with equal contents get the same number. */
export function withoutPaths<Data>(data: Data, inputs: readonly Input[]): Data {
  const contents = contentsOf(inputs);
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

/** @throws InputChanged if one of the files that a run has found differs from what was expected under its name */
export function checkUnchanged(found: readonly Input[], expected: readonly Input[]): void {
  for (const { name, fingerprint: content } of found) {
    const named = expected.filter((input) => input.name === name);
    if (named.length === 0 || named.some((input) => input.fingerprint === content)) continue;
    throw new InputChanged(
      `${name} has changed since the sweep began\nhint: restore it and use --resume, or start again with another --out`,
    );
  }
}
