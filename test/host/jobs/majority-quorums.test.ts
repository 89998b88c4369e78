// @module-tag long
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { inspectQuorums } from '../../../src/host/jobs/majority-quorums.ts';
import { emptyFolder } from '../../empty-folder.ts';

function inspect(body: string, patienceMs?: number) {
  const file = join(emptyFolder(), 'mine.mjs');
  const decisions = `{ isCommitQuorum(member, { etcd, members }) { ${body} } }`;
  writeFileSync(file, `export default { name: 'mine', summary: 'a test', decisions: ${decisions} };`);
  const variant = { name: 'mine', options: {} };
  return inspectQuorums({ files: [file], variant, voters: ['m1', 'm2', 'm3'] }, patienceMs);
}

test('inspectQuorums() detects whether a variant uses majority quorums', async () => {
  expect(await inspect('return members.length >= 2;')).toBeUndefined();
  expect(await inspect('return members.length >= 3;')).toBe('isCommitQuorum');
});

test("inspectQuorums() times out if a variant's decision never returns", { tags: 'slow' }, async () => {
  await expect(inspect('for (;;);', 2000)).rejects.toThrow(/mine\.mjs.*did not return/s);
});
