/*
 * Types an operator's commands with the real etcdctl. `verify` sends its own requests instead, so it cannot show what etcdctl does
 * when a member does not answer. These tests hold the facts that the simulated and the rehearsed operator rely on, and the differences
 * that docs/guides/verify.md lists.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../src/tools/verify/real/clock.ts';
import type { RealMember } from '../../../src/tools/verify/real/etcd-cluster.ts';
import { loopbackCluster } from '../../../src/tools/verify/real/loopback-cluster.ts';
import { Processes } from '../../../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../../../src/tools/verify/real/start-trial.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { execFile, spawn } from '../../processes.ts';

const TAGS = { tags: ['etcd', 'etcdctl'], timeout: 120_000 };

/** Starts three members. The first one leads. */
async function startMembers() {
  const processes = new Processes(temporaryFolder(), { spawn });
  onTestFinished(() => processes.stop());
  const raft = { 'strict-reconfig-check': false };
  const cluster = await loopbackCluster(processes, { cluster: { members: 3, leader: 'm1', version: '3.4', raft } });
  onTestFinished(() => cluster.parts.network.close());
  return cluster.members as [RealMember, RealMember, RealMember];
}

const etcdctl = (member: RealMember, ...args: string[]) =>
  execFile('etcdctl', ['--endpoints', member.url, ...args], { env: { PATH: process.env['PATH'] } });

const hexId = (member: RealMember) => BigInt(member.id).toString(16);

/** Longer than etcdctl's default --dial-timeout of 2 s and --command-timeout of 5 s. */
const HANG_MS = 6000;
/** With this flag, a test does not depend on how soon a member is back. */
const PATIENT = '--command-timeout=1m';

describe('while a member hangs', TAGS, () => {
  test('a backup and a patient defragmentation wait, and the bare commands give up', async () => {
    const [leader, , member] = await startMembers();
    const file = join(emptyFolder(), 'backup.db');
    const resume = member.pause();
    const patient = Promise.all([etcdctl(member, 'snapshot', 'save', file), etcdctl(member, 'defrag', PATIENT)]);
    const impatient = Promise.all([
      expect(etcdctl(member, 'defrag')).rejects.toThrow(/deadline exceeded/),
      expect(etcdctl(member, 'member', 'list')).rejects.toThrow(/deadline exceeded/),
      // The leader is told etcdctl's deadline, so either of them may be the first to notice it.
      expect(etcdctl(leader, 'move-leader', hexId(member))).rejects.toThrow(/deadline exceeded|transfer took too long/),
      sleep(HANG_MS),
    ]);
    await Promise.all([impatient.finally(resume), patient]);
    expect(statSync(file).size).toBeGreaterThan(0);
  });

  test('a defragmentation of the cluster goes on with the other members, and fails at the end', async () => {
    const [leader, member, other] = await startMembers();
    member.pause();
    const failure = await etcdctl(leader, 'defrag', '--cluster').catch((error) => error);
    expect(failure.code).toBe(1);
    expect(failure.stderr).toContain(`Failed to defragment etcd member[${member.url}]`);
    for (const { url } of [leader, other])
      expect(failure.stdout).toContain(`Finished defragmenting etcd member[${url}]`);
  });
});

describe('unlike the rehearsed operator, etcdctl', TAGS, () => {
  test('waits for a member that is down', async () => {
    const [, , member] = await startMembers();
    const restart = member.takeDown('SIGKILL');
    await until('the member to end', () => !member.isUp);
    const defragmented = etcdctl(member, 'defrag', PATIENT);
    await sleep(500);
    await restart();
    expect((await defragmented).stdout).toContain('Finished defragmenting');
  });

  test('waits for a leader, until its timeout', async () => {
    const [leader, other, member] = await startMembers();
    await Promise.all([leader.end('SIGKILL'), other.end('SIGKILL')]);
    await until('the member to miss its leader', () => member.role?.role.endsWith('candidate') === true);
    const removal = etcdctl(member, 'member', 'remove', hexId(other), '--command-timeout=2s');
    await expect(removal).rejects.toThrow(/deadline exceeded/);
  });

  test('fails if a compaction or a membership change is already in effect', async () => {
    const [leader, member] = await startMembers();
    await leader.ask('Put', { key: 'key' });
    await etcdctl(leader, 'compact', '2');
    await expect(etcdctl(leader, 'compact', '2')).rejects.toThrow(/required revision has been compacted/);
    const add = ['member', 'add', member.name, `--peer-urls=${member.peerUrl}`];
    await expect(etcdctl(leader, ...add)).rejects.toThrow(/Peer URLs already exists/);
    await etcdctl(leader, 'member', 'remove', hexId(member));
    await expect(etcdctl(leader, 'member', 'remove', hexId(member))).rejects.toThrow(/member not found/);
  });
});
