import { expect, test } from 'vitest';
import { runSuite } from '../../../src/tools/reproduce/index.ts';
import { thesisInit } from '../../../src/tools/reproduce/suites/thesis-init.ts';

// test/package.test.ts runs all replications, and compares the result with results/.
test("the thesis's table 6.1 is reproduced within its tolerances", async () => {
  const { rows } = await runSuite(thesisInit, { replications: 2, jobs: 1 });
  expect(rows.filter(({ name }) => name === 'initialisation time')).toHaveLength(8);
  expect(rows.filter(({ status }) => status !== 'ok')).toEqual([]);
});
