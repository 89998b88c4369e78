import { sum } from 'd3-array';
import type { Cluster } from '../../cluster.ts';
import { sinceStart } from './meter.ts';

/** Reports the CPU time that each member, and all clients together, have used from the start of the measurement to its end. */
export const cpuUse = sinceStart(busyUs, ({ record }, before, now) => {
  for (const [name, us] of now) record(`cpu_${name}`, 's', (us - before.get(name)!) / 1e6);
});

function busyUs({ members, clientProcesses }: Cluster): ReadonlyMap<string, number> {
  const clientsUs = sum(clientProcesses, (program) => program.busyUs);
  return new Map([...members.map(({ name, cpuBusyUs }) => [name, cpuBusyUs] as const), ['clients', clientsUs]]);
}
