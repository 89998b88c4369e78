/* Any single file can go to stdout, which then holds nothing else. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, inFolder, invoke } from '../invoke.ts';

const SMALL = ['hello', '--set', 'count=3', '--expect', 'errors = 0'];

test.each([
  ['run', '--junit', /^<\?xml .*<\/testsuites>\n$/s],
  ['sweep', '--junit', /^<\?xml .*<\/testsuites>\n$/s],
  ['run', '--tla', /^(\{.*\}\n)+$/],
])('%s %s - prints only the file', async (command, flag, pattern) => {
  const folder = emptyFolder();
  const { stdout, exitCode } = await inFolder(folder, () => invoke(command, ...SMALL, flag, '-'));
  expect([exitCode, stdout, readdirSync(folder)]).toEqual([0, expect.stringMatching(pattern), []]);
});

test('two files cannot both go there', async () => {
  const outcome = await invoke('run', ...SMALL, '--junit', '-', '--tla', '-');
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('expected only one of them') });
});

test('a JUnit file is still replaced after a tool has rewritten its start', async () => {
  const file = join(emptyFolder(), 'a.xml');
  await invoke('run', ...SMALL, '--junit', file);
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^.*\n/, '\ufeff'));
  expect(await invoke('run', ...SMALL, '--junit', file)).toMatchObject({ exitCode: 0 });
});
