/* Every option that writes a single file, against each kind of file that may already be there. */

import { copyFileSync, existsSync, linkSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { JUNIT_FILE, writeSingleFile } from '../../../src/cli/output/single-file.ts';
import { PREDICTIONS_FILE } from '../../../src/tools/forecast/model-files.ts';
import { predictionsCsv } from '../../../src/tools/forecast/training/predictions.ts';
import { HAS_SYMLINKS } from '../../platform.ts';
import { contentOf, emptyFolder, inFolder, invoke } from '../invoke.ts';

const RELEASED = resolve('test/released');
const MEMBERS = join(RELEASED, '2.2.0-5d44d94e/members.txt');
const WINDOWS = join(RELEASED, '2.2.0-5d44d94e/stored/data-set/windows.csv');
const RUN = ['run', 'hello', '--set', 'stop.after=2s'];
const IMPORT = ['import', MEMBERS, '--no-run'];
const TRAIN = ['forecast', 'train', '--model', 'threshold-rule', '--data', WINDOWS];
const LOG = '2027-01-05 04:47:25.000000 W | wal: sync duration of 3.2s, expected less than 1s\n';

/** A new folder with these files, and functions that work in it. */
function folderWith(files: Readonly<Record<string, string>> = {}) {
  const folder = emptyFolder();
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  for (const [name, text] of Object.entries(files)) write(name, text);
  return {
    folder,
    write,
    read: (name: string) => readFileSync(join(folder, name), 'utf8'),
    run: (...args: readonly string[]) => inFolder(folder, () => invoke(...args)),
  };
}

/** Files of users and of other programs, most of which resemble one of etcdsim's. */
const FOREIGN = {
  scenario: 'name: mine\n',
  log: LOG,
  package: '{\n  "name": "mine"\n}\n',
  "Vitest's report": '<?xml version="1.0" encoding="UTF-8" ?>\n<testsuites name="vitest tests" tests="1">\n',
  scrape: '# TYPE up gauge\n# HELP up Whether it is up.\nup{instance="m1",job="etcd"} 1 1767225600\n# EOF\n',
  page: '<!doctype html>\n<html lang="en">\n  <head>\n    <meta name="color-scheme" content="light dark">\n',
  'page saved from the playground': '<!doctype html>\n<html lang="en"><head></head><script id="etcdsim-report">',
  'trace of real etcd': '{"level":"debug","ts":1767225600.1,"tag":"trace","event":{}}\n',
  'data set': readFileSync(WINDOWS, 'utf8').slice(0, 1000),
  'notes below blank lines': `${'\n'.repeat(100_000)}notes`,
};

describe.each([
  ['run --report', [...RUN, '--report']],
  ['run --junit', [...RUN, '--junit']],
  ['run --openmetrics', [...RUN, '--openmetrics']],
  ['run --tla', [...RUN, '--tla']],
  ['import --out', [...IMPORT, '--out']],
  ['import --report', [...IMPORT, '--report']],
  ['playground --out', ['playground', '--out']],
  ['forecast train --out', [...TRAIN, '--out']],
])('%s', (_, args) => {
  test('refuses every file that etcdsim did not write, and does no work', async () => {
    for (const [what, text] of Object.entries(FOREIGN)) {
      const { folder, run } = folderWith({ 'file.json': text });
      const { exitCode, stdout, stderr } = await run(...args, 'file.json');
      expect({ exitCode, stdout }, what).toEqual({ exitCode: 2, stdout: '' });
      expect(stderr, what).toMatch(/^error: --\w+ file\.json: would overwrite [^:]*\nhint: [^:]*$/);
      expect(contentOf(folder), what).toEqual({ 'file.json': text });
    }
  });

  test('replaces an empty file, and then its own output, without leaving other files', async () => {
    const { folder, run, read } = folderWith({ 'file.json': '\n' });
    expect((await run(...args, 'file.json')).exitCode).toBe(0);
    const first = read('file.json');
    expect(first.length).toBeGreaterThan(50);
    expect((await run(...args, 'file.json')).exitCode).toBe(0);
    expect(read('file.json')).toBe(first);
    expect(readdirSync(folder).filter((name) => name !== 'file.md')).toEqual(['file.json']);
  });
});

test.each([
  ['sweep hello --report'],
  ['sweep hello --junit'],
  ['compare hello hello --report'],
  ['compare hello hello --junit'],
  ['drill hello --report'],
  ['drill hello --junit'],
  ['advise hello --report'],
  ['limit hello --vary rate=1/s..2/s --expect errors=0 --report'],
  ['verify hello --report'],
  ['merge . --report'],
  ['reproduce thesis-init --report'],
  ['check --report'],
  ['replay mine.json --report'],
  ['forecast value --report'],
  ['forecast train --model xgboost --data windows.csv --out model.json --predictions'],
])('%s refuses a file that etcdsim did not write', async (command) => {
  const { folder, run } = folderWith({ 'mine.json': FOREIGN.package });
  const { exitCode, stderr } = await run(...command.split(' '), 'mine.json');
  expect(stderr).toContain('mine.json: would overwrite');
  expect(exitCode).toBe(2);
  expect(contentOf(folder)).toEqual({ 'mine.json': FOREIGN.package });
});

test.each(['--report', '--out'])('import %s *.log leaves the first log alone', async (flag) => {
  const logs = { 'n1.log': LOG, 'n2.log': LOG };
  const { folder, run } = folderWith(logs);
  expect((await run('import', flag, 'n1.log', 'n2.log')).exitCode).toBe(2);
  expect(contentOf(folder)).toEqual(logs);
});

test.runIf(HAS_SYMLINKS)('an input is also protected under another name', async () => {
  const { folder, run, read } = folderWith({ 'n1.log': LOG });
  symlinkSync('n1.log', join(folder, 'soft'));
  linkSync(join(folder, 'n1.log'), join(folder, 'hard'));
  for (const name of ['soft', 'hard', 'n1.log']) expect((await run('import', '.', '--out', name)).exitCode).toBe(2);
  expect(read('n1.log')).toBe(LOG);
});

test('two options that name one new file lose neither output', async () => {
  const { run, read } = folderWith();
  await run(...RUN, '--tla', 'both', '--openmetrics', 'both');
  expect(read('kept-files/both')).toContain('"tag":"trace"');
  expect(read('both')).toContain('# EOF');
});

test('a file that the user writes while the command works is kept', async () => {
  const { folder, read } = folderWith({ 'junit.xml': 'notes' });
  await writeSingleFile(JUNIT_FILE, join(folder, 'junit.xml'), 'new');
  expect([read('junit.xml'), read('kept-files/junit.xml')]).toEqual(['new', 'notes']);
});

describe('a twin', () => {
  test('is replaced without a copy if it is unedited, even by a different twin', async () => {
    const { folder, run, read } = folderWith();
    await run(...IMPORT, '--out', 'twin.yaml');
    await run(...IMPORT, '--out', 'twin.yaml', '--name', 'other');
    expect(read('twin.yaml')).toContain('name: other');
    expect(readdirSync(folder)).toEqual(['twin.yaml']);
  });

  test('is kept after each edit, wherever the edit is', async () => {
    const { run, read, write } = folderWith();
    await run(...IMPORT, '--out', 'twin.yaml');
    const twin = read('twin.yaml');
    const edits = {
      'kept-files': `${twin}expect: [errors = 0]\n`,
      'kept-files-2': `# Reviewed.\n${twin}`,
      'kept-files-3': twin.replace('60s', '90s'),
      'kept-files-4': twin.slice(0, twin.indexOf('stop:')),
    };
    for (const [subfolder, edited] of Object.entries(edits)) {
      write('twin.yaml', edited);
      const { exitCode, stderr } = await run(...IMPORT, '--out', 'twin.yaml');
      expect([exitCode, read('twin.yaml'), read(`${subfolder}/twin.yaml`)]).toEqual([0, twin, edited]);
      expect(stderr).toContain(`warning: moved to ${subfolder},`);
    }
  });

  test.each([['.'], ['members.txt', 'twin.yaml']])(
    'is not read as a source of the next import of %s',
    async (...sources) => {
      const { run, read } = folderWith({ 'members.txt': readFileSync(MEMBERS, 'utf8') });
      await run('import', 'members.txt', '--no-run', '--out', 'twin.yaml');
      const first = read('twin.yaml');
      expect((await run('import', ...sources, '--no-run', '--out', 'twin.yaml')).exitCode).toBe(0);
      expect(read('twin.yaml')).toBe(first);
    },
  );

  test('without a checksum needs no copy if the new twin is the same', async () => {
    const { folder, run, write } = folderWith();
    write('twin.yaml', (await run(...IMPORT, '--name', 'twin')).stdout);
    expect((await run(...IMPORT, '--out', 'twin.yaml')).exitCode).toBe(0);
    expect(readdirSync(folder)).toEqual(['twin.yaml']);
  });

  test.each(['0.3.0-27cf6716', '1.10.0-7515728e', '1.12.0-b526ab56/stored'])(
    'of %s is replaced, and kept',
    async (at) => {
      const old = readFileSync(join(RELEASED, at, 'twin.yaml'), 'utf8');
      const { run, read } = folderWith({ 'mine.yaml': old });
      expect((await run(...IMPORT, '--out', 'mine.yaml')).exitCode).toBe(0);
      expect(read('mine.yaml')).toContain('name: mine');
      expect(read('kept-files/mine.yaml')).toBe(old);
    },
  );
});

describe('forecast train', () => {
  test('refuses to replace notes that are named like the card', async () => {
    const { folder, run } = folderWith({ 'model.md': '# model\n\nMy notes.\n' });
    expect((await run(...TRAIN, '--out', 'model.json')).exitCode).toBe(2);
    expect(contentOf(folder)).toEqual({ 'model.md': '# model\n\nMy notes.\n' });
  });

  test('replaces an unedited model and card by different ones, without a copy', async () => {
    const { folder, run, read } = folderWith();
    await run(...TRAIN, '--out', 'model.json');
    await run(...TRAIN, '--out', 'model.json', '--model', 'nearest-neighbour');
    expect(read('model.md')).toContain('nearest-neighbour');
    expect(readdirSync(folder)).toEqual(['model.json', 'model.md']);
  });

  test.each(['model.md', 'model.json'])('keeps an edited %s', async (name) => {
    const { folder, run, read, write } = folderWith();
    await run(...TRAIN, '--out', 'model.json');
    const edited = read(name).replace(/\d/, '42');
    write(name, edited);
    expect((await run(...TRAIN, '--out', 'model.json')).exitCode).toBe(0);
    expect(contentOf(join(folder, 'kept-files'))).toEqual({ [name]: edited });
  });

  test.each([
    'test/released/0.1.0-123462c4/stored/models/rule',
    'test/released/0.1.0-123462c4/stored/models/trees',
    'test/released/0.1.0-b9bc0c0/stored/models/neighbour',
    'models/thesis-ann',
  ])('replaces %s, and keeps it', async (stem) => {
    const { folder, run, read } = folderWith();
    for (const extension of ['json', 'md']) copyFileSync(`${stem}.${extension}`, join(folder, `model.${extension}`));
    const old = contentOf(folder);
    expect((await run(...TRAIN, '--out', 'model.json')).exitCode).toBe(0);
    expect(read('model.md')).toMatch(/^# model\n/);
    expect(contentOf(join(folder, 'kept-files'))).toEqual(old);
  });

  test('replaces earlier predictions', async () => {
    const { folder, read } = folderWith({ 'old.csv': predictionsCsv([[1, 2, 3, 4, 5]], () => [[1, 0, 0, 0]]) });
    await writeSingleFile(PREDICTIONS_FILE, join(folder, 'old.csv'), 'new');
    expect([read('old.csv'), existsSync(join(folder, 'kept-files'))]).toEqual(['new', false]);
  });
});
