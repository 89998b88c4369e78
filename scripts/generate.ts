// npm run generate: regenerates every generated file except the slow results, and lists the slow results that may be stale.

import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { recordTranscripts, TRANSCRIPTS } from './docs/transcripts.ts';
import { writePages } from './docs.ts';
import { refresh as refreshNotebooks } from './notebooks.ts';
import { staleResults } from './result-sources.ts';

/** The tests that write their own snapshot files: whole runs, error messages, and the sentences of explanations. */
const SNAPSHOT_TESTS = [
  'test/golden/golden.test.ts',
  'test/scenario/bad.test.ts',
  'test/explain/words/patterns.test.ts',
];

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

writeFileSync(
  'schema/scenario.schema.json',
  execFileSync(process.execPath, ['dist/main.js', 'schema'], { maxBuffer: 1e8 }),
);

const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--mode', 'compiled'];
const tests = spawnSync(process.execPath, [...vitest, ...SNAPSHOT_TESTS, '--update'], { stdio: 'inherit' });

const quickTranscripts = Object.keys(TRANSCRIPTS).filter((name) => !TRANSCRIPTS[name]!.isSlow);
recordTranscripts('results/transcripts', quickTranscripts);
refreshNotebooks();

// The docs come last, since they quote the transcripts.
writePages();

const stale = staleResults();
console.log(
  stale.length === 0
    ? '\nThe slow results are up to date.'
    : '\nThese slow results may be stale, since their sources have changed:',
);
for (const { name, command } of stale) console.log(`  results/${name.padEnd(16)}${command}`);

if (tests.status !== 0) {
  console.error('\nerror: a test above has failed on something that is not generated');
  process.exitCode = 1;
}
