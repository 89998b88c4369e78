import { type Stream, Streams } from '../../../src/engine/index.ts';

/** RTT ranges in ms: within one site, between the zones of a region, and between regions. */
const REACHES = [
  [0.2, 0.6],
  [0.6, 3],
  [5, 60],
] as const;

const TIMEOUTS = [
  [100, 1000],
  [100, 1000],
  [50, 500],
  [500, 2500],
] as const;

/** The share of time that a disk with slow phases is slow: a minute after each hour. */
export const SLOW_SHARE = 1 / 61;

const BALANCERS = ['round-robin', 'round-robin', 'leader-aware', 'pick-leader'];

/** A plausible cluster with random placement, disks, load and flags. The same seed gives the same cluster. */
export function generatedCluster(seed: number): Readonly<Record<string, unknown>> {
  const draws = new Streams(`cluster/${seed}`).stream('all');
  const between = (low: number, high: number): number => low + (high - low) * draws.uniform();
  const names = Array.from({ length: draws.uniform() < 0.7 ? 3 : 5 }, (_, i) => `m${i + 1}`);
  const [nearMs, farMs] = draws.pickFrom(REACHES);
  const [heartbeat, election] = draws.pickFrom(TIMEOUTS);
  const zones = ['a', 'b', 'c'];
  const roundTrip = (): string => `${between(nearMs, farMs).toFixed(2)}ms`;
  const leader = draws.uniform() < 0.7 ? draws.pickFrom(names) : undefined;
  return {
    name: `cluster-${seed}`,
    seed: `cluster-${seed}`,
    cluster: {
      ...(leader !== undefined && { leader }),
      members: names.map((name, i) => ({ name, zone: zones[i % 3], disk: disk(draws, between) })),
      raft: { 'heartbeat-interval': `${heartbeat}ms`, 'election-timeout': `${election}ms` },
    },
    network: { zones: { rtt: { a: { b: roundTrip(), c: roundTrip() }, b: { c: roundTrip() } }, of: { client1: 'a' } } },
    client: { balancer: draws.pickFrom(BALANCERS) },
    workload: {
      kind: 'mixed',
      streams: {
        updates: { operation: 'update', keys: 500, 'value-size': '1KiB', rate: `${Math.round(between(5, 80))}/s` },
        reads: { operation: 'get', keys: 500, rate: `${Math.round(between(10, 180))}/s` },
      },
    },
    stop: { after: '60s' },
  };
}

function disk(draws: Stream, between: (low: number, high: number) => number): unknown {
  const lognormal = (median: number, sigma: number) => ({
    lognormal: { median: `${median.toFixed(2)}ms`, sigma: Number(sigma.toFixed(2)) },
  });
  const fsync = lognormal(between(0.3, 6), between(0.3, 0.8));
  if (draws.uniform() > 0.1) return { fsync };
  const phases = { fsync: lognormal(between(50, 400), 0.8), between: '1h', lasting: '1m' };
  return { fsync, 'slow-phases': phases };
}
