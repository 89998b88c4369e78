import { confidenceInterval, type Interval, mean } from '../../run/index.js';

/** One value per replication; undefined where a run had nothing to measure. */
export type ReplicationValues = readonly (number | undefined)[];

/** The means of two settings, and their difference. */
export interface Paired {
  readonly before: number;
  readonly after: number;
  readonly difference: Interval;
}

/** Compares the replications in which both settings were measured. @returns undefined if they are too few for an interval */
export function paired(before: ReplicationValues, after: ReplicationValues): Paired | undefined {
  const pairs = before.flatMap((from, i) => {
    const to = after[i];
    return from === undefined || to === undefined ? [] : [{ from, to }];
  });
  if (pairs.length < 2) return undefined;
  return {
    before: mean(pairs.map(({ from }) => from)),
    after: mean(pairs.map(({ to }) => to)),
    difference: confidenceInterval(pairs.map(({ from, to }) => to - from)),
  };
}
