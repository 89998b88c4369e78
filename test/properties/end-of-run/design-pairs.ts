/*
 * Draws pairs of designs, most of which have requests that hang when their runs end. A *pair* is a scenario and two values of one
 * setting. A *family* is one kind of pair. No fault begins less than 4 s before the end of a run.
 */

import { Simulator } from '../../../src/engine/index.ts';
import type { SweepAxis } from '../../../src/scenario/index.ts';

export interface DesignPair {
  readonly family: string;
  /** The scenario file. */
  readonly text: string;
  readonly axis: SweepAxis;
}

/** The axis, the length of the run, and the sections of the scenario that differ from the usual ones. */
interface Drawn extends Readonly<Record<string, unknown>> {
  readonly axis: SweepAxis;
  readonly endSec?: number;
}

type OneOf = <Value>(...values: readonly Value[]) => Value;

/** The families in which no request hangs at the end. */
export const HEALTHY_FAMILIES = ['healthy', 'recovered', 'busy'];

/** One pair of each family. */
export function drawPairs(seed: number): readonly DesignPair[] {
  const draws = new Simulator(String(seed)).streams.stream('design-pairs');
  const oneOf: OneOf = (...values) => draws.pickFrom(values);
  return Object.entries(familiesOf(oneOf)).map(([family, draw]) => {
    const { axis, endSec = 10, ...own } = draw();
    const scenario = {
      name: family,
      seed,
      cluster: { leader: 'm1' },
      network: delayed(oneOf(2, 10, 25)),
      workload: { kind: 'open-loop', operations: 'put', rate: '15/s' },
      stop: { after: `${endSec}s` },
      ...own,
    };
    return { family, axis, text: JSON.stringify(scenario) };
  });
}

function delayed(oneWayMs: number, egress: object = {}): object {
  return { members: { egress: { delay: `${oneWayMs}ms`, ...egress } } };
}

function stream(ratePerSec: number, callers: number): object {
  return { kind: 'mixed', streams: { writes: { operation: 'put', rate: `${ratePerSec.toFixed(1)}/s`, callers } } };
}

function familiesOf(oneOf: OneOf): Readonly<Record<string, () => Drawn>> {
  const twoOf = (path: string, ...values: readonly (string | number)[]): SweepAxis => {
    const first = oneOf(...values);
    return { path, values: [first, oneOf(...values.filter((each) => each !== first))].map(String) };
  };
  const balancers = (): SweepAxis => ({
    path: 'client.balancer',
    values: ['round-robin', oneOf('pick-leader', 'pick-leader', 'least-request', 'leader-aware')],
  });
  const elections = (): SweepAxis => twoOf('cluster.raft.election-timeout', '500ms', '1s', '2s', '4s');

  // A late fault is permanent, or ends just before or after the run does.
  const lateFault = (endSec: number, target = oneOf('m1', 'm1', 'm2')): readonly object[] => {
    const beforeSec = oneOf(4, 6, 8);
    const forSec = beforeSec + oneOf(-0.5, 0.5, 3, Infinity, Infinity);
    const action = oneOf('crash', 'pause', 'partition');
    return [{ at: `${endSec - beforeSec}s`, action, target, ...(forSec < Infinity && { for: `${forSec}s` }) }];
  };

  return {
    balancer: () => ({
      axis: balancers(),
      faults: lateFault(10),
      client: { 'request-timeout': oneOf('0s', '2s', '5s') },
    }),
    election: () => ({ axis: elections(), faults: lateFault(10, 'm1') }),
    timeout: () => ({ axis: twoOf('client.request-timeout', '500ms', '2s', '5s', '15s'), faults: lateFault(10) }),
    // With round robin, a write takes 13/3 one-way delays on average.
    callers() {
      const [ms, callers] = [oneOf(30, 45, 70), oneOf(2, 3)];
      const hang = { at: `${oneOf(13, 15, 16)}s`, action: 'pause', target: 'm1', for: '3s' };
      return {
        endSec: 20,
        axis: oneOf(balancers(), { path: 'workload.streams.writes.callers', values: [`${callers}`, `${2 * callers}`] }),
        cluster: { leader: 'm1', raft: { 'heartbeat-interval': '500ms', 'election-timeout': '5s' } },
        network: delayed(ms),
        workload: stream((oneOf(1.1, 1.25, 1.6) * callers * 3000) / (13 * ms), callers),
        faults: oneOf([], [hang], [hang]),
      };
    },
    // The leader needs about 1.3 Mbit/s.
    overload: () => ({
      axis: oneOf(
        twoOf('network.members.egress.rate', '600kbit', '900kbit', '1200kbit', '2Mbit'),
        twoOf('client.request-timeout', '1s', '3s', '15s'),
      ),
      network: delayed(2, { rate: '900kbit' }),
      workload: { kind: 'open-loop', operations: 'put', rate: '20/s', 'value-size': '4kB' },
    }),
    kubernetes: () => ({
      axis: oneOf(balancers(), elections()),
      workload: { kind: 'kubernetes', nodes: 2, probe: { updates: '6/s', gets: '4/s' } },
      faults: lateFault(10, 'm1'),
    }),
    healthy: () => ({
      axis: oneOf(balancers(), twoOf('cluster.members', 1, 3, 5)),
      network: delayed(oneOf(1, 15, 100, 300)),
    }),
    recovered: () => ({
      endSec: 20,
      axis: oneOf(balancers(), elections()),
      faults: [{ at: '1s', action: 'crash', target: 'm1', for: '3s' }],
    }),
    // A stable queue: its only caller is busy for 70 or 80 % of the time.
    busy() {
      const ms = oneOf(50, 100);
      return {
        endSec: 20,
        axis: balancers(),
        network: delayed(ms),
        workload: stream((oneOf(0.7, 0.8) * 3000) / (13 * ms), 1),
      };
    },
  };
}
