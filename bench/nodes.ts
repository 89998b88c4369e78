// The cost of simulating Kubernetes clusters of different sizes: for a one-second run, and per additional second of a longer run.

import type { Round, Settings } from './benchmark.ts';
import { runCommand } from './command.ts';
import { amount, seconds } from './figures.ts';

/** The length of the longer run, by the number of nodes. */
const LONGER_SEC = { 500: 121, 5000: 31, 50000: 11 };

/** A cluster that keeps up at each size: 11 pods per node in its database, and 2 new ones per second. */
const CLUSTER = [
  'cluster.cpu={cores: 32, speed: 4}',
  'cluster.client-cpu={cores: 64, speed: 4}',
  'cluster.disk=nvme',
  'cluster.raft.quota-backend-bytes=32GiB',
  'workload.apiserver-seats=10000',
  'workload.pods=2/s',
];

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  const run = (nodes: string, sec: number) => {
    const set = [...CLUSTER, `workload.nodes=${nodes}`, `stop.after=${sec}s`].flatMap((each) => ['--set', each]);
    return runCommand(dist, ['run', 'decisions/capacity', ...set, '--expect', 'api_calls_over_1s = 0']);
  };
  return async () => {
    const figures = [];
    for (const [nodes, sec] of Object.entries(LONGER_SEC)) {
      const [short, long] = [await run(nodes, 1), await run(nodes, sec)];
      figures.push(
        seconds(`${nodes} nodes: CPU time of the first second`, short.cpuUs),
        seconds(`${nodes} nodes: CPU time per further second`, (long.cpuUs - short.cpuUs) / (sec - 1)),
        amount(`${nodes} nodes: peak memory in the first second`, 'MB', short.peakBytes / 1e6),
        amount(
          `${nodes} nodes: peak memory per further second`,
          'MB',
          (long.peakBytes - short.peakBytes) / 1e6 / (sec - 1),
        ),
      );
    }
    return figures;
  };
}
