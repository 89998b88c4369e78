import { type Cpu, Program, type Simulator } from '../engine/index.ts';
import type { CpuNeighbours } from '../scenario/config.ts';

const nothing = (): void => {};

/**
 * Starts other programs on the cores of a host: a build, a backup, another container.
 *
 * They get work at random times. Linux gives each session and each container the same share of a core that both want, however
 * many programs it has, and whatever their nice values. On two cores, a neighbour with a single thread gets nearly a whole one.
 *
 * Model: other programs on a host get a core immediately and keep it until their work is done, as if each were a container with one
 * busy thread. Many short-lived threads would cause shorter but more frequent delays for the members.
 * Source: Linux, Documentation/scheduler/sched-nice-design.rst and kernel/sched/autogroup.c.
 *
 * @param owner names the random stream
 */
export function startCpuNeighbours(
  simulator: Simulator,
  cpu: Cpu,
  { busyRatio, burstUs }: CpuNeighbours,
  owner: string,
) {
  if (busyRatio === 0) return;
  const program = new Program(cpu, undefined, { goesFirst: true });
  const stream = simulator.streams.stream(`cpu/${owner}/neighbours`);
  const meanGapUs = burstUs / (busyRatio * cpu.cores);
  const wait = (): void => {
    simulator.schedule(Math.ceil(meanGapUs * stream.exponential()), begin, undefined);
  };
  const begin = (): void => {
    program.run(burstUs * cpu.speed * stream.exponential(), nothing, undefined);
    wait();
  };
  wait();
}
