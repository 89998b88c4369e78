/* Pick leader's *gain*: its throughput of small writes in a closed loop, relative to round robin's. No member has a CPU quota. */

import { parseScenario, runScenario } from '../../src/index.ts';
import type { RunTrial } from './cpu-trial.ts';
import { type Balancer, clusterOf, rounded } from './mixes.ts';

/** The costs of connections were fitted to earlier trials with 256 writers. Those with 64 are held out. */
export const WRITERS = [64, 256];
const MAX_CONNECTIONS = 100;
const LENGTH_SEC = 4;

const gainOf = (throughput: (balancer: Balancer) => number): number =>
  rounded(throughput('pick-leader') / throughput('round-robin'));

const loopOf = (callers: number): Record<'callers' | 'connections' | 'keys', number> => ({
  callers,
  connections: Math.min(callers, MAX_CONNECTIONS),
  keys: 1000,
});

export function measureGain(runTrial: RunTrial, writers: number): number {
  return gainOf((balancer) => {
    const to = balancer === 'pick-leader' ? 'leader' : 'all';
    const stream = { operation: 'put', to, valueBytes: 256, ...loopOf(writers) };
    const { streams, seconds } = runTrial({ lengthMs: 1000 * LENGTH_SEC, streams: [stream] });
    return streams[0]!.count / seconds;
  });
}

export function simulateGain(writers: number, speed: number): number {
  return gainOf((balancer) => {
    const scenario = {
      name: 'writers',
      ...clusterOf(balancer, { speed }),
      workload: { kind: 'mixed', streams: { writes: { operation: 'put', at: '1s', ...loopOf(writers) } } },
      stop: { after: `${1 + LENGTH_SEC}s` },
    };
    return runScenario(parseScenario(JSON.stringify(scenario))).result.metrics['latency_writes_count']!.value;
  });
}
