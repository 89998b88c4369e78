// @module-tag slow
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { writeFiles } from '../../files.ts';

/* Each of these plug-ins throws if a second run uses it. */

const FILES = {
  'once.mjs': `await 0;
    let used = false;
    export function use() { if (used) throw new Error('a second run'); used = true; }`,
  'balancer.mjs': `import { use } from './once.mjs';
    export default { name: 'once', summary: 'round robin', shared: use, newPicker(ready) {
      let next = 0;
      return { pick: () => ({ kind: 'complete', subconnection: ready[next++ % ready.length] }) };
    } };`,
  'invariant.mjs': `import { use } from './once.mjs';
    export default { property: 'Once', meaning: 'nobody leads', start() {
      use();
      return { after: (event) => (event.state === 'leader' ? 'somebody leads' : undefined) };
    } };`,
  'own.yaml': `name: own
client: { balancer: balancer.mjs }
workload: { kind: open-loop, operations: put, rate: 20/s }
stop: { after: 10s }`,
};

describe('plug-in state does not leak between runs', () => {
  test.each([
    'sweep own.yaml --replications 3 --jobs 2',
    'sweep own.yaml --replications 2 --jobs 1 --set warm-up=auto',
    'compare own.yaml --vary cluster.disk=ssd,slow --axis cluster.disk --replications 2 --jobs 1',
    'drill own.yaml --failures leader-dies --replications 1 --jobs 1',
    'check --balancer balancer.mjs --runs 0',
    'check --invariant invariant.mjs --runs 3 --seed 1 --out found',
  ])('in etcdsim %s', async (line) => {
    const folder = writeFiles(emptyFolder(), FILES);
    const args = line.split(' ').map((word) => (word in FILES || word === 'found' ? join(folder, word) : word));
    const { exitCode, stderr } = await invoke(...args);
    expect(stderr).not.toContain('a second run');
    expect(exitCode, stderr).toBeLessThan(2);
  });
});
