import type { MeasuredRun, Meter } from './meter.js';

/** How often a member became the leader. */
export function leaderChanges({ observations, measurements }: MeasuredRun): Meter {
  let count = 0;
  const set = (soFar: number): void => {
    count = soFar;
    // The running count lets a run stop as soon as it fails an assertion. The final report replaces it.
    measurements.report('leader_changes', 'count', count, { isLowerBound: true });
  };
  observations.subscribe('roles', ({ kind }) => {
    if (kind === 'became-leader') set(count + 1);
  });
  const begin = (): void => set(0);
  return { start: begin, restart: begin, report: ({ record }) => record('leader_changes', 'count', count) };
}
