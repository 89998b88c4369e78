import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.js';

test('a plug-in keeps its name and options even if a newer built-in balancer has the same name', async () => {
  const file = join(emptyFolder(), 'mine.mjs');
  writeFileSync(
    file,
    `export default {
      name: 'nearest-healthy',
      summary: 'a test',
      options: { place: { type: 'whole-number', min: 0, default: 0, help: 'which member' } },
      newPicker: (ready, env) => ({ pick: () => ({ kind: 'complete', subconnection: ready[env.options.place] }) }),
    };`,
  );
  const args = ['--balancer', file, '--set', 'client.balancer.place=2', '--expect', 'request_share_m3 = 1'];
  expect(await invoke('run', 'hello', ...args)).toMatchObject({ exitCode: 0 });
});
