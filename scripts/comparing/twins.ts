/*
 * Compares what `import` concludes with two builds: the settings of the *twin* (the scenario that models the imported cluster) and
 * the main points of the diagnosis. Comments and wording are ignored.
 *
 * An *input* is `{ name, read }`, where `read(build)` parses the sources of one call of `import`.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { parse } from 'yaml';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const FIXTURE_FOLDERS = [
  'test/tools/import/cases',
  'test/tools/import/explain/cases',
  'measurements/pairs',
  'measurements/tls',
];
const INCIDENTS = 'test/tools/import/explain/real-incidents.json.br';

/** One input for each file and each folder below `folder`, at any depth. */
export function inputsBelow(folder) {
  const paths = readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  return paths
    .sort()
    .map((path) => ({ name: relative('.', path), read: (build) => build.readFiles([path], () => {}) }));
}

/** The inputs that the repository has: its fixtures, and the logs of each recorded incident, with and without etcdctl's output. */
export function fixedInputs() {
  const inputOf = (name, files) => ({
    name,
    read: (build) => files.flatMap(([source, text]) => build.readText(text, source) ?? []),
  });
  const inputs = FIXTURE_FOLDERS.flatMap((folder) => inputsBelow(join(ROOT, folder)));
  for (const incident of JSON.parse(brotliDecompressSync(readFileSync(join(ROOT, INCIDENTS))))) {
    const name = `the incident ${incident.name} on ${incident.version} as ${incident.format}`;
    const logs = incident.members.map((member) => [`${member.name}.log`, member.log]);
    inputs.push(inputOf(name, logs), inputOf(`${name}, with etcdctl`, [...logs, ['etcdctl.txt', incident.etcdctl]]));
  }
  return inputs;
}

/** What a build concludes from an input, without simulating. If the build gives up, `error` has the class of its error. */
export function conclusionsOf(build, input) {
  const conclusions = {};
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
    return { ...conclusions, error: error.constructor.name };
  }
}

/** One line for each value that differs, such as `cluster.topology: nothing becomes "stacked"`. */
export function differencesBetween(before, after, path = []) {
  const isNested = (value) => typeof value === 'object' && value !== null;
  if (isNested(before) && isNested(after) && before.length === after.length) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differencesBetween(before[key], after[key], [...path, key]));
  }
  const [from, to] = [before, after].map((value) => JSON.stringify(value) ?? 'nothing');
  const shortened = (text) => (text.length > 80 ? `${text.slice(0, 79)}…` : text);
  return from === to ? [] : [`${path.join('.')}: ${shortened(from)} becomes ${shortened(to)}`];
}
