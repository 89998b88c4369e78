/*
 * Draws the scenarios that compare-builds.ts runs with two builds. They are small, and combine features, since a fix
 * usually goes wrong where it interacts with another feature.
 *
 * A scenario's *traits* are the choices that were drawn for it, such as `network=zones`. They describe a group of changes.
 */

import type { Document } from '../../src/scenario/change.ts';
import type { Case, WrittenScenario } from './case.ts';
import { type Choices, choicesFor, type Draw } from './choices.ts';
import { drawKubernetes } from './draw-kubernetes.ts';

const MEMBERS = ['m1', 'm2', 'm3'];

/** Functions that each draw a part of a scenario, by the trait's value. */
type PartTable = Readonly<Record<string, (draw: Draw) => Document>>;

const NETWORKS: PartTable = {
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

/** The settings that all workloads of the family `requests` share. */
type Calls = { readonly operations: Document; readonly 'value-size'?: string };

const OPERATIONS = { writes: { put: 1 }, reads: { lget: 1 }, both: { put: 1, lget: 1 } };

const WORKLOADS: Readonly<Record<string, (common: Calls) => Document>> = {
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

/** The options that each fault needs besides its time and its target. */
const FAULTS: PartTable = {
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

/** When a stream of the `mixed` workload ends, and how it paces its operations. */
const STREAM_ENDS = { never: {}, count: { count: 30 }, for: { for: '12s' }, 'late-for': { at: '3s', for: '5s' } };
const STREAM_PACES = {
  rate: { rate: '6/s' },
  queue: { rate: '12/s', callers: 2 },
  callers: { callers: 2, 'think-time': '200ms' },
  'long-pause': { 'think-time': '20s' },
};

function drawFaults({ draw, trait }: Pick<Choices, 'draw' | 'trait'>, counts: readonly number[]): Document[] {
  return Array.from({ length: trait('faults', counts) }, (_, i) => {
    const action = trait('fault', Object.keys(FAULTS));
    return { at: `${6 + i * draw(1, 4, 8)}s`, action, target: draw('leader', ...MEMBERS), ...FAULTS[action]!(draw) };
  });
}

/** The cluster, the network, the client and an assertion, which suit any workload that calls etcd directly. */
function drawSurroundings({ draw, trait, entry }: Choices, balancers: readonly string[]): Document {
  const isStacked = trait('topology', ['external', 'external', 'external', 'stacked']) === 'stacked';
  const namesLeader = trait('leader', ['named', 'named', 'elected']) === 'named';
  return {
    cluster: { ...(namesLeader && { leader: 'm1' }), ...(isStacked && { topology: 'stacked', apiservers: 3 }) },
    network: entry('network', NETWORKS)(draw),
    client: { balancer: trait('balancer', balancers), endpoints: MEMBERS, 'request-timeout': '5s' },
    expect: [draw('errors = 0', 'wait_p99 < 1s', 'leader_changes = 0')],
  };
}

function drawStream({ trait, entry }: Choices, operations: readonly string[]): Document {
  const operation = trait('stream', operations);
  // Watches and leases are long-lived, so they would pile up if they were created at a fixed rate.
  const pace = ['watch', 'lease'].includes(operation) ? { callers: 3 } : entry('pace', STREAM_PACES);
  const keys = ['put', 'update', 'get', 'list'].includes(operation) && { keys: 20 };
  return { operation, prefix: '/app/', ...keys, ...pace, ...entry('end', STREAM_ENDS) };
}

/** A slow but healthy etcd behind three API servers, whose health checks time out. */
export const FAR_ETCD = {
  name: 'far-etcd',
  cluster: { leader: 'm1', apiservers: 3, raft: { 'heartbeat-interval': '500ms', 'election-timeout': '5s' } },
  network: { members: { egress: { delay: '250ms' } } },
  workload: { kind: 'kubernetes', nodes: 5, probe: { updates: '2/s' } },
  stop: { after: '40s' },
  expect: ['user_latency_p99 < 1s'],
};

/** Scenarios that a release once got wrong. */
export const FIXED_SCENARIOS: readonly Case[] = [{ scenario: FAR_ETCD, traits: ['family=fixed'] }];

/** A *family* is a kind of scenario. Each is drawn in proportion to its `weight`. */
interface Family {
  readonly weight: number;
  draw(choices: Choices, balancers: readonly string[]): Document & Pick<WrittenScenario, 'workload'>;
}

const FAMILIES: Readonly<Record<string, Family>> = {
  requests: {
    weight: 8,
    draw(choices, balancers) {
      const { trait, entry } = choices;
      const kind = trait('workload', Object.keys(WORKLOADS));
      const operations = entry('operations', OPERATIONS);
      // A counted workload would end before its faults.
      const faults = drawFaults(choices, kind === 'counted' ? [0] : [0, 1, 2, 2]);
      return {
        ...drawSurroundings(choices, balancers),
        workload: WORKLOADS[kind]!({ operations, 'value-size': trait('values', ['256B', '10kB']) }),
        faults,
        stop: { after: faults.length > 0 || kind === 'counted' ? '45s' : '15s' },
      };
    },
  },
  streams: {
    weight: 6,
    draw(choices, balancers) {
      const first = drawStream(choices, ['put', 'create', 'update', 'delete', 'get', 'list']);
      const second = drawStream(choices, ['watch', 'watch', 'lease', 'put', 'get']);
      return {
        ...drawSurroundings(choices, balancers),
        workload: { kind: 'mixed', streams: { first, second } },
        faults: drawFaults(choices, [0, 0, 1, 2]),
        // The shorter runs end during their faults.
        stop: { after: choices.draw('15s', '30s') },
      };
    },
  },
  'large-values': {
    weight: 2,
    draw: ({ draw, trait }) => ({
      cluster: { leader: 'm1', raft: draw({}, { 'heartbeat-interval': '500ms', 'election-timeout': '8s' }) },
      network: {
        members: { egress: { delay: draw('5ms', '45ms'), rate: trait('rate', ['1Mbit', '2Mbit', '20Mbit']) } },
      },
      workload: {
        kind: 'mixed',
        streams: {
          small: { operation: 'put', rate: '5/s', timeout: '3s' },
          large: {
            operation: 'put',
            count: 1,
            at: '2s',
            'value-size': trait('values', ['200kB', '700kB', '1MB']),
            to: draw('m1', 'm2'),
          },
        },
      },
      stop: { after: '30s', 'when-done': false },
      expect: ['no_writes < 10s'],
    }),
  },
  'start-up': {
    weight: 1,
    draw: ({ draw, trait }) => ({
      network: NETWORKS[trait('network', ['even', 'zones', 'far-member'])]!(draw),
      client: { balancer: trait('balancer', ['round-robin', 'pick-leader']) },
      workload: {
        kind: 'kube-apiserver-init',
        version: trait('kubernetes', ['1.20', '1.34', '1.38']),
        restart: draw(false, true),
      },
      faults: drawFaults({ draw, trait }, [0, 0, 1]),
      expect: ['errors = 0'],
    }),
  },
  far: {
    weight: 2,
    draw({ draw, trait }) {
      const kind = trait('workload', ['kubernetes', 'kubernetes', 'open-loop', 'closed-loop']);
      const isKubernetes = kind === 'kubernetes';
      return {
        cluster: { ...FAR_ETCD.cluster, apiservers: draw(1, 3) },
        network: { members: { egress: { delay: trait('delay', ['100ms', '150ms', '250ms', '500ms']) } } },
        client: { balancer: trait('balancer', ['round-robin', 'pick-leader']) },
        workload: isKubernetes
          ? { ...FAR_ETCD.workload, ...draw({}, { pods: '0.2/s' }) }
          : WORKLOADS[kind]!({ operations: OPERATIONS.both }),
        faults: drawFaults({ draw, trait }, [0, 0, 1]),
        stop: { after: '30s' },
        expect: isKubernetes ? [draw('user_latency_p99 < 1s', 'user_latency_p99 < 5s')] : ['wait_p99 < 2s'],
      };
    },
  },
  kubernetes: {
    weight: 3,
    draw: (choices) => ({
      ...drawKubernetes(choices),
      stop: { after: '100s' },
      expect: [choices.draw('nodes_not_ready = 0', 'pod_start_p99 < 5s', 'api_calls_failed = 0')],
    }),
  },
};

const WEIGHTED_FAMILIES = Object.entries(FAMILIES).flatMap(([name, { weight }]) => Array<string>(weight).fill(name));

/** @param name seeds all random choices */
export function drawScenario(name: string, balancers: readonly string[]): Case {
  const choices = choicesFor(name);
  const family = FAMILIES[choices.trait('family', WEIGHTED_FAMILIES)]!;
  const scenario = { name, ...family.draw(choices, balancers) };
  return { scenario, traits: [...choices.traits] };
}
