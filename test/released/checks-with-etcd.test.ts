// @module-tag long
import { describe, test } from 'vitest';
import { CHECK_GROUPS, expectToPass } from './checks.ts';

/* The checks of earlier releases that start real etcd. They have their own file, because the project `servers` selects whole files. */

describe('with real etcd', { tags: 'etcd' }, () => {
  for (const group of CHECK_GROUPS.filter(({ tags }) => tags.includes('etcd'))) {
    test(group.title, { tags: group.tags }, () => expectToPass(group));
  }
});
