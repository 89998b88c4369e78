import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { noSpaceScript, statusScript } from '../../../../src/explain/etcdctl-scripts.ts';
import { until } from '../../../../src/tools/verify/real/clock.ts';
import type { RealMember } from '../../../../src/tools/verify/real/etcd-cluster.ts';
import { execFile } from '../../../processes.ts';
import { importing } from '../imported.ts';
import { Load, RealServers } from '../real-servers.ts';

/* Runs the scripts that `import --explain` prints in a shell, against real members. */

let servers: RealServers;
let members: readonly [RealMember, RealMember, RealMember];
let quotaBytes: number;

/** Runs a script with environment variables that conflict with the etcdctl flags of the same names. */
async function shell(script: string) {
  const env = {
    PATH: process.env['PATH'],
    ETCDCTL_ENDPOINTS: members.map(({ url }) => url).join(),
    ETCDCTL_WRITE_OUT: 'table',
    ETCDCTL_COMMAND_TIMEOUT: '8s',
  };
  const cwd = servers.processes.folder;
  return (await execFile('sh', ['-c', `exec 2>&1\n${script}\necho "exit $?"`], { env, cwd })).stdout;
}

/** Runs the printed status script and imports its output. */
async function diagnosis(more: Readonly<Record<string, string>> = {}, command = statusScript([])) {
  const status = (await shell(command)).replace(/exit \d+\n$/, '');
  const { stdout, printed } = await importing({ 'status.txt': status, ...more }, '--explain');
  return { printed, script: /^\($.*?^\)$/ms.exec(stdout)?.[0] ?? '' };
}

const put = (key: string, value: Buffer) => members[0].ask('Put', { key, value }, 60e6);
const alarms = () => shell('ETCDCTL_WRITE_OUT=simple etcdctl alarm list');
const snapshots = () => readdirSync(servers.processes.folder).filter((name) => name.endsWith('.db'));

async function fill(keyOf: (n: number) => string): Promise<void> {
  let n = 0;
  const isRefused = (error: Error): boolean => error.message.includes('space exceeded');
  await until('the quota', () => put(keyOf(n++), Buffer.alloc(200_000)).then(() => false, isRefused));
  await until('the alarm', async () => (await alarms()).includes('NOSPACE'));
}

async function restart(member: RealMember, meanwhile = async () => {}): Promise<void> {
  await member.end('SIGTERM');
  await meanwhile();
  member.start();
  await until('its start', () => member.ask('Range', { key: 'none' }).then(() => true));
}

describe('on real etcd, the scripts from import --explain', {
  tags: ['etcd', 'etcdctl', 'bash'],
}, () => {
  beforeEach(async () => {
    [servers, quotaBytes] = [new RealServers(), 2e6];
    const command = () => ['sh', '-c', `exec etcd "$@" --quota-backend-bytes=${quotaBytes}`, 'etcd'];
    members = (await servers.cluster(3, { command })) as typeof members;
  });
  afterEach(() => servers.stop());

  test('make a full database writable again, unless its live keys exceed the quota', { tags: 'slow' }, async () => {
    await fill(() => 'same');
    const { script } = await diagnosis();
    expect(await shell(script.replace(/field 1 \w+ 1/, 'field 1 abc 1'))).toMatch(/right cluster.*exit 1/s);
    expect(await shell(script)).toMatch(/accepts writes.\nexit 0/);
    await put('a', Buffer.from('b'));
    expect(await shell(`unset ETCDCTL_ENDPOINTS\n${script}`)).toMatch(/nothing was changed.\nexit 0/);
    expect(snapshots()).toHaveLength(1);

    const setQuota = async (bytes: number) => {
      quotaBytes = bytes;
      for (const member of members) await restart(member);
    };
    await fill((n) => `key-${n}`);
    await setQuota(300_000);
    expect(await shell(script)).toMatch(/raise the quota.\nexit 1/);
    await setQuota(1e8);
    expect(await shell(noSpaceScript({}, { makesRoom: false }))).toMatch(/accepts writes.\nexit 0/);
  });

  test('change nothing if a member is down, the hashes differ or CORRUPT is active', { tags: 'slow' }, async () => {
    await put('a', Buffer.from('the right value'));
    await fill(() => 'same');
    const { script } = await diagnosis();
    const odd = members.findLast(({ role }) => role?.role !== 'leader')!;
    await restart(odd, async () => {
      expect(await shell(`ETCDCTL_COMMAND_TIMEOUT=3s\n${script}`)).toMatch(/bring back.*\nexit 1/);
      const file = join(odd.dataFolder, 'member/snap/db');
      writeFileSync(file, readFileSync(file, 'latin1').replaceAll('right value', 'wrong value'), 'latin1');
    });
    expect(await shell(script)).toMatch(/hashes differ.*\nexit 1/);

    const body = JSON.stringify({ action: 'ACTIVATE', alarm: 'CORRUPT', memberID: odd.id });
    await fetch(`${odd.url}/v3/maintenance/alarm`, { method: 'POST', body });
    expect(await shell(script)).toMatch(/may be corrupt.*\nexit 1/);
    const both = await diagnosis();
    expect(both.printed).toMatch(/CORRUPT, NOSPACE.* 1\. Copy every/);
    expect(await shell(both.script)).toMatch(/hashes differ.*\nexit 1/);
    expect(new Set((await alarms()).match(/NOSPACE|CORRUPT/g)).size).toBe(2);
    expect(snapshots()).toEqual([]);
  });

  test('raise no false alarm on a busy cluster, and can transfer its leadership', { tags: 'slow' }, async ({
    onTestFinished,
  }) => {
    const load = new Load(
      members.map(({ url }) => url),
      { puts: 100, gets: 0 },
    );
    onTestFinished(() => load.stop());
    for (const form of ['json', 'table', 'simple', 'fields']) {
      const { printed } = await diagnosis({}, `ETCDCTL_WRITE_OUT=${form} etcdctl endpoint status`);
      expect(printed).toMatch(/no problem now|healthy\. Seen: the revisions differ slightly/);
    }
    const logged = (line: object) => ({ 'a.log': JSON.stringify({ level: 'warn', ts: 1.8e9, ...line }) });
    const doubted = await diagnosis(logged({ msg: 'found hash mismatch' }));
    expect(await shell(doubted.script)).toMatch(/same data.\nexit 0/);
    load.stop();

    const leader = members.find(({ role }) => role?.role === 'leader')!;
    const stall = logged({ msg: 'slow fdatasync', took: '3s', 'local-member-id': BigInt(leader.id).toString(16) });
    const { script } = await diagnosis(stall, 'etcdctl endpoint status');
    expect(await shell(script)).toMatch(/is the leader.\nexit 0/);
    await until('the handover', async () => leader.role?.role === 'follower');
  });
});
