/*
 * Draws the scenarios that compare-builds.mjs runs with two builds. They are small, and combine features, since a correction
 * usually goes wrong where it meets another feature.
 *
 * A scenario's *traits* are the choices that were drawn for it, such as `network=zones`. They describe a group of changes.
 */

import { Streams } from '../../dist/engine/index.js';

const MEMBERS = ['m1', 'm2', 'm3'];

const NETWORKS = {
  even: (draw) => ({ members: { egress: { delay: draw('0ms', '2ms', '15ms', '45ms') } } }),
  lossy: (draw) => ({ members: { egress: { delay: draw('5ms', '45ms'), loss: '1%' } } }),
  'far-member': (draw) => ({ hosts: { [draw(...MEMBERS)]: { egress: { delay: draw('20ms', '100ms') } } } }),
  'thin-link': (draw) => ({ links: [{ from: 'm1', to: draw('m2', 'm3'), rate: draw('10Mbit', '50Mbit') }] }),
  zones: (draw) => ({ zones: { spread: ['a', 'b', 'c'], rtt: draw('1ms', '2ms', '10ms') } }),
  'far-zone': (draw) => {
    const far = draw('80ms', '150ms');
    return { zones: { spread: draw(['a', 'b', 'far'], ['a', 'far', 'b']), rtt: { a: { b: '2ms', far }, b: { far } } } };
  },
};

const OPERATIONS = { writes: { put: 1 }, reads: { lget: 1 }, both: { put: 1, lget: 1 } };

const WORKLOADS = {
  counted: (common) => ({ kind: 'sequential', count: 150, ...common }),
  'open-loop': (common) => ({ kind: 'open-loop', rate: '12/s', ...common }),
  'closed-loop': (common) => ({ kind: 'closed-loop', clients: 3, 'think-time': '200ms', ...common }),
  cold: (common) => ({ kind: 'open-loop', rate: '12/s', 'cold-start': true, ...common }),
  'shared-keys': ({ operations, ...size }) => {
    const stream = { prefix: '/app/', rate: '4/s' };
    const streams = {
      all: { operation: 'put' in operations ? 'put' : 'get', keys: 200, ...stream },
      hot: { operation: 'list', keys: 10, ...stream, ...size },
    };
    return { kind: 'mixed', streams };
  },
  mixed: ({ operations, ...size }) => {
    const names = Object.keys(operations).map((name) => (name === 'lget' ? 'get' : name));
    return {
      kind: 'mixed',
      streams: Object.fromEntries(names.map((name) => [name, { operation: name, rate: '6/s', ...size }])),
    };
  },
};

/** What each fault needs besides its time and its target. */
const FAULTS = {
  crash: (draw) => ({ for: draw('2s', '10s') }),
  pause: (draw) => ({ for: draw('2s', '10s') }),
  partition: (draw) => ({ for: '10s', from: draw('peers', 'clients', 'all') }),
  'egress-delay': (draw) => ({ for: '15s', delay: draw('50ms', '150ms') }),
  'slow-disk': () => ({ for: '10s', factor: 50 }),
  restart: () => ({}),
  'move-leader': () => ({ target: 'follower' }),
  'replace-member': () => ({}),
  'change-members': () => ({}),
  compact: () => ({}),
  'rolling-restart': () => ({ pause: '1s' }),
};

/** @param name decides all draws @returns `{ scenario, traits }` */
export function drawScenario(name, balancers) {
  const stream = new Streams(name).stream('scenario');
  const draw = (...values) => stream.pickFrom(values);
  const traits = new Set();
  const trait = (key, values) => {
    const value = draw(...values);
    traits.add(`${key}=${value}`);
    return value;
  };

  const isStacked = trait('topology', ['external', 'external', 'external', 'stacked']) === 'stacked';
  const kind = trait('workload', Object.keys(WORKLOADS));
  const operations = OPERATIONS[trait('operations', Object.keys(OPERATIONS))];
  // A counted workload would end before its faults.
  const faults = Array.from({ length: trait('faults', kind === 'counted' ? [0] : [0, 1, 2, 2]) }, (_, i) => {
    const action = trait('fault', Object.keys(FAULTS));
    return { at: `${6 + i * draw(1, 4, 8)}s`, action, target: draw('leader', ...MEMBERS), ...FAULTS[action](draw) };
  });
  const scenario = {
    name,
    cluster: { leader: 'm1', ...(isStacked && { topology: 'stacked', apiservers: 3 }) },
    network: NETWORKS[trait('network', Object.keys(NETWORKS))](draw),
    client: { balancer: trait('balancer', balancers), endpoints: MEMBERS, 'request-timeout': '5s' },
    workload: WORKLOADS[kind]({ operations, 'value-size': trait('values', ['256B', '10kB']) }),
    faults,
    stop: { after: faults.length > 0 || kind === 'counted' ? '45s' : '15s' },
    expect: [draw('errors = 0', 'wait_p99 < 1s', 'leader_changes = 0')],
  };
  return { scenario, traits: [...traits] };
}
