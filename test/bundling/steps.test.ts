import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type MachineSize, machineSize, runSteps } from '../../scripts/bundling/steps.ts';
import { emptyFolder } from '../empty-folder.ts';

/** Runs two steps that both fail with the same error. @returns the result, and how many of the steps were started */
async function failTwice(machine: MachineSize) {
  const [script, log] = ['step.cjs', 'started'].map((name) => join(emptyFolder(), name)) as [string, string];
  const source = `require('fs').appendFileSync(${JSON.stringify(log)}, '.'); console.error('syntax error'); process.exitCode = 7;`;
  writeFileSync(script, source);
  const step = `"${process.execPath}" "${script}"`;
  return { ...(await runSteps([step, step], machine)), started: readFileSync(log, 'utf8').length };
}

test.each([
  { cores: 2, memoryBytes: 4e9, started: 2 },
  { cores: 1, memoryBytes: 16e9, started: 1 },
  { cores: 8, memoryBytes: 2e9, started: 1 },
])(
  'with $cores cores and $memoryBytes bytes, the build starts $started steps at once, and prints an error once',
  async (machine) => {
    expect(await failTwice(machine)).toEqual({ exitCode: 7, output: 'syntax error\n', started: machine.started });
  },
);

test("the build finds this machine's cores and memory", () => {
  const { cores, memoryBytes } = machineSize();
  expect(Math.min(cores, memoryBytes)).toBeGreaterThan(0);
  expect(Math.max(cores, memoryBytes)).toBeLessThan(Number.POSITIVE_INFINITY);
});
