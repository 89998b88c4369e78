/*
 * Runs maintenance plans on real etcd with `etcdsim verify`, and checks the effect of each action in the members' own logs, metrics and
 * responses. No test asserts how long anything takes.
 */

import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { processesIn, RETRY, verify } from './real-trials.ts';

const RAFT = { 'heartbeat-interval': '50ms', 'election-timeout': '500ms' };
const LOAD = { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '20/s', timeout: '1s', 'key-space': 5 };
const spare = (name: string) => ({ name, spare: true });

/** Runs a plan, and adds functions that read its results. */
async function rehearse(scenario: object, network: string) {
  const run = verify(scenario, '--network', network);
  const result = await run.result();
  const { read, requests, history, failures } = result;
  expect({ history, failures }).toEqual({ history: 'linearizable', failures: [] });
  expect([processesIn(run.temporary), readdirSync(run.temporary)]).toEqual([[], []]);
  const steps: { measured: { outcomes: object; errors: string[] } }[] = JSON.parse(read('steps.json'));
  return {
    ...result,
    /** What became of each step on real etcd: its error, or else its outcome. */
    outcomes: steps.map(({ measured }) => measured.errors[0] ?? Object.keys(measured.outcomes).join()),
    /** The value of a member's metric in its last scrape. */
    scraped: (member: string, metric: string): number =>
      Number(new RegExp(`^${metric} (.*)`, 'm').exec(read(`trial-1/${member}-end.prom`))![1]),
    /** The members that have answered the requests that were sent in a span of time. */
    serversBetween: (fromMs: number, toMs = Infinity): string[] => {
      const own = requests.filter(
        (each: never) => each['member'] && each['issued_ms'] > fromMs && each['issued_ms'] < toMs,
      );
      return [...new Set<string>(own.map(({ member }: never) => member))].sort();
    },
  };
}

for (const network of ['namespaces', 'loopback']) {
  const tags = network === 'namespaces' ? ['etcd', 'namespaces'] : ['etcd'];

  describe(`a plan on real members with --network ${network}`, { tags, retry: RETRY, timeout: 240_000 }, () => {
    it('moves the cluster and its clients to new members', { tags: 'slow' }, async () => {
      const members = ['m1', 'm2', 'm3', spare('m4'), spare('m5')];
      const faults = [
        { at: '100ms', action: 'add-learner', target: 'm4' },
        { at: '2s', action: 'add-learner', target: 'm5' },
        { at: '2500ms', action: 'change-members', change: 'remove', target: 'm3' },
        { at: '4s', action: 'promote-learner', target: 'm4' },
        { at: '9s', action: 'change-endpoints', target: 'm1', endpoints: ['m4'] },
      ];
      const cluster = { members, leader: 'm1', raft: RAFT };
      const plan = { cluster, workload: LOAD, faults, stop: { after: '11s' } };
      const { outcomes, read, scraped, serversBetween, timeOf, printed } = await rehearse(plan, network);
      expect(outcomes).toEqual(['done', 'etcdserver: too many learner members in cluster', 'done', 'done', 'done']);
      expect(scraped('m4', 'etcd_server_is_learner')).toBe(0);
      expect(read('trial-1/m3.log')).toContain('permanently removed');
      expect(() => read('trial-1/m5.log')).toThrow();
      expect(serversBetween(0, 8000)).toEqual(['m1', 'm2', 'm3']);
      expect(serversBetween(timeOf(/^change-endpoints:/) + 100)).toEqual(['m4']);
      expect(printed).toMatch(/faults\[1\] \(add-learner at 2 s\) refused refused/);
    });

    it('replaces a member that has lost power, and backs it up only while the network allows', {
      tags: 'slow',
    }, async () => {
      const prefill = { size: '1MB', keys: 300, prefix: '/old/' };
      const faults = [
        { at: '100ms', action: 'power-off', target: 'm2' },
        { at: '500ms', action: 'save-snapshot', target: 'm1' },
        { at: '2s', action: 'replace-member', target: 'm2' },
        { at: '12s', action: 'partition', target: 'm3', from: 'all' },
        { at: '12100ms', action: 'save-snapshot', target: 'm3' },
      ];
      // In a stacked cluster, the first backup has to run on m3, which has no client.
      const cluster = { leader: 'm1', raft: RAFT, prefill, topology: 'stacked' };
      const plan = { cluster, workload: LOAD, faults, stop: { after: '15s' } };
      const { outcomes, read, scraped, timeOf } = await rehearse(plan, network);
      expect(outcomes).toEqual(['done', 'done', 'unfinished']);
      expect(timeOf(/^m3 has received 1[.\d]* MB of m1's database$/)).toBeGreaterThan(0);
      expect(new Set(read('trial-1/m2.log').match(/(?<="local-member-id":")\w+/g)).size).toBe(2);
      expect(scraped('m2', 'etcd_debugging_mvcc_keys_total')).toBeGreaterThanOrEqual(300);
    });
  });
}

describe('a plan on real members', { tags: 'etcd', retry: RETRY, timeout: 240_000 }, () => {
  it('frees a full database, so that writes resume', { tags: 'slow' }, async () => {
    const prefill = { size: '3MB', keys: 300, prefix: '/old/' };
    const streams = {
      large: { operation: 'put', prefix: '/old/large/', rate: '20/s', count: 30, 'value-size': '100kB', timeout: '1s' },
      small: { operation: 'put', prefix: '/new/', rate: '10/s', arrivals: 'even', keys: 5, timeout: '1s' },
      reads: { operation: 'list', prefix: '/old/', rate: '4/s', keys: 300, limit: 300, timeout: '1s' },
    };
    const faults = [
      { at: '4s', action: 'delete-keys', target: 'm2', prefix: '/old/' },
      { at: '5s', action: 'compact', target: 'm1' },
      { at: '6500ms', action: 'defragment-all', target: 'm2' },
      { at: '8500ms', action: 'disarm', target: 'm3' },
    ];
    const cluster = { leader: 'm1', raft: { ...RAFT, 'quota-backend-bytes': '5MB' }, prefill };
    const plan = { cluster, workload: { kind: 'mixed', streams }, faults, stop: { after: '10s', 'when-done': false } };
    const { outcomes, requests, scraped, timeOf } = await rehearse(plan, 'loopback');
    expect(outcomes).toEqual(['done', 'done', 'done', 'done']);
    for (const member of ['m1', 'm2', 'm3']) {
      expect(scraped(member, 'etcd_debugging_mvcc_keys_total')).toBeLessThanOrEqual(5);
      expect(scraped(member, 'etcd_mvcc_db_total_size_in_bytes')).toBeLessThan(1e6);
    }
    const errorsOfPuts = (fromMs: number, toMs: number) =>
      new Set(
        requests
          .filter((each: never) => each['request'] === 'put' && each['issued_ms'] > fromMs && each['issued_ms'] < toMs)
          .map(({ error }: never) => error),
      );
    expect(errorsOfPuts(7500, 8300)).toEqual(new Set([expect.stringContaining('database space exceeded')]));
    expect(errorsOfPuts(timeOf(/^disarm ends/) + 100, Infinity)).toEqual(new Set(['']));
    // The operator's deletion is in the history, but is none of the clients' requests.
    expect(requests.map(({ request }: never) => request)).not.toContain('delete-range');
  });

  it('adds a voter for a time, and waits for a member that hangs instead of reporting a refusal', {
    tags: 'slow',
  }, async () => {
    const cluster = { members: ['m1', 'm2', 'm3', spare('m4')], leader: 'm1', raft: RAFT };
    const faults = [
      { at: '100ms', action: 'change-members', change: 'add', target: 'm4', for: '3s' },
      { at: '3500ms', action: 'pause', target: 'm3', for: '10s' },
      { at: '3600ms', action: 'compact', target: 'm3' },
      { at: '3600ms', action: 'delete-keys', target: 'm3' },
    ];
    const { outcomes, read } = await rehearse({ cluster, workload: LOAD, faults, stop: { after: '9s' } }, 'loopback');
    expect(outcomes).toEqual(['done', 'unfinished', 'unfinished']);
    expect(read('trial-1/m4.log')).toContain('permanently removed');
  });

  it('ends a hang with its process, and lets a backup wait for the next one', { tags: 'slow' }, async () => {
    const faults = [
      { at: '100ms', action: 'pause', target: 'm3' },
      { at: '200ms', action: 'save-snapshot', target: 'm3' },
      { at: '3s', action: 'crash', target: 'm3', for: '500ms' },
    ];
    const plan = { cluster: { leader: 'm1', raft: RAFT }, workload: LOAD, faults, stop: { after: '9s' } };
    const { outcomes, serversBetween, timeOf } = await rehearse(plan, 'loopback');
    expect(outcomes).toEqual(['done']);
    expect(timeOf(/has received .* of m3's database$/)).toBeGreaterThan(3500);
    expect(serversBetween(3500)).toContain('m3');
  });

  it('keeps a step refused although a later step does its work', { tags: 'slow' }, async () => {
    const cluster = { members: ['m1', 'm2', 'm3', spare('m4')], leader: 'm1', raft: RAFT };
    const faults = [
      { at: '100ms', action: 'add-learner', target: 'm4' },
      { at: '9s', action: 'compact', target: 'm4' },
      { at: '9500ms', action: 'compact', target: 'm1' },
    ];
    const { outcomes } = await rehearse({ cluster, workload: LOAD, faults, stop: { after: '11s' } }, 'loopback');
    expect(outcomes).toEqual(['done', expect.stringMatching(/not supported for learner/), 'done']);
  });

  it('leaves nothing behind after kill -9 while a member joins', { tags: 'slow' }, async () => {
    const faults = [{ at: '100ms', action: 'add-learner', target: 'm2', promote: true }];
    const plan = { cluster: { members: ['m1', spare('m2')] }, workload: LOAD, faults };
    const { child, ended, temporary } = verify({ ...plan, stop: { after: '5s' } }, '--network', 'loopback');
    const hasJoined = () => readdirSync(temporary, { recursive: true }).some((name) => `${name}`.endsWith('m2.log'));
    await until('the new member', hasJoined, { patienceMs: 200_000, everyMs: 20 });
    child.kill('SIGKILL');
    await ended;
    await until('the end of all', () => processesIn(temporary).length + readdirSync(temporary).length === 0);
  });
});
