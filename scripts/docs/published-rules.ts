// Published rules about etcd, each with its source and the sweep that tests it. docs/studies/rules.md is generated from this list.
//
// To add a rule, add an entry to RULES. A new scenario goes into scenarios/rules/, and its metrics into rule-sweeps.ts.

import { type Figures, inMs, type RuleOutcome } from './rule-outcomes.ts';
import type { RuleScenario, ShownMetric } from './rule-sweeps.ts';
import type { Criterion } from './rule-verdict.ts';

export type RuleSource = readonly [name: string, url: string];

/** A quantity that rules are about: the unit, and how to find the value in an outcome. */
interface RuleQuantity {
  readonly unit: string;
  /** Whether the value is a result of the runs, instead of a setting. */
  readonly isMeasured?: boolean;
  readonly of: (outcome: RuleOutcome) => number;
}

type OutcomeFilter = (outcome: RuleOutcome) => boolean;

/** Returns the metrics of the outcome that is closest to a quantity. It uses the rule's first condition by default. */
export type FiguresAt = (quantity: number, condition?: string) => Figures;

export interface PublishedRule {
  /** The rule in a few words. */
  readonly says: string;
  readonly source: RuleSource;
  /** `scenario` and `quantity` say what was varied. */
  readonly scenario: RuleScenario;
  readonly quantity: RuleQuantity;
  /** The limit is `most`, `least` or `between`. Or the rule allows the disks on which the scenario `passes` says PASS. */
  readonly most?: number;
  readonly least?: number;
  readonly between?: readonly [low: number, high: number];
  readonly passes?: RuleScenario;
  /** The outcomes that the rule is about; default: all. */
  readonly where?: OutcomeFilter;
  /** Outcomes that are judged separately, by name; default: all together. */
  readonly conditions?: Readonly<Record<string, OutcomeFilter>>;
  /** The criteria that count here, for all conditions or by condition. */
  readonly judgedBy: Criterion[] | Readonly<Record<string, Criterion[]>>;
  /** The metric in the tables, for all conditions or by condition. */
  readonly shows: ShownMetric | Readonly<Record<string, ShownMetric>>;
  /** The suites of `etcdsim reproduce` that compare this part of the model with real clusters. */
  readonly checkedWith: readonly string[];
  /** What the results say about the rule. Each sentence comes with the condition under which it is true, which a test checks. */
  readonly because: readonly (readonly [sentence: string, isTrue: (at: FiguresAt) => boolean])[];
}

const TUNING: RuleSource = ['etcd, tuning', 'https://etcd.io/docs/v3.6/tuning/'];
const FAQ: RuleSource = ['etcd, FAQ', 'https://etcd.io/docs/v3.6/faq/'];
const LIMITS: RuleSource = ['etcd, system limits', 'https://etcd.io/docs/v3.6/dev-guide/limit/'];
const CHECK_PERF: RuleSource = [
  'etcd, `check perf`',
  'https://github.com/etcd-io/etcd/blob/main/etcdctl/ctlv3/command/check.go',
];
const KUBERNETES_DOCS: RuleSource = [
  'Kubernetes, operating etcd',
  'https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/',
];
const ZONES: RuleSource = [
  'kops, high availability',
  'https://github.com/kubernetes/kops/blob/master/docs/operations/high_availability.md',
];
const COZYSTACK: RuleSource = ['Cozystack', 'https://cozystack.io/docs/v1/operations/stretched/etcd/'];
const RED_HAT = 'https://docs.redhat.com/en/documentation';
const OPENSHIFT_JITTER: RuleSource = [
  'OpenShift, latency and jitter',
  'https://github.com/openshift/openshift-docs/blob/main/modules/etcd-network-latency-jitter.adoc',
];
const OPENSHIFT_LATENCY: RuleSource = [
  'OpenShift, cluster latency',
  `${RED_HAT}/openshift_container_platform/5.0/optimize-recommended_cluster_latency_etcd_2`,
];
const OPENSHIFT_SITES: RuleSource = ['OpenShift, several sites', 'https://issues.redhat.com/browse/OCPSTRAT-1706'];
const OPENSHIFT_DISK: RuleSource = [
  'OpenShift, disk latency',
  `${RED_HAT}/red_hat_openshift/4.21/optimize-etcd_disk_latency`,
];

const DELAY = 'network.members.egress.delay';

const ROUND_TRIP: RuleQuantity = { unit: 'ms', of: ({ axes }) => 2 * inMs(axes[DELAY]) };
const JITTER: RuleQuantity = { unit: 'ms', of: ({ axes }) => 2 * inMs(axes['network.members.egress.jitter']) };
const HEARTBEAT_PER_ROUND_TRIP: RuleQuantity = {
  unit: '× RTT',
  of: ({ axes }) => inMs(axes['cluster.raft.heartbeat-interval']) / 50,
};
const TIMEOUT_PER_ROUND_TRIP: RuleQuantity = {
  unit: '× RTT',
  of: ({ axes }) => inMs(axes['cluster.raft']['election-timeout']) / 100,
};
const ELECTION_TIMEOUT: RuleQuantity = {
  unit: 's',
  of: ({ axes }) => inMs(axes['cluster.raft']['election-timeout']) / 1000,
};
const FSYNC: RuleQuantity = { unit: 'ms', isMeasured: true, of: ({ figures }) => figures.fsync_p99_m1 };
const COMMIT: RuleQuantity = { unit: 'ms', isMeasured: true, of: ({ figures }) => figures.commit_p99_m1 };
const DATABASE: RuleQuantity = { unit: 'GiB', of: ({ axes }) => Number.parseFloat(axes['cluster.prefill'].size) };
const MEMBERS: RuleQuantity = { unit: 'members', of: ({ axes }) => axes['cluster.members'] };
/** With three members in two zones, two of them are in one zone and are lost together. */
const ZONES_OF_THREE: RuleQuantity = { unit: 'zones', of: ({ axes }) => 4 - axes.faults.length };

const stalls: OutcomeFilter = ({ axes: { 'cluster.disk': disk } }) => typeof disk === 'object' && 'slow-phases' in disk;
const DISKS: Readonly<Record<string, OutcomeFilter>> = {
  'steady disk': (outcome) => !stalls(outcome),
  'disk that stalls': stalls,
};
const dead =
  (count: number): OutcomeFilter =>
  ({ axes }) =>
    axes.faults.length === count;

const API: Criterion[] = ['api_latency_p99', 'api_calls_failed', 'leases_lost', 'leader_changes'];

export const RULES: readonly PublishedRule[] = [
  {
    says: 'RTT between members below 33 ms',
    source: OPENSHIFT_JITTER,
    scenario: 'round-trip-time',
    quantity: ROUND_TRIP,
    most: 33,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['latency', 'stability'],
    because: [['At twice the RTT, API calls are slower, but nothing fails.', (at) => at(66).api_calls_failed === 0]],
  },
  {
    says: 'RTT between members below 50 ms',
    source: OPENSHIFT_LATENCY,
    scenario: 'round-trip-time',
    quantity: ROUND_TRIP,
    most: 50,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['latency', 'stability'],
    because: [
      [
        'The reason given is elections, but even an RTT of 400 ms causes none. It is the API calls that get slow.',
        (at) => at(400).leader_changes === 0 && at(400).api_latency_p99 > 2 * at(50).api_latency_p99,
      ],
    ],
  },
  {
    says: 'RTT between members at most 66 ms',
    source: OPENSHIFT_JITTER,
    scenario: 'round-trip-time',
    quantity: ROUND_TRIP,
    most: 66,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['latency', 'stability'],
    because: [
      [
        'At about twice the RTT, API calls get too slow.',
        (at) => at(66).api_latency_p99 > 500 && at(200).api_latency_p99 > 1500,
      ],
    ],
  },
  {
    says: 'RTT between members below 100 ms, disks included',
    source: OPENSHIFT_SITES,
    scenario: 'round-trip-time',
    quantity: ROUND_TRIP,
    most: 100,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['latency', 'stability'],
    because: [
      [
        'This is close to where API calls get too slow, since each of them needs several round trips.',
        (at) => at(100).api_latency_p99 > 700 && at(100).api_calls_failed === 0,
      ],
    ],
  },
  {
    says: 'At most 20 ms of jitter with an RTT of 80 ms, or the leader is lost',
    source: OPENSHIFT_JITTER,
    scenario: 'jitter',
    quantity: JITTER,
    most: 20,
    judgedBy: ['leader_changes', 'errors'],
    shows: 'leader_changes',
    checkedWith: ['stability', 'links'],
    because: [
      [
        'A follower waits for at least a second, and ten heartbeats are sent in that time. It does not matter if each heartbeat arrives late.',
        (at) => at(30).leader_changes === 0,
      ],
    ],
  },
  {
    says: 'Heartbeat interval 0.5 to 1.5 times the RTT',
    source: TUNING,
    scenario: 'heartbeat-interval',
    quantity: HEARTBEAT_PER_ROUND_TRIP,
    between: [0.5, 1.5],
    conditions: { 'leader stays': dead(0), 'leader dies': dead(1) },
    judgedBy: { 'leader stays': ['leader_changes', 'errors'], 'leader dies': ['longest_gap'] },
    shows: { 'leader stays': 'put_latency_p99', 'leader dies': 'longest_gap' },
    checkedWith: ['leader-kill'],
    because: [
      [
        'Write latency, read latency and outages are the same with every interval tested. Very short intervals only cost CPU time.',
        (at) =>
          Math.abs(at(0.2).put_latency_p99 / at(4).put_latency_p99 - 1) < 0.1 && at(0.2).cpu_m1 > 1.3 * at(1).cpu_m1,
      ],
    ],
  },
  {
    says: 'Election timeout at least 10 times the RTT',
    source: TUNING,
    scenario: 'election-timeout',
    quantity: TIMEOUT_PER_ROUND_TRIP,
    least: 10,
    conditions: {
      'good network and disks': ({ axes }) =>
        !axes['network.members.egress.loss'].startsWith('5') && axes['cluster.disk'] === 'ssd',
      '5 % packet loss': ({ axes }) =>
        axes['network.members.egress.loss'].startsWith('5') && axes['cluster.disk'] === 'ssd',
      'fsyncs of up to 0.5 s': ({ axes }) =>
        !axes['network.members.egress.loss'].startsWith('5') && axes['cluster.disk'] !== 'ssd',
    },
    judgedBy: ['leader_changes', 'errors'],
    shows: 'leader_changes',
    checkedWith: ['stability', 'leader-kill'],
    because: [
      [
        'Twice the RTT is enough with a good network and good disks. The rest is headroom: packet loss and slow fsyncs delay heartbeats for longer than the RTT does. Five times the RTT is enough in all three cases.',
        (at) =>
          at(2).leader_changes === 0 &&
          at(5, '5 % packet loss').leader_changes === 0 &&
          at(5, 'fsyncs of up to 0.5 s').leader_changes === 0 &&
          at(2, 'fsyncs of up to 0.5 s').leader_changes > 0,
      ],
    ],
  },
  {
    says: 'Election timeout of 10 s if members are in several data centres',
    source: COZYSTACK,
    scenario: 'leader-dies',
    quantity: ELECTION_TIMEOUT,
    least: 10,
    judgedBy: ['longest_gap'],
    shows: 'longest_gap',
    where: ({ axes }) => axes[DELAY] === '50ms',
    checkedWith: ['leader-kill'],
    because: [
      [
        'If the leader dies, writes stop for so long that controllers cannot renew their leases in time. With the default of 1 s, the outage is a tenth as long, even at 100 ms RTT.',
        (at) => at(10).longest_gap > 10_000 && at(1).longest_gap < at(10).longest_gap / 5,
      ],
    ],
  },
  {
    says: 'p99 of WAL fsyncs below 10 ms',
    source: FAQ,
    scenario: 'slow-disk',
    quantity: FSYNC,
    most: 10,
    conditions: DISKS,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['pairs'],
    because: [
      [
        'A disk with steady latency could be several times slower without harm. But this metric misses a disk that stalls for seconds, because few fsyncs happen during a stall.',
        (at) => at(8, 'disk that stalls').fsync_p99_m1 < 13 && at(8, 'disk that stalls').api_latency_p99 > 1000,
      ],
    ],
  },
  {
    says: 'p99 of WAL fsyncs below 20 ms',
    source: OPENSHIFT_DISK,
    scenario: 'slow-disk',
    quantity: FSYNC,
    most: 20,
    conditions: DISKS,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['pairs'],
    because: [['The same as for 10 ms.', (at) => at(8, 'disk that stalls').api_latency_p99 > 1000]],
  },
  {
    says: 'p99 of backend commits below 25 ms',
    source: FAQ,
    scenario: 'slow-disk',
    quantity: COMMIT,
    most: 25,
    conditions: DISKS,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['pairs'],
    because: [
      [
        'This is the better metric to watch. The database commits ten times per second, even while the disk stalls.',
        (at) => at(1000, 'disk that stalls').commit_p99_m1 > 100,
      ],
    ],
  },
  {
    says: '`etcdctl check perf` says PASS',
    source: CHECK_PERF,
    scenario: 'slow-disk',
    quantity: FSYNC,
    passes: 'check-perf',
    conditions: DISKS,
    judgedBy: API,
    shows: 'api_latency_p99',
    checkedWith: ['throughput'],
    because: [
      [
        'The check fails on disks that are slow enough for users to notice. But it runs for only one minute, so a disk that stalls once an hour can pass.',
        (at) => at(100).api_latency_p99 < 1000 && at(8, 'disk that stalls').api_latency_p99 > 1000,
      ],
    ],
  },
  {
    says: 'Database of at most 8 GiB',
    source: LIMITS,
    scenario: 'database-size',
    quantity: DATABASE,
    most: 8,
    judgedBy: ['leases_lost'],
    shows: 'leases_lost',
    // In the stacked topology, controllers lose their leases only if they happen to run beside that member.
    where: ({ axes }) => axes['cluster.topology'] === 'external',
    checkedWith: ['operations', 'kubernetes'],
    because: [
      [
        'Size does not affect request latency, but defragmentation takes longer, and the member is blocked while it runs. At 1 GiB, defragmentation is short enough for controllers to keep their leases.',
        (at) => at(1).leases_lost === 0 && at(4).leases_lost > 0,
      ],
    ],
  },
  {
    says: 'Five members, so that two can fail',
    source: KUBERNETES_DOCS,
    scenario: 'members',
    quantity: MEMBERS,
    least: 5,
    where: dead(2),
    judgedBy: ['longest_gap'],
    shows: 'longest_gap',
    checkedWith: ['leader-kill'],
    because: [
      [
        'If two of three or four members fail, writes stop until one of the two is back. Writes are hardly slower with five members.',
        (at) =>
          at(4).longest_gap > 14_000 &&
          at(5).longest_gap < 5000 &&
          at(5).put_latency_median < 1.1 * at(3).put_latency_median,
      ],
    ],
  },
  {
    says: 'Members in at least three zones',
    source: ZONES,
    scenario: 'members',
    quantity: ZONES_OF_THREE,
    least: 3,
    judgedBy: ['longest_gap'],
    shows: 'longest_gap',
    where: ({ axes }) => axes['cluster.members'] === 3 && axes.faults.length > 0,
    checkedWith: ['leader-kill'],
    because: [
      [
        'With two zones, one zone holds two of the three members, so writes stop if that zone fails.',
        (at) => at(2).longest_gap > 14_000 && at(3).longest_gap < 5000,
      ],
    ],
  },
];
