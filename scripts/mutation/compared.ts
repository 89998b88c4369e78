// Takes the Raft mutations that survive `etcdsim check`, and counts how many the comparison with etcd-io/raft catches.
//
//   npm ci --prefix scripts/mutation
//   node scripts/mutation/compared.ts ./etcdsim-raft

import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWith } from './bundle.ts';
import { journalRows } from './journal.ts';
import { MUTATIONS } from './method.ts';
import { sample } from './sample.ts';

const RUNS = 300;
const BUNDLE = { name: 'compared', input: ['src/search/explore.ts', 'src/tools/check/raft-program.ts'] };

/** Runs in a process of its own. */
const SEARCH = `
  const [, folder, raft] = process.argv;
  const search = (library) => require(folder + '/explore.cjs').explore({ seed: '${MUTATIONS.seed}', runs: 0, coreRuns: ${RUNS}, raft, library });
  require(folder + '/raft-program.cjs').withRaftProgram(raft, search).then(({ found }) =>
    console.log(found ? found.violation.property + ' in run ' + found.run : 'survived'),
  );
`;

if (process.argv.length !== 3) {
  console.error('error: expected the program built from driver/raft');
  process.exit(2);
}
const raft = resolve(process.argv[2]!);
process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const ids = journalRows()
  .filter(({ file, result }) => file.startsWith('raft/') && result === 'survived')
  .map(({ id }) => id);
const survivors = (await sample(Number.POSITIVE_INFINITY, MUTATIONS.seed)).drawn.filter(({ id }) => ids.includes(id));
let caught = 0;
for (const mutation of survivors) {
  const args = ['-e', SEARCH, await bundleWith(mutation, BUNDLE), raft];
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 300_000 });
  if (signal === 'SIGINT') process.exit(130);
  const result = status === 0 ? stdout.trim() : `crashed: ${/^\w*Error.*/m.exec(stderr)?.[0] ?? 'endless loop'}`;
  if (result.startsWith('Same as')) caught++;
  console.log(`${mutation.id} ${mutation.file}:${mutation.line} ${result}`);
}
console.log(`${caught} of ${survivors.length} differ from the library within ${RUNS} runs`);
