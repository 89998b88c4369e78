/*
 * The scenarios of ladders.test.ts. A *ladder* is a series of conditions, its *rungs*, each worse than the one before. A *subject*
 * is a workload. Together, the subjects cover every built-in workload, and every operation of a stream.
 */

export interface Rung {
  readonly name: string;
  /** The factor by which the load is raised. */
  readonly load?: number;
  readonly delay?: string;
  readonly loss?: string;
  /** The median duration of an fsync, on all members or on the leader. */
  readonly fsync?: string;
  readonly leaderFsync?: string;
  readonly faults?: readonly object[];
  /** How long the faults last; undefined: until the end. */
  readonly faultSec?: number | undefined;
}

export const HEALTHY: Rung = { name: 'healthy' };

function lasting(action: string, targets: readonly string[], options = {}): Rung[] {
  const faults = targets.map((target) => ({ action, target, ...options }));
  return [3, 20, undefined].map((faultSec) => ({ name: faultSec ? `${faultSec} s` : 'for ever', faultSec, faults }));
}

function rising(key: keyof Rung, values: readonly (string | number)[], others = {}): Rung[] {
  return values.map((value) => ({ name: String(value), [key]: value, ...others }));
}

/** Each ladder lists the rungs that follow the healthy one, the mildest first. */
export const LADDERS: Record<string, readonly Rung[]> = {
  'a crashed leader': lasting('crash', ['m1']),
  'a hung leader': lasting('pause', ['m1']),
  'a partitioned leader': lasting('partition', ['m1']),
  'a leader without clients': lasting('partition', ['m1'], { from: 'clients' }),
  'no quorum': lasting('crash', ['m2', 'm3']),
  'no members': lasting('crash', ['m1', 'm2', 'm3']),
  delay: rising('delay', ['20ms', '100ms', '450ms']),
  'slow disks': rising('fsync', ['30ms', '300ms', '1s']),
  'a slow leader': rising('leaderFsync', ['30ms', '300ms', '1s']),
  'packet loss': rising('loss', ['2%', '15%', '40%']),
  load: rising('load', [2, 4], { fsync: '30ms' }),
};

/** A crash at delays on both sides of the one at which a single writer can no longer keep up. */
export const CRASH_AT_RISING_DELAYS = rising('delay', ['10ms', '15ms', '20ms', '25ms', '30ms', '35ms', '45ms'], {
  faultSec: 3,
  faults: [{ action: 'crash', target: 'm1' }],
});

export interface Subject {
  readonly workload: (load: number) => { readonly kind: string };
  readonly measure?: readonly string[];
  readonly cluster?: object;
  /** The factor by which the run and its faults are lengthened, for a workload with slow timers. */
  readonly timeScale?: number;
  readonly faultsAtSec?: number;
  /** Default: all ladders. */
  readonly ladders?: readonly string[];
}

const mixed = (streams: object): Subject => ({
  workload: (load) => ({ kind: 'mixed', load, streams }),
  measure: ['recovery'],
});
const stream = (operation: string, options = {}) => ({ operation, rate: '2/s', timeout: '2s', ...options });
const benchmark = (command: string, options = {}): Subject => ({
  workload: (load) => ({ kind: `benchmark-${command}`, conns: 3, clients: 3 * load, total: 200, ...options }),
});
const operations = { put: 1, txn: 1, lget: 1, sget: 1, delete: 1 };
const watchers = [{ name: 'w', balancer: 'pick-leader' }];

const oneCaller = (operation: string, rate: string, options = {}): Subject =>
  mixed({ p: stream(operation, { rate, arrivals: 'even', callers: 1, ...options }) });

/** Streams with one caller, which can no longer keep up somewhere along `CRASH_AT_RISING_DELAYS`. */
export const SINGLE_CALLERS = {
  puts: oneCaller('put', '10/s'),
  updates: oneCaller('update', '5/s'),
  'paginated lists': oneCaller('list', '5/s', { keys: 20, limit: 10 }),
};

export const SUBJECTS: Record<string, Subject> = {
  sequential: {
    workload: () => ({ kind: 'sequential', operations: 'put', 'think-time': '100ms', timeout: '2s', watchers }),
  },
  'open-loop': {
    workload: (load) => ({ kind: 'open-loop', operations, rate: `${10 * load}/s` }),
    measure: ['recovery'],
  },
  'closed-loop': {
    workload: (load) => ({ kind: 'closed-loop', operations, clients: 2 * load, 'think-time': '200ms', timeout: '2s' }),
  },
  'streams of requests': mixed({
    p: stream('put'),
    c: stream('create'),
    u: stream('update', { keys: 2 }),
    d: stream('delete'),
    g: stream('get'),
    l: stream('list', { keys: 20, limit: 10 }),
  }),
  'a single writer': SINGLE_CALLERS.puts,
  watches: mixed({ p: stream('put', { rate: '8/s' }), w: { operation: 'watch', prefix: '/p/', to: 'm1' } }),
  leases: mixed({
    held: { operation: 'lease', ttl: '5s', callers: 3, connections: 3 },
    left: stream('lease', { ttl: '3s', lifetime: '0s' }),
  }),
  pods: {
    workload: (load) => ({
      kind: 'kubernetes',
      nodes: 3,
      pods: `${0.3 * load}/s`,
      probe: { updates: '1/s', gets: '1/s', watches: true },
    }),
    timeScale: 3,
  },
  'a rollout': {
    workload: (load) => ({ kind: 'kubernetes', nodes: 3, deployments: 2 * load, 'roll-out-at': '4s' }),
    cluster: { apiservers: 2 },
  },
  'a start-up': { workload: () => ({ kind: 'kube-apiserver-init' }), measure: ['breakdown'], faultsAtSec: 2 },
  'a recording': {
    workload: () => ({ kind: 'trace-replay', file: 'test/released/0.1.0-123462c4/recording.jsonl' }),
    faultsAtSec: 0.1,
  },
  'benchmark put': benchmark('put', { rate: 20 }),
  'benchmark range': benchmark('range', { rate: 20 }),
  'benchmark txn-put': benchmark('txn-put', { rate: 20 }),
  'benchmark txn-mixed': benchmark('txn-mixed', { rate: 20 }),
  'benchmark watch-latency': benchmark('watch-latency', { 'put-rate': 20 }),
  'benchmark lease-keepalive': { ...benchmark('lease-keepalive'), faultsAtSec: 0.1 },
  // Its load is fixed, and so high that all ladders would take a minute.
  'check perf': { workload: () => ({ kind: 'check-perf' }), timeScale: 2, ladders: ['no quorum', 'slow disks'] },
  idle: { workload: () => ({ kind: 'idle' }) },
};

/** The text of the scenario in which a subject runs under the conditions of a rung. */
export function scenarioOf(subject: Subject, rung: Rung): string {
  const { timeScale = 1, faultsAtSec = 5, cluster, measure } = subject;
  const { load = 1, delay = '2ms', loss = '0%', fsync = '1ms', leaderFsync = fsync, faults = [], faultSec } = rung;
  const disk = (median: string) => ({ fsync: { lognormal: { median, sigma: 0.7 } } });
  const members = [{ name: 'm1', disk: disk(leaderFsync) }, 'm2', 'm3'];
  const timing = { at: `${faultsAtSec}s`, for: faultSec && `${faultSec * timeScale}s` };
  return JSON.stringify({
    name: 'rung',
    cluster: { leader: 'm1', disk: disk(fsync), members, ...cluster },
    network: { members: { egress: { delay, loss } } },
    workload: subject.workload(load),
    faults: faults.map((fault) => ({ ...timing, ...fault })),
    'allow-quorum-loss': faults.length > 1 && faultSec === undefined ? true : undefined,
    measure,
    stop: { after: `${40 * timeScale}s` },
  });
}
