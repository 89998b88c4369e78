/*
 * Compares the simulation with trials of a Kubernetes control plane while etcd has a fault. The groups are single faults, a
 * follower that rejoins, a lost quorum, a storm of watch retries, and leases lost to a *silent* (partitioned) follower. The
 * leases are the leader-election leases of the controller manager (`kcm`) and the scheduler.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { isOfFamily, parseMetric } from '../../../run/measuring/metric-key.ts';
import { median } from '../../../run/statistics/statistics.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import { type Metric, medianOfFew, shareOfRuns } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';
import { verifiedRows } from './verify.ts';

/** One trial with a real control plane. Calls are the updates and lists of a test client, the probe; its GETs are counted apart. */
interface MeasuredFailure {
  /** `k1`: one API server with external etcd. `k3`: three, stacked with the members. */
  readonly setup: 'k1' | 'k3';
  readonly fault: string;
  readonly failed: number;
  readonly over_1s: number;
  readonly unanswered: number;
  readonly write_gap_s: number;
  readonly leases_lost: number;
  readonly without_kcm_s: number;
  readonly without_sched_s: number;
  /** Includes the attempts to watch again that were refused. */
  readonly watches_closed: number;
}

/** One trial in which a follower rejoins after a partition, without Kubernetes. */
interface Rejoin {
  readonly etcd: string;
  readonly link_down_s: number;
  readonly first_success_after_return_s: number;
}

const TRIALS = measurements<MeasuredFailure>('failures/kubernetes', RAW_MEASUREMENTS);
const REJOINS = measurements<Rejoin>('failures/rejoin', RAW_MEASUREMENTS);
const RETRIES = measurements<{ readonly watch_streams_started: number }>('failures/watch-retries', RAW_MEASUREMENTS);
const SILENCES = measurements<{ readonly leases_lost: number }>('failures/lost-leases', RAW_MEASUREMENTS);
const QUORUM_LOSSES = measurements<Pick<MeasuredFailure, 'failed' | 'over_1s'> & { readonly crashed: string }>(
  'failures/stacked-majority',
  RAW_MEASUREMENTS,
);
/** Trials recorded by `etcdsim verify`. All but `link-cut` were held out for validation. */
const HELD_OUT = verifiedRows('failures/held-out.json', ['link-cut']);

/** Tolerances: `ratio` of the measured value, but at least `minDifference`, in the metric's unit. */
const ACCEPTED = {
  withoutWrites: { ratio: 0.2, minDifference: 1 },
  calls: { ratio: 0.35, minDifference: 10 },
  memberReturn: { ratio: 0.3, minDifference: 2 },
  withoutController: { ratio: 0.3, minDifference: 5 },
} as const;

type Accepted = (typeof ACCEPTED)[keyof typeof ACCEPTED];

const SILENT = 'action: partition, from: all, for: 60s';
const ROLLING = ['action: rolling-restart, target: m1, pause: 5s'];

/** All faults are injected at 10 s. Runs are as long as the trials were. */
const FAULTS = [
  { setup: 'k1', fault: 'kill', title: 'leader killed', faults: ['action: crash, target: leader'], seconds: 40 },
  {
    setup: 'k1',
    fault: 'followergone',
    title: 'follower silent 60 s',
    faults: [`${SILENT}, target: m2`],
    seconds: 100,
  },
  {
    setup: 'k1',
    fault: 'pause',
    title: 'leader paused 20 s',
    faults: ['action: pause, target: leader, for: 20s'],
    seconds: 70,
  },
  {
    setup: 'k1',
    fault: 'majority',
    title: 'two killed for 20 s',
    faults: ['m1', 'm2'].map((member) => `action: crash, target: ${member}, for: 20s`),
    seconds: 80,
  },
  { setup: 'k1', fault: 'rolling', title: 'rolling restart', faults: ROLLING, seconds: 45 },
  {
    setup: 'k1',
    fault: 'loss5',
    title: '5 % loss at leader',
    faults: ['action: packet-loss, target: leader, ratio: 5%, for: 30s'],
    seconds: 50,
  },
  {
    setup: 'k3',
    fault: 'kill',
    title: 'stacked: leader killed',
    faults: ['action: crash, target: leader'],
    seconds: 40,
  },
  {
    setup: 'k3',
    fault: 'leadergone',
    title: 'stacked: silent 60 s',
    faults: [`${SILENT}, target: leader`],
    seconds: 100,
  },
  { setup: 'k3', fault: 'rolling', title: 'stacked: rolling restart', faults: ROLLING, seconds: 60 },
] as const;

/** Whether a lease is lost to one member depends on the member that each call reaches, so these faults need more runs. */
const BY_CHANCE: readonly string[] = ['followergone', 'pause'];

const CASES = FAULTS.map(({ setup, fault, title, faults, seconds }) => {
  const runs: Runs = {
    scenario: 'reproduce/failures',
    set: {
      faults: `[${faults.map((each) => `{at: 10s, ${each}}`).join(', ')}]`,
      'stop.after': `${seconds}s`,
      ...(setup === 'k3' && { 'cluster.topology': 'stacked', 'cluster.apiservers': '3' }),
    },
    replications: BY_CHANCE.includes(fault) ? 21 : 5,
  };
  return { title, fault, runs, trials: TRIALS.filter((trial) => trial.setup === setup && trial.fault === fault) };
});

/** The sum of a metric that is reported by verb, without the GETs. */
const withoutGets =
  (family: string): Metric =>
  (run: RunMetrics): number =>
    Object.entries(run).reduce(
      (sum, [name, count]) => (isOfFamily(name, family) && parseMetric(name).labels.verb !== 'get' ? sum + count : sum),
      0,
    );

/** Scales the unanswered calls to exclude GETs, which were 5 of the probe's 25 calls per second. */
const unanswered: Metric = (run) => (run['user_calls_unanswered']! * 20) / 25;
const watchesClosed: Metric = (run) => run['user_watches_closed']! + run['user_watches_refused']!;

/** The values that are compared for each fault: a column of the trials, and the simulated metric that matches it. */
const ROWS: readonly {
  readonly name: string;
  readonly unit: string;
  readonly column: Exclude<keyof MeasuredFailure, 'setup' | 'fault'>;
  readonly metric: Metric;
  readonly accepted: Accepted;
}[] = [
  {
    name: 'longest time without a write',
    unit: 's',
    column: 'write_gap_s',
    metric: 'user_write_gap',
    accepted: ACCEPTED.withoutWrites,
  },
  {
    name: 'failed calls',
    unit: 'count',
    column: 'failed',
    metric: withoutGets('user_calls_failed: *'),
    accepted: ACCEPTED.calls,
  },
  {
    name: 'calls over 1 s',
    unit: 'count',
    column: 'over_1s',
    metric: withoutGets('user_calls_over_1s: *'),
    accepted: ACCEPTED.calls,
  },
  { name: 'unanswered calls', unit: 'count', column: 'unanswered', metric: unanswered, accepted: ACCEPTED.calls },
  {
    name: 'watches closed or refused',
    unit: 'count',
    column: 'watches_closed',
    metric: watchesClosed,
    accepted: ACCEPTED.calls,
  },
  {
    name: 'without controller manager',
    unit: 's',
    column: 'without_kcm_s',
    metric: 'without_controller_manager',
    accepted: ACCEPTED.withoutController,
  },
  {
    name: 'without scheduler',
    unit: 's',
    column: 'without_sched_s',
    metric: 'without_scheduler',
    accepted: ACCEPTED.withoutController,
  },
];

/** These columns are compared only for faults in which some trial had a value above 0. */
const RARE: readonly string[] = ['unanswered', 'watches_closed'];

/** The median of the trials, and how far the simulation may be from it. */
function medianWithTolerance(values: readonly number[], { ratio, minDifference }: Accepted) {
  const measured = median(values);
  const absolute = ratio * measured < minDifference;
  return { measured, absolute, tolerance: absolute ? minDifference : ratio };
}

const KUBERNETES_ROWS = CASES.flatMap(({ title, fault, runs, trials }): Measurement[] => {
  const cell = { fault: title };
  const rows = ROWS.filter(({ column }) => !RARE.includes(column) || trials.some((trial) => trial[column] > 0)).map(
    ({ name, unit, column, metric, accepted }): Measurement => ({
      name,
      cell,
      unit,
      ...medianWithTolerance(
        trials.map((trial) => trial[column]),
        accepted,
      ),
      simulated: medianOfFew(runs, metric),
    }),
  );
  if (!BY_CHANCE.includes(fault)) return rows;
  const lostLease: Measurement = {
    name: 'runs with a lost lease',
    cell,
    unit: 'ratio',
    measured: trials.filter((trial) => trial.leases_lost > 0).length / trials.length,
    simulated: shareOfRuns(runs, 'leases_lost', (lost) => lost > 0),
    tolerance: 0.35,
    absolute: true,
  };
  return [...rows, lostLease];
});

/** The time from the end of a partition to the follower's first successful request, by etcd version and partition length. */
const REJOIN_CASES = [...new Set(REJOINS.map(({ etcd, link_down_s }) => `${etcd} ${link_down_s}`))]
  .sort()
  .map((key) => {
    const own = REJOINS.filter(({ etcd, link_down_s }) => `${etcd} ${link_down_s}` === key);
    const { etcd, link_down_s: seconds } = own[0]!;
    const [, version, patch] = /^(\d+\.\d+)\.(\d+)$/.exec(etcd)!;
    const runs: Runs = {
      scenario: 'slow-return',
      set: {
        'cluster.version': `"${version}"`,
        'cluster.patch': patch!,
        'cluster.raft.pre-vote': 'true',
        'faults[0].for': `${seconds}s`,
      },
      replications: 9,
    };
    const row: Measurement = {
      name: "a member's return",
      cell: { etcd, partition: `${seconds}s` },
      unit: 's',
      ...medianWithTolerance(
        own.map((each) => each.first_success_after_return_s),
        ACCEPTED.memberReturn,
      ),
      simulated: medianOfFew(runs, (run) => run['longest_gap']! / 1000 - seconds),
    };
    return { runs, row };
  });

/** Two members of a stacked cluster of etcd 3.6 are down for 14 s, while users call all API servers. m1 leads. */
const QUORUM_LOSS_CASES = QUORUM_LOSSES.map(({ crashed, ...trial }) => {
  const faults = crashed.split(' ').map((member) => `{at: 2s, action: crash, target: ${member}, for: 14s}`);
  const runs: Runs = {
    scenario: 'reproduce/failures',
    set: {
      cluster: '{version: "3.6", disk: memory, leader: m1, topology: stacked, apiservers: 3}',
      'workload.probe': '{updates: 10/s, lists: 10/s, objects: 200}',
      'workload.users': '{}',
      faults: `[${faults.join(', ')}]`,
      'stop.after': '28s',
    },
    replications: 5,
  };
  const cell = { fault: `stacked: ${crashed.replace(' ', ' and ')} killed` };
  const rows = ROWS.flatMap(({ name, unit, column, metric, accepted }): Measurement[] =>
    column === 'failed' || column === 'over_1s'
      ? [{ name, cell, unit, ...medianWithTolerance([trial[column]], accepted), simulated: medianOfFew(runs, metric) }]
      : [],
  );
  return { runs, rows };
});

/** The API server's only member loses its leader for good. All processes shared two cores. */
const STORM: Runs = {
  scenario: 'reproduce/failures',
  set: {
    'cluster.members': '2',
    'cluster.topology': 'stacked',
    'cluster.shared-cores': '2',
    'network.members.egress.delay': '0ms',
    'workload.probe': '{}',
    'allow-quorum-loss': 'true',
    faults: '[{at: 1s, action: crash, target: m2}]',
  },
  replications: 1,
};
const STORM_ROW: Measurement = {
  name: 'retries of watches without a leader',
  unit: 'count',
  ...medianWithTolerance([RETRIES.at(-1)!.watch_streams_started], ACCEPTED.calls),
  simulated: (results) => results.mean(STORM, 'watch_retries'),
};

const SILENCE: Runs = {
  scenario: 'reproduce/failures',
  set: { faults: '[{at: 2s, action: partition, from: all, target: m2}]', 'stop.after': '18s' },
  replications: 40,
};
const SILENCE_ROW: Measurement = {
  name: 'runs with a lost lease',
  cell: { fault: 'follower silent 16 s' },
  unit: 'ratio',
  measured: SILENCES.filter((trial) => trial.leases_lost > 0).length / SILENCES.length,
  simulated: shareOfRuns(SILENCE, 'leases_lost', (lost) => lost > 0),
  tolerance: 0.35,
  absolute: true,
};

/** Kubernetes 1.34.3 on etcd 3.5.30 under faults. The model was corrected with all but the held-out trials. Source: measurements/failures. */
export const failures: Suite = {
  name: 'failures',
  summary: "faults under a real Kubernetes: time without writes, failed and slow calls, lost leases, a member's return",
  runs: [
    ...[...CASES, ...QUORUM_LOSS_CASES, ...REJOIN_CASES].map(({ runs }) => runs),
    STORM,
    SILENCE,
    ...HELD_OUT.runs,
  ],
  figures: [
    ...KUBERNETES_ROWS,
    ...QUORUM_LOSS_CASES.flatMap(({ rows }) => rows),
    SILENCE_ROW,
    ...REJOIN_CASES.map(({ row }) => row),
    STORM_ROW,
    ...HELD_OUT.figures,
  ],
  notes: [
    "Medians of 3 to 5 trials; a member's return: of 1 or 2. Calls are the probe's 10 updates and 10 lists per second.",
    "Accepted: time without writes 20 % or 1 s; calls 35 % or 10; a member's return 30 % or 2 s; controllers 30 % or 5 s.",
    'The time without a controller counts from its failure to renew the lease; a scheduler exits up to 5 s later.',
    'Whether etcd 3.4 ran with PreVote was not recorded. Its return caused no election, so the runs have it.',
    'A row that names a trial is one run of etcdsim verify, and is judged as there: against 40 simulated runs.',
  ],
};
