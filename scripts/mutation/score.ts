// How many mechanical bugs the default search of `etcdsim check` finds. It takes up to two hours of CPU time, mostly for the *survivors*:
// the changes that a whole search does not find.
//
//   npm ci --prefix scripts/mutation
//   node scripts/mutation/score.ts [training|held-out]
//   node scripts/mutation/score.ts found [ID...]
//
// Each result is appended to results/check-power/mutations.jsonl, and a later call resumes from there. Delete a line to repeat it,
// but only with the version that wrote the journal, since the manifest names one version for all lines.
// labels.json marks each survivor as harmless or missed. The last lines of the output name the labels to add or remove.
//
// `found` repeats only the changes that the journal lists as found, which takes minutes, and leaves the journal as it is. If the
// search now passes for exactly the changes in known-losses.ts, it notes the repetition in the manifest, and the study is no longer
// stale. Otherwise it exits with 1. With ids, it repeats just those changes, and records nothing.

import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { version } from '../../src/cli/package-info.ts';
import { recordPerLine } from '../record-per-line.ts';
import { bundleWith } from './bundle.ts';
import { JOURNAL, journalRows, type SearchOutcome } from './journal.ts';
import { KNOWN_LOSSES } from './known-losses.ts';
import { MUTATIONS } from './method.ts';
import { repeatFound } from './repeat-found.ts';
import { type Mutation, sample } from './sample.ts';

const MANIFEST = 'results/check-power/manifest.json';
/** A bug that is found within this many runs of a level would not survive even a first test. */
const IMMEDIATE_RUNS = 3;
/** A default search takes about a quarter of this. A change that needs more has caused an infinite loop. */
const MAX_CPU_SECONDS = 400;

/** Runs in a process of its own. */
const SEARCH = `
  require(process.argv[1]).explore({ seed: '${MUTATIONS.seed}' }).then(({ found }) =>
    console.log(JSON.stringify({ level: found?.level, run: found?.run, property: found?.violation.property })),
  );
`;

function search(bundle: string): SearchOutcome {
  // The limit on CPU time ends a loop that never returns, however busy the machine is.
  const command = `ulimit -t ${MAX_CPU_SECONDS}; exec "$0" --max-old-space-size=1000 --min-semi-space-size=96 --max-semi-space-size=96 -e "$1" "$2"`;
  const { status, signal, stdout, stderr } = spawnSync('sh', ['-c', command, process.execPath, SEARCH, bundle], {
    encoding: 'utf8',
  });
  if (signal === 'SIGINT') process.exit(130);
  if (status !== 0) return { result: 'crashed', property: /^\w*Error/m.exec(stderr)?.[0] ?? 'endless loop' };
  const found: Omit<SearchOutcome, 'result'> = JSON.parse(stdout);
  if (found.property === undefined) return { result: 'survived' };
  return { result: found.property === 'No Panic' && found.run! <= IMMEDIATE_RUNS ? 'crashed' : 'found', ...found };
}

async function searchWith(mutation: Mutation): Promise<SearchOutcome> {
  const folder = await bundleWith(mutation, { name: mutation.half, input: ['src/search/explore.ts'] });
  return search(`${folder}/explore.cjs`);
}

const readJson = (path: string): object => JSON.parse(readFileSync(path, 'utf8'));

function fail(message: string, exitCode: number): never {
  console.error(`error: ${message}`);
  process.exit(exitCode);
}

/** Names the survivors without a label, and the labels of changes that the search has found. */
function printLabelsToUpdate(): void {
  const labels = readJson('scripts/mutation/labels.json');
  for (const { id, result, file, line } of journalRows()) {
    if (result === 'survived' && !(id in labels)) console.log(`add a label: ${id} (${file}:${line}) has survived`);
    if (result !== 'survived' && id in labels) console.log(`remove the label: ${id} is no survivor`);
  }
}

/** Searches for each change that the journal lacks. @param half undefined for both halves */
async function measure(half: string | undefined): Promise<void> {
  mkdirSync('results/check-power', { recursive: true });
  const doneIds = journalRows().map(({ id }) => id);
  const { population, drawn } = await sample(MUTATIONS.size, MUTATIONS.seed);
  const left = drawn.filter((each) => each.half === (half ?? each.half) && !doneIds.includes(each.id));
  console.log(`${drawn.length} of ${population} possible changes; ${left.length} to run`);
  for (const [i, mutation] of left.entries()) {
    const { code: _code, ...row } = { ...mutation, ...(await searchWith(mutation)) };
    appendFileSync(JOURNAL, `${JSON.stringify(row)}\n`);
    console.log(`${i + 1}/${left.length} ${row.id} ${row.result}`);
  }

  // A resumed journal may contain rows from an earlier version of the sources.
  if (left.length === drawn.length) writeFileSync(MANIFEST, recordPerLine({ version: version(), ...MUTATIONS }));
  printLabelsToUpdate();
}

/** Repeats the found changes with these ids, or all found changes if there are no ids. */
async function repeat(ids: readonly string[]): Promise<void> {
  const rows = journalRows().filter(({ id }) => ids.length === 0 || ids.includes(id));
  const unknown = ids.find((id) => !rows.some((row) => row.id === id && row.result === 'found'));
  if (unknown !== undefined) fail(`${JOURNAL} does not list ${unknown} as found`, 2);

  // New code in the model can push a change out of the sample, so the changes are taken from the whole population.
  const { drawn: changes } = await sample(Number.POSITIVE_INFINITY, MUTATIONS.seed);
  const { found, lost, gone, surprises } = await repeatFound(rows, {
    changes,
    search: searchWith,
    knownLosses: KNOWN_LOSSES,
    print: console.log,
  });
  console.log(`${found.length} found again, ${lost.length} lost, ${gone.length} gone from the source`);
  if (surprises.length > 0) {
    const hint = 'find out why; scripts/mutation/known-losses.ts must list each acceptable loss, and nothing else';
    fail(`${surprises.join('; ')}\nhint: ${hint}`, 1);
  }
  if (found.length + lost.length === 0) fail('no change could be repeated\nhint: run this script without "found"', 2);
  if (ids.length > 0) return;

  // `version` stays that of the last full measurement.
  const repeated = {
    version: version(),
    found: found.length,
    gone: gone.length,
    lost: lost.map((id) => KNOWN_LOSSES[id]),
  };
  writeFileSync(MANIFEST, recordPerLine({ ...readJson(MANIFEST), repeated }));
}

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const [part, ...ids] = process.argv.slice(2);
if (part === 'found') await repeat(ids);
else if ([undefined, 'training', 'held-out'].includes(part)) await measure(part);
else fail(`no part "${part}"; expected training, held-out or found`, 2);
