// @module-tag long
import { describe, expect, it } from 'vitest';
import {
  projectionWarnings,
  warningsOfRuns,
  worstProjectionWarnings,
} from '../../../src/analysis/judging/projections.ts';
import { Observations } from '../../../src/model/observations.ts';
import { type RunResult, runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

type Changes = Readonly<Record<string, string>>;

/** 20 puts of 10 kB per second to ten keys, which grow the database file by 205 kB/s. */
const CHURN = `
name: churn
cluster: { members: 1, raft: { quota-backend-bytes: 20MB } }
workload: { kind: open-loop, operations: put, rate: 20/s, arrivals: even, value-size: 10kB, key-space: 10 }
stop: { after: 10s }
`;

function metricsOf(changes: Changes, text = CHURN): RunResult['metrics'] {
  return runScenario(resolved(text, changes), OPTIONS).result.metrics;
}

/** Returns the seconds until the quota is reached, in a run that lasts at most `longest`. */
function fullAfterSec(changes: Changes, longest: string, text = CHURN): number | undefined {
  const observations = new Observations();
  let fullUs: number | undefined;
  observations.subscribe('roles', ({ kind, atUs }) => {
    if (kind === 'database-full') fullUs ??= atUs;
  });
  const scenario = resolved(text, { ...changes, 'stop.after': longest });
  const { startUs } = runScenario(scenario, { ...OPTIONS, observations, isOver: () => fullUs !== undefined });
  return fullUs === undefined ? undefined : (fullUs - startUs) / 1e6;
}

function expectNear(projected: number | undefined, observed: number | undefined, ratio: number): void {
  expect(Math.abs(projected! / observed! - 1), `${projected} against ${observed}`).toBeLessThan(ratio);
}

const AUTO = 'cluster.raft.auto-compaction-retention';
const BY_CLIENT = 'workload.compaction-interval';
const BY_REVISION = { 'cluster.raft.auto-compaction-mode': 'revision', 'cluster.raft.quota-backend-bytes': '75MB' };
const OLD_DATABASE = { 'cluster.prefill': '{size: 14MB, keys: 100, history: 1000}' };

describe('the projected time until the quota is reached', () => {
  it.each<[string, Changes]>([
    ['without compaction', {}],
    ['with small values', { 'workload.value-size': '200B', 'cluster.raft.quota-backend-bytes': '1MB' }],
    ['with free pages that are used first', { 'cluster.prefill': '{size: 15MB, keys: 100, free: 80%}' }],
    ['if a client compacts too rarely', { [BY_CLIENT]: '50s' }],
    ['if etcd compacts too rarely', { [AUTO]: '50s' }],
    ['if etcd keeps too many revisions', { ...BY_REVISION, [AUTO]: '2000' }],
    ['if live keys alone fill the database', { [BY_CLIENT]: '5s', 'workload.key-space': '1000000' }],
    ['if old history is compacted too late', { ...OLD_DATABASE, [BY_CLIENT]: '20s' }],
    [
      'if compacting the old history frees too little',
      {
        'cluster.prefill': '{size: 12MB, keys: 1000, history: 100}',
        [BY_CLIENT]: '12s',
        'workload.key-space': '1000000',
      },
    ],
    ['after a warm-up', { 'warm-up': '4s' }],
    ['after a restart', { faults: '[{at: 2s, action: restart, target: m1}]' }],
  ])('is within 10 percent of the time observed in a long run %s', (_, changes) => {
    expectNear(metricsOf(changes)['time_to_quota']?.value, fullAfterSec(changes, '15m'), 0.1);
  });

  it.each<[string, Changes]>([
    ['a client compacts', { [BY_CLIENT]: '35s' }],
    ['etcd compacts', { [AUTO]: '35s' }],
    ['etcd keeps few revisions', { ...BY_REVISION, [AUTO]: '100' }],
    ['an operator compacts', { faults: '[{at: 70s, every: 70s, action: compact, target: m1}]', 'stop.after': '71s' }],
    ['old history is compacted in time', { ...OLD_DATABASE, [BY_CLIENT]: '10s' }],
    ['all keys will exist soon', { [BY_CLIENT]: '5s', 'workload.key-space': '1000' }],
    [
      'a limited number of keys is created and never updated',
      { 'workload.operations': 'txn', 'workload.key-space': '1000' },
    ],
    ['nothing is written', { 'workload.operations': 'lget' }],
  ])('is correctly omitted if %s', (_, changes) => {
    const metrics = metricsOf(changes);
    expect(metrics['time_to_quota']).toBeUndefined();
    expect(projectionWarnings(metrics)).toEqual([]);
    expect(fullAfterSec(changes, '11m')).toBeUndefined();
  });

  it('is an overestimate if compactions leave pages half empty', () => {
    const changes = { [BY_CLIENT]: '5s', 'workload.key-space': '2500' };
    expect(metricsOf(changes)['time_to_quota']?.value).toBeGreaterThan(fullAfterSec(changes, '15m')!);
  });

  it('is omitted if the workload is finite or the quota is over a day away, and causes no warning once it is reached', () => {
    for (const changes of [{ 'workload.count': '5000' }, { 'cluster.raft.quota-backend-bytes': '25GB' }]) {
      const metrics = metricsOf(changes);
      expect(metrics['time_to_quota']).toBeUndefined();
      expect(projectionWarnings(metrics)).toEqual([]);
    }
    expect(projectionWarnings(metricsOf({ 'cluster.raft.quota-backend-bytes': '2MB' }))).toEqual([]);
  });

  it.each(['3s', '1m'])('ignores a write burst that lasts %s', (length) => {
    const burst = `{operation: put, rate: 40/s, value-size: 10kB, keys: 10, at: 3s, for: ${length}}`;
    const workload = `{kind: mixed, streams: {reads: {operation: get, rate: 5/s, keys: 5}, burst: ${burst}}}`;
    expect(projectionWarnings(metricsOf({ workload }))).toEqual([]);
  });

  it("accounts for the API server's compaction interval", () => {
    const operator = 'custom-resources: 10, custom-resource-size: 40KiB, custom-resource-updates: 5/s';
    const every = (interval: string): Changes => ({
      workload: `{kind: kubernetes, nodes: 1, ${operator}, compaction-interval: ${interval}}`,
    });
    expectNear(metricsOf(every('5m'))['time_to_quota']?.value, fullAfterSec(every('5m'), '3m'), 0.1);
    expect(projectionWarnings(metricsOf(every('20s')))).toEqual([]);
    expect(fullAfterSec(every('20s'), '2m')).toBeUndefined();
  });
});

/** One caller can do about 50 puts per second. */
const QUEUE = `
name: queue
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: pick-leader }
workload: { kind: mixed, compaction-interval: 1m, streams: { puts: { operation: put, rate: 80/s, callers: 1 } } }
stop: { after: 10s }
`;

describe('a backlog', () => {
  it.each<[string, Changes, string]>([
    ['behind a single caller', {}, 'latency_puts_max'],
    [
      'behind a saturated CPU',
      { workload: '{kind: open-loop, operations: sget, rate: 200/s}', cluster: '{members: 1, cpu: {speed: 0.01}}' },
      'sget_latency_max',
    ],
  ])('%s is projected to within 20 percent of the latency in a long run', (_, changes, longest) => {
    const projectedMs = metricsOf(changes, QUEUE)['backlog_growth']!.value * 60_000;
    expectNear(projectedMs, metricsOf({ ...changes, 'stop.after': '1m' }, QUEUE)[longest]!.value, 0.2);
  });

  const light = { workload: '{kind: open-loop, operations: put, rate: 50/s, compaction-interval: 1m}' };
  const callers = { 'workload.streams.puts.rate': '20/s' };
  const slowDisk = 'action: slow-disk, target: leader, extra: 100ms';

  it.each<[string, Changes]>([
    ['a cluster that keeps up', callers],
    ['a fault that has ended', { ...callers, faults: `[{at: 2s, for: 4s, ${slowDisk}}]` }],
    ['a temporary fault that outlasts the run', { ...callers, faults: `[{at: 2s, for: 1m, ${slowDisk}}]` }],
    ['a pause', { ...light, faults: '[{at: 1s, for: 3s, action: pause, target: leader}]' }],
    ['requests that hang', { ...light, faults: '[{at: 1s, action: power-off, target: leader}]' }],
  ])('is not reported for %s', (_, changes) => {
    expect(projectionWarnings(metricsOf(changes, QUEUE))).toEqual([]);
  });

  it('is that of the requests, even if the lateness of expiring leases grows faster', { tags: 'long' }, () => {
    const metrics = metricsOf(
      {
        'cluster.disk': '{fsync: {lognormal: {median: 5ms, sigma: 0.3}}}',
        'workload.streams':
          '{leases: {operation: lease, rate: 120/s, ttl: 5s, lifetime: 0s}, puts: {operation: put, rate: 20/s}}',
        network: '{}',
        'stop.after': '1m',
      },
      QUEUE,
    );
    expectNear(metrics['backlog_growth']!.value * 60_000, metrics['latency_puts_max']!.value, 0.2);
  });

  it('is reported after a permanent fault', () => {
    const metrics = metricsOf({ ...callers, faults: `[{at: 2s, ${slowDisk}}]`, 'stop.after': '20s' }, QUEUE);
    expect(projectionWarnings(metrics)).toEqual([
      expect.stringMatching(/^A backlog builds up: latency grows by about/),
    ]);
  });
});

describe('burst credits', () => {
  const volume = (rate: string): Changes => ({
    'cluster.disk': '{volume: {type: gp2, size: 10GiB, credits: 0.1%}}',
    workload: `{kind: open-loop, operations: put, rate: ${rate}, arrivals: even, compaction-interval: 20s}`,
  });

  it('are projected to run out at the time when a long run slows down', () => {
    const projectedSec = metricsOf(volume('200/s'))['time_to_no_credits']!.value;
    const slowestMs = (share: number): number =>
      metricsOf({ ...volume('200/s'), 'stop.after': `${Math.round(share * projectedSec)}s` })['put_latency_p95']!.value;
    expect(slowestMs(0.9)).toBeLessThan(5);
    expect(slowestMs(1.1)).toBeGreaterThan(10);
  });

  it('are not projected to run out below the baseline IOPS', () => {
    expect(projectionWarnings(metricsOf(volume('50/s')))).toEqual([]);
  });
});

describe('projection warnings', () => {
  const seconds = (value: number) => ({ value, unit: 's' });

  it('give rounded times, and mention if nothing compacts the database', () => {
    expect(projectionWarnings({ time_to_quota: seconds(281), time_to_compaction: seconds(700) })).toEqual([
      'The database reaches its quota after about 5 min.',
    ]);
    expect(projectionWarnings({ time_to_quota: seconds(16_955), time_to_no_credits: seconds(43) })).toEqual([
      'The database reaches its quota after about 4.5 h, since nothing compacts it.',
      'A volume runs out of burst credits after about 45 s.',
    ]);
  });

  it('count the affected runs and name the worst one', () => {
    const runs = [
      { name: 'a', metrics: { time_to_quota: seconds(600), time_to_compaction: seconds(300) } },
      { name: 'b', metrics: { time_to_quota: seconds(40), backlog_growth: { value: 0.1, unit: 'ratio' } } },
      { name: 'c', metrics: { time_to_quota: seconds(90), backlog_growth: { value: 0.2, unit: 'ratio' } } },
    ];
    expect(warningsOfRuns(runs)).toEqual([
      'The database reaches its quota after about 40 s, since nothing compacts it. This was detected in 3 of 3 runs; the worst is b.',
      'A backlog builds up: latency grows by about 12 s per minute. This was detected in 2 of 3 runs; the worst is c.',
    ]);
  });

  it('report the earliest time and the fastest growth across several runs', () => {
    const run = (afterSec: number, growth: number) => ({
      time_to_no_credits: seconds(afterSec),
      backlog_growth: { value: growth, unit: 'ratio' },
    });
    expect(worstProjectionWarnings([run(600, 0.1), {}, run(900, 0.2)])).toEqual([
      'A backlog builds up: latency grows by about 12 s per minute.',
      'A volume runs out of burst credits after about 10 min.',
    ]);
  });
});
