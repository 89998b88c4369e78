import { faults } from '../../model/faults/index.js';
import type { MeasuredRun, Meter } from './meter.js';

/** How long operations took that end by themselves, such as a defragmentation; the last one of each kind. */
export function operationTimes({ observations }: MeasuredRun): Meter {
  const begunUs = new Map<string, number>();
  const seconds = new Map<string, number>();
  observations.subscribe('faults', (event) => {
    if (event.kind !== 'fault-struck' && event.kind !== 'fault-ended') return;
    const { fault, member, atUs } = event;
    if (!faults.some(({ name, isMomentary }) => name === fault && isMomentary)) return;
    const name = `${fault}_${member}`;
    if (event.kind === 'fault-struck') begunUs.set(name, atUs);
    else seconds.set(name, (atUs - begunUs.get(name)!) / 1e6);
  });
  return {
    report({ record }) {
      for (const [name, value] of seconds) record(`operation_time_${name}`, 's', value);
    },
  };
}
