// @module-tag slow
import { expect, test } from 'vitest';
import { runSuite } from '../../../src/tools/reproduce/runner.ts';
import { kubernetes134 } from '../../../src/tools/reproduce/suites/kubernetes-1-34.ts';

test('a simulated Kubernetes 1.34 start-up matches the measured duration and request counts', async () => {
  // The shortest phases vary from run to run by about as much as their tolerance, so this takes all of the suite's runs.
  const { rows } = await runSuite(kubernetes134, { jobs: 1 });
  expect(rows.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(rows.length).toBeGreaterThan(50);
});
