import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { lostWorkNote } from '../../../src/analysis/judging/lost-work.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';

function noteOn(text: string, ...runs: readonly Record<string, number | object>[]): string {
  const assertion = readAssertion(text, { failures: ['leader-dies'], hasPlugIns: true }) as Assertion;
  const asMetric = (value: number | object) => (typeof value === 'number' ? { value, unit: '' } : value);
  const measured = runs.map((run) => ({
    metrics: Object.fromEntries(Object.entries(run).map(([name, value]) => [name, asMetric(value) as never])),
  }));
  return lostWorkNote([assertion], measured);
}

const LOSSES = {
  failed_request_share: 0.11,
  failed_api_call_share: 0.2,
  user_calls: 9,
  user_calls_failed: 2,
  user_calls_unanswered: 1,
  errors_writes: 25,
  latency_writes_count: 75,
  errors_reads: 0,
  watch_events_missing_w: 1680,
  watch_event_latency_w_count: 1120,
  'drill.leader-dies.p99': { value: 5, unit: 'ms', lostShare: 0.58 },
};
const FAILED = 'failed or stayed unanswered';

test.each([
  ['put_latency_p99 < 3s', `11 % of the requests ${FAILED}`],
  ['wait_median <= 3s', `11 % of the requests ${FAILED}`],
  ['api_latency_p99 < 1s', `20 % of the API calls ${FAILED}`],
  ['user_latency_median < 1s', `30 % of the users' calls ${FAILED}`],
  ['latency_writes_p99 < 1s', `25 % of the operations of the stream writes ${FAILED}`],
  ['watch_lag_w < 60s', `60 % of the watch events never arrived and 11 % of the requests ${FAILED}`],
  ['watch_events_late_other = 0', `11 % of the requests ${FAILED}`],
  ['drill.leader-dies.p99 < 9s', `58 % of the requests during the failure ${FAILED}`],
])('the note on %s names the loss that concerns it', (assertion, note) => {
  expect(noteOn(assertion, LOSSES)).toBe(note);
  expect(noteOn(assertion, {})).toBe('');
});

test.each([
  'throughput > 5/s',
  'total < 60s',
  'no_writes < 9s',
  'errors < 500',
  'latency_reads_p99 < 1s',
  'operations < 900',
  'put_latency_p99 > 1ms',
  'drill.leader-dies.no_writes < 3s',
])('%s has no note, since this lost work cannot help it', (assertion) => {
  expect(noteOn(assertion, LOSSES)).toBe('');
});

test("a plug-in's sampled duration gets the note whatever its name is, but its other metrics do not", () => {
  const metrics = { ...LOSSES, write_time_p99: { value: 5, unit: 'ms' }, batch_p99: { value: 5, unit: 'count' } };
  expect(noteOn('write_time_p99 < 1s', metrics)).toBe(`11 % of the requests ${FAILED}`);
  expect(noteOn('batch_p99 < 9', metrics)).toBe('');
});

test("a plug-in's latency gets the note even if it is named like that of a stream", () => {
  const metrics = { ...LOSSES, latency_mine_p99: { value: 5, unit: 'ms' } };
  expect(noteOn('latency_mine_p99 < 1s', metrics)).toBe(`11 % of the requests ${FAILED}`);
});

test('of several runs, the note quotes the worst, and does not round it up to all requests', () => {
  const runs = [0, 0.997, 0.5].map((share) => ({ failed_request_share: share }));
  expect(noteOn('wait_p99 < 1s', ...runs)).toBe(`up to 99.7 % of the requests ${FAILED}`);
});

test('queued operations cause a note only if their queue grows', () => {
  const queued = { failed_request_share: 0.01, errors: { value: 0, withUnanswered: 4, areUnansweredQueued: true } };
  expect(noteOn('put_latency_p99 < 1s', queued)).toBe('');
  expect(noteOn('put_latency_p99 < 1s', { ...queued, backlog_growth: 0.2 })).toBe(`1 % of the requests ${FAILED}`);
});

describe('at a one-way delay of 300 ms, two thirds of the writes go through a follower and time out', () => {
  // A write takes three delays through the leader, and five through a follower.
  const DEADLINE = `
name: deadline
cluster: { leader: m1 }
network: { members: { egress: { delay: 300ms } } }
workload: { kind: open-loop, operations: put, rate: 20/s, timeout: 1s }
stop: { after: 10s }
expect: [put_latency_p99 < 1s, failed_request_share < 90%]
`;
  const NOTE = `6\\d % of the requests ${FAILED}`;

  test('run passes with a note, which JUnit has in its output and not in the name of the test', async () => {
    const junit = join(emptyFolder(), 'junit.xml');
    const { exitCode, text } = await invokeOn('run', DEADLINE, '--junit', junit);
    expect(exitCode).toBe(0);
    expect(text).toMatch(new RegExp(`passed: put_latency_p99 < 1s, but ${NOTE}`));
    const xml = readFileSync(junit, 'utf8');
    expect(xml).toContain('name="put_latency_p99 &lt; 1s"');
    expect(xml).toMatch(new RegExp(`<system-out>[^<]*but ${NOTE}`));
  });

  test("a sweep's headline has the note", { tags: 'long' }, async () => {
    const options = ['--replications', '1', '--jobs', '1'];
    const { text } = await invokeOn('sweep', DEADLINE, '--vary', 'delay=5ms,300ms', ...options);
    expect(text).toMatch(new RegExp(`failed_request_share < 90% pass in both cells, but up to ${NOTE}\\.`));
  });

  test('a sweep with a failing cell has the note on the cells that pass', { tags: 'long' }, async () => {
    const options = ['--vary', 'workload.timeout=1s,5s', '--replications', '1', '--jobs', '1'];
    expect((await invokeOn('sweep', DEADLINE, ...options)).text).toMatch(new RegExp(`In the cells that pass, ${NOTE}`));
  });

  test.each([
    ['passes everywhere', '100ms..300ms'],
    ['finds a limit', '250ms..500ms'],
  ])("limit's answer has the note if it %s", { tags: 'long' }, async (_, range) => {
    const options = ['--vary', `delay=${range}`, '--replications', '1', '--jobs', '1'];
    const { stdout } = await invokeOn('limit', DEADLINE, ...options);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(new RegExp(`but \\d+ % of the requests ${FAILED}`));
  });
});

test('a writer that is busy but keeps up gets no note, although its queue is long at the end', {
  tags: 'long',
}, async () => {
  const scenario = `
name: stable-writer
cluster: { leader: m1 }
network: { members: { egress: { delay: 19ms } } }
workload: { kind: mixed, streams: { writes: { operation: put, rate: 10/s, arrivals: poisson, callers: 1 } } }
stop: { after: 90s }
expect: [put_latency_p99 < 5s, latency_writes_p99 < 15s, unanswered > 0]
`;
  const { exitCode, text } = await invokeOn('run', scenario, '--replication', '2');
  expect(exitCode, text).toBe(0);
  expect(text).not.toMatch(/s, but/);
});

describe("a bound on a member's disk", () => {
  const withFault = (fault: string): string => `
name: disk
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 40/s, timeout: 500ms }
faults: [{ at: 4s, for: 2s, ${fault} }]
stop: { after: 8s }
expect: [fsync_p99_m1 < 10ms, fsync_p99_m3 < 10ms]
`;
  const SLOWED = "a fault slowed m1's disk (a stall of any length is only one sample)";

  test('has a note if a fault has stalled that disk, but not for the other members', { tags: 'long' }, async () => {
    const { text } = await invokeOn('run', withFault('action: slow-disk, target: m1, extra: 2s'), '--jobs', '1');
    expect(text).toContain(`passed: fsync_p99_m1 < 10ms, but ${SLOWED} and `);
    expect(text).not.toContain('fsync_p99_m3 < 10ms, but');
  });

  test('has no note if requests fail for another reason', () => {
    expect(noteOn('fsync_p99_m1 < 10ms', { ...LOSSES, fsync_p99_m1: 1 })).toBe('');
  });

  test('has a note on the slowed disk even if no request fails', () => {
    const run = { commit_p99_m1: { value: 1, unit: 'ms', hadSlowDisk: true } };
    expect(noteOn('commit_p99_m1 < 25ms', run, run)).toBe(SLOWED);
  });
});
