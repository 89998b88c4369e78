import type { MeasuredRun, Meter } from './meter.ts';

/** When the database first reached its quota, if it did. For the other runs, projections.ts estimates that time. */
export function fullQuota(run: MeasuredRun): Meter {
  let startUs = 0;
  let fullUs: number | undefined;
  run.observations.subscribe('roles', ({ kind, atUs }) => {
    if (kind === 'database-full') fullUs ??= atUs;
  });
  return {
    start() {
      startUs = run.cluster.simulator.nowUs;
    },
    report({ record }) {
      record('quota_reached', 'count', fullUs === undefined ? 0 : 1);
      if (fullUs !== undefined) record('time_to_quota', 's', Math.max(fullUs - startUs, 0) / 1e6);
    },
  };
}
