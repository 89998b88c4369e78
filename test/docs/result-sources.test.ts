import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { expect, test } from 'vitest';
import { recordSources, sourcesOf, staleResults, TRANSCRIPT_TOOLS } from '../../scripts/result-sources.ts';
import { emptyFolder } from '../empty-folder.ts';

/** Creates the given folders of results/, and an almost empty file or folder for each of their sources. */
function projectWith(results: string[], root = emptyFolder()): string {
  for (const name of results) {
    mkdirSync(join(root, 'results', name), { recursive: true });
    for (const source of sourcesOf(name)) {
      const [path = '', constant] = source.split('#');
      const isFile = extname(path) !== '';
      mkdirSync(join(root, isFile ? dirname(path) : path), { recursive: true });
      if (isFile) writeFileSync(join(root, path), constant === undefined ? '' : `const ${constant} = {};`);
    }
  }
  return root;
}

test('a result becomes stale when its own sources change, but not when the project is moved', () => {
  const [original, root] = [projectWith(['atlas', 'hedging']), emptyFolder()];
  writeFileSync(join(original, 'src/model/costs.ts'), '85');
  for (const name of ['atlas', 'hedging']) recordSources(name, original);
  cpSync(original, root, { recursive: true });
  expect(staleResults(root)).toEqual([]);

  writeFileSync(join(root, 'src/tools/atlas/text.ts'), '');
  expect(staleResults(root)).toEqual([{ name: 'atlas', command: 'npm run results -- atlas' }]);

  writeFileSync(join(root, 'src/model/costs.ts'), '90');
  expect(staleResults(root)).toHaveLength(2);
});

test.each([
  ['src/search/steering/node_modules/acorn/index.js', 0],
  ['scripts/mutation/labels.json', 0],
  ['src/search/steering/.DS_Store', 0],
  ['src/model/costs.ts', 0],
  ['src/search/core/random-walk.ts', 1],
  ['src/search/members/liveness-judge.ts', 1],
  ['src/checking/liveness.ts', 1],
  ['scripts/mutation/sample.ts', 1],
])('writing %s makes %i results stale, even if the project is in a hidden folder', (file, count) => {
  const root = projectWith(['check-power'], join(emptyFolder(), '.projects'));
  recordSources('check-power', root);

  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), 'changed');
  expect(staleResults(root)).toHaveLength(count);
});

test.each([
  ['src/model/costs.ts', 'const cost = 85;', '/** In µs. */\nconst cost = 85; // measured\n', 0],
  ['src/model/costs.ts', "const url = 'a//b';", "const url = 'a//c';", 1],
  ['scenarios/hello.yaml', 'name: hello', '# The first scenario.\nname: hello', 0],
  ['scenarios/hello.yaml', 'seed: 1', 'seed: 2', 1],
])('changing %s from %j to %j makes %i results stale', (file, before, after, count) => {
  const root = projectWith(['atlas']);
  writeFileSync(join(root, file), before);
  recordSources('atlas', root);
  writeFileSync(join(root, file), after);
  expect(staleResults(root)).toHaveLength(count);
});

test('the sensitivity study becomes stale when a calibrated cost changes, but not when an option is added beside it', () => {
  const root = projectWith(['sensitivity']);
  const write = (text: string) => writeFileSync(join(root, 'src/scenario/cluster.ts'), text);
  write('const COSTS = { put: 85 };');
  recordSources('sensitivity', root);
  write('const COSTS = { put: 85 }; export const OPTION = true;');
  expect(staleResults(root)).toEqual([]);
  write('const COSTS = { put: 90 };');
  expect(staleResults(root)).toHaveLength(1);
});

test('a source that does not exist is an error, which names it', () => {
  const root = projectWith(['atlas']);
  recordSources('atlas', root);
  rmSync(join(root, 'src/tools/atlas'), { recursive: true });
  const message = 'src/tools/atlas, a source of results/atlas, does not exist';
  expect(() => staleResults(root)).toThrow(message);
  expect(() => recordSources('atlas', root)).toThrow(message);
});

test('all sources of the published results exist', () => {
  const sources = readdirSync(new URL('../../results', import.meta.url)).flatMap(sourcesOf);
  expect(sources.filter((source) => !existsSync(new URL(`../../${source}`, import.meta.url)))).toEqual([]);
});

test('the transcripts become stale when a tool that they run changes, but not when another tool does', () => {
  const root = projectWith(['transcripts']);
  mkdirSync(join(root, 'src/tools/import'));
  recordSources('transcripts', root);
  writeFileSync(join(root, 'src/tools/import/text.ts'), '');
  expect(staleResults(root)).toEqual([]);
  writeFileSync(join(root, 'src/tools/drill/text.ts'), '');
  expect(staleResults(root)).toHaveLength(1);
});

test('each command that the transcripts run has a folder of its name in src/tools', () => {
  expect(TRANSCRIPT_TOOLS).toContain('src/tools/run');
  expect(TRANSCRIPT_TOOLS.filter((folder) => !existsSync(new URL(`../../${folder}`, import.meta.url)))).toEqual([]);
});
