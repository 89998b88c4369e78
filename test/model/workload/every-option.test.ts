// @module-tag long
/*
 * An option that has no effect silently misleads the user. So every workload option has a scenario here in which it
 * applies, and changing its value must change the result.
 */

import { describe, expect, it } from 'vitest';
import { workloads } from '../../../src/model/workload/index.ts';
import { OPERATIONS } from '../../../src/model/workload/mixed/operations.ts';
import { STREAM_OPTIONS } from '../../../src/model/workload/mixed/stream.ts';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

type Data = Record<string, unknown>;

/** A workload, the rest of its scenario, and another value for each option that applies there. */
interface Situation {
  readonly workload: Data;
  readonly scenario?: Data;
  readonly changes: Data;
}

const lasting = (after: string, more: Data = {}): Data => ({ stop: { after }, ...more });
const down = (action: string, target: string, more: Data = {}) => ({ faults: [{ at: '1s', action, target, ...more }] });

const OF_OPERATIONS = {
  'key-size': '1kB',
  'value-size': '1kB',
  'key-space': 2,
  'existing-keys': true,
  'cold-start': true,
  'dial-first': true,
  count: 3,
  timeout: '1ms',
  'compaction-interval': '100ms',
};

/** Key and value sizes must also affect a read-only workload. */
const drawing = (workload: Data, own: Data): Situation[] => [
  {
    workload: { ...workload, operations: { put: 1, lget: 1 } },
    changes: { ...OF_OPERATIONS, operations: 'put', ...own },
  },
  {
    workload: { ...workload, operations: 'lget', 'key-space': 5 },
    changes: { 'key-size': '1kB', 'value-size': '1kB' },
  },
];

const KEYS = { keys: 7, 'key-size': '1kB', 'value-size': '1kB' };
const WRITER = { operation: 'put', rate: '20/s', prefix: '/k/', keys: 3, for: '10s' };

/** Changes to the stream `s`, which runs beside a writer of the same keys. */
function stream(options: Data, changes: Data, scenario: Data = {}): Situation {
  // Which keys are written shows only in what a compaction leaves.
  const workload = {
    kind: 'mixed',
    'compaction-interval': '100ms',
    streams: { writer: WRITER, s: { prefix: '/k/', ...options } },
  };
  const entries = Object.entries(changes).map(([name, value]) => [`streams.s.${name}`, value]);
  return { workload, scenario, changes: Object.fromEntries(entries) };
}

const TOOL = { conns: 2, clients: 8, endpoints: ['m2'], 'target-leader': true, total: 9 };
const benchmark = (tool: string, changes: Data, more: Data = {}): Situation => ({
  workload: { kind: `benchmark-${tool}`, total: 30, clients: 4, ...more },
  // The size of a database is reported only from 16 MiB on.
  scenario: { cluster: { leader: 'm3', prefill: { keys: 200, size: '20MB' } } },
  changes: { ...TOOL, ...changes },
});
const WRITES = { rate: 20, 'key-size': 500, 'val-size': 500, 'key-space-size': 2 };

const COMPACTING = { 'val-size': 9000, 'compact-interval': '10ms', 'compact-index-delta': 1 };
const AUTO_COMPACTING = {
  cluster: {
    leader: 'm3',
    prefill: { keys: 200, size: '20MB' },
    raft: { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '1s' },
  },
  stop: { after: '4s', 'when-done': false },
};

const START = { kind: 'kube-apiserver-init', version: '1.34' };
const CLUSTER = { kind: 'kubernetes', version: '1.34', nodes: 3 };
const STACKED = { cluster: { leader: 'm2', topology: 'stacked', apiservers: 3 } };
const ELECTION = {
  'leader-elect-lease-duration': '40s',
  'leader-elect-renew-deadline': '5s',
  'leader-elect-retry-period': '1s',
};

const SITUATIONS: readonly Situation[] = [
  ...drawing({ kind: 'sequential' }, { 'think-time': '5ms', watchers: [{ name: 'w', balancer: 'round-robin' }] }),
  ...drawing({ kind: 'open-loop', rate: '100/s' }, { rate: '50/s', arrivals: 'even' }),
  ...drawing({ kind: 'closed-loop', clients: 2 }, { clients: 3, connections: 1, 'think-time': '5ms' }),

  {
    workload: { kind: 'mixed', streams: { writer: WRITER } },
    changes: { load: 2, 'cold-start': true, 'dial-first': true, 'compaction-interval': '100ms' },
  },
  stream(
    { operation: 'put', rate: '200/s', keys: 3 },
    {
      ...{ operation: 'get', prefix: '/a-longer-prefix/', rate: '50/s', arrivals: 'even', callers: 1, count: 2 },
      ...{ at: '100ms', for: '100ms', to: 'm2', connections: 3, client: 'shared', timeout: '1ms' },
    },
  ),
  stream({ operation: 'put' }, { 'think-time': '5ms' }),
  stream({ operation: 'put', keys: 300 }, { ...KEYS, order: 'in-turn' }),
  stream({ operation: 'create' }, { 'value-size': '1kB', lifetime: '50ms' }),
  stream({ operation: 'update', keys: 3, callers: 3 }, { ...KEYS, order: 'in-turn', 'from-cache': true }),
  stream({ operation: 'delete', keys: 100, prefix: '/own/' }, { ...KEYS, order: 'in-turn' }),
  stream({ operation: 'get', keys: 3, prefix: '/own/' }, { ...KEYS, consistency: 'serializable' }),
  // The order of reads shows only if the keys differ, as they do in size once a writer has replaced some values.
  {
    workload: {
      kind: 'mixed',
      streams: {
        writer: { ...WRITER, 'value-size': '256B' },
        s: { operation: 'get', prefix: '/k/', keys: 3, 'value-size': '9kB' },
      },
    },
    changes: { 'streams.s.order': 'in-turn' },
  },
  stream(
    { operation: 'list', keys: 3, prefix: '/own/' },
    { ...KEYS, consistency: 'serializable', limit: 1, returns: 'keys' },
  ),
  stream({ operation: 'watch' }, { lifetime: '50ms', 'previous-values': true, list: true }),
  stream({ operation: 'watch', list: true, at: '300ms' }, { 'list-limit': 1 }),
  {
    workload: { kind: 'mixed', streams: { s: { operation: 'watch' } } },
    scenario: lasting('12m', { cluster: { members: 1 } }),
    changes: { 'streams.s.progress-notify': true },
  },
  stream({ operation: 'watch', to: 'm3' }, { 'require-leader': true }, lasting('10s', down('partition', 'm3'))),
  stream({ operation: 'lease', ttl: '3s' }, { ttl: '9s', keys: 3, 'value-size': '1kB', lifetime: '1s' }, lasting('5s')),

  {
    workload: START,
    scenario: lasting('8s'),
    changes: { version: '1.20', restart: true, 'cpu-scale': 2, 'compaction-interval': '1s' },
  },
  { workload: START, scenario: lasting('30s'), changes: { 'leader-election': false, 'local-steps': '1s' } },
  {
    workload: START,
    scenario: lasting('80s', {
      faults: [{ at: '4s', action: 'pause', target: 'm1', for: '20s' }],
      cluster: { members: 1 },
    }),
    changes: ELECTION,
  },

  {
    workload: { ...CLUSTER, pods: '5/s', jobs: '2/s', 'custom-resources': 5, 'custom-resource-updates': '5/s' },
    scenario: lasting('4s'),
    changes: {
      ...{ version: '1.20', nodes: 9, pods: '2/s', replicas: 5, 'pod-lifetime': '1s', 'container-runtime': '1s' },
      ...{ services: true, deployments: 2, 'pod-lists': '1/s', jobs: '5/s', 'job-duration': '1s', events: 'elsewhere' },
      ...{ 'custom-resources': 50, 'custom-resource-size': '1kB', 'custom-resource-updates': '9/s' },
      ...{ 'apiserver-seats': 1, 'kube-api-qps': '1/s', starts: true, 'cpu-scale': 2, 'compaction-interval': '1s' },
    },
  },
  {
    workload: { ...CLUSTER, deployments: 2 },
    scenario: lasting('12s'),
    changes: { 'roll-out-at': '1s', loopback: true },
  },
  {
    workload: { ...CLUSTER, probe: { updates: '10/s' } },
    scenario: lasting('3s', down('pause', 'm2')),
    changes: {
      ...{ 'probe.updates': '5/s', 'probe.lists': '5/s', 'probe.gets': '5/s', 'probe.watches': true },
      ...{ 'probe.objects': 1, 'probe.size': '9kB', 'probe.max-in-flight': 1, 'users.timeout': '100ms' },
    },
  },
  {
    workload: { ...CLUSTER, 'lease-holders': 1, probe: { updates: '2/s' }, users: { apiserver: 1 } },
    scenario: lasting('100s', { ...STACKED, ...down('crash', 'm1') }),
    changes: {
      ...ELECTION,
      ...{ 'users.apiserver': 2, 'lease-holders': 2, 'load-balancer': false, 'static-pods': false },
      'health-check-interval': '9s',
    },
  },

  benchmark('put', { ...WRITES, 'compact-interval': '20ms' }, { 'key-space-size': 1000, ...COMPACTING }),
  benchmark('put', { 'sequential-keys': true }, { 'key-space-size': 30, ...COMPACTING }),
  benchmark('put', { 'compact-index-delta': 1 }, { 'compact-interval': '10ms' }),
  benchmark('range', { rate: 20, key: 'a-longer-key', 'end-range': 'z', consistency: 's' }, { key: '/' }),
  {
    ...benchmark('txn-put', { ...WRITES, 'txn-ops': 5 }, { 'key-space-size': 1000, 'val-size': 900 }),
    scenario: AUTO_COMPACTING,
  },
  benchmark('txn-mixed', { ...WRITES, consistency: 's', limit: 1, 'rw-ratio': 9 }, { 'key-space-size': 1000 }),
  benchmark('watch-latency', { 'put-rate': 20, 'key-size': 500, 'val-size': 500 }),
  benchmark('lease-keepalive', {}),
  { workload: { kind: 'check-perf' }, changes: { load: 'm' } },
];

/** A recording is the whole workload, and test/model/workload/trace-replay.test.ts replays several. */
const TESTED_ELSEWHERE = ['trace-replay file'];

const titleOf = ({ kind, streams }: Data, path: string): string =>
  path.startsWith('streams.s.')
    ? `mixed ${(streams as Record<string, Data>)['s']!['operation']} ${path.slice(10)}`
    : `${kind} ${path}`;

function resultOf({ workload, scenario }: Situation, set: Record<string, string> = {}): string {
  const network = { members: { egress: { delay: '1ms' } } };
  const document = {
    name: 'options',
    cluster: { leader: 'm1' },
    network,
    stop: { after: '500ms' },
    workload,
    ...scenario,
  };
  const { metrics, members, timeline } = runScenario(resolved(JSON.stringify(document), set), OPTIONS).result;
  return JSON.stringify([metrics, members, timeline]);
}

describe.each(SITUATIONS.map((each, i) => [`${each.workload['kind']} (${i})`, each] as const))('%s', (_, situation) => {
  it('produces a different result when any one option is changed', () => {
    const original = resultOf(situation);
    const withoutEffect = Object.entries(situation.changes).filter(
      ([path, value]) => resultOf(situation, { [`workload.${path}`]: JSON.stringify(value) }) === original,
    );
    expect(withoutEffect.map(([path]) => titleOf(situation.workload, path))).toEqual([]);
  });
});

it('every workload option is tested for an effect', () => {
  const covered = SITUATIONS.flatMap(({ workload, changes }) =>
    Object.keys(changes).map((path) => titleOf(workload, path)),
  );
  const declared: string[] = [];
  for (const { kind, options = {} } of workloads) {
    for (const [name, declaration] of Object.entries(options)) {
      if (name === 'streams') continue;
      const inner = declaration.type === 'map' ? Object.keys(declaration.of).map((key) => `${name}.${key}`) : [name];
      declared.push(...inner.map((path) => `${kind} ${path}`));
    }
  }
  declared.push(...Object.keys(STREAM_OPTIONS).map((name) => `mixed put ${name}`));
  for (const { name: operation, options = {} } of OPERATIONS) {
    declared.push(...Object.keys(options).map((name) => `mixed ${operation} ${name}`));
  }
  expect(declared.filter((each) => !covered.includes(each))).toEqual(TESTED_ELSEWHERE);
});
