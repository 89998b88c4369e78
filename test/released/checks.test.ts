// @module-tag long
import { expect, test } from 'vitest';
import { CHECK_GROUPS, expectToPass } from './checks.ts';

/* The checks of earlier releases, except for those that start real etcd (checks-with-etcd.test.ts). */

for (const group of CHECK_GROUPS.filter(({ tags }) => !tags.includes('etcd'))) {
  test(group.title, { tags: group.tags }, () => expectToPass(group));
}

test('a check with the wrong exit code fails its group, even if a later check passes', { tags: 'bash' }, async () => {
  const lines = ["check 'unknown option' 0 'etcdsim list --no-such-option'", "check 'later check' 0 'true'"];
  await expect(expectToPass({ ...CHECK_GROUPS[0]!, lines })).rejects.toThrow(
    'unknown option: expected exit code 0, found 2',
  );
});
