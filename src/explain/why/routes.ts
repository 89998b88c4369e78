/*
 * Groups the requests of a recorded run into *routes*, which show what latency is normal.
 *
 * The recording stores requests as a table of columns, indexed by `row`. An `error` of -1 means success, and NaN means that a
 * step never happened.
 */

import { countedIn } from '../../run/recording/counted.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';

/** All successful calls of one kind that took the same way: through the leader, or through a follower. */
export interface Route {
  readonly kind: string;
  readonly isThroughLeader: boolean;
  /** Rows of the requests' table, the fastest first; at least one. */
  readonly rows: readonly number[];
  /** The row in the middle: a normal call. */
  readonly typicalRow: number;
  readonly medianUs: number;
}

/** The run that shows what is normal, which has no faults. */
export interface UsualRun {
  readonly recording: Recording;
  readonly routes: readonly Route[];
}

const LEADER = ROLES.indexOf('leader');

/** Whether the member that took the call led at that time. */
export function isThroughLeader({ requests, states }: Recording, row: number): boolean {
  const { member, receivedUs, sentUs } = requests.columns;
  const memberIndex = member[row]!;
  if (Number.isNaN(memberIndex)) return false;
  const atUs = Number.isNaN(receivedUs[row]!) ? sentUs[row]! : receivedUs[row]!;
  return valueAt(states[memberIndex]!.role, atUs) === LEADER;
}

/** The routes of a run, the most used first. */
export function routesOf(recording: Recording): readonly Route[] {
  const { kinds, columns } = recording.requests;
  const { kind, issuedUs, endedUs, error } = columns;
  const isCounted = countedIn(recording);
  const byRoute = new Map<number, number[]>();
  for (let row = 0; row < kind.length; row++) {
    if (error[row] !== -1 || !isCounted(row)) continue;
    // The key packs the kind's index and, in its lowest bit, whether the call went through the leader.
    const key = kind[row]! * 2 + (isThroughLeader(recording, row) ? 1 : 0);
    byRoute.getOrInsert(key, []).push(row);
  }
  const latencyUs = (row: number): number => endedUs[row]! - issuedUs[row]!;
  return [...byRoute]
    .map(([key, rows]): Route => {
      rows.sort((a, b) => latencyUs(a) - latencyUs(b));
      const typicalRow = rows[rows.length >> 1]!;
      return {
        kind: kinds[key >> 1]!,
        isThroughLeader: key % 2 === 1,
        rows,
        typicalRow,
        medianUs: latencyUs(typicalRow),
      };
    })
    .sort((a, b) => b.rows.length - a.rows.length);
}
