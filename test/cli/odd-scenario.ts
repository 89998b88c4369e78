import type { Stream } from '../../src/engine/index.ts';
import { balancers } from '../../src/model/client/balancers/index.ts';
import { faults } from '../../src/model/faults/index.ts';
import { type Changes, changed, type Document } from '../../src/scenario/change.ts';
import { parseScenario } from '../../src/scenario/index.ts';

/** The trace-replay workload needs this file next to the scenario. */
export const RECORDING = {
  name: 'reads.jsonl',
  text: '{"t0":0,"t1":0.001,"c":1,"m":"Dial"}\n{"t0":0.1,"t1":0.1,"c":1,"m":"Range","key":"/a"}\n',
};

/** Clusters, most of them unhealthy. */
const CLUSTERS = {
  healthy: {},
  'one member': { 'cluster.members': 1 },
  'two members': { 'cluster.members': 2 },
  'five members, stacked': { 'cluster.members': 5, 'cluster.topology': 'stacked', 'cluster.apiservers': 2 },
  'a spare': { 'cluster.members': ['m1', 'm2', { name: 'm3', spare: true }] },
  'no delays': { 'network.base-latency': '0ms', 'cluster.disk': 'memory' },
  'never a leader': { 'network.members.egress.delay': '3s' },
  'members cut off': { 'network.members.egress.loss': '100%' },
  'clients cut off': { 'network.clients.egress.loss': '100%' },
  'one member cut off': { 'network.hosts.m3.egress.loss': '100%' },
  'timeouts below the RTT': { 'network.members.egress.delay': '700ms' },
  'a disk that stalls': { 'cluster.disk': { fsync: '4s' } },
  'slow phases': { 'cluster.disk': { fsync: '1ms', 'slow-phases': { fsync: '20s', between: '1h', lasting: '1m' } } },
  'every request times out': { 'client.request-timeout': '100ms', 'network.clients.egress.delay': '120ms' },
  'a full quota': { 'cluster.raft.quota-backend-bytes': '1KB' },
  'a large database': { 'cluster.prefill': { size: '20MB', keys: 100 } },
  'hardly any CPU': { 'cluster.cpu.speed': 0.001 },
} as const satisfies Readonly<Record<string, Changes>>;

const WORKLOADS = {
  idle: { kind: 'idle' },
  'no request in time': { kind: 'open-loop', operations: 'put', rate: '0.0001/s' },
  'a request now and then': { kind: 'open-loop', operations: 'put', rate: '0.1/s' },
  'one request': {
    kind: 'sequential',
    operations: 'put',
    count: 1,
    watchers: [{ name: 'w', balancer: 'round-robin' }],
  },
  'writes and reads': { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: '10/s' },
  'stale reads': { kind: 'closed-loop', operations: 'sget', clients: 2, 'think-time': '200ms' },
  streams: {
    kind: 'mixed',
    streams: {
      a: { operation: 'update', rate: '5/s', keys: 2 },
      b: { operation: 'list', rate: '1/s', keys: 2, at: '1h' },
      c: { operation: 'lease' },
    },
  },
  'a watch': { kind: 'mixed', streams: { a: { operation: 'watch' } } },
  benchmark: { kind: 'benchmark-put', total: 3 },
  'mixed benchmark': { kind: 'benchmark-txn-mixed', total: 1 },
  'benchmark of watches': { kind: 'benchmark-watch-latency', total: 2 },
  'benchmark of leases': { kind: 'benchmark-lease-keepalive', total: 2 },
  'check perf': { kind: 'check-perf' },
  'a recording': { kind: 'trace-replay', file: RECORDING.name },
  'kubernetes without nodes': { kind: 'kubernetes', nodes: 0, deployments: 1, 'roll-out-at': '0s' },
  kubernetes: { kind: 'kubernetes', nodes: 1 },
  'kubernetes that starts': { kind: 'kube-apiserver-init' },
} as const;

const LENGTHS = ['1us', '1ms', '300ms', '3s', '12s'];

function oddFault(draws: Stream): object {
  const { name, example } = draws.pickFrom(faults);
  return {
    at: draws.pickFrom(['0s', '100ms', '2s', '1h']),
    action: draws.pickFrom([name, name, 'crash']),
    target: draws.pickFrom(['leader', 'follower', 'm1']),
    ...(draws.below(2) === 0 && { for: '1s' }),
    ...example,
  };
}

/** A valid scenario in which there is often nothing to measure. @param kinds the workload kinds to draw from; default: all */
export function oddScenario(draws: Stream, kinds?: readonly string[]): Document {
  const cluster = draws.pickFrom(Object.values<Changes>(CLUSTERS));
  const plain = {
    name: 'odd',
    seed: draws.below(1000),
    'allow-quorum-loss': true,
    workload: draws.pickFrom(Object.values(WORKLOADS).filter(({ kind }) => kinds?.includes(kind) ?? true)),
    stop: { after: draws.pickFrom(LENGTHS) },
  };
  const extras: readonly Changes[] = [
    { faults: [oddFault(draws)] },
    { 'client.balancer': draws.pickFrom(balancers).name },
    { 'warm-up': draws.pickFrom(['auto', '2s']) },
  ];
  // Skip any extra that would make the scenario invalid.
  return extras
    .filter(() => draws.below(2) === 0)
    .reduce(
      (document: Document, extra) => {
        const next = changed(document, extra);
        return parseScenario(JSON.stringify(next), 'odd.yaml').ok ? next : document;
      },
      changed(plain, cluster),
    );
}
