import type { MeasuredRun, Meter } from './meter.ts';

/** How long the run and its warm-up took inside the simulation. */
export function times(run: MeasuredRun): Meter {
  let startUs = 0;
  return {
    start() {
      startUs = run.cluster.simulator.nowUs;
    },
    report({ record }) {
      const { us, isSteady } = run.warmUp;
      record('virtual_time', 's', (run.cluster.simulator.nowUs - startUs) / 1e6);
      if (run.scenario.warmUp !== undefined) record('warm_up', 's', us / 1e6);
      if (isSteady !== undefined) record('steady', 'ratio', isSteady ? 1 : 0);
    },
  };
}
