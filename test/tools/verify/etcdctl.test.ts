/*
 * Types an operator's commands with the real etcdctl. `verify` sends its own requests instead, so it cannot show what etcdctl does
 * when a member does not answer. These tests hold the facts that the simulated and the rehearsed operator rely on.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { loopbackCluster } from '../../../src/tools/verify/real/loopback-cluster.js';
import { Processes } from '../../../src/tools/verify/real/processes.js';
import { temporaryFolder } from '../../../src/tools/verify/real/start-trial.js';
import { emptyFolder } from '../../cli/invoke.js';
import { execFile, spawn } from '../../processes.js';

/** Starts three members. @returns one that does not lead, and a function that sends a command to it */
async function startFollower() {
  const processes = new Processes(temporaryFolder(), { spawn });
  onTestFinished(() => processes.stop());
  const cluster = await loopbackCluster(processes, { cluster: { members: 3, leader: 'm1', version: '3.4' } });
  onTestFinished(() => cluster.parts.network.close());
  const member = cluster.members[2]!;
  const etcdctl = (...args: string[]) =>
    execFile('etcdctl', ['--endpoints', member.url, ...args], { env: { PATH: process.env['PATH'] } });
  return { member, etcdctl };
}

/** Longer than etcdctl's default --dial-timeout of 2 s and --command-timeout of 5 s. */
const HANG_MS = 6000;

describe('while a member hangs', { tags: ['etcd', 'etcdctl'], timeout: 120_000 }, () => {
  test('a backup and a defragmentation with a long timeout wait, but a bare defragmentation gives up', async () => {
    const { member, etcdctl } = await startFollower();
    const file = join(emptyFolder(), 'backup.db');
    const resume = member.pause();
    const patient = Promise.all([etcdctl('snapshot', 'save', file), etcdctl('defrag', '--command-timeout=10m')]);
    await Promise.all([expect(etcdctl('defrag')).rejects.toThrow(/deadline exceeded/), sleep(HANG_MS)]);
    resume();
    await patient;
    expect(statSync(file).size).toBeGreaterThan(0);
  });
});
