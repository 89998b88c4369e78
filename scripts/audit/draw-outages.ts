/*
 * Draws the cases on which `no_writes` is compared with a hidden probe (write-probe.ts): an ordinary cluster, client and workload,
 * with up to three faults. Many workloads write rarely, since that is where an outage is hard to see. A case depends only on its name.
 */

import { range } from 'd3-array';
import { OPERATIONS } from '../../src/model/workload/mixed/operations.ts';
import { type Draw, drawFor } from './draw.ts';

/** What the probe has to know about the workload's writers, in order to write as they do. */
export interface Writers {
  /** The only member that they use; default: those that the balancer picks. */
  readonly to?: string | undefined;
  /** Whether they use all API servers; otherwise they use the first. */
  readonly useAllApiservers: boolean;
  /** The number of callers of a closed loop. */
  readonly callers?: number;
  /** 0: the client's default. */
  readonly timeoutUs: number;
  /** Undefined for Kubernetes. */
  readonly ratePerSec?: number;
}

export interface OutageCase {
  readonly name: string;
  readonly scenario: object;
  readonly writers: Writers;
}

const ms = (seconds: number): string => `${Math.round(seconds * 1000)}ms`;

export function drawOutageCase(name: string): OutageCase {
  const draw = drawFor(name);
  const members = range(1, draw(3, 3, 5) + 1).map((i) => `m${i}`);
  const balancer = draw('round-robin', 'round-robin', 'pick-first', 'pick-leader');
  const endpoints = balancer === 'pick-first' ? draw(members, [...members.slice(1), 'm1']) : undefined;

  // One case in 16 has no fault, and in another the database fills up instead.
  const firstSec = draw(...range(4, 14, 0.037));
  const faultCount = draw(0, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3);
  const fullAfterSec = faultCount === 0 ? draw(firstSec, undefined) : undefined;
  const faults = range(faultCount).flatMap((i) => drawFault(draw, members, firstSec + i * draw(1.3, 4.1, 7.7)));

  const { workload, writers } = drawWorkload(draw, drawFor(`${name}/streams`), fullAfterSec);
  const raft = {
    'election-timeout': draw('1s', '1s', '1s', '500ms', '2500ms'),
    'quota-backend-bytes': fullAfterSec && '2MB',
  };
  const scenario = {
    name,
    seed: draw(...range(1000)),
    cluster: { members: members.length, leader: 'm1', raft, apiservers: draw(1, 1, 1, 3) },
    network: { members: { egress: { delay: draw('250us', '2ms', '10ms') } } },
    client: { balancer, endpoints },
    workload,
    faults,
    'allow-quorum-loss': true,
    stop: { after: '45s' },
  };
  return { name, scenario, writers };
}

/** One failure, which may consist of the same fault on several members. */
function drawFault(draw: Draw, members: readonly string[], atSec: number): readonly object[] {
  const [at, target] = [ms(atSec), draw('m1', 'm2')];
  const lasting = draw('600ms', '2s', '4s', '8s', '15s', undefined);
  const on = (targets: readonly string[], fault: object): readonly object[] =>
    targets.map((each) => ({ at, for: lasting, target: each, ...fault }));

  const slowDisk = { action: 'slow-disk', extra: draw('50ms', '400ms', '3s') };
  const delay = { action: 'egress-delay', delay: draw('30ms', '150ms', '300ms') };
  const common = ['crash', 'pause', 'partition'].map((action) => on([target], { action }));
  return draw(
    ...common,
    ...common,
    on([target], { action: 'power-off' }),
    on([target], { action: 'partition', from: 'all' }),
    on([target], { action: 'partition', from: draw('peers', 'all'), direction: draw('in', 'out') }),
    on([target], { action: 'packet-loss', ratio: draw('2%', '10%', '40%') }),
    on([target], slowDisk),
    on(members, { ...slowDisk, for: lasting ?? '6s' }),
    on([target], delay),
    on(members, delay),
    on(members.slice(members.length >> 1), { action: draw('crash', 'pause') }),
    [{ at, target, action: draw('restart', 'rolling-restart') }],
  );
}

const READING_OPERATIONS = ['get', 'list', 'watch'];
/** Every other operation is drawn as the writer, so a new one cannot be left out. */
const WRITING_OPERATIONS = OPERATIONS.map(({ name }) => name).filter((name) => !READING_OPERATIONS.includes(name));

/** One of these operations of a stream, with those of its options that change which requests it sends. */
function drawOperation(draw: Draw, names: readonly string[]): { readonly operation: string } {
  const operation = draw(...names);
  const { options } = OPERATIONS.find(({ name }) => name === operation)!;
  const drawn = { 'from-cache': draw(false, true), lifetime: draw('1s', '5s'), limit: draw(0, 500) };
  return { operation, ...Object.fromEntries(Object.entries(drawn).filter(([option]) => option in options)) };
}

/**
 * @param drawStreams chooses the streams of a mixed workload, so that the cases with other workloads do not depend on the operations
 * @param fullAfterSec when the written values are to reach 2 MB; undefined for small values
 */
function drawWorkload(
  draw: Draw,
  drawStreams: Draw,
  fullAfterSec: number | undefined,
): { workload: object; writers: Writers } {
  if (fullAfterSec === undefined && draw(...range(16)) === 0)
    return { workload: { kind: 'kubernetes', nodes: draw(3, 20) }, writers: { useAllApiservers: true, timeoutUs: 0 } };

  const ratePerSec = draw(0.1, 0.2, 0.5, 1, 1, 2, 5, 20, 20, 100);
  const timeoutSec = draw(0, 0, 1, 2, 5);
  const valueSize = fullAfterSec && `${Math.round(Math.min(1000, 2000 / (ratePerSec * fullAfterSec)))}kB`;
  const writes = { timeout: ms(timeoutSec), 'value-size': valueSize };
  const paced = { ...writes, rate: `${ratePerSec}/s`, arrivals: draw('even', 'poisson') };
  const count = Math.max(3, Math.round(ratePerSec * draw(20, 30)));
  const withReads = { put: 1, lget: 3 };
  const shape = (workload: object, own: Partial<Writers>) => ({
    workload,
    writers: { ratePerSec, timeoutUs: timeoutSec * 1e6, useAllApiservers: false, ...own },
  });

  const open = (options: object) =>
    shape({ kind: 'open-loop', operations: 'put', ...paced, ...options }, { useAllApiservers: true });
  const to = draw(undefined, undefined, 'm2', 'm3');
  // Only puts fill the database at a known time, and are then refused as the probe's puts are.
  const writing = drawOperation(drawStreams, fullAfterSec === undefined ? WRITING_OPERATIONS : ['put']);
  const w = { prefix: '/k/', ...paced, to, ...writing };
  const reading = drawOperation(drawStreams, READING_OPERATIONS);
  const pace = reading.operation === 'watch' ? {} : { rate: '20/s', timeout: '1s' };
  const r = { prefix: '/r/', ...pace, to: draw(undefined, 'm2', 'm3'), ...reading };
  const mixed = shape({ kind: 'mixed', streams: drawStreams<object>({ w }, { w, r }) }, { to, useAllApiservers: true });
  const closed = { operations: 'put', ...writes, count: draw(undefined, undefined, count) };
  const any = draw(
    open({}),
    open({}),
    open({ count }),
    open({ operations: withReads, rate: `${Math.min(4 * ratePerSec, 200)}/s` }),
    mixed,
    mixed,
    shape({ kind: 'sequential', ...closed, 'think-time': ms(1 / ratePerSec) }, { callers: 1 }),
    shape(
      { kind: 'sequential', ...writes, operations: withReads, 'think-time': ms(0.25 / ratePerSec) },
      { callers: 1 },
    ),
    shape(
      { kind: 'closed-loop', ...closed, clients: 4, connections: 1, 'think-time': ms(4 / ratePerSec) },
      { callers: 4 },
    ),
  );
  // Mixed workloads come in many kinds, so they get about half of the cases.
  return drawStreams(any, any, mixed);
}
