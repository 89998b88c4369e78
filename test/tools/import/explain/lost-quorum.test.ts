import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../../cli/invoke.ts';

const LOST_QUORUM = `
name: lost-quorum
cluster: { members: 3, leader: m1 }
client: { endpoints: [m1], request-timeout: 1s }
workload: { kind: open-loop, operations: lget, rate: 10/s }
faults: [{ at: 1s, action: pause, target: m2 }, { at: 1s, action: pause, target: m3 }]
allow-quorum-loss: true
stop: { after: 21s }
`;

test('reads that time out without a quorum are blamed on the missing leader, not on packet loss', async () => {
  const folder = emptyFolder();
  const [scenario, metrics] = [join(folder, 'scenario.yaml'), join(folder, 'metrics.txt')];
  writeFileSync(scenario, LOST_QUORUM);
  await invoke('run', scenario, '--format', 'json', '--openmetrics', metrics);
  const { stdout } = await invoke('import', metrics, '--explain');
  expect(stdout).toContain('One member has no leader');
  expect(stdout).not.toMatch(/requests were not slow|loses or delays packets/);
});
