import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../invoke.ts';

/** Writes take about 24 ms at a delay of 5 ms, and 220 ms at 50 ms. */
const SCENARIO = `
name: cases
workload: { kind: sequential, operations: put, count: 6 }
expect: ["wait_mean < 10ms"]
sweep:
  axes:
    design:
      cases:
        local: { delay: 0ms }
        near: { delay: 5ms, expect: ["wait_mean < 50ms"] }
        far: { delay: 50ms, expect: ["wait_mean < 100ms"] }
`;

async function judged(command: string, ...args: string[]) {
  const folder = emptyFolder();
  const [file, junit] = [join(folder, 'cases.yaml'), join(folder, 'junit.xml')];
  writeFileSync(file, SCENARIO);
  const { exitCode, stderr } = await invoke(command, file, '--jobs', '1', '--junit', junit, ...args);
  return { exitCode, lines: outcomesIn(stderr), junit: readFileSync(junit, 'utf8') };
}

const outcomesIn = (text: string) => text.match(/^.*(passed|failed|skipped): [^(\n]*\w/gm);

const OUTCOMES = [
  'passed: wait_mean < 10ms, with design=local',
  'skipped: wait_mean < 10ms, with design=near or design=far',
  'passed: wait_mean < 50ms, with design=near',
  'failed: wait_mean < 100ms, with design=far',
];

test("sweep and merge check each cell's assertions and --expect", async () => {
  const out = emptyFolder();
  const { exitCode, lines, junit } = await judged('sweep', '--expect', 'operations_refused = 0', '--out', out);
  expect([exitCode, lines]).toEqual([1, [...OUTCOMES, 'passed: operations_refused = 0, in all 3 runs']]);
  expect([
    junit.match(/<testcase/g)?.length,
    junit.match(/<failure/g)?.length,
    junit.match(/<skipped/g)?.length,
  ]).toEqual([5, 1, 1]);

  const merged = await invoke('merge', out);
  expect([merged.exitCode, outcomesIn(merged.stderr)]).toEqual([1, lines]);

  // Before 2.1, only the command line in machine.json had the assertion.
  const journal = join(out, 'cells.jsonl');
  writeFileSync(journal, readFileSync(journal, 'utf8').replace('"command":', '"unknown":'));
  const command = ['etcdsim', 'sweep', 'cases.yaml', '--expect', 'operations_refused = 0'];
  writeFileSync(join(out, 'machine.json'), JSON.stringify({ command }));
  const older = await invoke('merge', out);
  expect(outcomesIn(older.stderr)).toEqual([...OUTCOMES, expect.stringMatching(/^skipped: operations_refused = 0/)]);
});

test.each([
  ['sweep', '--where', 'design != far'],
  ['sweep', '--shard', '1/3'],
  ['run', '--set', 'design=near'],
])('%s %s %s skips the assertion of the case that does not run', async (command, ...args) => {
  const { exitCode, lines, junit } = await judged(command, ...args);
  expect(exitCode).toBe(0);
  expect(lines).toContainEqual(expect.stringContaining('skipped: wait_mean < 100ms'));
  expect(junit).toMatch(/100ms[^>]*>\s*<skipped/);
});

test('compare checks each design against its own assertions', async () => {
  const { exitCode, lines } = await judged('compare', '--replications', '2');
  expect([exitCode, lines!.filter((line) => line.includes('failed'))]).toEqual([
    1,
    ['far: failed: wait_mean < 100ms, in 2 of 2 runs'],
  ]);
});
