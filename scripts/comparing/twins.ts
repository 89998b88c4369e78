/*
 * Compares what `import` concludes with two builds: the settings of the *twin* (the scenario that models the imported cluster) and
 * the main points of the diagnosis. Comments and wording are ignored.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { parse } from 'yaml';
import type { Document } from '../../src/scenario/change.ts';
import type { diagnose } from '../../src/tools/import/explain/diagnosis.ts';
import type { findingsIn, importCluster } from '../../src/tools/import/imported.ts';
import type { readFiles, readText } from '../../src/tools/import/sources/files.ts';
import type { RecordedIncident } from '../recorded-incident.ts';

type Sources = ReturnType<typeof readFiles>;

/** The functions behind one build's `import`. */
export interface Importer {
  readonly readFiles: typeof readFiles;
  readonly readText: typeof readText;
  readonly findingsIn: typeof findingsIn;
  readonly diagnose: typeof diagnose;
  readonly importCluster: (sources: Sources) => Pick<ReturnType<typeof importCluster>, 'text'>;
}

interface Input {
  readonly name: string;
  /** Parses the sources of one call of `import`. */
  readonly read: (build: Importer) => Sources;
}

type NamedText = readonly [source: string, text: string];

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const FIXTURE_FOLDERS = [
  'test/tools/import/cases',
  'test/tools/import/explain/cases',
  'measurements/pairs',
  'measurements/tls',
];
const INCIDENTS = 'test/tools/import/explain/real-incidents.json.br';

/** One input for each file and each folder below `folder`, at any depth. */
export function inputsBelow(folder: string): Input[] {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
  return paths
    .sort()
    .map((path) => ({ name: relative('.', path), read: (build) => build.readFiles([path], () => {}) }));
}

/** The inputs that the repository has: its fixtures, and the logs of each recorded incident, with and without etcdctl's output. */
export function fixedInputs(): Input[] {
  const inputOf = (name: string, files: readonly NamedText[]): Input => ({
    name,
    read: (build) => files.flatMap(([source, text]) => build.readText(text, source) ?? []),
  });
  const inputs = FIXTURE_FOLDERS.flatMap((folder) => inputsBelow(join(ROOT, folder)));
  const incidents: RecordedIncident[] = JSON.parse(
    brotliDecompressSync(readFileSync(join(ROOT, INCIDENTS))).toString(),
  );
  for (const incident of incidents) {
    const name = `the incident ${incident.name} on ${incident.version} as ${incident.format}`;
    const logs = incident.members.map((member): NamedText => [`${member.name}.log`, member.log]);
    inputs.push(inputOf(name, logs), inputOf(`${name}, with etcdctl`, [...logs, ['etcdctl.txt', incident.etcdctl]]));
  }
  return inputs;
}

/** What a build concludes from an input, without simulating. If the build gives up, `error` has the class of its error. */
export function conclusionsOf(build: Importer, input: Input): Document {
  const conclusions: { diagnosis?: Document } = {};
  try {
    const sources = input.read(build);
    const { verdict, state, findings } = build.diagnose(build.findingsIn(sources));
    const cause = findings.find(({ isCause }) => isCause);
    conclusions.diagnosis = {
      verdict,
      quorum: state.quorum,
      leader: state.leader,
      voters: state.isSizeKnown ? state.size : 'unknown',
      cause: cause && `${cause.kind} ${cause.member ?? ''}`.trim(),
    };
    return { ...conclusions, ...parse(build.importCluster(sources).text), description: undefined };
  } catch (error) {
    return { ...conclusions, error: Object(error).constructor.name };
  }
}

/** One line for each value that differs, such as `cluster.topology: nothing becomes "stacked"`. */
export function differencesBetween(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  const isNested = (value: unknown): value is Document => typeof value === 'object' && value !== null;
  if (isNested(before) && isNested(after) && before['length'] === after['length']) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differencesBetween(before[key], after[key], [...path, key]));
  }
  const [from = 'nothing', to = 'nothing'] = [before, after].map((value) => JSON.stringify(value));
  const shortened = (text: string) => (text.length > 80 ? `${text.slice(0, 79)}…` : text);
  return from === to ? [] : [`${path.join('.')}: ${shortened(from)} becomes ${shortened(to)}`];
}
