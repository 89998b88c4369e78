// @module-tag long
/* `etcdsim replay` looks for the recorded bug, and not only for the recorded run. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Counterexample, mutantNamed, readCounterexample } from '../../../src/search/counterexample.ts';
import { runAtItsLevel } from '../../../src/search/levels.ts';
import { emptyFolder, inFolder, interrupt, typed } from '../../cli/invoke.ts';
import { withSeedThat } from '../../search/seed-search.ts';

const read = (file: string) => readCounterexample(readFileSync(file, 'utf8')) as Counterexample;
const unwrapped = (text: string): string => text.replaceAll(/\n +/g, ' ');
const printedCommand = (stdout: string): string => /^replay: (.*)$/m.exec(stdout)![1]!;
const withoutSteps = (file: Counterexample) => ({ ...file, schedule: { ...file.schedule, steps: [] } });

function folderWith(counterexample: object): string {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'found.json'), JSON.stringify(counterexample));
  return folder;
}

describe('a counterexample with a mutant', () => {
  const recorded = read('test/released/1.7.0-c1615d2d/counterexample-members.json');
  const mutant = mutantNamed(recorded.mutant);

  test('names the seed that fails if the recorded one does not, and --out stores that seed', async () => {
    const schedule = withSeedThat(recorded.schedule, (each) => !runAtItsLevel(each, { mutant }).violation);
    const { seed } = withSeedThat(schedule, (each) => runAtItsLevel(each, { mutant }).violation !== undefined);
    const folder = folderWith({ ...recorded, schedule });
    const { exitCode, stderr } = await typed('etcdsim replay found.json --out again', folder);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`seed ${seed} shows this violation; the recorded seed ${schedule.seed} shows none`);
    expect(JSON.parse(readFileSync(join(folder, 'again/found.json'), 'utf8'))).toMatchObject({
      format: 'etcdsim-counterexample-11',
      schedule: { seed },
    });
    expect((await typed('etcdsim replay again/found.json', folder)).stderr).toBe('the same as recorded\n');
  });

  test('passes with --fixed, which says what it has tried', async () => {
    expect(await typed('etcdsim replay found.json --fixed', folderWith(recorded))).toMatchObject({
      exitCode: 0,
      stdout: 'no violation\n',
      stderr: `passed: the recorded steps with 101 seeds\nthe recorded steps still fail with the mutant ${recorded.mutant}\n`,
    });
  });

  test('that no longer fails still shows what was recorded, and is no regression test', { tags: 'slow' }, async () => {
    const folder = folderWith({ ...withoutSteps(recorded), stepTimes: undefined });
    const { exitCode, stdout, stderr } = await typed('etcdsim replay found.json', folder);
    expect([exitCode, stdout]).toEqual([1, 'no violation\n']);
    for (const text of [`violated: ${recorded.violation.property}`, ...recorded.steps])
      expect(unwrapped(stderr)).toContain(text);
    expect(stderr).not.toContain('--fixed');

    const fixed = await typed('etcdsim replay found.json --fixed', folder);
    expect([fixed.exitCode, unwrapped(fixed.stderr)]).toEqual([2, expect.stringContaining('even with the bug')]);
  });
});

describe.each([
  { level: 'complete members', bug: 'readsLocally: () => true', fix: 'readsLocally: () => false', flags: '' },
  {
    level: 'the Raft core',
    bug: 'grantsVote: () => true',
    fix: 'grantsVote: (_, { etcd }) => etcd',
    flags: '--runs 0',
  },
])('a variant with a bug in $level', ({ bug, fix, flags }) => {
  const write = (path: string, decisions: string): void =>
    writeFileSync(path, `export default { name: 'mine', summary: 'a test', decisions: { ${decisions} } };\n`);

  /** A folder with the variant mine.mjs, its counterexample found.json, and a copy without steps, stale.json. */
  async function searched(): Promise<string> {
    const folder = emptyFolder();
    write(join(folder, 'mine.mjs'), bug);
    await typed(`etcdsim check --variant ./mine.mjs --seed 1 --jobs 1 --out first ${flags}`.trim(), folder);
    const found = read(join(folder, 'first', readdirSync(join(folder, 'first')).find((name) => /json$/.test(name))!));
    writeFileSync(join(folder, 'found.json'), JSON.stringify(found));
    writeFileSync(join(folder, 'stale.json'), JSON.stringify(withoutSteps(found)));
    return folder;
  }

  test('fails after an edit that leaves the bug, and the printed command replays the violation', {
    tags: 'slow',
  }, async () => {
    const folder = await searched();
    write(join(folder, 'mine.mjs'), `${bug} /* edited */`);
    const bySteps = await typed('etcdsim replay found.json --fixed', folder);
    expect([bySteps.exitCode, existsSync(join(folder, 'counterexamples'))]).toEqual([1, false]);
    expect((await typed(printedCommand(bySteps.stdout), folder)).stdout).toBe(bySteps.stdout);

    const bySearch = await typed('etcdsim replay stale.json --fixed', folder);
    expect([bySearch.exitCode, bySearch.stderr]).toEqual([1, expect.stringContaining('the recorded steps pass, but')]);
    expect((await typed(printedCommand(bySearch.stdout), folder)).stderr).toBe('the same as recorded\n');
    expect(await typed('etcdsim replay stale.json --fixed --jobs 2', folder)).toEqual(bySearch);
  });

  test('does not pass if Ctrl-C stops the short search', { tags: 'slow' }, async () => {
    const folder = await searched();
    write(join(folder, 'fixed.mjs'), fix);
    const { exitCode, stderr } = await inFolder(folder, () =>
      interrupt('replay', 'found.json', '--variant', './fixed.mjs', '--fixed'),
    );
    expect([exitCode, stderr.includes('passed')], stderr).toEqual([130, false]);
  });

  test('passes once it is fixed, unless the unedited variant passes too', { tags: 'slow' }, async () => {
    const folder = await searched();
    write(join(folder, 'fixed.mjs'), fix);
    const { exitCode, stderr } = await typed('etcdsim replay found.json --variant ./fixed.mjs --fixed', folder);
    expect(exitCode).toBe(0);
    expect(unwrapped(stderr)).toMatch(
      /passed: \d+ random runs .*\nthe recorded steps still fail with the recorded variant/,
    );
    expect((await typed('etcdsim replay stale.json --variant ./fixed.mjs --fixed', folder)).exitCode).toBe(2);
  });
});

test.each([
  [6, undefined, ['store-commit-first']],
  [8, 6, undefined],
  [9, undefined, undefined],
])('format %i with the edition %s runs without the precautions %s', (number, edition, without) => {
  const stored = JSON.parse(readFileSync('test/search/torn-commit.json', 'utf8'));
  const file = { ...stored, format: `etcdsim-counterexample-${number}`, schedule: { ...stored.schedule, edition } };
  const upgraded = readCounterexample(JSON.stringify(file)) as Counterexample;
  expect(Object(upgraded.schedule).without).toEqual(without);
  expect(readCounterexample(JSON.stringify(upgraded))).toEqual(upgraded);
});
