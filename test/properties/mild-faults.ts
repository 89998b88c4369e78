/*
 * Draws short scenarios with a *mild* fault: one that hits a follower, and leaves the cluster its quorum and its leader. Such a fault
 * is often harmless, and often harms only the *party* that depends on that follower, such as a watcher or a small stream.
 *
 * harmless.test.ts, one-number.test.ts and scripts/harmless-study.ts use these scenarios. m1 leads, and the mild fault hits m2.
 */

import { fileURLToPath } from 'node:url';
import { Streams } from '../../src/engine/index.ts';

type Written = Readonly<Record<string, unknown>>;
type Draw = <Value>(...values: readonly Value[]) => Value;

export interface ShortScenario extends Written {
  readonly name: string;
  readonly workload: Written & { readonly kind: string };
  /** The mild fault comes first. */
  readonly faults: readonly Written[];
}

const RECORDING = fileURLToPath(new URL('../released/0.1.0-123462c4/recording.jsonl', import.meta.url));

const operations = (draw: Draw): Written =>
  draw<Written>({ put: 1 }, { put: 1, lget: 1 }, { put: 1, sget: 20 }, { put: 20, lget: 1 }, { txn: 4, delete: 1 });
/** Where a stream sends its requests. */
const placed = (draw: Draw): Written => draw<Written>({}, { to: 'm2' }, { to: 'm2' }, { to: 'm3' });
const besideWrites = (draw: Draw, party: Written) => ({
  kind: 'mixed',
  streams: {
    bulk: { operation: 'put', rate: draw('15/s', '40/s', '120/s'), ...draw({}, { to: 'leader' }, { to: 'leader' }) },
    party: { ...party, ...placed(draw) },
  },
});
const benchmark = (draw: Draw, command: string, options: Written = { rate: 40 }) => ({
  kind: `benchmark-${command}`,
  conns: 3,
  clients: draw(3, 6),
  total: 240,
  ...options,
  ...draw({}, { 'target-leader': true }),
});

/** Every built-in workload, and several uses of `mixed`. The ones that are quickest to simulate come first. */
export const WORKLOADS = {
  watches: (draw) => besideWrites(draw, { operation: 'watch', prefix: '/bulk/', callers: 2, connections: 2 }),
  'a small stream': (draw) =>
    besideWrites(draw, { operation: draw('get', 'update', 'create', 'delete'), rate: draw('1/s', '2/s') }),
  leases: (draw) => besideWrites(draw, { operation: 'lease', callers: 3, ttl: '3s' }),
  'a job': (draw) => besideWrites(draw, { operation: 'list', keys: 60, limit: 10, 'think-time': draw('300ms', '1s') }),
  sequential: (draw) => ({
    kind: 'sequential',
    operations: operations(draw),
    'think-time': '40ms',
    watchers: [{ name: 'w', balancer: { name: 'fixed', to: draw('m1', 'm2') } }],
  }),
  'open-loop': (draw) => ({ kind: 'open-loop', operations: operations(draw), rate: draw('20/s', '50/s') }),
  'closed-loop': (draw) => ({ kind: 'closed-loop', operations: operations(draw), clients: 3, 'think-time': '80ms' }),
  'benchmark watch-latency': (draw) => benchmark(draw, 'watch-latency', { total: 60, 'put-rate': 10 }),
  'benchmark put': (draw) => benchmark(draw, 'put'),
  'benchmark range': (draw) => benchmark(draw, 'range'),
  'benchmark txn-put': (draw) => benchmark(draw, 'txn-put'),
  'benchmark txn-mixed': (draw) => benchmark(draw, 'txn-mixed'),
  'benchmark lease-keepalive': (draw) => benchmark(draw, 'lease-keepalive', {}),
  'a recording': () => ({ kind: 'trace-replay', file: RECORDING }),
  idle: () => ({ kind: 'idle' }),
  'check perf': () => ({ kind: 'check-perf' }),
  kubernetes: (draw) => ({
    kind: 'kubernetes',
    nodes: 4,
    pods: '1/s',
    ...draw({}, { probe: { updates: '4/s', gets: '2/s', watches: true } }),
  }),
  'a start-up': () => ({ kind: 'kube-apiserver-init' }),
} satisfies Readonly<Record<string, (draw: Draw) => ShortScenario['workload']>>;

export type WorkloadName = keyof typeof WORKLOADS;
export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as readonly WorkloadName[];

/** These workloads are over within a second. */
const BRIEF: readonly WorkloadName[] = ['benchmark lease-keepalive', 'a recording'];

function mildFault(draw: Draw): Written {
  const length = draw({}, {}, { for: '3s' });
  const delayed = { action: 'egress-delay', delay: draw('5ms', '25ms', '60ms', '250ms'), ...length };
  const slowDisk = { action: 'slow-disk', extra: draw('3ms', '25ms', '60ms', '250ms'), ...length };
  return draw<Written>(
    delayed,
    delayed,
    slowDisk,
    slowDisk,
    { action: 'pause', for: draw('150ms', '500ms') },
    { action: 'partition', for: draw('200ms', '700ms') },
    { action: 'packet-loss', ratio: draw('1%', '4%'), ...length },
    { action: 'crash', ...length },
    { action: draw('restart', 'defragment', 'clock-drift', 'message-duplication') },
  );
}

/** @param seed any text; the same workload and seed give the same scenario */
export function drawScenario(name: WorkloadName, seed: string): ShortScenario {
  const stream = new Streams(`${seed}/${name}`).stream('scenario');
  const draw: Draw = (...values) => stream.pickFrom(values);
  const workload: ShortScenario['workload'] = WORKLOADS[name](draw);
  const hasOwnBalancer = workload.kind.startsWith('benchmark') || workload.kind === 'check-perf';

  // A quarter of the scenarios have a second fault, whose outage must not hide what the mild fault does.
  const isBrief = BRIEF.includes(name);
  const hang = { at: '5s', action: 'pause', target: 'm1', for: '600ms' };
  const otherFaults = isBrief ? [] : draw([], [], [], [hang]);
  return {
    name: 'mild-fault',
    cluster: { members: draw(3, 3, 5), leader: 'm1' },
    network: { members: { egress: { delay: draw('500us', '2ms', '4ms') } } },
    ...(!hasOwnBalancer && { client: { balancer: draw('round-robin', 'pick-leader', 'pick-first') } }),
    workload,
    faults: [{ at: isBrief ? '100ms' : '1s', target: 'm2', ...mildFault(draw) }, ...otherFaults],
    stop: { after: name === 'a start-up' ? '60s' : '8s' },
  };
}
