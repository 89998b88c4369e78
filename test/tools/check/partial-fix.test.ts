// @module-tag slow

/* A fix that covers only the counterexample's cluster does not pass `replay --fixed`. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, typed } from '../../cli/invoke.ts';

/** Finds the bug of a variant in which a vote goes to the longer log, and mends it for the counterexample's size only. */
async function partlyMended(flags = '') {
  const folder = emptyFolder();
  const write = (isMended: string) =>
    writeFileSync(
      join(folder, 'mine.mjs'),
      `export default { name: 'mine', summary: 'a test', decisions: { allowsMembershipChange: () => false, grantsVote: (m, q) => (${isMended} ? q.etcd : q.lastIndex >= m.lastIndex) } };`,
    );
  write('false');
  const search = await typed(`etcdsim check --variant ./mine.mjs --seed 1 --runs 0 ${flags}`.trim(), folder);
  const file = join(
    folder,
    'counterexamples',
    readdirSync(join(folder, 'counterexamples')).find((name) => name.endsWith('.json'))!,
  );
  const stored = JSON.parse(readFileSync(file, 'utf8'));
  write(`m.voters.length === ${stored.schedule.settings.voters}`);
  return { search, file, stored, replay: () => typed(`etcdsim replay "${file}" --fixed`, folder) };
}

test('the search draws the other sizes again, and the report names the member that voted wrongly', async () => {
  const { search, replay } = await partlyMended();
  expect(search.stdout.replace(/\s+/g, ' ')).toMatch(/m\d.{0,200}votes only for a log that is at least as new/);
  expect(await replay()).toMatchObject({ exitCode: 1 });
});

test('it keeps a size that the user had fixed', async () => {
  const { stored } = await partlyMended('--set members=3');
  expect(JSON.stringify(stored.fixed)).toContain('"voters":3');
});

test('a file of 2.0.0 gets only the narrow search, and the output says so', async () => {
  const { file, stored, replay } = await partlyMended();
  writeFileSync(file, JSON.stringify({ ...stored, format: 'etcdsim-counterexample-9', fixed: undefined }));
  expect(await replay()).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('not checked: other settings') });
});
