import { existsSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { junitXml } from '../../../src/report/junit.ts';
import { emptyFolder, inFolder, invoke } from '../invoke.ts';

const PASSING = junitXml([
  { name: 'earlier', cases: [{ name: 'errors = 0', skipped: undefined, failure: undefined }] },
]);

describe('after an error with exit code 2', () => {
  test.each([
    ['a bad setting', ['run', 'hello', '--set', 'leader=m9'], 'm9'],
    ['a bad value of an earlier option', ['sweep', 'hello', '--replications', 'many'], 'many'],
    ['an unknown option', ['drill', 'hello', '--nonsense'], '--nonsense'],
    ['a missing scenario', ['compare', 'missing.yaml', 'hello'], 'missing.yaml'],
  ])('%s replaces a passing JUnit file with a failed test', async (_, args, cause) => {
    const file = join(emptyFolder(), 'junit.xml');
    writeFileSync(file, PASSING);
    expect((await invoke(...args, '--junit', file)).exitCode).toBe(2);
    const xml = readFileSync(file, 'utf8');
    expect(xml).toContain('tests="1" failures="1"');
    expect(xml).toContain(cause);
  });

  test('a JUnit file that did not exist is created', async () => {
    const file = join(emptyFolder(), 'junit.xml');
    await invoke('run', 'hello', '--set', 'leader=m9', `--junit=${file}`);
    expect(readFileSync(file, 'utf8')).toContain('name="input error"');
  });

  test('a scenario accidentally passed to --junit is neither overwritten nor shadowed by a new file', async () => {
    const folder = emptyFolder();
    const scenario = '# <testsuites>\nname: mine\n';
    writeFileSync(join(folder, 'cluster.yaml'), scenario);
    for (const args of [['cluster.yaml'], ['cluster.yaml', 'junit.xml'], ['hello'], ['hello', '--sed', '1']])
      expect((await inFolder(folder, () => invoke('run', '--junit', ...args))).exitCode).toBe(2);
    expect(readFileSync(join(folder, 'cluster.yaml'), 'utf8')).toBe(scenario);
    expect(readdirSync(folder)).toEqual(['cluster.yaml']);
  });

  test('a refused JUnit path is reported once, and its folder is not created', async () => {
    const folder = join(emptyFolder(), 'missing');
    const { stderr } = await invoke('run', 'hello', '--junit', join(folder, 'junit.xml'));
    expect(stderr.match(/there is no folder/g)).toHaveLength(1);
    expect(existsSync(folder)).toBe(false);
  });

  test('an earlier HTML report stays, with a warning that it was not updated', async () => {
    const file = join(emptyFolder(), 'report.html');
    const run = () => invoke('run', 'hello', '--set', 'leader=m9', '--report', file);
    expect((await run()).stderr).not.toContain('not updated');
    await invoke('playground', '--out', file);
    const earlier = readFileSync(file, 'utf8');
    utimesSync(file, 1000, 1000);
    expect((await run()).stderr).toContain(`${file} was not updated`);
    expect(readFileSync(file, 'utf8')).toBe(earlier);
  });
});
