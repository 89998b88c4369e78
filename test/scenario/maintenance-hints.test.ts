/* The hints for mistakes that people make in their first plan. Each suggested line is pasted, and has to do what was meant. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, inFolder, invoke } from '../cli/invoke.ts';

const scenario = (fault: string): string => `name: mine
cluster:
  members: [{ name: m1, zone: a }, { name: m2, zone: a }, { name: m3, zone: b }, { name: m4, zone: b, spare: true }]
  leader: m1
network: { zones: { rtt: 2ms, of: { client1: a } } }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: [${fault}]
stop: { after: 8s }
`;

async function etcdsim(fault: string, command: string, ...flags: readonly string[]) {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'mine.yaml'), scenario(fault));
  const { stdout, stderr, exitCode } = await inFolder(folder, () => invoke(command, 'mine.yaml', ...flags));
  return { stdout, exitCode, stderr, unwrapped: stderr.replace(/\n {2}(?=\w)/g, ' ') };
}

test.each([
  ['remove-member', 'm3', /^m3 +removed /m],
  ['memberRemove', 'm3', /^m3 +removed /m],
  ['remove', 'm3', /^m3 +removed /m],
  ['add-member', 'm4', /^m4 +follower /m],
])('the line in the hint for %s does just that', async (action, target, row) => {
  const refused = await etcdsim(`{ at: 6s, action: ${action}, target: ${target} }`, 'lint');
  expect(refused.exitCode).toBe(2);
  const line = /^ {2}(\{.*\})$/m.exec(refused.stderr)![1]!;
  const { stdout } = await etcdsim(line, 'run', '--jobs', '1');
  expect(stdout).toMatch(row);
});

test.each(['delete', 'del, prefix: /a', 'remove, prefix: /a', 'delete-range'])(
  'the line in the hint for the action %s deletes keys',
  async (action) => {
    const { stderr } = await etcdsim(`{ at: 6s, target: m3, action: ${action} }`, 'lint');
    const line = /^ {2}(\{.*\})$/m.exec(stderr)![1]!;
    expect(line).toContain('action: delete-keys');
    expect((await etcdsim(line, 'lint')).exitCode).toBe(0);
  },
);

test('the hint for adding a member that is no spare says how to make it one', async () => {
  const { unwrapped } = await etcdsim('{ at: 1s, action: add-member, target: m3 }', 'lint');
  expect(unwrapped).toContain('give the new member spare: true');
});

test('a zone as the target of crash points to power-off', async () => {
  const { unwrapped } = await etcdsim('{ at: 1s, action: crash, target: a, for: 1s }', 'lint');
  expect(unwrapped).toMatch(/hint: a is a zone.*use action: power-off.*each of m1 and m2/);
  expect((await etcdsim('{ at: 1s, action: power-off, target: a, for: 1s }', 'lint')).exitCode).toBe(0);
});

test('the hint for the axis operations.lget keeps the axis, and the puts of the file', async () => {
  const { stderr } = await etcdsim('', 'sweep', '--vary', 'operations.lget=1,7');
  const flags = [...stderr.matchAll(/^ {2}(--\w+) "(.*)"$/gm)].flatMap(([, flag, value]) => [flag!, value!]);
  const metrics = ['--metrics', 'put_latency_count,lget_latency_count', '--format', 'json', '--jobs', '1'];
  const rows: { cell: object; mean: number }[] = JSON.parse((await etcdsim('', 'sweep', ...flags, ...metrics)).stdout);
  expect(rows.map(({ cell }) => String(Object.values(cell)))).toEqual(['1', '1', '7', '7']);
  expect(rows.every(({ mean }) => mean > 0)).toBe(true);
});

test('the hint for an axis below a misspelled section keeps the axis', async () => {
  const { stderr } = await etcdsim('', 'sweep', '--vary', 'workloads.rate=1/s,2/s');
  expect(stderr).toContain('--vary "workload.rate=1/s,2/s"');
});
