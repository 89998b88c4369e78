/*
 * `import` reads how many leases end. cases/leases/ has scrapes of etcd 3.6.18, under 100 puts and 100 grants per second. In `expiring`,
 * the leases expire after 5 s, and the median put took 241 ms. In `long-ttl`, no lease ends, and the median put took 16 ms.
 */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { elapsedBetween } from '../../../src/tools/import/elapsed.ts';
import { explain } from '../../../src/tools/import/explain/explain.ts';
import { explanationText } from '../../../src/tools/import/explain/text.ts';
import { readExposition } from '../../../src/tools/import/exposition.ts';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { measuredMembers } from '../../../src/tools/import/members.ts';
import type { ParsedInput } from '../../../src/tools/import/parsed-input.ts';
import { readFiles, readText } from '../../../src/tools/import/sources/files.ts';
import { invoke } from '../../cli/invoke.ts';
import { page } from './pages.ts';
import { scrapesOf } from './simulated-scrapes.ts';

const REVOKED = 'etcd_debugging_lease_revoked_total';
const COMMIT = 'etcd_disk_backend_commit_duration_seconds';
const SATURATION_NOTE = /shows the overload, but not its size/;

const folderOf = (name: string): string => fileURLToPath(new URL(`cases/leases/${name}`, import.meta.url));
const realScrapes = (name: string): readonly ParsedInput[] => readFiles([folderOf(name)], () => {});

/** The names of the causes in their order, or else the kind of the diagnosis. */
function causesIn(inputs: readonly ParsedInput[], betweenSec?: number): readonly string[] {
  const diagnosis = explain(measuredMembers(inputs, { betweenSec }));
  return diagnosis.kind === 'found' ? diagnosis.findings.map(({ name }) => name) : [diagnosis.kind];
}

interface LeaseLoad {
  readonly revoked: number;
  readonly commits: number;
  readonly commitMs: number;
  readonly version?: string;
}

function leaseLines({ revoked, commits, commitMs }: LeaseLoad): readonly string[] {
  return [`${REVOKED} ${revoked}`, `${COMMIT}_count ${commits}`, `${COMMIT}_sum ${(commits * commitMs) / 1000}`];
}

/** Two scrapes of three members, 100 s apart, between which clients revoke leases. */
function writtenScrapes(load: LeaseLoad): readonly ParsedInput[] {
  const { version = '3.6.5' } = load;
  const before = leaseLines({ revoked: 0, commits: 0, commitMs: 0 });
  return ['a', 'b', 'c'].flatMap((member) => [
    ...readText(page({ member, version, puts: 1000, fsyncs: 1000, more: before }), `${member}1`)!,
    ...readText(page({ member, version, puts: 4000, fsyncs: 4000, more: leaseLines(load) }), `${member}2`)!,
  ]);
}

describe('a real cluster', () => {
  test('whose leases expire is diagnosed as that, and the CPU is not blamed', () => {
    expect(causesIn(realScrapes('expiring'))).toEqual(['expiring-leases']);
  });

  test("is diagnosed as that from one follower's scrapes too", () => {
    const scrapes = realScrapes('expiring').filter(({ source }) => /m1-\w+\.prom\.gz$/.test(source));
    expect(causesIn(scrapes)).toEqual(['expiring-leases']);
  });

  test('with the same requests and a long TTL is healthy, and its twin has no leases', () => {
    expect(causesIn(realScrapes('long-ttl'))).toEqual(['healthy']);
    expect(importCluster(realScrapes('long-ttl')).text).not.toContain('operation: lease');
  });

  test('near saturation gets a twin with its leases, a warning, and no fitted CPU', { tags: 'slow' }, async () => {
    const { stdout, stderr } = await invoke('import', folderOf('expiring'));
    const { cluster, workload } = parse(stdout);
    expect(workload.streams.leases).toMatchObject({ operation: 'lease', rate: expect.stringMatching(/^9\d/) });
    expect(stderr).toMatch(/^leases that end +9\d.*lease_revoked_total/m);
    expect(cluster.cpu).toEqual({ neighbours: { busy: '5%', burst: '5ms' } });
    expect(stdout).toMatch(SATURATION_NOTE);
    expect(stderr).toMatch(SATURATION_NOTE);
    // The real puts take 180 to 280 ms. Without the leases, the twin's took less than 40 ms.
    const twinMs = Number(/^Put, mean +\d+ +(\d+)/m.exec(stderr)![1]);
    expect(twinMs).toBeGreaterThan(180);
  });
});

describe('the twin', () => {
  const twinOf = (load: LeaseLoad): string => importCluster(writtenScrapes(load), { betweenSec: 100 }).text;

  test('is the same as without leases if less than one ends per second', () => {
    const load = { commits: 1000, commitMs: 3 };
    expect(twinOf({ ...load, revoked: 99 })).toBe(twinOf({ ...load, revoked: 0 }));
  });

  test('has a stream of leases from one per second on, and no warning far from saturation', () => {
    const text = twinOf({ revoked: 100, commits: 1000, commitMs: 3 });
    expect(parse(text).workload.streams.leases.rate).toBe('1/s');
    expect(text).not.toMatch(SATURATION_NOTE);
  });

  test('has no leases if only the members that have just restarted and caught up count many', () => {
    const more = leaseLines({ revoked: 90, commits: 100, commitMs: 150 });
    const uptimesSec = { a: 180, b: 80, c: 20 };
    const inputs = Object.entries(uptimesSec).flatMap(([member, uptimeSec]) => {
      const times = { startSec: 1_700_000_000 - uptimeSec, lastCollectionSec: 1_700_000_000 };
      return readText(page({ member, ...times, puts: 1000, fsyncs: 1000, more }), member)!;
    });
    expect(importCluster(inputs).text).not.toMatch(/operation: lease|saturation/);
    expect(causesIn(inputs)).not.toContain('expiring-leases');
  });

  test("has the leases also if an API server's scrapes give the other requests", () => {
    const apiserver = (count: number): string =>
      `apiserver_request_total{verb="PUT",resource="pods",code="200"} ${count}\n` +
      `etcd_request_duration_seconds_count{operation="update",type="pods"} ${count}\nprocess_start_time_seconds 1\n`;
    const inputs = [
      ...writtenScrapes({ revoked: 500, commits: 1400, commitMs: 3 }),
      ...readText(apiserver(0), 'apiserver1')!,
      ...readText(apiserver(3000), 'apiserver2')!,
    ];
    const { streams } = parse(importCluster(inputs, { betweenSec: 100 }).text).workload;
    expect(Object.keys(streams)).toEqual(['update-pods', 'watch-pods', 'leases']);
  });
});

describe('leases that clients revoke', () => {
  test('are blamed once their commits fill most of the time', () => {
    expect(causesIn(writtenScrapes({ revoked: 20_000, commits: 20_100, commitMs: 4 }), 100)).toEqual([
      'expiring-leases',
    ]);
    expect(causesIn(writtenScrapes({ revoked: 10_000, commits: 10_500, commitMs: 4 }), 100)).toEqual(['healthy']);
  });

  test('are not blamed for the regular commits of a release that does not commit after them', () => {
    const load = { revoked: 300, commits: 310, commitMs: 220 };
    expect(causesIn(writtenScrapes({ ...load, version: '3.5.11' }), 100)).not.toContain('expiring-leases');
    expect(causesIn(writtenScrapes({ ...load, version: '3.5.12' }), 100)).toContain('expiring-leases');
  });
});

test('the time between two scrapes is not estimated from the commits if leases cause most of them', () => {
  const secondsWith = (revoked: number): number | undefined => {
    const lines = [...leaseLines({ revoked, commits: 2000, commitMs: 8 }), 'etcd_server_proposals_applied_total 60000'];
    const now = readExposition(lines.join('\n'));
    return elapsedBetween([{ now, gained: now, isSinceStart: false, scrapes: [] }]).seconds;
  };
  expect(secondsWith(20)).toBeCloseTo(216, 0);
  expect(secondsWith(1980)).toBeUndefined();
});

describe('a simulated cluster', { tags: 'long' }, () => {
  const RATE = 'workload.streams.leases.rate';
  const disk = (medianMs: number): string => `{ fsync: { lognormal: { median: ${medianMs}ms, sigma: 0.3 } } }`;
  const simulated = (settings: Readonly<Record<string, string>>) =>
    scrapesOf('expiring-leases', { seed: '31', 'stop.after': '15s', ...settings });

  test.each([
    ['few leases', { [RATE]: '10/s' }, ['healthy']],
    ['leases that fill half of the time', { [RATE]: '60/s' }, ['expiring-leases']],
    ['more leases than it can revoke', { [RATE]: '200/s' }, ['expiring-leases']],
    ['a release that does not commit after a lease', { 'cluster.patch': '9' }, ['healthy']],
    ['slightly slow disks', { 'cluster.disk': disk(12), [RATE]: '40/s' }, ['slow-leader-disk', 'expiring-leases']],
    ['very slow disks', { 'cluster.disk': disk(40), [RATE]: '15/s' }, ['slow-leader-disk', 'expiring-leases']],
    ['slow disks and few leases', { 'cluster.disk': disk(40), [RATE]: '2/s' }, ['slow-leader-disk']],
    [
      "one follower's slow disk",
      { 'cluster.members': `[m1, m2, { name: m3, disk: ${disk(30)} }]`, [RATE]: '40/s' },
      ['slow-follower-disk', 'expiring-leases'],
    ],
  ])('with %s is diagnosed correctly', (_, settings, causes) => {
    expect(causesIn(simulated(settings))).toEqual(causes);
  });

  test.each(['5/s', '30/s'])('that is starved of CPU is still diagnosed as that with %s leases', (rate) => {
    const settings = { 'cluster.cpu': '{ cores: 0.08 }', 'cluster.disk': 'ssd', [RATE]: rate };
    const load = { 'workload.streams.writes.rate': '200/s', 'workload.streams.reads.rate': '400/s' };
    expect(causesIn(simulated({ ...settings, ...load }))[0]).toBe('busy-cpu');
  });

  test('with a member that stalls is still diagnosed as that beside a few leases', () => {
    const faults = '[{ every: 1s, action: pause, target: m3, for: 600ms }]';
    const settings = { 'cluster.disk': 'ssd', [RATE]: '5/s', faults, 'stop.after': '40s' };
    expect(causesIn(simulated(settings))[0]).toBe('hanging-member');
  });

  test('with slow disks gets the remedies for the disks and for the leases', () => {
    const members = measuredMembers(simulated({ 'cluster.disk': disk(12), [RATE]: '40/s' }));
    expect(explanationText(explain(members), members)).toMatch(/faster fsyncs.*leases per second.*share one lease/s);
  });
});
