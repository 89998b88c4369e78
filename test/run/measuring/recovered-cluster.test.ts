// @module-tag long
/*
 * Tests a *generous gate*, an assertion whose limit is far above the true outage, in both directions: a cluster that recovered
 * long ago passes it, and a cluster that is in an outage when the run ends does not. Every run has a fixed seed.
 */

import { range } from 'd3-array';
import { describe, expect, test } from 'vitest';
import type { Assertion } from '../../../src/analysis/judging/assertions.ts';
import { failedRuns } from '../../../src/analysis/judging/judgement.ts';
import { type RunResult, runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

type Settings = Readonly<Record<string, string>>;

function runsOf(scenario: string, set: Settings, replications: number): readonly RunResult[] {
  const settings = resolved(scenario, set);
  return range(replications).map((replication) => runScenario(settings, { ...OPTIONS, replication }).result);
}

const NO_WRITES_GATE: Assertion = { text: 'no_writes < 3s', metric: 'no_writes', comparison: '<', limit: 3 };

/** The replications that pass `no_writes < 3s`. */
function passing(scenario: string, set: Settings, replications: number): readonly number[] {
  const runs = runsOf(scenario, set, replications);
  return range(replications).filter((i) => failedRuns(NO_WRITES_GATE, [runs[i]!]).length === 0);
}

describe('no_writes', () => {
  /** Round robin keeps sending a third of the requests to the member that hangs. */
  const HANGING_MEMBER = `
name: hanging-member
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 2ms } } }
workload: { kind: open-loop, operations: { put: 1, lget: 2 }, rate: 30/s, timeout: 2s }
faults: [{ at: 2s, action: power-off, target: m1 }]
stop: { after: 12s }
`;

  test.each(['power-off', 'pause'])('passes 10 s after the %s of the leader, although it still hangs', (action) => {
    expect(passing(HANGING_MEMBER, { 'faults[0].action': action }, 20)).toEqual(range(20));
  });

  test.each([
    'action: slow-disk, target: m1, extra: 20s',
    'action: pause, target: m1',
    'action: power-off, target: m2',
    'action: partition, target: m2',
  ])('does not pass if a second fault stops the writes 0.9 s before the end: %s', (fault) => {
    const set = {
      'allow-quorum-loss': 'true',
      'workload.operations': 'put',
      'workload.rate': '10/s',
      faults: `[{ at: 2s, action: power-off, target: m3 }, { at: 10s, ${fault} }]`,
      'stop.after': '10900ms',
    };
    expect(passing(HANGING_MEMBER, set, 10)).toEqual([]);
  });

  /** The database is full after about 21 writes, long after the only fault has ended. It refuses every later write at once. */
  const FULL_QUOTA = `
name: full-quota
cluster: { members: 3, disk: ssd, raft: { quota-backend-bytes: 4MiB } }
workload: { kind: open-loop, operations: put, rate: 1/s, arrivals: even, value-size: 200kB }
faults: [{ at: 1s, action: slow-disk, target: follower, extra: 5ms, for: 1s }]
stop: { after: 10m }
`;

  test.each([0.1, 0.2, 0.5, 1, 2])('does not pass once a full database has refused three of %d writes/s', (rate) => {
    const runs = [22, 23, 24, 25, 26, 30, 60].flatMap((writes) =>
      ['even', 'poisson'].flatMap((arrivals) => {
        const set = { 'workload.rate': `${rate}/s`, 'workload.arrivals': arrivals, 'stop.after': `${writes / rate}s` };
        return runsOf(FULL_QUOTA, set, 2);
      }),
    );
    const refusedIn = ({ metrics }: RunResult): number => metrics['errors']!.value;
    const inOutage = runs.filter((run) => refusedIn(run) >= 3);
    expect(inOutage.map(refusedIn)).toContain(3);
    expect(failedRuns(NO_WRITES_GATE, inOutage)).toHaveLength(inOutage.length);
  });
});

describe('recovery', () => {
  /** After an election, the member that holds the keep-alive stream may have to ask another member for each renewal. */
  const LEASES = `
name: leases
cluster: { members: 3, disk: ssd }
network: { members: { egress: { delay: 1ms } } }
workload:
  kind: mixed
  streams:
    writes: { operation: put, rate: 20/s, timeout: 2s }
    leases: { operation: lease, callers: 20 }
faults: [{ at: 3s, action: crash, target: leader, for: 5s }]
measure: [recovery]
stop: { after: 40s }
`;
  const RECOVERY_GATE: Assertion = { text: 'recovery < 15s', metric: 'recovery', comparison: '<', limit: 15 };
  const recoveriesOf = (set: Settings) => runsOf(LEASES, set, 6).map(({ metrics }) => metrics['recovery']!);

  test('passes if the leader was down for 5 s, although keep-alives take an extra hop afterwards', {
    tags: 'slow',
  }, () => {
    expect(failedRuns(RECOVERY_GATE, runsOf(LEASES, {}, 6)).map(({ finding }) => finding)).toEqual([]);
  });

  test('does not grow with the length of a run that holds leases', { tags: 'slow' }, () => {
    expect(recoveriesOf({ 'stop.after': '80s' })).toEqual(recoveriesOf({}));
  });

  test('lasts as long as keep-alives are held up, even if nobody writes', () => {
    const set = {
      'cluster.leader': 'm1',
      'workload.streams': '{ leases: { operation: lease, ttl: 9s, callers: 20, connections: 20, count: 20 } }',
      'stop.when-done': 'false',
      faults: '[{ at: 3s, action: egress-delay, target: m1, delay: 400ms, for: 20s }]',
    };
    for (const { value } of recoveriesOf(set)) expect(value).toBeGreaterThan(15);
  });
});
