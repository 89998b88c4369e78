// @module-tag long
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, typed } from '../../cli/invoke.ts';

const EXAMPLE = 'examples/variants/lease-reads.js';
const EARLIER_EXAMPLE = 'test/tools/check/lease-reads-1.8.0.js';

/** Counterexamples that etcdsim 1.8.0 wrote with its example of lease reads. Neither has clock drift. */
const CASES: { name: string; counterexample: object }[] = readFileSync('test/tools/check/unsafe-leases.jsonl', 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

/** A folder with the counterexample, and with `example` at the path that the counterexample has recorded. */
function folderWith(counterexample: object, example: string): string {
  const folder = emptyFolder();
  mkdirSync(join(folder, 'examples/variants'), { recursive: true });
  copyFileSync(example, join(folder, EXAMPLE));
  writeFileSync(join(folder, 'found.json'), JSON.stringify(counterexample));
  return folder;
}

describe.each(CASES)('a stale read because $name', ({ counterexample }) => {
  test('still happens with the example of 1.8.0', async () => {
    const { stdout, exitCode } = await typed('etcdsim replay found.json', folderWith(counterexample, EARLIER_EXAMPLE));
    expect(stdout).toContain('violated: Linearizability');
    expect(exitCode).toBe(1);
  });

  test("is gone with today's example, which replay accepts with a note", { tags: 'slow' }, async () => {
    const { stdout, stderr } = await typed('etcdsim replay found.json', folderWith(counterexample, EXAMPLE));
    expect(stdout).toBe('no violation\n');
    expect(stderr).toMatch(/^note: the example \S+ has changed since etcdsim 1\.8\.0/);
  });
});

test("replay still refuses a user's own change to the example", async () => {
  const folder = folderWith(CASES[0]!.counterexample, EXAMPLE);
  appendFileSync(join(folder, EXAMPLE), '// mine\n');
  const { exitCode, stderr } = await typed('etcdsim replay found.json', folder);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('--variant')]);
});
