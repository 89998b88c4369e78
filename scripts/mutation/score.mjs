// How many mechanical bugs the search of `etcdsim check` finds. It takes about half an hour of CPU time.
//
//   npm ci --prefix scripts/mutation
//   node scripts/mutation/score.mjs [training|held-out]
//
// Each result is appended to results/check-power/mutations.jsonl, and a later call goes on from there. Delete a line to repeat it.
// labels.json says of each survivor whether it is harmless or was missed.

import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { recordSources } from '../result-sources.mjs';
import { bundleWith } from './bundle.mjs';
import { MUTATIONS } from './method.mjs';
import { sample } from './sample.mjs';

const JOURNAL = 'results/check-power/mutations.jsonl';
/** A bug that shows in so few runs of a level would not survive a first try. */
const IMMEDIATE_RUNS = 3;

/** Runs in a process of its own. */
const SEARCH = `
  const isOver = () => process.cpuUsage().user > ${MUTATIONS.cpuSeconds}e6;
  require(process.argv[1]).explore({ seed: '${MUTATIONS.seed}', runs: Infinity, stop: isOver }).then(({ found }) =>
    console.log(JSON.stringify({ level: found?.level, run: found?.run, property: found?.violation.property })),
  );
`;

function search(bundle) {
  // The limit on CPU time ends a loop that never returns, however busy the machine is.
  const command = `ulimit -t ${2 * MUTATIONS.cpuSeconds}; exec "$0" --max-old-space-size=1000 -e "$1" "$2"`;
  const { status, signal, stdout, stderr } = spawnSync('sh', ['-c', command, process.execPath, SEARCH, bundle], {
    encoding: 'utf8',
  });
  if (signal === 'SIGINT') process.exit(130);
  if (status !== 0) return { result: 'crashed', property: /^\w*Error/m.exec(stderr)?.[0] ?? 'endless loop' };
  const found = JSON.parse(stdout);
  if (found.property === undefined) return { result: 'survived' };
  return { result: found.property === 'No Panic' && found.run <= IMMEDIATE_RUNS ? 'crashed' : 'found', ...found };
}

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const [half] = process.argv.slice(2);
if (![undefined, 'training', 'held-out'].includes(half)) {
  console.error(`error: no half "${half}"; expected training or held-out`);
  process.exit(2);
}
mkdirSync('results/check-power', { recursive: true });
const journal = existsSync(JOURNAL) ? readFileSync(JOURNAL, 'utf8') : '';
const { population, drawn } = await sample(MUTATIONS.size, MUTATIONS.seed);
const left = drawn.filter((each) => each.half === (half ?? each.half) && !journal.includes(`"${each.id}"`));
console.log(`${drawn.length} of ${population} possible changes; ${left.length} to run`);
for (const [i, mutation] of left.entries()) {
  const folder = await bundleWith(mutation, { name: mutation.half, input: ['src/run/check/explore.ts'] });
  const { code: _code, ...row } = { ...mutation, ...search(`${folder}/explore.cjs`) };
  appendFileSync(JOURNAL, `${JSON.stringify(row)}\n`);
  console.log(`${i + 1}/${left.length} ${row.id} ${row.result}`);
}
// A journal that was continued may have rows from other sources.
if (left.length === drawn.length) recordSources('check-power');
