// Benchmarks a steady Kubernetes cluster in one round: how fast it is simulated, and whether memory use stays constant.

import { Simulator } from '../src/engine/index.ts';
import { runScenario } from '../src/run/index.ts';
import { parseScenario } from '../src/scenario/index.ts';
import type { Round, Settings } from './benchmark.ts';
import { amount, speed } from './figures.ts';

const MINUTE_US = 60_000_000;

interface ClusterSize {
  readonly nodes: number;
  /** The number of new pods per second. */
  readonly podsPerSec: number;
  readonly members?: number;
}

/** What was measured in one half of the run. */
interface Half {
  readonly cpuUs: number;
  readonly wallUs: number;
  readonly events: number;
  /** The live memory at its end. */
  readonly bytes: number;
}

export function prepareCluster({ minutes: fullMinutes = 12, isTrial }: Settings, size: ClusterSize): Round {
  const { nodes, podsPerSec, members = 3 } = isTrial ? { ...size, nodes: 2, podsPerSec: 0.1 } : size;
  const minutes = isTrial ? 0.05 : fullMinutes;
  const scenario = `
name: bench
cluster: { members: ${members} }
workload: { kind: kubernetes, nodes: ${nodes}, pods: ${podsPerSec}/s }
stop: { after: ${minutes}m }
`;
  const parsed = parseScenario(scenario, 'bench');
  if (!parsed.ok) throw new Error('the scenario does not parse');

  return () => {
    const halves: Half[] = [];
    const runOn = Simulator.prototype.run;
    // Pause halfway through to measure memory. This does not change the run.
    Simulator.prototype.run = function (this: Simulator, untilUs = Number.POSITIVE_INFINITY) {
      if (untilUs - this.nowUs !== minutes * MINUTE_US) return runOn.call(this, untilUs);
      for (const endUs of [untilUs - (minutes * MINUTE_US) / 2, untilUs]) {
        const events = this.eventCount;
        const startMs = performance.now();
        const before = process.cpuUsage();
        runOn.call(this, endUs);
        const { user, system } = process.cpuUsage(before);
        const wallUs = (performance.now() - startMs) * 1000;
        halves.push({ cpuUs: user + system, wallUs, events: this.eventCount - events, bytes: liveBytes() });
      }
    };
    let requests = 0;
    try {
      const { result } = runScenario(parsed.scenario, { replication: 0, document: {}, version: 'bench' });
      requests = result.metrics['etcd_requests']!.value * minutes * 60;
    } finally {
      Simulator.prototype.run = runOn;
    }
    const [middle, end] = halves;
    if (middle === undefined || end === undefined) throw new Error('the run was not measured');
    const sum = (name: keyof Half): number => middle[name] + end[name];
    return [
      speed('speed', 'virtual s', { count: minutes * 60, cpuUs: sum('cpuUs') }),
      amount('wall speed', 'times real time', (minutes * MINUTE_US) / sum('wallUs')),
      amount('events per request', 'events', sum('events') / requests),
      amount('live memory, half-time', 'MB', middle.bytes / 1e6),
      amount('live memory, end', 'MB', end.bytes / 1e6),
      // The peak covers the whole process since it started.
      amount('peak memory', 'MB', (process.resourceUsage().maxRSS * 1024) / 1e6),
    ];
  };
}

function liveBytes(): number {
  globalThis.gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
