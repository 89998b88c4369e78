import { median } from '../../run/sweep/statistics.js';
import { isUnanswered } from '../../run/unanswered.js';
import { valueAt } from '../recording/lookup.js';
import { type Recording, ROLES } from '../recording/recording.js';
import type { FaultSpan } from './fault-spans.js';
import { isThroughLeader } from './routes.js';

/** A request that failed, still waits, or took much longer than others of its kind. */
export interface Harm {
  /** Row of the requests' table. */
  readonly row: number;
  readonly kind: 'failed' | 'waiting' | 'slow';
  readonly fromUs: number;
  /** When it ended, or when the run did. */
  readonly toUs: number;
  /** How much longer than usual its client waited, µs. */
  readonly lostUs: number;
}

/** What is normal for requests of one kind that take the same way, µs. */
interface Usual {
  readonly medianUs: number;
  /** From here on, a request is late. */
  readonly lateUs: number;
}

/** Clients need a moment after a fault until all is as before, µs. */
const ECHO_US = 2_000_000;
/** So many quiet requests say what is usual. */
const ENOUGH = 10;
/** Nobody notices less, µs. */
const LEAST_US = 10_000;

/**
 * All requests that suffered, whatever the reason. What is usual comes from the times without a fault.
 *
 * @param rows of the requests that count
 */
export function harmsOf(recording: Recording, rows: readonly number[], faults: readonly FaultSpan[]): readonly Harm[] {
  const { issuedUs, endedUs, error, kind } = recording.requests.columns;
  const { endUs } = recording;
  const isQuiet = (row: number): boolean =>
    faults.every(({ fromUs, toUs }) => endedUs[row]! < fromUs || issuedUs[row]! > toUs + ECHO_US);
  const wayOf = (row: number): number => 2 * kind[row]! + (isThroughLeader(recording, row) ? 1 : 0);
  const quiet = new Map<number, number[]>();
  const all = new Map<number, number[]>();
  for (const row of rows) {
    if (error[row] !== -1) continue;
    const tookUs = endedUs[row]! - issuedUs[row]!;
    const [way, kindOnly] = [wayOf(row), -1 - kind[row]!];
    push(all, way, tookUs);
    if (!isQuiet(row)) continue;
    push(quiet, way, tookUs);
    push(quiet, kindOnly, tookUs);
  }
  // One in a hundred is always slow. Without any quiet time, those that suffered are among the others, and may be many.
  const normalShare = quiet.size === 0 ? 0.6 : 0.99;
  const known = new Map<number, Usual | undefined>();
  const usualOf = (row: number): Usual | undefined => {
    const way = wayOf(row);
    if (!known.has(way)) {
      const found = [quiet.get(way), quiet.get(-1 - kind[row]!), all.get(way)];
      known.set(
        way,
        usualIn(
          found.find((times) => (times?.length ?? 0) >= ENOUGH),
          normalShare,
        ),
      );
    }
    return known.get(way);
  };
  return rows.flatMap((row): readonly Harm[] => {
    const isOver = !Number.isNaN(endedUs[row]!);
    const [fromUs, toUs] = [issuedUs[row]!, isOver ? endedUs[row]! : endUs];
    const { medianUs, lateUs } = usualOf(row) ?? { medianUs: 0, lateUs: Number.POSITIVE_INFINITY };
    const lostUs = Math.max(0, toUs - fromUs - medianUs);
    if (isOver && error[row] !== -1) return [{ row, kind: 'failed', fromUs, toUs, lostUs }];
    const isLate = isOver ? toUs - fromUs > lateUs : isUnanswered(toUs - fromUs, medianUs);
    return isLate ? [{ row, kind: isOver ? 'slow' : 'waiting', fromUs, toUs, lostUs }] : [];
  });
}

function push(lists: Map<number, number[]>, key: number, value: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** @param share of the times that are taken to be normal */
function usualIn(times: number[] | undefined, share: number): Usual | undefined {
  if (times === undefined) return undefined;
  const medianUs = median(times);
  const sorted = times.sort((a, b) => a - b);
  const tailUs = sorted[Math.floor(share * (sorted.length - 1))]!;
  return { medianUs, lateUs: Math.max(2 * medianUs, 1.25 * tailUs, medianUs + LEAST_US) };
}

/** The member that a follower passed a write on to, if it had not become an entry by the time that its client gave up. */
export function forwardedTo({ states, requests }: Recording, row: number): number | undefined {
  const { member, proposedUs, endedUs, entry } = requests.columns;
  const number = member[row]!;
  if (Number.isNaN(proposedUs[row]!)) return undefined;
  // What has waited in a connection may still arrive, long after anybody cares.
  const untilUs = Number.isNaN(endedUs[row]!) ? Number.POSITIVE_INFINITY : endedUs[row]!;
  // If its own member died, the client learned of that and did not wait for the leader.
  if (ROLES[valueAt(states[number]!.role, untilUs)] === 'down') return undefined;
  if (states.some(({ stored }) => valueAt(stored, untilUs) >= entry[row]!)) return undefined;
  const to = valueAt(states[number]!.leader, proposedUs[row]!, -1);
  return to === -1 || to === number ? undefined : to;
}
