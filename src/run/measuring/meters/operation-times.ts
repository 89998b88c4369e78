import { NO_TARGET } from '../../../model/faults/fault.ts';
import { builtInFault } from '../../../scenario/built-ins.ts';
import type { MeasuredRun, Meter } from './meter.ts';

/**
 * Times the maintenance operations that end by themselves, such as a defragmentation: the last one of each kind on each member. The time
 * of an unfinished operation is a lower bound, and one that never began has none.
 */
export function operationTimes(run: MeasuredRun): Meter {
  return {
    report({ record, faultAttempts }) {
      const { nowUs } = run.cluster.simulator;
      for (const { index, member, startUs, finishedUs, outcome } of faultAttempts) {
        const fault = run.scenario.faults[index]!;
        const { isMomentary, implied } = builtInFault(fault) ?? {};
        if (!isMomentary || (finishedUs === undefined && outcome !== 'unfinished')) continue;
        const tookSec = ((finishedUs ?? nowUs) - startUs) / 1e6;
        const name = implied === NO_TARGET ? fault.action : `${fault.action}_${member}`;
        record(`operation_time_${name}`, 's', tookSec, { isLowerBound: finishedUs === undefined });
      }
    },
  };
}
