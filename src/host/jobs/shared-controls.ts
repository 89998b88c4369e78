/*
 * Lets the drills on one thread share their controls. A *drill* injects a standard failure, and a *control* repeats the drill's run
 * without that failure (analysis/drills/collectors.ts).
 *
 * Example: `slow-disk` and `region-30ms` both last 12 s, so in each replication they have the same control.
 */

import type { ControlSource } from '../../analysis/drills/collectors.ts';
import { withOnlyFaults } from '../../run/timer-phase.ts';
import { keyOf } from '../cache/key.ts';
import type { SimulationJob } from './simulate.ts';

/** No more controls are kept once they have this many requests together. */
const MAX_KEPT_REQUESTS = 200_000;

/** The controls of the latest scenario, by replication. A study runs all drills of one scenario before those of the next. */
let kept = { key: '', requests: 0, controls: new Map<number, ReturnType<ControlSource>>() };

/** Returns a control that an earlier job has run, or else runs the control. */
export function sharedControls({ replication, plugIns }: SimulationJob): ControlSource {
  return (scenario, runControl) => {
    // A control goes on with the plug-ins' variables as the drill has left them, so it may differ from drill to drill.
    if (plugIns.length > 0) return runControl();
    const key = keyOf({ scenario: withOnlyFaults(scenario, []), replication: 0, collector: 'control' });
    if (key === undefined) return runControl();

    if (kept.key !== key) kept = { key, requests: 0, controls: new Map() };
    const control = kept.controls.get(replication) ?? runControl();
    if (!kept.controls.has(replication) && kept.requests + control.requests.length <= MAX_KEPT_REQUESTS) {
      kept.controls.set(replication, control);
      kept.requests += control.requests.length;
    }
    return control;
  };
}
