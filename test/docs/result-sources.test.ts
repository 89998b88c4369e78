import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
// @ts-expect-error: a script without types
import { recordSources, staleResults } from '../../scripts/result-sources.mjs';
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
  ['scripts/mutation/node_modules/acorn/index.js', 0],
  ['scripts/mutation/labels.json', 0],
  ['src/model/.DS_Store', 0],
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
