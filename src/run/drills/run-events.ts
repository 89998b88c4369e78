import type { FaultEffect } from '../../model/faults/index.js';
import type { Observations } from '../../model/observations.js';
import type { ComponentEvent } from '../../model/workload/events.js';
import type { Disturbances } from '../measuring/write-outages.js';

/** What the impact of a fault is judged by, besides the requests. It grows during the run. */
export interface RunEvents extends Disturbances {
  readonly components: readonly ComponentEvent[];
}

/** Under these, a member goes on working. */
const SLOWING: readonly FaultEffect[] = ['delayed', 'degraded', 'indirect'];

export function recordEvents(observations: Observations): RunEvents {
  const events = {
    electedUs: [] as number[],
    stoppedUs: [] as number[],
    resumedUs: [] as number[],
    components: [] as ComponentEvent[],
    injectionUs: undefined as number | undefined,
  };
  observations.subscribe('roles', ({ kind, atUs }) => {
    if (kind === 'became-leader') events.electedUs.push(atUs);
  });
  observations.subscribe('workload', (event) => {
    if ('component' in event) events.components.push(event);
  });
  observations.subscribe('faults', (event) => {
    if (event.kind !== 'fault-struck' && event.kind !== 'fault-ended') return;
    events.injectionUs ??= event.atUs;
    if (!SLOWING.includes(event.effect))
      events[event.kind === 'fault-struck' ? 'stoppedUs' : 'resumedUs'].push(event.atUs);
  });
  return events;
}
