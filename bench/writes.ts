// Write-only scenarios. They exercise the channel, network, gRPC, Raft, WAL, apply and response path, and everything that a
// run records (metrics, acknowledged writes).

import { amount, cpuUsOf, speed } from './figures.ts';
import { libraryIn } from './library.ts';

const WARM_UPS = 3;

export const WRITES = {
  /** One client writes one value after another, using round robin over three members. */
  sequential: { puts: 10_000, workload: '{ kind: sequential, operations: put, count: 10000 }' },
  /** 1000 clients write at the same time, each through a connection of its own. */
  clients: { puts: 20_000, workload: '{ kind: benchmark-put, clients: 1000, conns: 1000, total: 20000 }' },
};

/** @returns `run`, which runs the scenario and returns its output, and `puts`, how many writes it makes */
export async function prepareWrites(dist, name) {
  const { parseScenario, runScenario } = await libraryIn(dist);
  const { puts, workload } = WRITES[name];
  const text = `
name: bench
cluster: { members: 3, leader: m1, disk: { fsync: 1ms } }
network: { members: { egress: { delay: 1ms } } }
client: { balancer: round-robin }
workload: ${workload}
stop: { after: 10h }
`;
  const scenario = parseScenario(text);
  const run = () => {
    const output = runScenario(scenario);
    const done = output.result.metrics['acknowledged_writes'].value;
    if (done !== puts) throw new Error(`${done} of ${puts} puts succeeded`);
    return output;
  };
  return { run, puts };
}

/** Prepares a benchmark that measures the speed of one of the `WRITES`. */
export async function prepareSpeed(dist, name) {
  const { run, puts } = await prepareWrites(dist, name);
  for (let i = 0; i < WARM_UPS; i++) run();
  return () => {
    let events = 0;
    const cpuUs = cpuUsOf(() => {
      ({ events } = run());
    });
    return [speed('speed', 'puts', { count: puts, cpuUs }), amount('events per put', 'events', events / puts)];
  };
}
