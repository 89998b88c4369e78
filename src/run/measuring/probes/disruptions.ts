import { sum } from 'd3-array';
import { leadershipsOf } from '../leaderships.ts';
import type { Probe } from './probe.ts';

/**
 * Measures what each *disruption* does to the leadership. A disruption begins when a fault is injected or a member's process
 * ends, and lasts until the next disruption. The probe subscribes before the run, and returns these lists after it:
 *
 * - `leaderless`: for each disruption, the time without a leader, in ms.
 * - `ended`: for each disruption, how often a leader lost its leadership.
 * - `unfinished`: one value, the number of faults that had not ended when the run did, or had found no target.
 * - `steady`: one value, for how long the final leader had led, in ms; 0 if the run ended without a leader.
 */
export const disruptions: Probe = (observations) => {
  const events: { readonly kind: string; readonly atUs: number }[] = [];
  observations.subscribe('roles', (event) => events.push(event));
  observations.subscribe('faults', (event) => events.push(event));
  return ({ endUs }) => {
    const timesOf = (...kinds: readonly string[]): readonly number[] =>
      events.flatMap(({ kind, atUs }) => (kinds.includes(kind) ? atUs : []));
    const leaderships = leadershipsOf(events, endUs);
    const spans = timesOf('fault-struck', 'crashed').map((fromUs, i, all) => ({ fromUs, toUs: all[i + 1] ?? endUs }));
    const last = leaderships.at(-1);
    return {
      leaderless: spans.map(({ fromUs, toUs }) => {
        const ledUs = sum(leaderships, (led) => Math.max(0, Math.min(led.toUs, toUs) - Math.max(led.fromUs, fromUs)));
        return (toUs - fromUs - ledUs) / 1000;
      }),
      ended: spans.map(({ fromUs, toUs }) => leaderships.filter((led) => led.toUs >= fromUs && led.toUs < toUs).length),
      unfinished: [timesOf('fault-struck', 'fault-missed').length - timesOf('fault-ended').length],
      steady: [last?.toUs === endUs ? (endUs - last.fromUs) / 1000 : 0],
    };
  };
};
