// Benchmarks a steady Kubernetes cluster in one round: how fast it is simulated, and whether memory use stays constant.

import { amount, speed } from './figures.ts';

const MINUTE_US = 60_000_000;

/** @param nodes the size of the cluster; `podsPerSec` is the number of new pods per second */
export async function prepareCluster({ dist, minutes = 12 }, { nodes, podsPerSec, members = 3 }) {
  const { Simulator } = await import(`${dist}engine/index.js`);
  const { runScenario } = await import(`${dist}run/index.js`);
  const { parseScenario } = await import(`${dist}scenario/index.js`);
  const scenario = (length) => `
name: bench
cluster: { members: ${members} }
workload: { kind: kubernetes, nodes: ${nodes}, pods: ${podsPerSec}/s }
stop: { after: ${length}m }
`;
  const parsed = parseScenario(scenario(minutes), 'bench');
  if (!parsed.ok) throw new Error('the scenario does not parse');

  return () => {
    const halves = [];
    const runOn = Simulator.prototype.run;
    // Pause halfway through to measure memory. This does not change the run.
    Simulator.prototype.run = function (untilUs) {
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
      requests = result.metrics['etcd_requests'].value * minutes * 60;
    } finally {
      Simulator.prototype.run = runOn;
    }
    const [middle, end] = halves;
    const sum = (name) => middle[name] + end[name];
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

function liveBytes() {
  globalThis.gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
