import { faults } from '../../../model/faults/index.js';
import type { Stopwatch } from '../../../model/workload/stopwatch.js';
import type { MeasuredRun, Meter } from './meter.js';

/** How long operations took that end by themselves, such as a defragmentation; the last one of each kind and member. */
export function operationTimes(run: MeasuredRun): Meter {
  const operations = new Map<string, { readonly time: Stopwatch; index: number; begunUs: number }>();
  run.observations.subscribe('faults', (event) => {
    // Nobody waits for the end of a transfer.
    if (!('member' in event) || event.effect === 'leader-transfer') return;
    const { kind, fault, member, index, atUs } = event;
    if (!faults.some(({ name, isMomentary }) => name === fault && isMomentary)) return;
    const metric = `operation_time_${fault}_${member}`;
    const last = operations.get(metric);
    if (kind === 'fault-struck') {
      operations.set(metric, { time: (last?.time.reset() ?? run.stopwatch(metric)).start(), index, begunUs: atUs });
    } else if (last?.index === index) {
      // An operation that was refused has no duration, unless it is retried with success.
      last.time.reset();
      if (kind === 'fault-ended') last.time.start(last.begunUs).stop();
    }
  });
  return {};
}
