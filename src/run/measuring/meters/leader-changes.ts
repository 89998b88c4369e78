/*
 * Counts how often a member became the leader. Counting begins once the cluster has the leader that the scenario asks for, or at 0 s
 * if it never gets that leader. An *early election* takes place between then and 0 s, while the workload prepares itself. It can
 * depose the very leader whose slowness the scenario was written to test.
 */

import type { RunResult } from '../../result.ts';
import { builtInMetric } from '../metric-key.ts';
import type { MeasuredRun, Meter } from './meter.ts';

export function leaderChanges({ observations, measurements }: MeasuredRun): Meter {
  let isCounting = false;
  let count = 0;
  let earlyCount = 0;
  const set = (soFar: number): void => {
    isCounting = true;
    count = soFar;
    // The running count lets a run stop as soon as it fails an assertion. The final report replaces it.
    measurements.report('leader_changes', 'count', count, { isLowerBound: true });
  };
  observations.subscribe('roles', ({ kind }) => {
    if (isCounting && kind === 'became-leader') set(count + 1);
  });
  return {
    settled: () => set(0),
    start() {
      earlyCount = count;
      set(count);
    },
    restart: () => set(0),
    report({ record }) {
      record('leader_changes', 'count', count);
      record('early_elections', 'count', earlyCount);
    },
  };
}

/** A run's `leader_changes` without its early elections, for comparing with something that begins at 0 s, such as the timeline. */
export function leaderChangesSinceStart(metrics: RunResult['metrics']): number | undefined {
  const count = builtInMetric(metrics, 'leader_changes')?.value;
  // A warm-up has already dropped the early elections.
  if (count === undefined || metrics['warm_up']?.value) return count;
  return count - (builtInMetric(metrics, 'early_elections')?.value ?? 0);
}
