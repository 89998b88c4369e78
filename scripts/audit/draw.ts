/* Draws the ordinary scenarios that the auditor checks. A scenario depends only on its name. */

import { createHash } from 'node:crypto';

/** Picks one of the values. */
export type Draw = <Value>(...values: readonly Value[]) => Value;

export function drawFor(name: string): Draw {
  let count = 0;
  return (...values) =>
    values[createHash('sha256').update(`${name}/${count++}`).digest().readUInt32BE() % values.length]!;
}

const FAULT_OPTIONS: Readonly<Record<string, (draw: Draw) => object>> = {
  crash: (draw) => draw<object>({ for: '5s' }, { for: '10s' }, {}),
  stop: (draw) => ({ for: draw('5s', '10s') }),
  pause: (draw) => ({ for: draw('500ms', '2s', '8s') }),
  'power-off': (draw) => draw<object>({ for: '5s' }, { for: '15s' }, {}),
  partition: (draw) => ({ for: draw('3s', '10s'), from: draw('peers', 'peers', 'clients', 'all') }),
  'packet-loss': (draw) => ({ for: '10s', ratio: draw('2%', '10%') }),
  'egress-delay': (draw) => ({
    ...draw<object>({ for: '10s' }, { for: '10s' }, {}),
    delay: draw('4ms', '20ms', '50ms', '200ms'),
  }),
  'slow-disk': (draw) => ({ for: '10s', extra: draw('20ms', '100ms', '400ms') }),
  restart: () => ({}),
  'move-leader': () => ({ target: 'follower' }),
  defragment: () => ({}),
};

/** Faults at different times, from 5 s on. */
export function drawFaults(
  draw: Draw,
  count: number,
): { readonly faults: readonly object[]; readonly lastSec: number } {
  const faults: object[] = [];
  let atSec = 5;
  for (let i = 0; i < count; i++) {
    if (i > 0) atSec += draw(2, 6, 12);
    const action = draw(...Object.keys(FAULT_OPTIONS));
    faults.push({
      at: `${atSec}s`,
      action,
      target: draw('leader', 'leader', 'follower', 'm3'),
      ...FAULT_OPTIONS[action]!(draw),
    });
  }
  return { faults, lastSec: atSec };
}

function drawNetwork(draw: Draw): object {
  const even = { members: { egress: { delay: draw('1ms', '5ms', '20ms') } } };
  return draw<object>(
    even,
    even,
    { zones: { spread: ['a', 'b', 'c'], rtt: draw('2ms', '10ms') } },
    { zones: { spread: ['a', 'b', 'far'], rtt: { a: { b: '4ms', far: '70ms' }, b: { far: '70ms' } } } },
  );
}

function drawWorkload(draw: Draw, kind: string): object {
  const timeout = draw('1s', '2s', '5s');
  if (kind === 'kubernetes') return { kind, nodes: draw(5, 10), pods: '0.5/s' };
  if (kind === 'open-loop')
    return {
      kind,
      rate: draw('20/s', '50/s'),
      operations: draw<object>({ put: 1 }, { put: 1, lget: 1 }, { put: 1, lget: 4 }),
      timeout,
    };
  const streams = {
    writers: { operation: 'put', rate: '20/s', timeout },
    watchers: { operation: 'watch', callers: 3, connections: 3 },
    sessions: { operation: 'lease', callers: 5, ttl: draw('5s', '15s') },
  };
  return { kind, streams };
}

/** A cluster of three or five members with its load, and without faults. */
export function drawCluster(
  draw: Draw,
  kinds: readonly string[] = ['open-loop', 'open-loop', 'open-loop', 'open-loop', 'mixed', 'kubernetes', 'kubernetes'],
) {
  const kind = draw(...kinds);
  const isKubernetes = kind === 'kubernetes';
  return {
    cluster: { members: draw(3, 3, 5), leader: 'm1', ...(isKubernetes && { apiservers: draw(1, 3) }) },
    network: drawNetwork(draw),
    ...(!isKubernetes && { client: { balancer: draw('round-robin', 'round-robin', 'pick-leader') } }),
    workload: drawWorkload(draw, kind),
    'allow-quorum-loss': true,
  };
}

/** The text of a scenario file with one of the given numbers of faults. */
export function drawScenario(name: string, faultCounts: readonly number[]): string {
  const draw = drawFor(name);
  const cluster = drawCluster(draw);
  const { faults, lastSec } = drawFaults(draw, draw(...faultCounts));
  const calmSec = 'apiservers' in cluster.cluster ? 35 : 25;
  return JSON.stringify({ name, ...cluster, faults, stop: { after: `${lastSec + calmSec}s` } });
}

/** The drills that inject a fault. */
const FAILURES = [
  ...[
    'leader-dies',
    'zone-gone',
    'machine-returns',
    'leader-cut-off',
    'follower-silent',
    'leader-paused',
    'two-members-down',
  ],
  ...[
    'majority-lost',
    'slow-disk',
    'leader-defragmented',
    'member-restarts',
    'upgrade',
    'region-10ms',
    'region-30ms',
    'region-60ms',
  ],
];

/** A scenario, with or without keepalive pings, and the failures to drill. */
export function drawDrills(name: string): readonly [scenario: string, failures: readonly string[]] {
  const draw = drawFor(name);
  const cluster = drawCluster(draw, ['open-loop', 'open-loop', 'open-loop', 'kubernetes']);
  const pings = draw({}, { 'keepalive-time': '10s', 'keepalive-timeout': '5s' });
  const client = cluster.client && { client: { ...cluster.client, ...pings } };
  const failures = new Set([draw('zone-gone', 'leader-dies'), draw(...FAILURES), draw(...FAILURES)]);
  return [JSON.stringify({ name, ...cluster, ...client, stop: { after: '10s' } }), [...failures]];
}

export const DELAY = 'network.members.egress.delay';

export interface DrawnComparison {
  readonly scenario: string;
  readonly command: 'sweep' | 'compare';
  /** The compared setting, and how sentences name each of its values. */
  readonly axis: { readonly path: string; readonly labels: Readonly<Record<string, string>> };
  /** The one-way delays of a second axis, ms; empty without it. */
  readonly delays: readonly number[];
}

const BALANCERS = { path: 'client.balancer', labels: { 'round-robin': 'round robin', 'pick-leader': 'pick leader' } };
const SIZES = { path: 'cluster.members', labels: { 3: 'members = 3', 5: 'members = 5' } };
const TIMEOUTS = {
  path: 'cluster.raft.election-timeout',
  labels: { '1s': 'election-timeout = 1 s', '3s': 'election-timeout = 3 s' },
};

export function drawComparison(name: string): DrawnComparison {
  const draw = drawFor(name);
  const cluster = drawCluster(draw, ['open-loop']);
  const { faults } = drawFaults(draw, draw(0, 1, 1));
  const axis = draw<DrawnComparison['axis']>(BALANCERS, BALANCERS, SIZES, TIMEOUTS);
  const delays = axis === BALANCERS && 'members' in cluster.network ? draw([], [1, 10, 30]) : [];
  const scenario = JSON.stringify({ name, ...cluster, faults, stop: { after: '25s' } });
  return { scenario, command: axis === BALANCERS ? 'sweep' : draw('sweep', 'compare', 'compare'), axis, delays };
}
