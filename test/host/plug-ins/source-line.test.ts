import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const balancer = (line: string): string => `import { fail } from './helper.mjs';
export default {
  name: 'bad', summary: 'fails',
  newPicker: (ready) => ({
    pick() {
      ${line};
    },
  }),
};`;

test.for([
  [balancer('ready.no.such'), 'bad.mjs:6'],
  [balancer('fail()'), 'helper.mjs:2'],
  [balancer('Math.random()'), 'bad.mjs:6'],
  ['\n\nnull.x;', 'bad.mjs:3'],
] as const)('a plug-in error names the source file and line (case %#)', { tags: 'long' }, async ([code, place]) => {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'helper.mjs'), "\nexport const fail = () => JSON.parse('');");
  writeFileSync(join(folder, 'bad.mjs'), code);
  expect((await invoke('run', 'hello', '--balancer', join(folder, 'bad.mjs'))).stderr).toContain(`(${place}`);
});
