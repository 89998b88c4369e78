// node scripts/random-scenarios.ts [--count N] [--seed S] [--streams | --disks | --plans] > list.yaml
//
// Draws scenarios with one or two faults for scripts/record-trials.ts. With --streams they have leases and watches, and only what
// clientv3 can do. With --disks they have the same load, and one slow or failing disk. With --plans they are maintenance plans of two
// to five steps instead.

import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import type { Document } from '../src/scenario/change.ts';
import { choicesFor, type Draw } from './comparing/choices.ts';
import { drawPlan } from './random-plans.ts';

const { values: options } = parseArgs({
  options: {
    count: { type: 'string', default: '40' },
    seed: { type: 'string', default: '1' },
    streams: { type: 'boolean' },
    disks: { type: 'boolean' },
    plans: { type: 'boolean' },
  },
});

/** How long a trial continues after its last fault has ended, in seconds. */
const AFTERMATH_SEC = 20;

/** Each function draws the remaining options of a fault. A fault without `for` ends by itself. */
const FAULTS: Readonly<Record<string, (draw: Draw) => Document & { readonly for?: number }>> = {
  crash: (draw) => ({ for: draw(2, 5, 10, 20) }),
  stop: (draw) => ({ for: draw(2, 5, 10) }),
  pause: (draw) => ({ for: draw(0.5, 2, 5, 10, 20) }),
  'power-off': (draw) => ({ for: draw(2, 5, 10, 20) }),
  partition: (draw) => ({
    for: draw(2, 5, 10, 20),
    from: draw('peers', 'peers', 'clients', 'all'),
    direction: draw('both', 'both', 'in', 'out'),
  }),
  'cut-link': (draw) => ({ for: draw(5, 10, 20), direction: draw('both', 'both', 'in', 'out') }),
  'packet-loss': (draw) => ({ for: draw(5, 10), ratio: draw('2%', '10%', '30%') }),
  'egress-delay': (draw) => ({ for: draw(5, 10), delay: draw('50ms', '200ms', '700ms') }),
  restart: () => ({}),
  'rolling-restart': () => ({ pause: '2s' }),
  'move-leader': () => ({ target: 'follower' }),
  defragment: () => ({}),
  compact: () => ({}),
};

/** Draws puts and gets, plus leases and watches on dedicated or shared clients. All streams begin before the first fault. */
function drawStreams(draw: Draw): Document {
  const calls = { prefix: '/k/', keys: 10, rate: '5/s', timeout: draw('2s', '5s', '10s') };
  const count = draw(6, 12, 24);
  const leases = { count, rate: `${count / 2}/s`, arrivals: 'even', connections: draw(count, count, 3) };
  return {
    client: draw(
      {},
      {},
      { 'keepalive-time': '10s', 'keepalive-timeout': '3s' },
      { 'keepalive-time': '30s', 'keepalive-timeout': '10s' },
    ),
    workload: {
      kind: 'mixed',
      streams: {
        put: { operation: 'put', ...calls },
        get: { operation: 'get', ...calls },
        lease: { operation: 'lease', ttl: draw('3s', '5s', '10s', '15s'), ...leases, ...draw({}, {}, { to: 'm2' }) },
        watch: { operation: 'watch', prefix: '/k/', callers: 9, connections: 9, 'require-leader': draw(false, true) },
      },
    },
  };
}

/** The faults for --streams. Other faults hardly affect leases or watches. */
const STREAM_FAULTS = ['crash', 'stop', 'pause', 'pause', 'power-off', 'partition', 'partition', 'cut-link', 'restart'];

function drawScenario(name: string): Document {
  const { draw } = choicesFor(name);
  const faults = Array.from({ length: draw(1, 2) }, (_, i) => {
    const action = draw(...(options.streams ? STREAM_FAULTS : Object.keys(FAULTS)));
    return { at: 3 + i * draw(1, 4, 8), action, target: draw('leader', 'follower'), ...FAULTS[action]!(draw) };
  });
  const endSec = Math.max(...faults.map((fault) => fault.at + (fault.for ?? 5))) + AFTERMATH_SEC;
  const load = draw(
    { kind: 'open-loop', rate: '20/s' },
    { kind: 'open-loop', rate: '40/s' },
    { kind: 'sequential', 'think-time': '20ms' },
    { kind: 'closed-loop', clients: 4, connections: 2, 'think-time': '100ms' },
  );
  return {
    name,
    cluster: { members: draw(3, 3, 5), leader: 'm1' },
    network: { members: { egress: { delay: draw('2.5ms', '5ms', '10ms', '20ms', '40ms') } } },
    client: { balancer: draw('round-robin', 'round-robin', 'pick-leader', { name: 'fixed', to: 'm2' }) },
    workload: { ...load, operations: { put: 1, lget: 1 }, timeout: draw('1s', '2s', '5s', '10s') },
    faults: faults.map((fault) => ({ ...fault, at: `${fault.at}s`, ...(fault.for && { for: `${fault.for}s` }) })),
    stop: { after: `${endSec}s`, ...(options.streams && { 'when-done': false }) },
    ...(options.streams && drawStreams(draw)),
  };
}

/** The times that a slow disk adds to each sync. */
const SYNC_DELAYS = ['20ms', '50ms', '100ms', '200ms', '400ms', '700ms', '1500ms', '3s'];

/** Every fifth disk fails. The others take the delays in turn, so that 20 scenarios have each delay twice. */
function drawDiskScenario(name: string, index: number): Document {
  const { draw } = choicesFor(name);
  const extra = SYNC_DELAYS[(index - Math.floor(index / 5)) % SYNC_DELAYS.length];
  const fault = index % 5 === 4 ? { action: 'failing-disk' } : { action: 'slow-disk', extra };
  return {
    name,
    cluster: { members: draw(3, 3, 5), leader: 'm1' },
    network: { members: { egress: { delay: draw('2.5ms', '5ms', '10ms') } } },
    ...drawStreams(draw),
    // The fault lasts for most of the trial, so that the median latencies show it.
    faults: [{ at: '3s', ...fault, target: draw('leader', 'follower'), for: '18s' }],
    stop: { after: '30s', 'when-done': false },
  };
}

function drawNumbered(number: string, index: number): Document {
  if (options.plans) return drawPlan(`plan-${options.seed}-${number}`, index);
  if (options.disks) return drawDiskScenario(`disk-${options.seed}-${number}`, index);
  return drawScenario(`random-${options.seed}-${number}`);
}

const names = Array.from({ length: Number(options.count) }, (_, i) => String(i + 1).padStart(2, '0'));
process.stdout.write(stringify(names.map(drawNumbered)));
