// @module-tag long
import { expect, it } from 'vitest';
import { drillsNamed } from '../../../src/analysis/drills/index.ts';
import { firstReplications, Study } from '../../../src/host/jobs/study.ts';
import { runScenario } from '../../../src/run/run.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const TEXT = `
name: test
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 60/s }
`;
async function run(failures: readonly string[], text = TEXT, replications = 2) {
  const study = Study.open({ threads: 1 });
  const plan = { replications: firstReplications(replications), drills: drillsNamed(failures), onlyDrills: true };
  const [runs] = await study.run([{ text, fileName: 'test.yaml', set: [], plugIns: [] }], plan);
  await study.close();
  return runs!.drills!;
}

it('drills report an outage for a leader crash, but not for a member restart', async () => {
  const { rows, baseline } = await run(['leader-dies', 'member-restarts']);
  expect(rows.map(({ plan }) => plan.drill)).toEqual(['leader-dies', 'member-restarts']);
  const [death, restart] = rows.map(({ seen }) => seen.map(({ impact }) => impact));
  for (const [i, impact] of death!.entries()) {
    // An election begins 1 to 2 s after the last heartbeat. With two followers, the earlier timeout decides.
    expect(impact.withoutWritesSec).toBeGreaterThan(0.8);
    expect(impact.withoutWritesSec).toBeLessThan(2.5);
    expect(impact.recoverySec).toBeGreaterThanOrEqual(impact.withoutWritesSec! - 0.1);
    expect(impact.leaderChanges).toBe(1);
    expect(impact.during!.p99Ms).toBeGreaterThan(100 * impact.before!.p99Ms);
    expect(impact.before).toEqual(baseline[i]!.waiting);
  }
  for (const impact of restart!) expect(impact).toMatchObject({ withoutWritesSec: 0, leaderChanges: 1 });
  // Both drills use the same random numbers until the failure.
  const before = rows.map(({ seen }) => seen[0]!.course.intervals.slice(0, 7));
  expect(before[0]).toEqual(before[1]);
});

it('a drill runs until recovery, even if that is long after the fault ends', { tags: 'slow' }, async () => {
  // In this release, a member returns long after a partition has ended.
  const slowToReturn = TEXT.replace('cluster: {', 'cluster: { version: 3.6.17,');
  const { rows } = await run(['leader-dies', 'follower-silent'], slowToReturn, 1);
  const [death, silence] = rows.map(({ seen }) => seen[0]!.impact);
  expect(death!.watchedSec).toBeLessThan(20);
  expect(silence!.recoverySec).toBeGreaterThan(60);
  expect(silence!.watchedSec).toBeGreaterThan(silence!.recoverySec!);
  expect(silence!.watchedSec).toBeLessThan(150);
  expect(rows[0]!.plan.set.findLast(({ path }) => path === 'stop.after')?.value).toContain(`${4 + death!.watchedSec}s`);
});

const stacked = (workload: string): string =>
  `name: test\ncluster: { members: 3, leader: m1, topology: stacked, apiservers: 3 }\nworkload: ${workload}`;

it("a drill counts failed requests for up to five minutes if a client's only endpoint stays down", async () => {
  const { rows } = await run(['leader-dies'], stacked('{ kind: open-loop, operations: put, rate: 3/s }'), 1);
  const { impact } = rows[0]!.seen[0]!;
  expect(impact).toMatchObject({ recoverySec: undefined, watchedSec: 300 });
  expect(impact.failedRequests).toBeGreaterThan(250);
});

it('a drill counts failed calls until the load balancer removes the API server whose etcd member is down', async () => {
  const { rows } = await run(['leader-dies'], stacked('{ kind: kubernetes, nodes: 0, probe: { updates: 9/s } }'), 1);
  const { impact } = rows[0]!.seen[0]!;
  expect(impact.recoverySec).toBeGreaterThan(10);
  expect(impact.recoverySec).toBeLessThan(30);
  expect(impact.failedRequests).toBeGreaterThan(3 * 10);
});

const withStreams = (streams: string): string => `
name: test
cluster: { members: 3, leader: m1, disk: ssd }
network: { members: { egress: { delay: 15ms } } }
workload: { kind: mixed, streams: { ${streams} } }
client: { request-timeout: 2s }
`;

it('a busy but stable queue is no failed request in a drill', async () => {
  const { rows } = await run(['slow-disk'], withStreams('app: { operation: put, rate: 14/s, callers: 1 }'), 20);
  expect(rows[0]!.seen.map(({ impact }) => impact.failedRequests)).toEqual(new Array(20).fill(0));
});

it('a busy but stable queue does not prevent a recovery', () => {
  const text = `${withStreams('app: { operation: put, rate: 13/s, callers: 1 }')}
faults: [{ at: 5s, action: slow-disk, target: m3, for: 1s }]
measure: [recovery]
stop: { after: 60s }`;
  const { metrics } = runScenario(resolved(text, { seed: '12' }), OPTIONS).result;
  expect(metrics['unanswered']!.value).toBeGreaterThan(0);
  expect(metrics['recovery']!.value).toBe(0);
  expect(metrics['recovery']!.isLowerBound).toBeFalsy();
});

it('a backlog that builds up without a failure counts only against a drill that makes it much longer', async () => {
  const text = withStreams('app: { operation: put, rate: 50/s }, batch: { operation: put, rate: 100/s, callers: 1 }');
  const { rows } = await run(['leader-dies', 'leader-defragmented', 'twice-the-load'], text, 1);
  const [death, defragmentation, doubled] = rows.map(({ seen }) => seen[0]!.impact);
  // At most the requests of the outage and of one request timeout can fail.
  expect(death!.failedRequests).toBeLessThan(200);
  // The batch never makes up for the outage, so the end of the trouble is only a lower bound of the recovery.
  expect(death).toMatchObject({ recoverySec: undefined, hasOverloadedStream: true });
  expect(death!.troubleSec).toBeLessThan(5);
  expect(death!.watchedSec).toBeLessThan(20);
  expect(defragmentation).toMatchObject({ failedRequests: 0, recoverySec: 0 });
  // Another 100 operations per second queue for 12 s.
  expect(doubled!.failedRequests).toBeGreaterThan(900);
  expect(doubled!.failedRequests).toBeLessThan(1300);
});

it("one stream's queue does not hide that a fault slows down another stream", () => {
  const streams = 'app: { operation: put, rate: 20/s }, import: { operation: put, rate: 100/s, callers: 4, for: 1s }';
  const text = `${withStreams(streams)}
faults: [{ at: 15s, action: egress-delay, target: m1, delay: 200ms, for: 10s }]
measure: [recovery]
stop: { after: 40s }`;
  const { metrics } = runScenario(resolved(text), OPTIONS).result;
  expect(metrics['recovery']!.value).toBeCloseTo(10, 0);
});

it("one stream's queue does not hide a short stall in a drill's p99", async () => {
  const streams = 'app: { operation: put, rate: 50/s }, batch: { operation: put, rate: 12/s, callers: 1, to: m2 }';
  const text = withStreams(streams).replace('disk: ssd', 'disk: ssd, prefill: { size: 100MB, keys: 10000 }');
  const { rows } = await run(['leader-defragmented'], text, 1);
  const { before, during } = rows[0]!.seen[0]!.impact;
  // A put at a follower takes five one-way delays of 15 ms, and the defragmentation about 0.5 s.
  expect(before!.p99Ms).toBeLessThan(100);
  expect(during!.p99Ms).toBeGreaterThan(400);
});

it.each([15, 19, 21, 30])(
  'a harmless failure that outlasts the baseline needs no recovery, with one caller for %i puts per second',
  { tags: 'slow' },
  async (rate) => {
    const text = withStreams(`app: { operation: put, rate: ${rate}/s, callers: 1, to: m1 }`);
    const { rows } = await run(['follower-silent'], text);
    for (const { impact } of rows[0]!.seen) {
      expect(impact).toMatchObject({ failedRequests: 0, recoverySec: 0 });
      expect(impact.during!.p99Ms).toBeLessThan(1.1 * impact.before!.p99Ms);
    }
  },
);

it('a recovery lasts until the backlog of an outage is almost gone', () => {
  const text = `${withStreams('app: { operation: put, rate: 10/s, arrivals: even, callers: 1, to: m1 }')}
faults: [{ at: 5s, action: pause, target: m1, for: 800ms }]
measure: [recovery]`;
  const { metrics } = runScenario(resolved(text, { 'stop.after': '20s' }), OPTIONS).result;
  // A put takes three one-way delays, so the caller is busy for 46 % of the time and catches up after 0.8 s / (1 - 0.46).
  expect(Math.abs(metrics['recovery']!.value - 0.8 / (1 - 0.46))).toBeLessThan(0.2);
});
