/* The timer of a user who acts at a fixed rate. Its *phase* is how far it is into its period. */

import type { Simulator } from '../../../engine/index.ts';

export interface RateTimer {
  readonly periodUs: number;
  /** Moves the timer to this phase now. At phase 0, it fires at once. */
  setPhase(phaseUs: number): void;
}

/** Calls `run` now, and from then on at a fixed rate. It gets the number of earlier calls. */
export function atRate(simulator: Simulator, perSec: number, run: (count: number) => void): RateTimer {
  const periodUs = 1e6 / perSec;
  let count = 0;
  /** Times are computed from one call, so that rounding errors do not add up. A call that was planned from an earlier one is dropped. */
  let origin = { atUs: simulator.nowUs, count };
  const next = (plannedFrom: typeof origin): void => {
    if (plannedFrom !== origin) return;
    run(count++);
    simulator.scheduleAt(origin.atUs + Math.round(((count - origin.count) * 1e6) / perSec), next, origin);
  };
  next(origin);
  return {
    periodUs,
    setPhase(phaseUs) {
      origin = { atUs: simulator.nowUs + (phaseUs === 0 ? 0 : Math.round(periodUs - phaseUs)), count };
      simulator.scheduleAt(origin.atUs, next, origin);
    },
  };
}
