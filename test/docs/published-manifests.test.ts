// @module-tag long

/* A reader can give any published manifest to the command that wrote it. Repeating the runs would take too long for a test. */

import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { interrupt, invoke } from '../cli/invoke.ts';

const manifestsOf = (kind: string): readonly string[] =>
  globSync('results/**/manifest.json').filter((file) => readFileSync(file, 'utf8').includes(`"etcdsim-${kind}-`));

test.each(manifestsOf('sweep'))('sweep accepts %s', async (file) => {
  // This shard has no runs.
  const { exitCode, stderr } = await invoke('sweep', file, '--run-plug-ins', '--shard', '99999/99999');
  expect(exitCode, stderr).toBe(0);
  expect(stderr).not.toContain('dropped the options');
});

test.each(manifestsOf('comparison'))('compare accepts %s', async (file) => {
  const { exitCode, stderr } = await interrupt('compare', file, '--run-plug-ins');
  expect(exitCode, stderr).toBe(130);
});
