// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { selectLowest } from '../../../src/analysis/sweep/selection.ts';
import { type Changes, changed } from '../../../src/scenario/change.ts';
import type { Advice } from '../../../src/tools/advise/advice.ts';
import { diagnose } from '../../../src/tools/advise/diagnose.ts';
import { countElections } from '../../../src/tools/advise/stability.ts';
import { calmDocument } from '../../../src/tools/advise/variant.ts';
import { RUNS_ALL_TESTS } from '../../all-tests.ts';
import { contentOf, emptyFolder, invoke } from '../../cli/invoke.ts';
import { check, sharedRunner } from './advised.ts';

/** Imported from a real cluster that could not keep a leader: 135 ms RTT, 100 ms election timeout. With 500 ms, its leader was stable. */
const SHORT_TIMEOUTS = fileURLToPath(new URL('short-timeouts.yaml', import.meta.url));

const HEALTHY = { name: 'a', workload: { kind: 'open-loop', operations: 'put', rate: '20/s' }, stop: { after: '15s' } };
const DELAY = 'network.members.egress.delay';
const HASTY = { 'cluster.raft': { 'heartbeat-interval': '10ms', 'election-timeout': '50ms' }, [DELAY]: '100ms' };
const QUOTA = 'cluster.raft.quota-backend-bytes';
const ELECTION = 'cluster.raft.election-timeout';

const newRunner = sharedRunner();
const diagnosisOf = (changes: Changes) =>
  diagnose({ runner: newRunner(), check, today: check(changed(HEALTHY, changes)) });

describe('a cluster without any fault', () => {
  it.each<[string, Changes]>([
    ['serves its requests', {}],
    ['gets no request', { workload: { kind: 'idle' } }],
    ['has requests in flight at the end', { [DELAY]: '150ms' }],
    ['has a warm-up', { 'warm-up': '10s' }],
  ])('is healthy if it %s', async (_, changes) => {
    expect(await diagnosisOf(changes)).toMatchObject({ status: 'healthy', cure: [] });
  });

  it.each<[string, string, readonly string[], Changes]>([
    ['timeouts below the RTT', 'no-leader', [ELECTION], HASTY],
    [
      'timeouts below the stalls of a disk',
      'loses-leader',
      [ELECTION],
      { 'cluster.raft': HASTY['cluster.raft'], 'cluster.disk.fsync.lognormal': { median: '15ms', sigma: 1 } },
    ],
    ['a full quota', 'failed', [QUOTA], { [QUOTA]: '100KB' }],
    ['a full quota behind short timeouts', 'no-leader', [ELECTION, QUOTA], { ...HASTY, [QUOTA]: '100KB' }],
    [
      'large values',
      'failed',
      ['cluster.raft.max-request-bytes'],
      { 'workload.rate': '1/s', 'workload.value-size': '3MB' },
    ],
    [
      'a short client timeout',
      'failed',
      ['client.request-timeout'],
      { 'client.request-timeout': '20ms', [DELAY]: '30ms' },
    ],
    [
      'a short timeout of a stream',
      'failed',
      ['workload.streams.a.timeout'],
      {
        workload: { kind: 'mixed', streams: { a: { operation: 'put', rate: '9/s', timeout: '9ms' } } },
        [DELAY]: '30ms',
      },
    ],
    [
      'clients that are cut off',
      'no-requests',
      ['network.clients.egress.loss'],
      { 'network.clients.egress.loss': '100%' },
    ],
    [
      'too little CPU',
      'falls-behind',
      ['cluster.cpu.cores'],
      { 'cluster.cpu': { cores: 0.1, speed: 0.05 }, 'workload.rate': '100/s' },
    ],
    [
      'too little bandwidth',
      'falls-behind',
      ['network.clients.line-rate'],
      { 'network.clients.line-rate': '1Mbit', 'workload.value-size': '10kB' },
    ],
  ])('gets a fix for %s', { tags: 'slow' }, async (_, symptom, paths, changes) => {
    const { status, before, cure, after } = await diagnosisOf(changes);
    expect(before.symptoms).toContain(symptom);
    expect({ status, symptoms: after?.symptoms }).toEqual({ status: 'cured', symptoms: [] });
    expect(cure.map(({ set }) => Object.keys(set).at(-1))).toEqual(paths);
  });
});

it('the diagnosis lists timeouts that would keep the leader, even if the fix is a faster disk', async () => {
  const { cure, relief } = await diagnosisOf({ 'cluster.disk.fsync.lognormal': { median: '60ms', sigma: 1.2 } });
  expect(cure.map(({ set }) => set)).toEqual([{ 'cluster.disk': 'ssd' }]);
  expect(relief).toMatchObject({ dose: { timeouts: {} }, health: { leadersLost: 0 } });
});

describe('spurious elections', () => {
  it('include leaders whose first heartbeats return too late', async () => {
    const cluster = check(calmDocument(parse(readFileSync(SHORT_TIMEOUTS, 'utf8'))));
    const count = (electionMs: number) =>
      countElections(newRunner(), cluster, { heartbeatMs: 20, electionMs }, 'brief');
    expect((await count(100)).elections).toBeGreaterThan(0);
    expect(await count(500)).toEqual({ elections: 0, watchedSec: 300, perMonth: 0 });
  });

  it('include leaders that hear from no quorum, although their followers hear them', async () => {
    const disk = { fsync: { lognormal: { median: '100ms', sigma: 1.2 } } };
    const members = ['m1', { name: 'm2', disk }, { name: 'm3', disk }];
    const elections = async (checkQuorum: boolean): Promise<number> => {
      const cluster = { members, leader: 'm1', raft: { 'check-quorum': checkQuorum } };
      const checked = check(calmDocument({ ...HEALTHY, cluster }));
      return (await countElections(newRunner(), checked, { heartbeatMs: 50, electionMs: 500 }, 'brief')).elections;
    };
    expect(await elections(true)).toBeGreaterThan(await elections(false));
  });

  it("count once per slow phase of the leader's disk", async () => {
    const disk = { fsync: '1ms', 'slow-phases': { fsync: '3s', between: '86380s', lasting: '20s' } };
    const checked = check(calmDocument({ ...HEALTHY, cluster: { disk } }));
    const count = await countElections(newRunner(), checked, { heartbeatMs: 100, electionMs: 1000 }, 'brief');
    expect(count).toMatchObject({ elections: 0, slowPhases: { simulated: 2, withElection: 2 }, perMonth: 30 });
  });
});

it('selectLowest rejects NaN observations', async () => {
  const selection = selectLowest({
    alternatives: 2,
    indifference: 1,
    observe: async (all) => all.map(() => Number.NaN),
  });
  await expect(selection).rejects.toThrow('a number for each observation');
});

describe('advise', () => {
  const cases = [
    ['1', 'stability'],
    ['2', 'latency'],
    ['3', 'outage'],
  ] as const;

  it.each(RUNS_ALL_TESTS ? cases : cases.slice(0, 1))(
    'recommends longer timeouts for a real cluster that kept losing its leader (seed %s, goal %s)',
    { tags: 'slow' },
    async (seed, goal) => {
      const out = emptyFolder();
      const options = ['--seed', seed, '--goal', goal, '--jobs', '1', '--out', out, '--report', join(out, 'a.html')];
      // Use fewer keys, because each run has to write them first.
      const { stdout } = await invoke('advise', SHORT_TIMEOUTS, ...options, '--set', 'workload.streams.reads.keys=5');
      expect(stdout).toContain('unhealthy');
      expect(stdout).toContain('--heartbeat-interval=50 --election-timeout=500');
      expect(stdout).not.toMatch(/Nothing to gain|NaN/);
      const files = contentOf(out);
      const { health, changes } = JSON.parse(files['advice.json']!) as Advice;
      expect(health).toMatchObject({ status: 'cured', after: { leadersLost: 0, failed: 0 } });
      expect(health.before.lostQuorum).toBeGreaterThan(10);
      expect(changes[0]).toMatchObject({ kind: 'timeouts', timeouts: { electionMs: 500 } });
      expect(files['advised.yaml']).toContain('election-timeout: 500ms');
      expect(files['a.html']).toContain(
        '<strong>The cluster is unhealthy without any fault: it does not keep a leader',
      );
    },
  );

  it('gives advice for an RTT of 6 s', { tags: 'slow' }, async () => {
    const options = ['--set', `${DELAY}=3s`, '--set', 'workload={kind: idle}', '--set', 'stop.after=9s', '--jobs', '1'];
    const { exitCode, stdout } = await invoke('advise', 'hello', ...options, '--goal', 'stability');
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringContaining('--election-timeout=') });
  });

  it('does not recommend a request size limit that would prevent an etcd 3.4 member from restarting', async () => {
    const workload = 'workload={kind: sequential, operations: put, count: 2, value-size: 11MiB}';
    const { stdout } = await invoke(
      'advise',
      'hello',
      '--set',
      'cluster.version=3.4',
      '--set',
      workload,
      '--jobs',
      '1',
    );
    expect(stdout).not.toContain('--max-request-bytes=');
    expect(stdout).toMatch(/Make the requests smaller.*exits\s+at\s+every\s+start/s);
  });

  it('says what it tried if nothing fixes a cluster', { tags: 'slow' }, async () => {
    const { exitCode, stdout } = await invoke('advise', 'hello', '--set', `${DELAY}=2m`, '--jobs', '1');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/unhealthy.*no leader.*Nothing that was tried fixes it: .*election\s+timeout/s);
    expect(stdout).not.toContain('Nothing to gain');
  });
});
