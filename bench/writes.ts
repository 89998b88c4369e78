// Write-only scenarios. They exercise the channel, network, gRPC, Raft, WAL, apply and response path, and everything that a
// run records (metrics, acknowledged writes).

import type { RunOutput } from '../src/index.ts';
import type { Round, Settings } from './benchmark.ts';
import { amount, cpuUsOf, speed } from './figures.ts';
import { libraryOf } from './library.ts';

const WARM_UPS = 3;
const TRIAL_PUTS = 10;

interface Writes {
  /** How many puts a round makes. */
  readonly puts: number;
  workload(puts: number): string;
}

export const WRITES: Readonly<Record<string, Writes>> = {
  /** One client writes one value after another, using round robin over three members. */
  sequential: { puts: 10_000, workload: (puts) => `{ kind: sequential, operations: put, count: ${puts} }` },
  /** 1000 clients write at the same time, each through a connection of its own. */
  clients: { puts: 20_000, workload: (puts) => `{ kind: benchmark-put, clients: 1000, conns: 1000, total: ${puts} }` },
};

/** The scenario of one of the `WRITES`, with a number of puts. */
export function writesScenario(name: string, puts: number): string {
  return `
name: bench
cluster: { members: 3, leader: m1, disk: { fsync: 1ms } }
network: { members: { egress: { delay: 1ms } } }
client: { balancer: round-robin }
workload: ${WRITES[name]!.workload(puts)}
stop: { after: 10h }
`;
}

/** @returns `run`, which runs the scenario and returns its output, and `puts`, how many writes it makes */
export function prepareWrites(
  dist: string,
  name: string,
  puts = WRITES[name]!.puts,
): { run: () => Omit<RunOutput, 'tla'>; puts: number } {
  const { parseScenario, runScenario } = libraryOf(dist);
  const scenario = parseScenario(writesScenario(name, puts));
  const run = () => {
    const output = runScenario(scenario);
    const done = output.result.metrics['acknowledged_writes']?.value;
    if (done !== puts) throw new Error(`${done} of ${puts} puts succeeded`);
    return output;
  };
  return { run, puts };
}

/** Prepares a benchmark that measures the speed of one of the `WRITES`. */
export function prepareSpeed({ dist, isTrial }: Settings, name: string): Round {
  const { run, puts } = prepareWrites(dist, name, isTrial ? TRIAL_PUTS : undefined);
  for (let i = 0; i < (isTrial ? 0 : WARM_UPS); i++) run();
  return () => {
    let events = 0;
    const cpuUs = cpuUsOf(() => {
      ({ events } = run());
    });
    return [speed('speed', 'puts', { count: puts, cpuUs }), amount('events per put', 'events', events / puts)];
  };
}
