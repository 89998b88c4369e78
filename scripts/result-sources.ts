/*
 * Detects which folders of results/ may be stale, without regenerating them.
 *
 * A folder's *sources* are the code and the data that determine its content. The script that generates a folder records their hash in
 * results/sources.json. Comments and layout do not count. Any other change does, although it may leave the results as they
 * are: `npm run results -- --check NAME` gives certainty.
 *
 * A *dated study* is too slow to repeat for every release. It keeps the version with which it was measured, and has only a few sources.
 */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ESTree, parseSync } from 'vite';
import { parseAllDocuments } from 'yaml';
import { TRANSCRIPTS } from './docs/transcripts.ts';
import { filesIn, hashOf } from './file-hashes.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const RECORD = 'results/sources.json';

const SIMULATOR = [
  'src/engine',
  'src/model',
  'src/scenario',
  'src/run',
  'src/analysis',
  'src/host',
  'scenarios',
  'models',
];
const PRESENTATION = ['src/words', 'src/report', 'src/explain'];
const SWEEPS = [...PRESENTATION, 'src/tools/sweep', 'src/tools/compare'];

/** The folders of the commands that the transcripts run. Tools never import each other, so no other tool can change their output. */
export const TRANSCRIPT_TOOLS = [
  ...new Set(Object.values(TRANSCRIPTS).map(({ command }) => `src/tools/${command.split(' ')[0]}`)),
].sort();

/** The sources besides the simulator, for each folder that is not made of sweeps. */
const FURTHER_SOURCES: Readonly<Record<string, readonly string[]>> = {
  atlas: [...PRESENTATION, 'src/tools/atlas'],
  detection: ['scripts/forecast-detection.ts'],
  forecast: [...PRESENTATION, 'src/tools/forecast', 'measurements'],
  'leader-choice': ['scripts/leader-choice.ts', 'scripts/leader-choice'],
  'published-bugs': ['src/search', 'src/checking', 'scripts/mutation/method.ts', 'scripts/mutation/published'],
  reproduce: [...PRESENTATION, 'src/tools/reproduce', 'measurements'],
  rollouts: [...SWEEPS, 'measurements/kubernetes-1.34-running'],
  'seeded-bugs': ['src/search', 'src/checking', 'scripts/mutation/method.ts'],
  transcripts: [...PRESENTATION, 'src/search', 'src/checking', 'src/cli', ...TRANSCRIPT_TOOLS, 'examples'],
  'whole-cluster': ['scripts/real-cluster', 'measurements/whole-cluster'],
};

/** All sources of each dated study: the search with its checks, and the calibrated parameters. `FILE#NAME` is one constant of a file. */
export const DATED_STUDIES: Readonly<Record<string, readonly string[]>> = {
  'check-power': ['scripts/mutation/sample.ts', 'src/search', 'src/checking'],
  sensitivity: [
    'src/model/workload/apiserver/timing.ts',
    'src/scenario/client.ts#CLIENT',
    'src/scenario/cluster.ts#COSTS',
    'src/scenario/disks.ts',
    'src/scenario/etcd-defaults.ts#COSTS_IN_3_6',
  ],
};

/** The commands for the folders that `npm run results` does not generate. */
const OTHER_COMMANDS: Readonly<Record<string, string>> = {
  'check-power': 'node scripts/mutation/score.ts found',
  'published-bugs': 'node scripts/mutation/published-bugs.ts',
  'seeded-bugs': 'node scripts/mutation/seeded-bugs.ts',
  sensitivity: 'npm run sensitivity',
};

/** Records the source hash for a folder of results/ that has just been generated. */
export function recordSources(name: string, root = ROOT): void {
  const hashes = { ...recordedHashes(root), [name]: sourcesHash(name, root) };
  writeFileSync(join(root, RECORD), `${JSON.stringify(hashes, Object.keys(hashes).sort(), 1)}\n`);
}

/** The folders whose sources have changed since they were generated, each with the command that regenerates it. */
export function staleResults(root = ROOT): { name: string; command: string }[] {
  const recorded = recordedHashes(root);
  return readdirSync(join(root, 'results'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && recorded[entry.name] !== sourcesHash(entry.name, root))
    .map(({ name }) => ({ name, command: OTHER_COMMANDS[name] ?? `npm run results -- ${name}` }));
}

function recordedHashes(root: string): Readonly<Record<string, string>> {
  const path = join(root, RECORD);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/** The files, folders and constants that determine a folder of results/. */
export function sourcesOf(name: string): readonly string[] {
  return DATED_STUDIES[name] ?? [...SIMULATOR, ...(FURTHER_SOURCES[name] ?? SWEEPS)];
}

function sourcesHash(name: string, root: string): string {
  const files: string[] = [];
  const constants: string[] = [];
  for (const source of sourcesOf(name)) {
    const [path = '', constant] = source.split('#');
    // If a moved source were skipped, no later change to it would make the results stale.
    if (!existsSync(join(root, path))) {
      throw new Error(`${path}, a source of results/${name}, does not exist; update scripts/result-sources.ts`);
    }
    if (constant === undefined) files.push(...filesIn(join(root, path)));
    else constants.push(declarationOf(constant, join(root, path)));
  }
  const sources = files.filter((file) => isSource(relative(root, file)));
  return hashOf(sources, constants.join(), root, withoutComments).slice(0, 16);
}

/** The syntax tree of one of a file's top-level constants. */
function declarationOf(constant: string, file: string): string {
  const { body }: ESTree.Program = JSON.parse(String(withoutComments(file)));
  const declarations = body
    .map((statement) => (statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement))
    .flatMap((statement) => (statement?.type === 'VariableDeclaration' ? statement.declarations : []));
  const found = declarations.find(({ id }) => id.type === 'Identifier' && id.name === constant);
  if (found === undefined) throw new Error(`${file} has no constant ${constant}; update DATED_STUDIES`);
  return JSON.stringify(found);
}

/** Most folders have the same sources, so each text is parsed only once. */
const treesByText = new Map<string, string>();

/** Returns the syntax tree without positions for code, the parsed data for a scenario, and the raw content for any other file. */
function withoutComments(file: string): string | Buffer {
  if (file.endsWith('.yaml')) return JSON.stringify(parseAllDocuments(readFileSync(file, 'utf8')));
  if (!/\.m?[jt]s$/.test(file)) return readFileSync(file);
  const text = readFileSync(file, 'utf8');
  return treesByText.getOrInsertComputed(text, () => JSON.stringify(parseSync(file, text).program, withoutPositions));
}

function withoutPositions(key: string, value: unknown): unknown {
  if (key === 'start' || key === 'end') return undefined;
  return typeof value === 'bigint' ? String(value) : value;
}

/** Installed packages and hidden files, such as .DS_Store, differ between checkouts of one commit. */
function isSource(path: string): boolean {
  const isLocal = path.split(sep).some((name) => name === 'node_modules' || name.startsWith('.'));
  return !isLocal && !path.endsWith('.md');
}
