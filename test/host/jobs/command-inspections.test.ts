// @module-tag long
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { typed } from '../../cli/invoke.ts';
import { projectOf } from '../../released/released.ts';

const invariantNamed = (property: string): string =>
  `export default { property: '${property}', meaning: 'holds', levels: ['core', 'members'], start: () => ({ after() {} }) };`;

/** A folder with a counterexample, the variant in which it was found, and an invariant. */
function folderWithPlugIns(): string {
  const folder = projectOf('1.9.0-da543eef');
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'mine.mjs'), invariantNamed('Mine'));
  return folder;
}

async function withThreadCount(command: string, folder: string) {
  let threads = 0;
  const count = () => threads++;
  process.on('worker', count);
  try {
    return { ...(await typed(command, folder)), threads };
  } finally {
    process.off('worker', count);
  }
}

test('replay starts one thread for the variant, one for the invariant, and one for the run', async () => {
  const command = 'etcdsim replay counterexample-joint.json --variant ./joint.mjs --invariant ./mine.mjs';
  const { stdout, threads } = await withThreadCount(command, folderWithPlugIns());
  expect(stdout).toContain('violated: Exclusive Leader Lease');
  expect(threads).toBe(3);
});

test('the next command in the same process sees that a file has changed', async () => {
  const folder = folderWithPlugIns();
  const check = () =>
    withThreadCount('etcdsim check --invariant mine.mjs --runs 0 --core-runs 1 --seed 1 --jobs 1', folder);
  expect(await check()).toMatchObject({ exitCode: 0, threads: 2 });
  writeFileSync(join(folder, 'mine.mjs'), 'export default 5;');
  expect(await check()).toMatchObject({ exitCode: 2, threads: 1, stderr: expect.stringContaining('mine.mjs') });
});
