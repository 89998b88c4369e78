// node scripts/mutation/published-bugs.ts [--checkout FOLDER] [--variant-core-runs N] [NAME...]
//
// Makes default searches for imitations of published bugs (published/bugs.ts). Needs a build, and takes about 15 CPU minutes. Without
// arguments, it writes results/published-bugs. `--checkout` tests another build instead, and only prints the result. In etcdsim 2.0.0,
// `etcdsim check` gave a variant 2,400 runs of the Raft core.

import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { Schedule, Variant } from '../../src/index.ts';
import { levelOf } from '../../src/search/levels.ts';
import { type Library, libraryIn } from '../built-library.ts';
import { recordPerLine } from '../record-per-line.ts';
import { PUBLISHED } from './method.ts';
import { BUGS, type ProgramEdit, type PublishedBug } from './published/bugs.ts';

interface SearchResult {
  readonly result: 'found' | 'missed' | 'other violation';
  readonly level?: string;
  readonly property?: string;
}

/** A row of results/published-bugs/searches.json. */
export interface PublishedBugSearch extends SearchResult {
  readonly bug: string;
  readonly imitates: string;
  readonly isHeldOut: boolean;
  readonly seed: string;
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const { values: options, positionals: names } = parseArgs({
  options: { checkout: { type: 'string' }, 'variant-core-runs': { type: 'string' } },
  allowPositionals: true,
});
const checkout = resolve(options.checkout ?? ROOT);
const unedited = libraryIn(checkout);

/** Copies the program into `folder`, and edits it. @returns its library */
function editedLibrary(folder: string, edits: readonly ProgramEdit[]): Library {
  const program = join(folder, 'dist/program');
  cpSync(join(checkout, 'dist/program'), program, { recursive: true });
  for (const name of ['package.json', 'node_modules']) symlinkSync(join(checkout, name), join(folder, name));
  const files = readdirSync(program).flatMap((name) => (name.endsWith('.cjs') ? join(program, name) : []));
  for (const [pattern, replacement] of edits) {
    const file = files.find((each) => pattern.test(readFileSync(each, 'utf8')));
    if (file === undefined) throw new Error(`the program does not contain ${pattern}`);
    writeFileSync(file, readFileSync(file, 'utf8').replace(pattern, replacement));
  }
  return libraryIn(folder);
}

/** A violation counts only if its schedule passes without the bug. */
async function search({ variant, withoutFaults }: PublishedBug, library: Library, seed: string): Promise<SearchResult> {
  const coreRuns = variant && options['variant-core-runs'];
  const subject = { ...(variant && { variant: variant(true) }), ...(withoutFaults && { withoutFaults }) };
  try {
    await library.checkSafety({ ...subject, seed, ...(coreRuns && { coreRuns: Number(coreRuns) }) });
    return { result: 'missed' };
  } catch (error) {
    if (!(error instanceof library.CounterexampleError)) throw error;
    const { schedule, violation } = error.counterexample;
    const result = passes(schedule, variant?.(false)) ? 'found' : 'other violation';
    return { result, level: levelOf(schedule), property: violation.property };
  }
}

function passes(schedule: Schedule, variant: Variant | undefined): boolean {
  try {
    unedited.checkSchedule(schedule, variant && { variant });
    return true;
  } catch (error) {
    if (error instanceof unedited.CounterexampleError) return false;
    throw error;
  }
}

const rows: PublishedBugSearch[] = [];
const work = mkdtempSync(join(tmpdir(), 'published-bugs-'));
try {
  for (const bug of BUGS.filter(({ name }) => names.length === 0 || names.includes(name))) {
    const { name, imitates, isHeldOut = false, edits } = bug;
    const library = edits === undefined ? unedited : editedLibrary(join(work, name), edits);
    for (const seed of PUBLISHED.seeds) {
      const outcome = await search(bug, library, seed);
      rows.push({ bug: name, imitates, isHeldOut, seed, ...outcome });
      console.log(`${name}, seed ${seed}: ${Object.values(outcome).join(', ')}`);
    }
  }
} finally {
  rmSync(work, { recursive: true });
}
console.log(`found in ${rows.filter(({ result }) => result === 'found').length} of ${rows.length} searches`);

if (process.argv.length === 2) {
  const folder = join(ROOT, 'results/published-bugs');
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'searches.json'), recordPerLine(rows));
  writeFileSync(join(folder, 'manifest.json'), recordPerLine({ version, ...PUBLISHED }));
}
