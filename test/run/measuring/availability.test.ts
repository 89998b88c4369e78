/* A verdict says where the request of a stuck client waited, and why. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

/** The verdict on a client that sends one write at a time to one member of a cluster that m1 leads. */
async function verdictAt(member: string, faults: readonly object[]): Promise<string> {
  const file = join(emptyFolder(), 'stuck.yaml');
  const scenario = {
    name: 'stuck',
    cluster: { leader: 'm1' },
    client: { endpoints: [member] },
    workload: { kind: 'sequential', operations: 'put', 'think-time': '100ms' },
    faults,
    stop: { after: '12s' },
  };
  writeFileSync(file, JSON.stringify(scenario));
  const { stdout } = await invoke('run', file, '--jobs', '1');
  return stdout.replaceAll(/\s+/g, ' ');
}

const LEADER_HANGS = { at: '2s', action: 'pause', target: 'm1', for: '6s' };

test('a later fault that only slows a member does not hide the fault that blocks it', { tags: 'long' }, async () => {
  const slowing = { at: '3s', action: 'message-loss', ratio: '10%', target: 'm1', for: '1s' };
  expect(await verdictAt('m1', [LEADER_HANGS, slowing])).toMatch(/a request waited \S+ s at m1, which was paused/);
});

test('a fault that ended before the outage does not explain the wait', { tags: 'long' }, async () => {
  const earlier = { at: '1s', action: 'pause', target: 'm2', for: '50ms' };
  const verdict = await verdictAt('m2', [earlier, { ...LEADER_HANGS, action: 'power-off' }]);
  expect(verdict).toMatch(/a request waited \S+ s at m2, which had forwarded it to the old leader/);
});

test('a leader is never said to have forwarded a write', { tags: 'long' }, async () => {
  const verdict = await verdictAt('m1', [{ ...LEADER_HANGS, action: 'egress-delay', delay: '5s' }]);
  expect(verdict).toMatch(/a request waited \S+ s at m1\b/);
  expect(verdict).not.toContain('forwarded');
});
