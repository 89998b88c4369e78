import type { Recording } from '../../run/recording/recording.ts';
import type { Election } from './elections.ts';

/** Simulated seconds per second of watching. */
export const SPEEDS = [1, 1 / 2, 1 / 5, 1 / 10, 1 / 20, 1 / 50, 1 / 100, 1 / 200, 1 / 500, 1 / 1000] as const;

/** In slow motion, a message between members should take at least this long on screen. */
const TRAVEL_SEC = 0.45;

/** The automatic playback speed: real time, with slow motion around faults and elections. */
export class Pace {
  /** The speed at which one can follow single messages. */
  readonly slow: number;
  private readonly slowIntervals: readonly { readonly fromUs: number; readonly toUs: number }[];

  /** @param travelUs how long a message between members takes */
  constructor({ moments }: Recording, elections: readonly Election[], travelUs: number) {
    const wanted = travelUs / 1e6 / TRAVEL_SEC;
    this.slow = SPEEDS.find((speed) => speed <= wanted) ?? SPEEDS.at(-1)!;
    const injections = moments.filter(({ kind }) => kind === 'fault-struck');
    this.slowIntervals = [
      ...elections.map(({ fromUs, toUs }) => ({ fromUs: fromUs - 2 * travelUs, toUs: toUs + 4 * travelUs })),
      ...injections.map(({ atUs }) => ({ fromUs: atUs - 2 * travelUs, toUs: atUs + 3 * travelUs })),
    ];
  }

  /** The playback speed at this time of the run. */
  at(atUs: number): number {
    return this.slowIntervals.some(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs) ? this.slow : 1;
  }
}

/** `1/20 of real time` */
export function speedText(speed: number): string {
  return speed === 1 ? 'real time' : `1/${Math.round(1 / speed)} of real time`;
}
