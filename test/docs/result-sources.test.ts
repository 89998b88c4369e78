import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
// @ts-expect-error: a script without types
import { DATED_STUDIES, recordSources, staleResults, TRANSCRIPT_TOOLS } from '../../scripts/result-sources.mjs';
import { emptyFolder } from '../empty-folder.js';

test('a result becomes stale when its own sources change, but not when the project is moved', () => {
  const [original, root] = [emptyFolder(), emptyFolder()];
  for (const folder of ['results/atlas', 'results/hedging', 'src/model', 'src/tools/atlas']) {
    mkdirSync(join(original, folder), { recursive: true });
  }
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
  ['scripts/mutation/sample.mjs', 1],
])('adding %s makes %i results stale, even if the project is in a hidden folder', (file, count) => {
  const root = join(emptyFolder(), '.projects');
  mkdirSync(join(root, 'results/check-power'), { recursive: true });
  recordSources('check-power', root);

  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), '');
  expect(staleResults(root)).toHaveLength(count);
});

test.each([
  ['src/model/costs.ts', 'const cost = 85;', '/** In µs. */\nconst cost = 85; // measured\n', 0],
  ['src/model/costs.ts', "const url = 'a//b';", "const url = 'a//c';", 1],
  ['scenarios/hello.yaml', 'name: hello', '# The first scenario.\nname: hello', 0],
  ['scenarios/hello.yaml', 'seed: 1', 'seed: 2', 1],
])('changing %s from %j to %j makes %i results stale', (file, before, after, count) => {
  const root = emptyFolder();
  for (const folder of ['results/atlas', dirname(file)]) mkdirSync(join(root, folder), { recursive: true });
  writeFileSync(join(root, file), before);
  recordSources('atlas', root);
  writeFileSync(join(root, file), after);
  expect(staleResults(root)).toHaveLength(count);
});

test('the sensitivity study becomes stale when a calibrated cost changes, but not when an option is added beside it', () => {
  const root = emptyFolder();
  for (const folder of ['results/sensitivity', 'src/scenario']) mkdirSync(join(root, folder), { recursive: true });
  const write = (text: string) => writeFileSync(join(root, 'src/scenario/cluster.ts'), text);
  write('const COSTS = { put: 85 };');
  recordSources('sensitivity', root);
  write('const COSTS = { put: 85 }; export const OPTION = true;');
  expect(staleResults(root)).toEqual([]);
  write('const COSTS = { put: 90 };');
  expect(staleResults(root)).toHaveLength(1);
});

test('all sources of the dated studies exist', () => {
  const sources = Object.values<string[]>(DATED_STUDIES).flat();
  expect(sources.filter((source) => !existsSync(new URL(`../../${source}`, import.meta.url)))).toEqual([]);
});

test('the transcripts become stale when a tool that they run changes, but not when another tool does', () => {
  const root = emptyFolder();
  for (const folder of ['results/transcripts', 'src/tools/import', 'src/tools/drill'])
    mkdirSync(join(root, folder), { recursive: true });
  recordSources('transcripts', root);
  writeFileSync(join(root, 'src/tools/import/text.ts'), '');
  expect(staleResults(root)).toEqual([]);
  writeFileSync(join(root, 'src/tools/drill/text.ts'), '');
  expect(staleResults(root)).toHaveLength(1);
});

test('each command that the transcripts run has a folder of its name in src/tools', () => {
  expect(TRANSCRIPT_TOOLS).toContain('src/tools/run');
  expect(TRANSCRIPT_TOOLS.filter((folder: string) => !existsSync(new URL(`../../${folder}`, import.meta.url)))).toEqual(
    [],
  );
});
