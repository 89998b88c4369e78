// @module-tag bash

import { expect, test } from 'vitest';
import { inShell } from '../invoke.ts';

/** The exit code of a run with one crash, whose reader leaves before the verdict's cause is printed. */
async function exitCodeWith(assertion: string): Promise<string> {
  const crash = '--set "faults=[{ at: 1s, action: crash, target: leader }]" --set workload.count=300';
  const { stdout } = await inShell(
    `etcdsim run hello ${crash} --expect "${assertion}" | true; echo "\${PIPESTATUS[0]}"`,
  );
  return stdout.trim();
}

test('a reader that leaves early does not hide a failed assertion', { tags: 'long' }, async () => {
  expect(await exitCodeWith('no_writes < 10ms')).toBe('1');
});

test('a reader that leaves early is no error by itself', { tags: 'long' }, async () => {
  expect(await exitCodeWith('no_writes < 10s')).toBe('0');
});
