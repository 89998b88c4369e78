// @module-tag long

/* A results folder has copies of its plug-ins, from which it repeats anywhere. */

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { HAS_SYMLINKS } from '../platform.ts';
import { emptyFolder, typed } from './invoke.ts';

const SCENARIO = 'name: a\nworkload: { kind: sequential, operations: put, count: 10 }\n';
const balancerImporting = (specifier: string, name = 'mine'): string => `import { first } from '${specifier}';
export default {
  name: '${name}',
  summary: 'the first ready member',
  newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: first(ready) }) }),
};
`;
const FIRST = 'export const first = (list) => list[0];\n';
const packageIn = (folder: string, version = '1.2.3') => ({
  [`${folder}/node_modules/picker/package.json`]: JSON.stringify({ name: 'picker', version, type: 'module' }),
  [`${folder}/node_modules/picker/index.js`]: `${FIRST}// ${version}\n`,
});

/** A TypeScript balancer of two files, whose import lies outside its own folder and uses a package. */
const PROJECT = {
  'own/a.yaml': SCENARIO,
  'own/package.json': '{ "type": "module", "dependencies": { "picker": "^1.0.0" } }',
  'own/src/mine.ts': balancerImporting('../lib/first.ts'),
  'own/lib/first.ts':
    "import { first as pick } from 'picker';\r\nexport const first = (list: unknown[]) => pick(list);\r\n",
  ...packageIn('own'),
};
const SWEEP = 'sweep a.yaml --vary balancer=round-robin,./src/mine.ts --replications 2';

function workplace(files: Readonly<Record<string, string>>) {
  const root = emptyFolder();
  const at = (name: string) => join(root, name);
  const write = (more: typeof files): void => {
    for (const [name, text] of Object.entries(more)) {
      mkdirSync(dirname(at(name)), { recursive: true });
      writeFileSync(at(name), text);
    }
  };
  write(files);
  const etcdsim = (line: string, cwd = '.') =>
    typed(`etcdsim ${line} --jobs 1`.replace(/(merge.*) --jobs 1/, '$1'), at(cwd));
  const succeed = async (line: string, cwd = '.') => {
    const outcome = await etcdsim(line, cwd);
    expect(outcome.exitCode, outcome.stderr).toBe(0);
    return outcome;
  };
  /** All files below a folder, except for `machine.json` and installed packages. */
  const filesIn = (folder: string): Record<string, string> =>
    Object.fromEntries(
      readdirSync(at(folder), { recursive: true, withFileTypes: true })
        .filter(
          (entry) => entry.isFile() && entry.name !== 'machine.json' && !entry.parentPath.includes('node_modules'),
        )
        .map(({ parentPath, name }) => join(parentPath, name))
        .map((path) => [relative(at(folder), path).replaceAll('\\', '/'), readFileSync(path, 'utf8')]),
    );
  return { at, write, etcdsim, succeed, filesIn };
}

test.each([SWEEP, 'run a.yaml --balancer ./src/mine.ts', SWEEP.replace('sweep', 'compare')])(
  '%s repeats from its folder alone, after one message',
  async (line) => {
    const { at, write, etcdsim, succeed, filesIn } = workplace(PROJECT);
    const { stderr } = await succeed(`${line} --out ../review/results`, 'own');
    expect(stderr.replace(/\s+/g, ' ')).toContain('plug-in-copies: lib/first.ts, package.json, src/mine.ts');
    const copies = filesIn('review/results/plug-in-copies');
    expect(copies['lib/first.ts']).toBe(PROJECT['own/lib/first.ts']);
    expect(JSON.parse(copies['package.json']!)).toMatchObject({ type: 'module', dependencies: { picker: '1.2.3' } });
    rmSync(at('own'), { recursive: true });
    write({ 'review/package.json': '{ "type": "commonjs" }' });

    const repeat = `${line.split(' ')[0]} results/manifest.json --out again`;
    const refused = await etcdsim(repeat, 'review');
    expect(refused.exitCode).toBe(2);
    expect(refused.stderr).toMatch(/npm install .* --prefix \S*plug-in-copies'? picker@1\.2\.3\n/);
    expect(refused.stderr).toContain('add --run-plug-ins');
    write(packageIn('review/results/plug-in-copies'));
    await succeed(`${repeat} --run-plug-ins`, 'review');
    expect(filesIn('review/again')).toEqual(filesIn('review/results'));
  },
);

test('one message lists a missing file, a changed file and a package of another version', async () => {
  const { at, write, etcdsim, succeed } = workplace(PROJECT);
  await succeed(`${SWEEP} --out ../r`, 'own');
  rmSync(at('r/plug-in-copies/src/mine.ts'));
  write({ 'r/plug-in-copies/lib/first.ts': FIRST, ...packageIn('r', '2.0.0') });
  const { stderr } = await etcdsim('sweep r/manifest.json --run-plug-ins');
  for (const problem of ['mine.ts is missing', 'first.ts is not the file', 'picker 1.2.3 is missing (found 2.0.0)'])
    expect(stderr).toContain(problem);
});

test('a file that is there is not called missing, if its importer does not load', async () => {
  const { at, write, etcdsim, succeed } = workplace(PROJECT);
  await succeed(`${SWEEP} --out ../r`, 'own');
  write({ 'r/plug-in-copies/package.json': '{ "type": "commonjs" }' });
  cpSync(at('own/node_modules'), at('node_modules'), { recursive: true });
  const { exitCode, stderr } = await etcdsim('sweep r/manifest.json --run-plug-ins');
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/does not load.*"type": "module"/s)]);
  expect(stderr).not.toContain('missing');
});

test('a package that came from no registry is named, but gets no install command', async () => {
  const { etcdsim, succeed, filesIn } = workplace({
    ...PROJECT,
    'own/package.json': '{ "type": "module", "dependencies": { "picker": "git+https://bob:pw@example.org/picker" } }',
  });
  await succeed(`${SWEEP} --out ../r`, 'own');
  expect(JSON.stringify(filesIn('r'))).not.toContain('example.org');
  const { stderr } = await etcdsim('sweep r/manifest.json --run-plug-ins');
  expect(stderr).toContain('picker 1.2.3 is missing; it came from no registry');
  expect(stderr).not.toContain('npm install');
});

test('plug-ins with the same file name, and files of another module type, are copied so that they load', async () => {
  const { at, succeed, filesIn } = workplace({
    'own/a.yaml': SCENARIO,
    'own/one/package.json': '{ "type": "module", "imports": { "#first": "./lib/first.js" } }',
    'own/one/index.js': balancerImporting('#first', 'one'),
    'own/one/lib/first.js': FIRST,
    'own/two/index.js': balancerImporting('./old/last.js', 'two'),
    'own/two/old/package.json': '{ "type": "commonjs" }',
    'own/two/old/last.js': 'exports.first = (list) => list.at(-1);\n',
  });
  await succeed('sweep a.yaml --vary balancer=./one/index.js,./two/index.js --out ../r', 'own');
  rmSync(at('own'), { recursive: true });
  await succeed('sweep r/manifest.json --run-plug-ins --out again');
  expect(filesIn('again')).toEqual(filesIn('r'));
});

test('merge carries the copies along', { tags: 'slow' }, async () => {
  const { succeed, filesIn } = workplace(PROJECT);
  for (const shard of [1, 2]) await succeed(`${SWEEP} --shard ${shard}/2 --out ../parts/${shard}`, 'own');
  await succeed(`${SWEEP} --out ../whole`, 'own');
  await succeed('merge parts --out merged');
  await succeed('merge merged --out merged');
  expect(filesIn('merged')).toEqual(filesIn('whole'));
});

test.each(['.', 'src', 'plug-in-copies'])(
  'with --out ., originals in %s are never adopted, moved or deleted',
  { tags: 'slow' },
  async (folder) => {
    const own = { 'mine.js': balancerImporting('./first.js'), 'first.js': FIRST, 'package.json': '{"type":"module"}' };
    const originals = Object.entries(own).map(([name, text]) => [join(folder, name).replaceAll('\\', '/'), text]);
    const { succeed, filesIn } = workplace({ 'a.yaml': SCENARIO, ...Object.fromEntries(originals) });
    for (let i = 0; i < 2; i++) await succeed(`sweep a.yaml --balancer ./${folder}/mine.js --out .`);
    await succeed('sweep manifest.json --run-plug-ins');
    await succeed('sweep a.yaml --out .');
    const left = Object.entries(filesIn('.')).filter(([name]) => /(\.js|package\.json)$/.test(name));
    expect(left.sort()).toEqual(originals.sort());
  },
);

test('a copy that the user has run as a plug-in stays, with its package.json', async () => {
  const { at, succeed } = workplace({
    'a.yaml': SCENARIO,
    'mine.mjs': balancerImporting('./first.mjs'),
    'first.mjs': FIRST,
  });
  await succeed('run a.yaml --balancer ./mine.mjs --out r');
  await succeed('run a.yaml --balancer r/plug-in-copies/mine.mjs --out r');
  await succeed('run a.yaml --out r');
  expect(readdirSync(at('r/plug-in-copies'))).toEqual(['first.mjs', 'mine.mjs', 'package.json']);
});

test('a manifest that has made room for the results of another command still finds its copies', async () => {
  const { at, succeed } = workplace({
    'a.yaml': SCENARIO,
    'own/mine.mjs': balancerImporting('./first.mjs'),
    'own/first.mjs': FIRST,
  });
  await succeed('sweep a.yaml --balancer own/mine.mjs --out r');
  await succeed('run a.yaml --out r');
  rmSync(at('own'), { recursive: true });
  await succeed('sweep r/kept-sweep/manifest.json --run-plug-ins');
});

test.runIf(HAS_SYMLINKS)(
  'imports through a symlink are copied, and no symlink leads the copies out of the folder',
  async () => {
    const { at, succeed } = workplace({
      'a.yaml': SCENARIO,
      'own/mine.mjs': balancerImporting('./lib/first.mjs'),
      'shared/first.mjs': FIRST,
    });
    symlinkSync(at('shared'), at('own/lib'));
    for (const name of ['r', 'outside']) mkdirSync(at(name));
    symlinkSync(at('outside'), at('r/plug-in-copies'));
    await succeed('run a.yaml --balancer own/mine.mjs --out r');
    expect(readdirSync(at('outside'))).toEqual([]);
    for (const name of ['own', 'shared']) rmSync(at(name), { recursive: true });
    await succeed('run r/manifest.json --run-plug-ins');
  },
);

test('a journal cannot make merge copy a file from or to another folder', async () => {
  const { at, write, etcdsim, succeed } = workplace(PROJECT);
  await succeed(`${SWEEP} --out ../r`, 'own');
  const journal = readFileSync(at('r/cells.jsonl'), 'utf8');
  write({ 'r/cells.jsonl': journal.replace('"name":"lib/first.ts"', '"name":"../../own/lib/first.ts"') });
  expect(await etcdsim('merge r --out deep/er')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('inside the folder'),
  });
  expect(existsSync(at('deep'))).toBe(false);
});
