// The main sweep (the start-up of Kubernetes 1.34, 10 delays by 2 balancers by 10 replications), and the simulations of npm start.

import type { Round, Settings } from './benchmark.ts';
import { costOf } from './command.ts';

/** @param delays the number of delays, evenly spaced from 0 ms to below 50 ms */
export function sweepOf(delays: number): string[] {
  const values = Array.from({ length: delays }, (_, i) => `${(i * 50) / delays}ms`);
  const axes = [`network.members.egress.delay=${values}`, 'client.balancer=round-robin,pick-leader'];
  const flags = ['--set', 'workload.version=1.34', '--replications', '10'];
  return ['sweep', 'control-plane-start', ...flags, ...axes.flatMap((axis) => ['--vary', axis])];
}

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  return async () => [
    ...(await costOf('20 cells', dist, sweepOf(10))),
    ...(await costOf('npm start', dist, ['reproduce', 'thesis-init', 'kubernetes-1-34'])),
  ];
}
