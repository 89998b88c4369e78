import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.js';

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
  expect(stdout).toMatch(/^pick-leader +mean/m);
});
