import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

function scenarioWith(name: string, balancers: readonly string[]) {
  const file = join(emptyFolder(), `${name}.yaml`);
  const workload = { kind: 'sequential', operations: 'put', count: 10 };
  writeFileSync(file, JSON.stringify({ name, workload, sweep: { axes: { 'client.balancer': balancers } } }));
  return file;
}

test('compare labels each scenario with its own baseline', async () => {
  const out = emptyFolder();
  const files = [scenarioWith('a', ['round-robin', 'random']), scenarioWith('b', ['pick-leader', 'random'])];
  const { stdout } = await invoke('compare', ...files, '--replications', '2', '--jobs', '1', '--out', out);
  const csv = readFileSync(join(out, 'differences.csv'), 'utf8');
  expect(csv).toContain('\na,random,round-robin,');
  expect(csv).toContain('\nb,random,pick-leader,');
  expect(stdout).toMatch(/^b: .*, compared with pick-leader/m);
});

test.each([
  [[], /times as fast +result/],
  [['--metrics', 'wait_mean,wait_p99'], /wait_mean.*wait_p99/],
])('compare with the flags %j prints one table, and one note on its intervals', async (flags, head) => {
  const file = scenarioWith('a', ['round-robin', 'pick-leader', 'random']);
  const { stdout } = await invoke('compare', file, '--replications', '3', '--jobs', '1', ...flags);
  expect(stdout).toMatch(head);
  expect(stdout.match(/^random {2}/gm)).toHaveLength(1);
  expect(stdout.match(/adjusted/g)).toHaveLength(1);
});
