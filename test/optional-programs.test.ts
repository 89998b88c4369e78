// @module-tag long
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { OPTIONAL_PROGRAMS, pathOf } from '../scripts/optional-programs.ts';
import { emptyFolder } from './empty-folder.ts';
import { execFile } from './processes.ts';

/*
 * Runs set-up/uses-programs.ts with the project's vitest configuration, on a machine with none of the optional programs and on one
 * with all. Together, the two runs show that a missing program fails no test: one with its tag is skipped, and one without its tag
 * cannot use it anywhere.
 */

const ROOT = fileURLToPath(new URL('..', import.meta.url));

const RUN = `
  import { startVitest } from 'vitest/node';
  import { loadConfigFromFile } from 'vite';
  const { config } = await loadConfigFromFile({ command: 'serve', mode: 'test' }, 'vitest.config.ts');
  const { tagsFilter, ...project } = config.test.projects[0].test;
  await startVitest('test', [], { ...project, config: false, include: ['test/set-up/uses-programs.ts'], watch: false, reporters: ['json', './test/set-up/last-line.ts'], testNamePattern: process.env.PATTERN, outputFile: process.env.REPORT });
`;

interface Reported {
  readonly fullName: string;
  readonly status: string;
}

/** @returns the status of each test, by its name */
async function statusesWith(commands: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const folder = emptyFolder();
  const [bin, report] = [join(folder, 'bin'), join(folder, 'report.json')];
  mkdirSync(bin);
  for (const command of commands) writeFileSync(join(bin, command), '#!/bin/sh\n', { mode: 0o755 });
  const env = { ...process.env, PATH: bin + delimiter, ETCDSIM_CHROMIUM: '', REPORT: report };
  // The process exits with 1 because some of the tests fail.
  await execFile(process.execPath, ['--input-type=module', '-e', RUN], { cwd: ROOT, env }).catch(() => {});
  const tests: readonly Reported[] = JSON.parse(readFileSync(report, 'utf8')).testResults[0].assertionResults;
  return Object.fromEntries(tests.map(({ fullName, status }) => [fullName, status]));
}

function expected(whenTagged: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(OPTIONAL_PROGRAMS).flatMap(([name, { commands, isUsedByNpm }]) => {
      // A library is not looked for on PATH.
      const isLibrary = commands.length === 0;
      const status = isLibrary ? (pathOf(name) === undefined ? 'skipped' : 'passed') : whenTagged;
      const tagged = ['on the test', 'on the suite'].map((place) => [`${name} with the tag ${place}`, status]);
      if (isLibrary) return tagged;
      const indirectly = isUsedByNpm ? [] : [[`${name} without the tag, through another process`, 'failed']];
      return [...tagged, [`${name} without the tag`, 'failed'], ...indirectly];
    }),
  );
}

test('a test tagged with a missing program is skipped', { tags: 'slow' }, async () => {
  expect(await statusesWith([])).toEqual(expected('skipped'));
});

test('with -t, the summary lists a skipped test only if its name matches', async () => {
  const folder = emptyFolder();
  const env = {
    ...process.env,
    PATH: folder,
    REPORT: join(folder, 'report.json'),
    PATTERN: 'bash with the tag on the suite',
  };
  const { stdout } = await execFile(process.execPath, ['--input-type=module', '-e', RUN], { cwd: ROOT, env });
  expect(stdout.match(/^(skipped:|\d+ passed).*/gm)).toEqual([
    'skipped: test/set-up/uses-programs.ts > bash > with the tag > on the suite (needs bash)',
    '0 passed, 0 failed, 1 skipped',
  ]);
});

test('a test can use an installed program only if it is tagged with that program', {
  tags: ['bash', 'slow'],
}, async () => {
  const all = Object.values(OPTIONAL_PROGRAMS).flatMap(({ commands }) => commands);
  // The search for a kubelet runs setpriv. No tag lists it, since `verify` uses it too if it is there.
  expect(await statusesWith([...all, 'setpriv'])).toEqual(expected('passed'));
});
