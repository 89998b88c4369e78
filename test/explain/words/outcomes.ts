import type { DrillImpact } from '../../../src/analysis/drills/index.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { summaryOf } from '../../../src/tools/drill/summary.ts';
import { drillVerdict } from '../../../src/tools/drill/verdict.ts';
import { rowsWith } from '../../tools/drill/made-up-drill.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from '../sweep/made-up-sweep.ts';

const TWO = ['round-robin', 'pick-leader'];
const DELAYS = ['0ms', '10ms', '20ms'];
const DISKS = ['ssd', 'gp3', 'gp2', 'slow', 'memory', 'virtual-disk'];
const KILL = '[{ at: 1s, action: crash, target: leader, for: 2s }]';

/** A sweep whose cells, in order, have these values of one metric. */
function giving(
  axes: Readonly<Record<string, readonly string[]>>,
  values: readonly number[],
  metric = 'wait_mean',
  runs = 3,
) {
  let run = 0;
  return madeUpSweep(axes, () => ({ [metric]: values[Math.floor(run++ / runs)]! }), runs);
}

/** Every second run of a sweep. */
function shardOf(whole: SweptScenario): SweptScenario {
  return { ...whole, planned: whole.cells, cells: whole.cells.filter((_, i) => i % 2 === 0) };
}

/** Sweeps that cover every kind of summary. */
export function sweeps(): Readonly<Record<string, SweptScenario>> {
  const disks = (values: readonly number[], metric?: string) =>
    giving({ [DISK]: DISKS.slice(0, values.length) }, values, metric);
  const about = (metric: string, values: readonly number[]) => ({ ...disks(values, metric), metric });
  const both = (values: readonly number[]) => giving({ [DELAY]: DELAYS, [BALANCER]: TWO }, values);
  return {
    'no axis': madeUpSweep({}, (_, run) => ({ wait_mean: 45 + run })),
    'two values, one run each': giving({ [BALANCER]: TWO }, [45, 32], 'wait_mean', 1),
    'two values, the first better': disks([10, 20], 'api_latency_p99'),
    'two values and a count': disks([12, 0], 'errors'),
    'two values and a rate': disks([12_000, 9000], 'throughput'),
    'two equal values': disks([10, 10]),
    'two values that scatter': madeUpSweep(
      { [DISK]: DISKS.slice(0, 2) },
      ([disk], run) => ({ wait_mean: disk === 'ssd' ? 10 : 9 + 3 * run }),
      2,
    ),
    'better from some distance on': both([2, 2, 45, 32, 88, 60]),
    'better but for one distance': both([2, 2.2, 45, 32, 88, 60]),
    'better at one distance': both([2, 2, 45, 32, 88, 88]),
    'only the distance matters': both([2, 2, 45, 45, 88, 88]),
    'three values': disks([10, 11, 17.5]),
    'three values, two of them best': disks([10, 10, 17.5]),
    'three values and a count': disks([3, 0, 40], 'api_calls_failed'),
    'three values, one of which scatters': madeUpSweep(
      { [DISK]: DISKS.slice(0, 3) },
      ([disk], run) => ({ wait_mean: disk === 'gp2' ? 11 + 90 * run : disk === 'gp3' ? 12 : 10 }),
      2,
    ),
    'two values that scatter widely': madeUpSweep(
      { [DISK]: DISKS.slice(0, 2) },
      ([disk], run) => ({ wait_mean: disk === 'ssd' ? 10 : 11 + 90 * run }),
      2,
    ),
    'better unless something fails': giving({ faults: ['[]', KILL], [BALANCER]: TWO }, [45, 32, 200, 200]),
    'many values': disks([10, 11, 12, 30, 9, 14]),
    'many values, most of them best': disks([10, 10, 10, 30, 10, 10]),
    'the best is beaten once': giving(
      { [DELAY]: DELAYS, [DISK]: DISKS.slice(0, 3) },
      [2, 1.8, 3, 20, 30, 40, 40, 60, 80],
    ),
    'the best is beaten twice': giving(
      { [DELAY]: DELAYS, [DISK]: DISKS.slice(0, 3) },
      [2, 1.9, 3, 20, 19, 40, 40, 60, 80],
    ),
    'members are compared': giving({ [DELAY]: DELAYS, 'cluster.members': ['3', '5'] }, [2, 3, 20, 22, 40, 44]),
    'a setting is compared': giving({ 'cluster.raft.pre-vote': ['false', 'true'] }, [4, 1], 'leader_changes'),
    'faults are compared': giving({ faults: ['[]', KILL] }, [10, 200]),
    'a map is compared': giving({ [DISK]: ['ssd', '{ fsync: 3ms }'] }, [10, 8]),
    'a steady rise': giving({ [DELAY]: DELAYS }, [26, 43, 61], 'total'),
    'a peak': giving({ 'workload.clients': ['1', '10', '100'] }, [40, 900, 300], 'throughput'),
    'more is better': about('acknowledged_writes', [109, 156]),
    'a time that is no speed': about('time_to_quota', [1090, 4358]),
    'neither is better': about('request_share_m1', [0.33, 0.99]),
    'a rate that rises and falls': giving(
      { [DELAY]: DELAYS, [BALANCER]: TWO },
      [100, 80, 50, 75, 20, 42],
      'throughput',
    ),
    'a small count in one run each': giving({ [BALANCER]: TWO }, [3, 5], 'errors', 1),
    'a shard': shardOf(giving({ [BALANCER]: TWO }, [103, 85], 'total')),
    'two groups of runs': madeUpSweep(
      { [BALANCER]: TWO },
      ([balancer], run) => ({ total: (balancer === 'pick-leader' && run < 5 ? 40 : 52) + run / 10 }),
      8,
    ),
    'a flat line': giving({ [DELAY]: DELAYS }, [5, 5, 5]),
  };
}

/** Drills that cover every kind of summary. */
export function drillVerdicts(): Readonly<Record<string, ReturnType<typeof drillVerdict>>> {
  const outage = { withoutWritesSec: 1.2, failedRequests: 31, recoverySec: 2 };
  const gone = (withoutControllersSec: number) => ({ ...outage, withoutControllersSec });
  const slower = { during: { medianMs: 20, p99Ms: 42 } };
  /** @param runs the impact of each run, by failure name */
  const drill = (runs: Readonly<Record<string, readonly Partial<DrillImpact>[]>>, databaseBytes?: number) => {
    const rows = Object.entries(runs).flatMap(([name, impacts]) =>
      rowsWith(...impacts).filter(({ plan }) => plan.drill === name),
    );
    return drillVerdict(rows.map(summaryOf), databaseBytes);
  };
  return {
    'no failure': drill({}),
    'nothing happens': drill({ 'leader-defragmented': [{}] }, 17e6),
    'nothing ever happens': drillVerdict(rowsWith({}).map(summaryOf)),
    'one request fails': drill({
      'leader-dies': [{ failedRequests: 1 }],
      'leader-defragmented': [{}],
      'twice-the-load': [{}],
    }),
    'only one run suffers': drill({ 'member-restarts': [{}, {}, { failedRequests: 2 }] }),
    'requests are slower': drill({ 'slow-disk': [slower], 'region-10ms': [{ during: { medianMs: 30, p99Ms: 73 } }] }),
    'another failure is worse': drill({
      'zone-gone': [outage],
      'leader-cut-off': [{ ...outage, failedRequests: 1200 }],
      upgrade: [{}],
    }),
    'controllers in the only run': drill({ 'zone-gone': [gone(17.7)] }),
    'controllers in one run': drill({ 'zone-gone': [gone(0), gone(17.7)] }),
    'controllers in every run': drill({ 'zone-gone': [gone(15), gone(17.7)] }),
    'controllers until the end': drill({ 'zone-gone': [gone(0), gone(15), { ...gone(24), isStillAbsent: true }] }),
    'controllers after another failure': drill(
      { 'zone-gone': [gone(0)], 'leader-defragmented': [{ withoutControllersSec: 19 }] },
      4.3e9,
    ),
  };
}
