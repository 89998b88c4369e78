import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { buildGoProgram } from '../../go-programs.ts';
import { execFileSync } from '../../processes.ts';
import { processesIn, RETRY, verify } from './real-trials.ts';

/* These tests assert what happened, never how fast: on a busy machine a trial is inconclusive, which is exit code 1. */

/** Round robin would send a third to each member. A majority is enough here, because the leader may change on a busy machine. */
function expectMostAtOneMember(read: (file: string) => string, method: string): void {
  const started = new RegExp(`^grpc_server_started_total\\{grpc_method="${method}".* (\\d+)$`, 'm');
  const calls = ['m1', 'm2', 'm3'].map((member) => Number(started.exec(read(`trial-1/${member}-end.prom`))![1]));
  expect(Math.max(...calls)).toBeGreaterThan(0.5 * calls.reduce((sum, count) => sum + count));
}

const LOAD = {
  cluster: { leader: 'm2', raft: { 'heartbeat-interval': '50ms', 'election-timeout': '500ms' } },
  network: { members: { egress: { delay: '5ms' } } },
  workload: {
    kind: 'open-loop',
    operations: { put: 2, lget: 1, sget: 1, txn: 1, delete: 1 },
    rate: '30/s',
    timeout: '1s',
    'key-space': 5,
  },
};

for (const network of ['namespaces', 'loopback']) {
  const tags = network === 'namespaces' ? ['etcd', 'namespaces'] : ['etcd'];

  // A machine that stalls for seconds may hold no election within the trial.
  describe(`verify on real members with --network ${network}`, { tags, retry: RETRY, timeout: 240_000 }, () => {
    it('delays the link between two members in both directions', { tags: 'slow' }, async () => {
      const faults = [{ at: '0s', action: 'egress-delay', target: 'leader', peer: 'm1', delay: '150ms' }];
      const { requests } = await verify({ ...LOAD, faults, stop: { after: '3s' } }, '--network', network).result();
      const fastestPutMs = (member: string): number => {
        const isPut = (each: Record<string, string>) => each['request'] === 'put' && each['error'] === '';
        const puts = requests.filter(
          (each: never) => isPut(each) && each['member'] === member && each['issued_ms'] > 500,
        );
        expect(puts).not.toEqual([]);
        return Math.min(...puts.map(({ latency_ms }: never) => Number(latency_ms)));
      };
      expect(fastestPutMs('m1')).toBeGreaterThan(300);
      expect(fastestPutMs('m3')).toBeLessThan(fastestPutMs('m1'));
    });

    it("checks no assertion if a link's target turns out to be its peer", { tags: 'slow' }, async () => {
      const faults = [{ at: '0s', action: 'packet-loss', target: 'follower', peer: 'm1', ratio: 0.3 }];
      const scenario = { ...LOAD, faults, stop: { after: '1s' }, expect: ['put_latency_p99 < 10s'] };
      const run = verify({ ...scenario, cluster: { ...LOAD.cluster, leader: 'm3' } }, '--network', network);
      const { timeOf, printed } = await run.result();
      expect(timeOf(/fails: the target is the peer itself/)).toBeDefined();
      expect([await run.ended, printed]).toEqual([1, expect.stringContaining('not checked')]);
    });

    it('records a failover after the leader is powered off, and cleans up afterwards', async () => {
      const faults = [
        { at: '500ms', action: 'power-off', target: 'leader', for: '3s' },
        { at: '4500ms', action: 'partition', target: 'm3', from: 'clients' },
      ];
      const run = verify({ ...LOAD, faults, stop: { after: '5500ms' } }, '--network', network, '--report', 'r.html');
      const { timeOf, requests, history, failures, printed, read } = await run.result();
      expect(timeOf(/^power-off: m2/)).toBeLessThan(timeOf(/^m[13] leads/));
      const served = (fromMs: number, toMs = Infinity) =>
        requests.filter((each: never) => each['member'] && each['issued_ms'] > fromMs && each['issued_ms'] < toMs);
      const servers = (fromMs: number, toMs?: number) => served(fromMs, toMs).map(({ member }: never) => member);
      expect(served(timeOf(/leads in/)).some(({ request }: never) => request === 'put')).toBe(true);
      expect(servers(timeOf(/^power-off:/) + 100, timeOf(/^power-off ends/) - 1100)).not.toContain('m2');
      expect(servers(timeOf(/^partition:/) + 100)).not.toContain('m3');
      // The delays set a lower bound on latency: a write takes three hops.
      const puts = served(0).filter(({ request }: never) => request === 'put');
      expect(Math.min(...puts.map(({ latency_ms }: never) => Number(latency_ms)))).toBeGreaterThan(14.5);
      expect({ history, failures }).toEqual({ history: 'linearizable', failures: [] });
      expect(read('trial-1/m2.log').match(/"starting an etcd server"/g)).toHaveLength(2);
      expect(printed).toMatch(/will take about .* no_writes .* recovery /);
      expect(printed.includes('power-off is only approximated')).toBe(network === 'loopback');
      expect(readFileSync(join(run.cwd, 'r.html'), 'utf8')).toContain('power-off: m2');
      expect([processesIn(run.temporary), readdirSync(run.temporary)]).toEqual([[], []]);
    });

    it('partitions a zone so that the client reaches only the members in its own zone', { tags: 'slow' }, async () => {
      const zones = { rtt: '2ms', of: { m1: 'a', m2: 'a', client1: 'a', m3: 'b' } };
      const faults = [{ at: '1s', action: 'partition', target: 'a' }];
      const run = verify({ ...LOAD, network: { zones }, faults, stop: { after: '4s' } }, '--network', network);
      const { timeOf, requests } = await run.result();
      const served = requests.filter(
        (each: never) => each['member'] && each['issued_ms'] > timeOf(/^partition:/) + 100,
      );
      expect(new Set(served.map(({ member }: never) => member))).toEqual(new Set(['m1', 'm2']));
      expect(served.some(({ request }: never) => request === 'put')).toBe(true);
    });

    it.for(['SIGINT', 'SIGKILL'] as const)(
      'leaves no processes or files behind after %s',
      { tags: 'slow' },
      async (signal) => {
        const { child, ended, temporary } = verify({ ...LOAD, stop: { after: '2m' } }, '--network', network);
        const logs = () => readdirSync(temporary, { recursive: true }).filter((name) => /m\d\.log$/.test(`${name}`));
        await until('three members', () => logs().length === 3, { patienceMs: 200_000 });
        child.kill(signal);
        expect(await ended).toBe(signal === 'SIGINT' ? 130 : null);
        await until('the end of all', () => processesIn(temporary).length + readdirSync(temporary).length === 0);
      },
    );
  });
}

describe('verify on real members', { tags: 'etcd', retry: RETRY, timeout: 240_000 }, () => {
  it('opens the watches before the load, and fills the cache of an update stream with the real revisions', async () => {
    const streams = {
      watches: { operation: 'watch', callers: 5, to: 'm2' },
      cached: { operation: 'update', 'from-cache': true, keys: 300, count: 3 },
    };
    const { read, requests } = await verify({ workload: { kind: 'mixed', streams } }).result();
    expect(read('trial-1/m2-start.prom')).toContain('\netcd_debugging_mvcc_watcher_total 5\n');
    expect(requests.map(({ request }: never) => request)).toEqual(['txn', 'txn', 'txn']);
  });

  it('runs admin operations on a prefilled cluster under a mixed workload', { tags: 'slow' }, async () => {
    const faults = [
      { at: '200ms', action: 'move-leader', target: 'm3' },
      { at: '700ms', action: 'compact', target: 'm1' },
      { at: '1s', action: 'defragment', target: 'm1' },
      { at: '1500ms', action: 'restart', target: 'm1', 'snapshot-count': 1234 },
    ];
    const streams = {
      updates: { operation: 'update', callers: 2, 'think-time': '100ms', keys: 50, prefix: '/pods/' },
      pages: { operation: 'list', rate: '4/s', keys: 50, limit: 20, prefix: '/pods/' },
      watches: { operation: 'watch', callers: 1, prefix: '/pods/' },
      leases: { operation: 'lease', rate: '4/s', ttl: '2s', lifetime: '1500ms' },
    };
    const cluster = { ...LOAD.cluster, prefill: { size: '1MB', keys: 300, history: 100, prefix: '/old/' } };
    const client = { balancer: 'pick-leader' };
    const { timeOf, read, printed, history, requests } = await verify({
      ...LOAD,
      cluster,
      client,
      workload: { kind: 'mixed', streams },
      faults,
      stop: { after: '5s' },
    }).result();
    expect(timeOf(/^m3 leads/)).toBeGreaterThan(200);
    expect(timeOf(/^restart ends/)).toBeGreaterThan(timeOf(/^m1 has stopped/));
    for (const words of [/finished scheduled compaction/, /defragmented/, /"snapshot-count":1234/]) {
      expect(read('trial-1/m1.log')).toMatch(words);
    }
    const succeeded = requests.filter(({ latency_ms, error }: never) => latency_ms !== '' && error === '');
    expect(succeeded.map(({ request }: never) => request)).toEqual(
      expect.arrayContaining(['txn', 'list', 'lease-grant', 'lease-keep-alive']),
    );
    expect(history).toBe('linearizable');
    const scraped = (metric: string) =>
      Number(new RegExp(`^${metric} (.*)`, 'm').exec(read('trial-1/m2-start.prom'))![1]);
    expect(scraped('etcd_debugging_mvcc_keys_total')).toBeGreaterThanOrEqual(350);
    // Without the tag, the programs for namespaces are hidden.
    expect(printed).toMatch(/on loopback, behind TCP relays, because/);
    const rows = JSON.parse(read('verify.json'));
    expect(rows.find(({ name }: never) => name === 'leader_changes')).toMatchObject({ suite: 'verify', simulated: 1 });
    expect(Object.keys(rows[0])).toEqual(expect.arrayContaining(['cell', 'ciLow', 'error', 'tolerance', 'role']));
  });

  it('reports why a member failed to start', { tags: 'bash' }, async () => {
    const etcd = join(emptyFolder(), 'etcd');
    writeFileSync(
      etcd,
      `#!/bin/sh\nexec '${execFileSync('sh', ['-c', 'command -v etcd']).toString().trim()}' "$@" $([ "$1" = --version ] || echo --election-timeout=55000)\n`,
      { mode: 0o755 },
    );
    const run = verify({ ...LOAD, stop: { after: '1s' } }, '--etcd', etcd);
    expect(await run.ended).toBe(2);
    expect(run.printed()).toMatch(/m\d has exited: .*election-timeout/s);
    expect(readdirSync(run.temporary)).toEqual([]);
  });
});

describe('a real control plane under verify', { tags: ['etcd', 'kubernetes'], retry: 1, timeout: 500_000 }, () => {
  it('reaches its start-up milestones in order, after an extra start that calibrates the CPU', async () => {
    const scenario = { cluster: { members: 1 }, workload: { kind: 'kube-apiserver-init' } };
    const { values, read, printed } = await verify(scenario).result();
    const { speed, note, measured } = JSON.parse(read('cpu-calibration.json'));
    expect(printed).toContain(note);
    expect(JSON.parse(read('manifest.json')).scenario.cluster['client-cpu']?.speed ?? 1).toBe(speed);
    expect(measured).not.toEqual(values);
    const steps = ['serving', 'readyz', 'kcm_lease', 'default_service_accounts', 'total'].map((step) => values[step]);
    expect(steps).toEqual(steps.toSorted((a, b) => a - b));
    expect(values.total).toBeLessThan(600);
  });

  it('reaches etcd through leader-proxy, and its writes go to the leader', { tags: 'go' }, async () => {
    const proxy = buildGoProgram('balancer', emptyFolder(), './cmd/leader-proxy');
    const scenario = {
      cluster: { leader: 'm2' },
      client: { balancer: 'follow-leader' },
      workload: { kind: 'kube-apiserver-init' },
    };
    const { values, read, printed } = await verify(scenario, '--proxy', proxy).result();
    expect(printed).toContain('through leader-proxy, with follow-leader');
    expect(values.total).toBeLessThan(600);
    expectMostAtOneMember(read, 'Txn');
  });

  it('serves updates, lists and gets without errors', async () => {
    const workload = { kind: 'kubernetes', nodes: 0, probe: { updates: '5/s', lists: '5/s', gets: '5/s', objects: 3 } };
    const { values, requests } = await verify({ cluster: { members: 1 }, workload, stop: { after: '3s' } }).result();
    const succeeded = requests.filter(({ latency_ms, error }: never) => latency_ms !== '' && error === '');
    expect(new Set(succeeded.map(({ request }: never) => request))).toEqual(new Set(['update', 'list', 'get']));
    expect(values).toMatchObject({ errors: 0, leases_lost: 0 });
  });

  it('restarts its API server, which refuses calls meanwhile and then serves them again', {
    tags: 'slow',
  }, async () => {
    const workload = { kind: 'kubernetes', nodes: 0, probe: { updates: '5/s', objects: 3 } };
    const faults = [{ at: '1s', action: 'restart-apiserver', kill: true }];
    const scenario = { cluster: { members: 1 }, workload, faults, stop: { after: '30s' } };
    const { values, requests, timeOf } = await verify(scenario).result();
    const readyMs = timeOf(/^restart-apiserver ends/);
    expect(values.errors).toBeGreaterThan(4);
    expect(requests.some(({ issued_ms, error }: never) => issued_ms > readyMs && error === '')).toBe(true);
  });
});

it('a watch with list lists again when real etcd reports a compaction', { tags: 'etcd', retry: RETRY }, async () => {
  const streams = {
    writes: { operation: 'put', rate: '20/s', to: 'm1' },
    informers: { operation: 'watch', prefix: '/quiet/', list: true, callers: 3, to: 'm3' },
  };
  const faults = [
    { at: '1s', action: 'compact', target: 'm1' },
    { at: '2s', action: 'crash', target: 'm3', for: '100ms' },
  ];
  const scenario = { cluster: { leader: 'm1' }, workload: { kind: 'mixed', streams }, faults, stop: { after: '7s' } };
  const { requests, history } = await verify(scenario).result();
  const lists = requests.filter(({ request, error }: never) => request === 'list' && error === '');
  expect([lists.length, history]).toEqual([3, 'linearizable']);
});

it("the Go driver uses the scenario's balancer", { tags: ['etcd', 'go', 'slow'] }, async () => {
  const driver = buildGoProgram('driver', emptyFolder());
  const workload = { kind: 'sequential', operations: 'put', count: 60, 'think-time': '10ms' };
  const scenario = { cluster: { leader: 'm2' }, client: { balancer: 'follow-leader' }, workload };
  const { read } = await verify(scenario, '--driver', driver).result();
  expectMostAtOneMember(read, 'Put');
});

it('the Go driver runs every operation, resumes watches and reports lost leases when a member crashes', {
  tags: ['etcd', 'go', 'slow'],
}, async () => {
  const driver = buildGoProgram('driver', emptyFolder());
  const calls = { rate: '3/s', arrivals: 'even', prefix: '/k/', to: 'm2' };
  const streams = {
    updates: { operation: 'update', keys: 5, ...calls },
    creates: { operation: 'create', lifetime: '1s', ...calls },
    deletes: { operation: 'delete', keys: 5, ...calls },
    pages: { operation: 'list', keys: 5, limit: 2, ...calls },
    gets: { operation: 'get', keys: 5, rate: '10/s', arrivals: 'even' },
    moving: { operation: 'watch', callers: 9, connections: 9, prefix: '/k/', 'require-leader': true },
    stuck: { operation: 'watch', prefix: '/k/', to: 'm3' },
    kept: { operation: 'lease', ttl: '30s', count: 1, to: 'm1' },
    doomed: { operation: 'lease', ttl: '2s', count: 2, callers: 2, to: 'm3' },
  };
  // Gets are in flight at m3 when it dies.
  const faults = [
    { at: '2s', action: 'pause', target: 'm3' },
    { at: '3s', action: 'crash', target: 'm3' },
  ];
  const scenario = {
    cluster: { leader: 'm2' },
    workload: { kind: 'mixed', streams },
    faults,
    stop: { after: '8s', 'when-done': false },
    expect: ['leases_lost_doomed = 0'],
  };
  const { values, requests, history, printed } = await verify(scenario, '--driver', driver).result();
  expect(printed).toMatch(/Both have clientv3 3\.\d+\.\d+, with its retries/);
  expect(printed).toContain('leases_lost_doomed = 0: failed');
  expect(values).toMatchObject({
    leases_lost_kept: 0,
    leases_lost_doomed: 2,
    leases_expired_doomed: 2,
    watch_events_missing_moving: 0,
  });
  expect(values.watch_events_missing_stuck).toBeGreaterThan(0);
  const kindsOf = (isWanted: (row: Record<string, string>) => unknown) =>
    [...new Set(requests.filter(isWanted).map(({ request }: never) => request))].sort();
  expect(kindsOf(({ member }) => member)).toEqual([
    'delete-range',
    'lease-grant',
    'lease-keep-alive',
    'list',
    'put',
    'range',
    'txn',
  ]);
  expect(kindsOf(({ error }) => error)).toEqual(['lease-keep-alive']);
  expect(history).toBe('linearizable');
});
