// What policies gain and lose, from the paired differences in results/balancers/ and results/forecast/value/.

import { type CsvRow, markdownTable, readCsv, signedPercent } from './results.ts';

const NOT_SHOWN = '–';

const DELAY = 'network.members.egress.delay';

/** The columns of every sweep.csv that these tables use. A file also has one column for each axis of its sweep. */
type SweepColumn = 'metric' | 'mean';

/** The same for differences.csv, with the axes that its sweeps have in common. */
type DifferenceColumn =
  | SweepColumn
  | 'lower_bound'
  | 'baseline_mean'
  | 'baseline_lower_bound'
  | 'difference'
  | 'shown'
  | 'client.balancer'
  | 'faults';

type Predicate = (value: string) => boolean;

/** Maps some columns to an exact text or a predicate. */
type Wanted<Column extends string> = { readonly [Name in Column]?: string | Predicate };

/** Finds the single row that matches `wanted`. */
function findRow<Column extends string>(
  rows: readonly CsvRow<Column>[],
  wanted: NoInfer<Wanted<Column>>,
): CsvRow<Column> {
  let found = rows;
  for (const column in wanted) {
    const value: string | Predicate | undefined = wanted[column];
    found = found.filter((row) => (typeof value === 'function' ? value(row[column]) : row[column] === value));
  }
  if (found.length !== 1) throw new Error(`${found.length} rows with ${Object.values(wanted).join(', ')}`);
  return found[0]!;
}

/** The different values of a column, in the order of the rows. */
function valuesOf<Column extends string>(rows: readonly CsvRow<Column>[], column: NoInfer<Column>): string[] {
  return [...new Set(rows.map((row) => row[column]))];
}

/** `-30 %`, or a dash where the 95 % interval contains 0. */
function change({ difference, baseline_mean: baseline, shown }: CsvRow<DifferenceColumn>): string {
  return shown === 'true' ? signedPercent(Number(difference) / Number(baseline), 0) : NOT_SHOWN;
}

function has(text: string): Predicate {
  return (value) => value.includes(text);
}

const none: Predicate = (value) => ['', '[]', 'none'].includes(value);

type BalancerColumn = DifferenceColumn | 'scenario' | typeof DELAY;

/** A column of a table that compares balancers: its heading, the rows that it is about, and the unit of the baseline. */
type Comparison = readonly [heading: string, wanted: Wanted<BalancerColumn>, unit: string];

const BALANCERS_WITHOUT_TROUBLE: readonly Comparison[] = [
  ['writes', { scenario: 'balancers', [DELAY]: '15ms', faults: none, metric: 'put_latency_mean' }, 'ms'],
  ['reads', { scenario: 'balancers', [DELAY]: '15ms', faults: none, metric: 'lget_latency_mean' }, 'ms'],
  ['peer traffic', { scenario: 'balancers', [DELAY]: '15ms', faults: none, metric: 'peer_sent' }, 'bytes'],
  ['control plane up', { scenario: 'balancers-init', [DELAY]: '15ms', faults: none, metric: 'total' }, 's'],
  ['the same at 45 ms one-way', { scenario: 'balancers-far-init', [DELAY]: '45ms', metric: 'total' }, 's'],
  ['writes and reads across regions', { scenario: 'balancers-zones', faults: none, metric: 'wait_mean' }, 'ms'],
];
const BALANCERS_IN_TROUBLE: readonly Comparison[] = [
  ['a follower hangs', { scenario: 'balancers', [DELAY]: '15ms', faults: has('pause'), metric: 'wait_mean' }, 'ms'],
  ['requests lost to it', { scenario: 'balancers', [DELAY]: '15ms', faults: has('pause'), metric: 'errors' }, 'of 400'],
  ['the leader crashes', { scenario: 'balancers', [DELAY]: '15ms', faults: has('crash'), metric: 'wait_mean' }, 'ms'],
  [
    "the leader's disk is slow",
    { scenario: 'balancers', [DELAY]: '15ms', faults: has('slow-disk'), metric: 'wait_mean' },
    'ms',
  ],
  ['the same at 0 ms', { scenario: 'balancers', [DELAY]: '0ms', faults: has('slow-disk'), metric: 'wait_mean' }, 'ms'],
  [
    'control plane up across regions, the leader crashes',
    { scenario: 'balancers-zones-init', faults: has('crash'), metric: 'total' },
    's',
  ],
];

/** One line per policy: round robin's own values, then how the others differ from them. */
function againstRoundRobin(columns: readonly Comparison[]): string {
  const rows = readCsv<BalancerColumn>('balancers/differences.csv');
  const policies = valuesOf(rows, 'client.balancer');
  const baseline = columns.map(([, wanted, unit]) => {
    const { baseline_mean: mean } = findRow(rows, { ...wanted, 'client.balancer': policies[0]! });
    return `${Number(Number(mean).toPrecision(3))} ${unit}`;
  });
  return markdownTable(
    ['policy', ...columns.map(([heading]) => heading)],
    [
      ['`round-robin`', ...baseline],
      ...policies.map((policy) => [
        `\`${/name: ([^,]+)/.exec(policy)?.[1] ?? policy}\`${policy === 'leader-aware' ? ', with unreleased headers' : ''}`,
        ...columns.map(([, wanted]) => change(findRow(rows, { ...wanted, 'client.balancer': policy }))),
      ]),
    ],
  );
}

export const balancersTable = (): string => againstRoundRobin(BALANCERS_WITHOUT_TROUBLE);
export const balancersInTroubleTable = (): string => againstRoundRobin(BALANCERS_IN_TROUBLE);

/** One column per routing method: users' slow and failed calls under each fault, and the method's cost without faults. */
export function failoverTable(): string {
  const rows = readCsv<SweepColumn | 'failure' | 'routing'>('failover/sweep.csv');
  const [failures, routings] = [valuesOf(rows, 'failure'), valuesOf(rows, 'routing')];
  const mean = (failure: string, routing: string, metric: string): number =>
    Number(findRow(rows, { failure, routing, metric }).mean);
  const slowCalls = (failure: string, routing: string): string => {
    const [slow, unanswered, failed] = ['over_1s', 'unanswered', 'failed'].map((kind) =>
      Math.round(mean(failure, routing, `user_calls_${kind}`)),
    );
    const late = unanswered === 0 ? String(slow) : `${slow} + ${unanswered}`;
    return failed === 0 ? late : `${late} (${failed})`;
  };
  return markdownTable(
    ['fault', ...routings],
    [
      ...failures
        .filter((each) => each !== 'none')
        .map((failure) => [failure, ...routings.map((each) => slowCalls(failure, each))]),
      ['none: mean API latency', ...routings.map((each) => `${mean('none', each, 'api_latency_mean').toFixed(1)} ms`)],
      [
        'none: bytes between zones',
        ...routings.map((each) => `${(mean('none', each, 'cross_zone_bytes') / 1e6).toFixed(2)} MB`),
      ],
    ],
  );
}

/** Compares the ways of routing to the leader, in a running cluster and during start-up. */
export function routingTable(): string {
  const read = (part: string): CsvRow<SweepColumn | 'client' | 'faults'>[] => readCsv(`routing/${part}/sweep.csv`);
  const [running, writes, start] = [read('running'), read('writes'), read('start')];
  const policies: [title: string, client: Predicate][] = [
    ['round robin', (client) => client.includes('round-robin') && !client.includes('proxy')],
    ['`nearest`', has('nearest')],
    ["`leader-aware`, as upstream's pull request", has('leader-aware')],
    ['`pick-leader`', has('pick-leader')],
    ['round robin through the proxy', (client) => client.includes('round-robin') && client.includes('proxy')],
    ['**`follow-leader` through the proxy**', has('follow-leader')],
  ];
  const rows = policies.map(([title, client]) => {
    const healthy = (metric: string): number => Number(findRow(running, { client, faults: none, metric }).mean);
    const hung = (metric: string): string =>
      Number(findRow(running, { client, faults: has('pause'), metric }).mean).toFixed(0);
    return [
      title,
      `${Number(findRow(start, { client, metric: 'total' }).mean).toFixed(1)} s`,
      `${Number(findRow(writes, { client, metric: 'put_latency_mean' }).mean).toFixed(1)} ms`,
      `${(healthy('cross_zone_client_bytes') / 1e6).toFixed(1)} + ${(healthy('cross_zone_peer_bytes') / 1e6).toFixed(1)} MB`,
      hung('user_calls_failed'),
      hung('user_calls_over_1s'),
    ];
  });
  const headings = ['start-up', 'write latency', 'between zones per minute: clients + peers'];
  return markdownTable(['policy', ...headings, "hung leader: users' calls that fail", 'that take over 1 s'], rows);
}

/** Compares both forms of leader-aware with round robin. */
export function leaderAwareTable(): string {
  const rows = readCsv<SweepColumn | 'balancer' | 'faults'>('leader-aware/sweep.csv');
  const policies: [title: string, balancer: string | Predicate][] = [
    ['`round-robin`', 'round-robin'],
    ["`leader-aware` with `headers: false`: polls only, as upstream's pull request", has('false')],
    ['`leader-aware`: with unreleased headers', 'leader-aware'],
  ];
  const latency = (balancer: string | Predicate, isMoved: boolean): string => {
    const faults: Predicate = (value) => value.includes('move-leader') === isMoved;
    return `${Number(findRow(rows, { balancer, faults, metric: 'put_latency_mean' }).mean).toFixed(0)} ms`;
  };
  return markdownTable(
    ['policy', 'the leader stays', 'the leader is moved after 4 s'],
    policies.map(([title, balancer]) => [title, latency(balancer, false), latency(balancer, true)]),
  );
}

const forecaster = (options: string): string => `{ name: pick-leader-forecast, model: ${options} }`;
const XGBOOST = forecaster('thesis-xgboost');
const ORACLE = forecaster('oracle');
const LEADER = 'action: egress-delay, target: leader';

/** One line per length of the leader's delay: what forecasting gains over pick-leader alone. */
export function forecastByLengthTable(): string {
  const rows = readCsv<DifferenceColumn | 'workload'>('forecast/value/differences.csv');
  // The traffic is steady unless `workload` says otherwise.
  const forecastRow = (
    faults: string,
    balancer: string,
    metric: string,
    workload = 'open-loop',
  ): CsvRow<DifferenceColumn> =>
    findRow(rows, { workload: has(workload), faults, 'client.balancer': balancer, metric });
  const delays = valuesOf(rows, 'faults').filter((faults) => faults.includes(LEADER));
  return markdownTable(
    [
      'delay lasts',
      'writes: XGBoost',
      'threshold rule',
      'oracle',
      'control plane up: XGBoost',
      'oracle',
      'failed requests: XGBoost',
    ],
    delays.map((faults) => [
      `${/for: (\d+)s/.exec(faults)![1]} s`,
      ...[XGBOOST, forecaster('thesis-threshold-rule'), ORACLE].map((balancer) =>
        change(forecastRow(faults, balancer, 'put_latency_mean')),
      ),
      ...[XGBOOST, ORACLE].map((balancer) => change(forecastRow(faults, balancer, 'total', 'kube-apiserver-init'))),
      `+${Number(forecastRow(faults, XGBOOST, 'errors').difference).toFixed(0)}`,
    ]),
  );
}

/** Start-up times with the thesis's loop and with the default one, by fault and delay. */
export function forecastLoopTable(): string {
  const rows = readCsv<DifferenceColumn | typeof DELAY>('forecast/loop/differences.csv').filter(
    ({ metric }) => metric === 'total',
  );
  const seconds = (mean: string, isLowerBound: string): string =>
    `${isLowerBound === 'true' ? 'over ' : ''}${Number(mean).toFixed(Number(mean) < 100 ? 1 : 0)} s`;
  const result = (row: CsvRow<DifferenceColumn>): string => {
    const time = seconds(row.mean, row.lower_bound);
    return row.lower_bound === 'true' ? time : `${time} (${change(row)})`;
  };
  return markdownTable(
    ['fault', 'one-way delay', 'pick leader', "the thesis's loop", 'the default loop'],
    rows
      .filter((row) => row['client.balancer'].includes('always'))
      .map((row) => [
        none(row.faults) ? 'none' : 'delayed leader',
        row[DELAY].replace('ms', ' ms'),
        seconds(row.baseline_mean, row.baseline_lower_bound),
        result(row),
        result(findRow(rows, { faults: row.faults, [DELAY]: row[DELAY], 'client.balancer': has('if-better') })),
      ]),
  );
}

/** The default forecaster's score divided by pick leader's on the random cases, by set and by the timing of the fault. */
export function leaderChoiceTable(): string {
  type Column = 'timing' | 'ratio' | 'ratio_repeated' | 'further_errors';
  const summary = (title: string, cases: readonly CsvRow<Column>[]): string[] => {
    const ratios = cases.map(({ ratio }) => Number(ratio));
    const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
    return [
      title,
      cases.length,
      ratios.filter((ratio) => ratio < 0.9).length,
      ratios.filter((ratio) => ratio > 1.1).length,
      cases.filter((each) => Number(each.ratio_repeated) > 1.1).length,
      signedPercent(Math.exp(meanOf(ratios.map(Math.log))) - 1, 0),
      meanOf(cases.map((each) => Number(each.further_errors))).toFixed(1),
    ].map(String);
  };
  const heldOut = readCsv<Column>('leader-choice/held-out.csv');
  const timings = {
    none: 'no fault',
    passing: 'passing fault',
    lasting: 'lasting fault',
    recurring: 'recurring fault',
  };
  const byTiming = Object.entries(timings).map(([timing, title]) =>
    summary(
      `second set, ${title}`,
      heldOut.filter((each) => each.timing === timing),
    ),
  );
  const slower = ['over 10 % slower', 'still so in 20 further runs'];
  return markdownTable(
    ['', 'cases', 'over 10 % faster', ...slower, 'geometric mean', 'further failed requests per run'],
    [summary('first set', readCsv('leader-choice/development.csv')), summary('**second set**', heldOut), ...byTiming],
  );
}

/** F1 by state, on simulated and on recorded data, beside the thesis's table 6.2. */
export function forecastScoresTable(): string {
  const states = ['idle', 'delay', 'overload', 'both'];
  const scores = (folder: string, model: string, column: 'f1' | 'table_6_2' = 'f1'): string[] => {
    const rows = readCsv<'model' | 'state' | typeof column>(`forecast/${folder}/scores.csv`);
    return states.map((state) => Number(findRow(rows, { model, state })[column]).toFixed(2));
  };
  const rows = Object.entries({ xgboost: 'XGBoost', ann: 'neural network' }).flatMap(([kind, name]) => {
    const [thesis, recorded] = [`thesis-${kind}`, `recorded-${kind}`];
    return [
      [`the thesis's ${name}`, 'its testbed (table 6.2)', 'same testbed', ...scores('thesis', thesis, 'table_6_2')],
      [`\`${thesis}\``, 'new simulated episodes', 'same scenario', ...scores('thesis', thesis)],
      [`\`${thesis}\``, 'our real recording', 'only CPU cost per byte', ...scores('recording-thesis-models', thesis)],
      [`\`${recorded}\``, 'our real recording', 'yes', ...scores('recording', recorded)],
    ];
  });
  return markdownTable(['model', 'scored on', 'training calibrated on that data?', ...states], rows);
}

/** One line per policy and hedging delay: the gain in read latency, and the extra load on members. */
export function hedgingTable(): string {
  const rows = readCsv<SweepColumn | 'balancer' | 'hedging' | 'delay_ms'>('hedging/sweep.csv');
  const cells = rows.filter(({ metric }) => metric === 'lget_latency_p99');
  return markdownTable(
    ['policy', 'hedging delay', 'read p99', 'mean write', 'extra reads', "members' CPU time"],
    cells.map(({ balancer, hedging, delay_ms: delayMs }) => {
      const mean = (metric: string, of = hedging): number =>
        Number(findRow(rows, { balancer, hedging: of, metric }).mean);
      const cpu = (of: string): number =>
        ['m1', 'm2', 'm3'].reduce((sum, member) => sum + mean(`cpu_${member}`, of), 0);
      const latencies = ['lget_latency_p99', 'put_latency_mean'].map((metric) => `${mean(metric).toFixed(0)} ms`);
      if (hedging === 'off') return [`\`${balancer}\``, 'off', ...latencies, '', ''];
      const load = [mean('hedges_sent') / mean('lget_latency_count'), cpu(hedging) / cpu('off') - 1];
      return ['', `${delayMs} ms`, ...latencies, ...load.map((ratio) => signedPercent(ratio, 0))];
    }),
  );
}

/** By model and workload: the longest time until each delay was noticed, and the false transfers per hour. */
export function forecastDetectionTable(): string {
  type Column = 'model' | 'workload' | 'longest_detection_s' | 'false_transfers_per_hour';
  const rows = readCsv<Column>('detection/detection.csv');
  const [models, workloads] = [valuesOf(rows, 'model'), valuesOf(rows, 'workload')];
  const cell = (model: string, workload: string): string => {
    const own = rows.filter((row) => row.model === model && row.workload === workload);
    return `${own.map((row) => row.longest_detection_s || '–').join(' / ')} (${own[0]!.false_transfers_per_hour})`;
  };
  return markdownTable(
    ['model', ...workloads],
    models.map((model) => [`\`${model}\``, ...workloads.map((workload) => cell(model, workload))]),
  );
}
