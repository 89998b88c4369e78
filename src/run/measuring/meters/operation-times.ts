import { faults } from '../../../model/faults/index.js';
import type { Stopwatch } from '../../../model/workload/stopwatch.js';
import type { MeasuredRun, Meter } from './meter.js';

/** Times the maintenance operations that end by themselves, such as a defragmentation: the last one of each kind on each member. */
export function operationTimes(run: MeasuredRun): Meter {
  const operations = new Map<string, { readonly stopwatch: Stopwatch; index: number; begunUs: number }>();
  run.observations.subscribe('faults', (event) => {
    // No event marks the end of a leadership transfer.
    if (!('member' in event) || event.effect === 'leader-transfer') return;
    const { kind, fault, member, index, atUs } = event;
    if (!faults.some(({ name, isMomentary }) => name === fault && isMomentary)) return;
    const metric = `operation_time_${fault}_${member}`;
    const last = operations.get(metric);
    if (kind === 'fault-struck') {
      operations.set(metric, {
        stopwatch: (last?.stopwatch.reset() ?? run.stopwatch(metric)).start(),
        index,
        begunUs: atUs,
      });
    } else if (last?.index === index) {
      // An operation that was refused has no duration, unless it is retried with success.
      last.stopwatch.reset();
      if (kind === 'fault-ended') last.stopwatch.start(last.begunUs).stop();
    }
  });
  // Each stopwatch reports its metric by itself when the run ends, unless it was reset.
  return {};
}
