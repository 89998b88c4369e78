import { mean } from 'd3-array';
import { expect, test } from 'vitest';
import { sweepAnswer } from '../../src/explain/sweep/sweep-answer.ts';
import { parseScenario, runScenario, type Settings } from '../../src/library.ts';
import { Observations } from '../../src/model/observations.ts';
import { runScenario as runResolved } from '../../src/run/run.ts';
import { DISK, madeUpSweep } from '../explain/sweep/made-up-sweep.ts';

const TEXT = `name: sessions
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { sessions: { operation: lease, ttl: 10s } } }
faults: [{ at: 8s, action: pause, target: leader, for: 8s }]
stop: { after: 8s }`;
const STREAM = 'workload.streams.sessions';

/** The times between the ends of the first lease's renewals, rounded to clientv3's send interval of 0.5 s. */
function renewalGapsSec(set: Settings, replication: number): readonly number[] {
  const observations = new Observations();
  const endsUs: number[] = [];
  observations.subscribe('clients', (event) => {
    if (event.kind === 'operation-ended' && event.operation.request.kind === 'lease-keep-alive')
      endsUs.push(event.atUs);
  });
  runScenario(parseScenario(TEXT, { set }), { replication, observations });
  return endsUs.slice(1).map((endUs, i) => Math.round((endUs - endsUs[i]!) / 500_000) / 2);
}

test.each<readonly [string, Settings, number]>([
  ['in replication 0', {}, 0],
  ['without faults', { faults: '[]' }, 1],
  ['in a stream that begins later', { [`${STREAM}.at`]: '100ms' }, 1],
  ['if it is granted during the run', { [`${STREAM}.rate`]: '50/s', [`${STREAM}.count`]: 1 }, 1],
])("a lease's renewals are not shifted by a phase %s", (_, set, replication) => {
  expect(renewalGapsSec(set, replication)).toEqual([3.5, 3.5]);
});

test("the replication's phase shortens only the first renewal interval of an initial lease", () => {
  // The phase of replication 1 is 0.618 of 3.33 s.
  expect(renewalGapsSec({}, 1)).toEqual([1.5, 3.5]);
});

test("the replication's phase makes a client give up on an initial lease earlier, except in `verify`", () => {
  const set = { [`${STREAM}.to`]: 'm1', faults: '[{ at: 1s, action: pause, target: m1 }]', 'stop.after': '9s' };
  const lost = (replication: number) =>
    runScenario(parseScenario(TEXT, { set }), { replication }).result.metrics['leases_lost_sessions']!.value;
  expect([lost(0), lost(1)]).toEqual([0, 1]);
  const { settings } = parseScenario(TEXT, { set });
  const { result } = runResolved(settings, { replication: 1, document: {}, version: '', hasNewLeases: true });
  expect(result.metrics['leases_lost_sessions']!.value).toBe(0);
});

test('the mean number of lost leases hardly depends on when the leader hangs', { tags: 'slow' }, () => {
  const [early, late] = ['5s', '10s'].map((at) => {
    const set = { 'faults[0].at': at, [`${STREAM}.callers`]: 12, [`${STREAM}.connections`]: 12, 'stop.after': '30s' };
    const scenario = parseScenario(TEXT, { set });
    const runs = Array.from({ length: 20 }, (_, replication) => runScenario(scenario, { replication }));
    return mean(runs, ({ result }) => result.metrics['leases_lost_sessions']!.value)!;
  });
  expect(early).toBeGreaterThan(2);
  expect(Math.abs(early! - late!)).toBeLessThan(2);
});

const WRITES = { [STREAM]: '{ operation: put, rate: 1/s }' };

test.each<readonly [string, boolean, Settings]>([
  ['leases', true, {}],
  ['leases and no fault', false, { faults: '[]' }],
  ['a polling balancer', true, { ...WRITES, 'client.balancer': 'pick-leader' }],
  ['round robin', false, WRITES],
])(
  'a sweep with one replication adds a caveat about timer phases only where they matter (%s: %s)',
  (_, isNoted, set) => {
    const { conditions = {} } = runScenario(parseScenario(TEXT, { set }));
    const hasNote = (replications: number): boolean => {
      const swept = madeUpSweep({ [DISK]: ['ssd', 'slow'] }, () => ({ wait_mean: 1 }), replications);
      const cells = swept.cells.map((run) => ({ ...run, conditions }));
      return sweepAnswer({ ...swept, cells }).caveats.includes('seeds do not');
    };
    expect([hasNote(1), hasNote(2)]).toEqual([isNoted, false]);
  },
);
