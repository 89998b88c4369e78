// npm run generate: regenerates every generated file except the slow results, which `npm run results` computes for a release.

import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { recordTranscripts, TRANSCRIPTS } from './docs/transcripts.ts';
import { writePages } from './docs.ts';
import { refresh as refreshNotebooks } from './notebooks.ts';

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

if (tests.status !== 0) {
  console.error('\nerror: a test above has failed on something that is not generated');
  process.exitCode = 1;
}
