import { sum } from 'd3-array';
import { leadershipsOf } from '../leaderships.js';
import type { Probe } from './probe.js';

/**
 * What each disruption does to the leadership. One begins when a fault is injected or a member's process ends, and lasts until the next.
 *
 * One value per disruption: `leaderless`, the time without a leader in ms, and `ended`, the leaderships that ended. `unfinished` counts
 * the faults that had not ended with the run, and `steady` is for how long its last leader had led, in ms.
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
