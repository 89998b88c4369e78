import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { RESOURCES, remediesOf } from '../../../src/analysis/resources.ts';
import type { ResolvedScenario } from '../../../src/scenario/config.ts';
import type { Advice, Change } from '../../../src/tools/advise/advice.ts';
import { type Rollout, restartRollout } from '../../../src/tools/advise/rollout.ts';
import { fixRolloutSection, rolloutSection } from '../../../src/tools/advise/rollout-section.ts';
import { until } from '../../../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../../../src/tools/verify/real/etcd-cluster.ts';
import { loopbackCluster } from '../../../src/tools/verify/real/loopback-cluster.ts';
import { Processes } from '../../../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../../../src/tools/verify/real/start-trial.ts';
import { execFile, spawn } from '../../processes.ts';
import { imported } from '../import/imported.ts';
import { clusterOf, printed, sharedRunner } from './advised.ts';

/* Runs the commands that `advise` prints in a shell, against real etcd members. */

const runner = sharedRunner();

let processes: Processes;
let cluster: RealCluster;
/** The flags that the operator has added to each member's command line. */
let addedFlags: Map<string, string>;

beforeEach(() => {
  processes = new Processes(temporaryFolder(), { spawn });
  addedFlags = new Map();
});
afterEach(async () => {
  cluster?.parts.network.close();
  await processes.stop();
});

/** The members are named 10.0.0.1 and so on, which are not valid names in a scenario. They listen on 127.0.0.1. */
async function start(count: number, raft: object = {}): Promise<readonly RealMember[]> {
  const members = Array.from({ length: count }, (_, i) => `m-10.0.0.${i + 1}`);
  const command = (name: string) => [
    'bash',
    '-c',
    `exec etcd "\${@//m-10./10.}" ${addedFlags.get(name) ?? ''}`,
    'etcd',
  ];
  cluster = await loopbackCluster(processes, { cluster: { members, version: '3.4', raft } }, command);
  return cluster.members;
}

/** Environment variables, each of which broke a simpler version of the commands. */
const variables = () => ({
  PATH: process.env['PATH'],
  ETCDCTL_ENDPOINTS: cluster.members.map(({ url }) => url).join(),
  ETCDCTL_WRITE_OUT: 'table',
  ETCDCTL_DIAL_TIMEOUT: '3s',
});

async function importedScenario(): Promise<ResolvedScenario> {
  const { stdout } = await execFile('etcdctl', ['member', 'list'], { env: variables() });
  return imported({ 'members.txt': stdout }).scenario;
}

/** Runs the script that the text contains. @param restart restarts a member when the script asks the operator to do so */
async function paste(text: string, restart?: (member: RealMember) => Promise<void>, before = '') {
  const script = /^\($.*?^\)$/ms.exec(text)![0];
  const env = before === '' ? { ...variables(), ETCDCTL_API: '2' } : { PATH: process.env['PATH'] };
  const shell = spawn('sh', ['-c', `${before}\n${script}`], { env });
  const ended = new Promise<number | null>((resolve) => shell.on('close', resolve));
  const outcome = { stdout: '', stderr: '', restarted: [] as RealMember[] };
  shell.stderr.on('data', (chunk) => {
    outcome.stderr += chunk;
  });
  for await (const line of createInterface(shell.stdout)) {
    outcome.stdout += `${line}\n`;
    const member = cluster.members.find(({ name }) => line.startsWith(`Restart ${name.slice(2)} `));
    if (member === undefined) continue;
    outcome.restarted.push(member);
    await restart?.(member);
    shell.stdin.write('\n');
  }
  return { ...outcome, exitCode: await ended };
}

const put = (member: RealMember, bytes = 10) => member.ask('Put', { key: 'a', value: Buffer.alloc(bytes) }, 60e6);

/** Follows every step of a printed rollout. Each member misses a write while it is down. */
async function follow(text: string): Promise<void> {
  for (const flags of text.match(/^--[a-z-]+=.*$/gm)!) {
    let leader: RealMember | undefined;
    const { exitCode, stderr, restarted } = await paste(text, async (member) => {
      leader ??= cluster.leader;
      await member.end('SIGTERM');
      const other = cluster.members.find(({ isUp }) => isUp)!;
      await until('a write', () => put(other).then(() => true));
      // Start times that are only a second apart count as the same.
      await sleep(1500);
      addedFlags.set(member.name, flags);
      member.start();
    });
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    expect(new Set(restarted).size).toBe(cluster.members.filter(({ isUp }) => isUp).length);
    expect(restarted.at(-1)!.name).toBe(leader!.name);
  }
}

const STEP = { seeds: 10, unsafeSeeds: 0, leaderlessMs: 0, limitMs: 1, writes: 1, failed: 0, longestWaitMs: 1 };

/** The printed commands for a change whose rollout is safe. */
function textFor(change: Partial<Change>, scenario: ResolvedScenario, rollout?: Rollout): string {
  const whole = { to: '', ...change, rollout: rollout ?? { order: 'leader-last', isSafe: true, steps: [STEP] } };
  return printed(rolloutSection(whole as Change, { scenario, isTradeOff: false }));
}

const SHORT = { heartbeatMs: 50, electionMs: 500 };

describe('the commands of advise, on real etcd', {
  tags: ['etcd', 'etcdctl', 'bash', 'curl'],
}, () => {
  test('find members by their real names, stop at an unknown name, and handle a member that is down', {
    tags: 'slow',
  }, async () => {
    const members = await start(3);
    const scenario = await importedScenario();
    const [down, target] = members.filter((member) => member !== cluster.leader) as [RealMember, RealMember];
    const { scenario: unnamed } = clusterOf({ members: ['m1', { name: 'm2', 'etcd-name': '10.0.0.2' }, 'm3'] });
    for (const change of [
      { kind: 'leader', to: 'm3' },
      { kind: 'endpoints', to: 'm2,m3' },
    ] as const) {
      const refused = await paste(textFor(change, unnamed));
      expect(refused).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining('called m3') });
    }

    await down.end('SIGKILL');
    const endpoints = await paste(textFor({ kind: 'endpoints', to: `${down.name},${target.name}` }, scenario));
    expect(endpoints).toMatchObject({ exitCode: 0, stdout: `--etcd-servers=${down.url},${target.url}\n` });
    const old = cluster.leader!;
    expect(await paste(textFor({ kind: 'leader', to: target.name }, scenario))).toMatchObject({ exitCode: 0 });
    await until('the new leader', async () => cluster.leader === target);
    const wrapper = `etcdctl() { command etcdctl --endpoints=${old.url} "$@"; }`;
    const back = await paste(textFor({ kind: 'leader', to: old.name }, scenario), undefined, wrapper);
    expect(back).toMatchObject({ exitCode: 0 });
    await until('the old leader', async () => cluster.leader === old);

    const rollout = await paste(textFor({ kind: 'timeouts', timeouts: SHORT }, scenario));
    expect(rollout).toMatchObject({ exitCode: 1, restarted: [], stderr: expect.stringContaining('no quorum') });
  });

  test('stop a rolling restart if a member did not restart, with or without curl', { tags: 'slow' }, async () => {
    const [{ url }] = (await start(3)) as [RealMember];
    const text = textFor({ kind: 'timeouts', timeouts: SHORT }, await importedScenario());
    const endpoint = `export ETCDCTL_ENDPOINTS=${url}`;
    const noCurl = 'curl() { return 7; }';
    for (const more of ['', noCurl]) {
      const { exitCode, restarted, stderr } = await paste(
        text,
        undefined,
        `${endpoint}; sleep() { tries=60; }; ${more}`,
      );
      expect([exitCode, restarted.length, stderr]).toEqual([1, 1, expect.stringContaining('not seen to restart')]);
    }
    const gone = await paste(text, (member) => member.end('SIGTERM'), `${endpoint}; sleep() { tries=60; }; ${noCurl}`);
    expect(gone).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('has not come back') });
  });

  test('roll out PreVote and then timeouts that are ten times shorter', { tags: 'slow' }, async () => {
    const raft = { 'heartbeat-interval': '500ms', 'election-timeout': '5s' };
    const today = clusterOf({ version: '3.4', raft });
    const rollout = await restartRollout(runner(), today, { timeouts: SHORT, keepsLeader: true });
    const members = await start(3, raft);
    await follow(textFor({ kind: 'timeouts', timeouts: SHORT }, today.scenario, rollout));
    expect(new Set(addedFlags.values())).toEqual(
      new Set(['--pre-vote=true --heartbeat-interval=50 --election-timeout=500']),
    );
    for (const member of members) await until('a write', () => put(member).then(() => true));
  });

  test('raise the request size limit only so far that a member can still restart after the largest request', {
    tags: 'slow',
  }, async () => {
    const today = clusterOf({ version: '3.4' });
    const fix = remediesOf(RESOURCES.find(({ name }) => name === 'request-size')!, today).at(-1)!;
    const fixRollout = await restartRollout(runner(), today, { timeouts: undefined, keepsLeader: true });
    const [first, second] = (await start(3)) as [RealMember, RealMember];
    const bytes = Number(fix.flags!.split('=')[1]) - 100;
    await expect(put(first, bytes)).rejects.toThrow();
    await follow(
      printed(
        fixRolloutSection({ health: { cure: [fix] }, fixRollout } as unknown as Advice, { scenario: today.scenario }),
      ),
    );
    await until('the large write', () => put(first, bytes).then(() => true));
    await until('it is stored', async () => (await second.ask('Range', { key: 'a' }, 60e6)) !== undefined);
    await second.end('SIGTERM');
    second.start();
    await until('its start', async () => second.failure !== undefined || (await put(second)) !== undefined);
    expect(second.failure).toBeUndefined();
  });
});
