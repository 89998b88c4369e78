import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
// @ts-expect-error: a script without types
import { recordSources, staleResults } from '../../scripts/result-sources.mjs';
import { emptyFolder } from '../empty-folder.js';

test('a result is stale once its own sources have changed, wherever the project lies', () => {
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
