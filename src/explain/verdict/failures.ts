import { groupBy } from '../../engine/index.js';
import { sentences } from '../../words/list.js';
import type { Recording } from '../recording/recording.js';
import { forwardedTo } from '../why/harm.js';
import * as say from '../words/verdict-words.js';
import type { Facts } from './facts.js';

/** `31 of 3,029 requests failed: 28 had been forwarded to m1 and got lost`, and those that still wait. */
export function failuresText(facts: Facts): string {
  return sentences(say.failed(facts.failedRows.length, facts.ended, fateOf(facts)), waitingText(facts));
}

/** Empty if no request still waits. */
export function waitingText({ waiting }: Facts): string {
  return say.stillWait(
    waiting.length,
    waiting.reduce((most, { fromUs, toUs }) => Math.max(most, toUs - fromUs), 0),
  );
}

/** What most of the failed requests have in common, if anything. */
export function fateOf(facts: Facts): say.Fate | undefined {
  if (facts.failedRows.length === 0) return undefined;
  const sent = whereSent(facts);
  if (sent?.count === facts.failedRows.length) return sent;
  return withoutMember(facts) ?? whereLost(facts) ?? sent;
}

export function longestWaitUs({ requests }: Recording, rows: readonly number[]): number {
  const { issuedUs, endedUs } = requests.columns;
  return rows.reduce((most, row) => Math.max(most, endedUs[row]! - issuedUs[row]!), 0);
}

function largestGroup<Key>(rows: readonly number[], keyOf: (row: number) => Key): readonly number[] {
  return [...groupBy(rows, keyOf).values()].reduce((most, own) => (own.length > most.length ? own : most), []);
}

/** Most never had a member to go to. */
function withoutMember({ recording, failedRows }: Facts): say.Fate | undefined {
  const rows = failedRows.filter((row) => Number.isNaN(recording.requests.columns.member[row]!));
  if (rows.length <= failedRows.length / 2) return undefined;
  return { kind: 'no-member', count: rows.length, waitedUs: longestWaitUs(recording, rows) };
}

/** Most had been sent to one member, which a fault had struck. */
function whereSent({ recording, failedRows, faults }: Facts): say.Fate | undefined {
  const { member } = recording.requests.columns;
  const rows = largestGroup(failedRows, (row) => member[row]!);
  const name = recording.members[member[rows[0]!]!];
  const isStruck = faults.some((fault) => fault.member === name);
  if (name === undefined || !isStruck || recording.members.length === 1) return undefined;
  return rows.length > failedRows.length / 2 ? { kind: 'sent', count: rows.length, member: name } : undefined;
}

const LEAST_LOST = 0.1;
const LEAST_WAIT_US = 100_000;

/**
 * Writes that a follower had forwarded to a leader that was gone, and what became of the others.
 *
 * Nobody proposes forwarded writes again, so their clients wait until they give up.
 */
function whereLost({ recording, failedRows, faults, elections }: Facts): say.Fate | undefined {
  // With the same leader and no fault, they were only late.
  if (faults.length === 0 && elections.length === 0) return undefined;
  const forwarded = failedRows.filter((row) => forwardedTo(recording, row) !== undefined);
  const lost = largestGroup(forwarded, (row) => forwardedTo(recording, row));
  const waitedUs = longestWaitUs(recording, lost);
  // A few of many explain nothing, and neither does what took no time.
  if (lost.length < LEAST_LOST * failedRows.length || waitedUs < LEAST_WAIT_US) return undefined;
  const leader = forwardedTo(recording, lost[0]!)!;
  const known = new Set(lost);
  const others = failedRows.filter((row) => !known.has(row));
  return {
    ...{ kind: 'forwarded', count: lost.length, member: recording.members[leader]!, waitedUs },
    othersUs: longestWaitUs(recording, others),
    wereOthersThere: others.every((row) => recording.requests.columns.member[row] === leader),
  };
}
