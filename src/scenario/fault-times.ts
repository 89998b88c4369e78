import { Streams, sampler } from '../engine/index.ts';
import type { FaultConfig } from '../model/faults/config.ts';
import type { ResolvedScenario } from './config.ts';

/**
 * Draws a start time for each fault that has a range of times (`drawnAt`). The draws depend only on the seed and on
 * `replication`, the number of the run.
 */
export function withDrawnTimes(scenario: ResolvedScenario, replication: number): ResolvedScenario {
  if (!scenario.faults.some(({ drawnAt }) => drawnAt)) return scenario;
  const streams = new Streams(`${scenario.seed}/${replication}`);
  const faults = scenario.faults.map((fault) => {
    if (fault.drawnAt === undefined) return fault;
    const { stream, ...range } = fault.drawnAt;
    return { ...fault, atUs: sampler({ kind: 'uniform', ...range }, streams.stream(stream))() };
  });
  return { ...scenario, faults };
}

/** When a fault is due, in any replication: `2 s`, `10 s to 15 s`. */
export function dueText({ atUs, drawnAt }: FaultConfig, timeText: (us: number) => string): string {
  return drawnAt === undefined ? timeText(atUs) : `${timeText(drawnAt.minUs)} to ${timeText(drawnAt.maxUs)}`;
}
