/*
 * Records the *attempts* of a call that is retried or hedged. The call's row in the request table holds the attempt that decided its
 * outcome, and the longest attempt before that one.
 */

import type { RequestColumn } from './recording.js';
import type { Columns } from './table.js';

const ATTEMPT_COLUMNS = ['member', 'sentUs', 'receivedUs', 'begunUs', 'proposedUs', 'executedUs'] as const;
export type AttemptColumn = (typeof ATTEMPT_COLUMNS)[number];
type Attempt = Record<AttemptColumn, number>;

export class AttemptRecorder {
  private readonly table: { readonly columns: Columns<RequestColumn> };
  /** By row: the attempts before the latest one, for calls that are in flight. */
  private readonly earlier = new Map<number, Attempt[]>();

  constructor(table: { readonly columns: Columns<RequestColumn> }) {
    this.table = table;
  }

  sent(row: number, member: number, atUs: number): void {
    const { columns } = this.table;
    if (columns.attempts[row]!++ > 0) {
      const attempt = Object.fromEntries(ATTEMPT_COLUMNS.map((name) => [name, columns[name][row]!])) as Attempt;
      this.earlier.set(row, [...(this.earlier.get(row) ?? []), attempt]);
      for (const name of ATTEMPT_COLUMNS) columns[name][row] = Number.NaN;
    }
    columns.member[row] = member;
    columns.sentUs[row] = atUs;
    this.keepLongest(row, this.earlier.get(row));
  }

  /** An attempt has reached a stage at a member. With hedging, that need not be the latest attempt. */
  reached(
    row: number,
    stage: AttemptColumn,
    { member, atUs }: { readonly member: number; readonly atUs: number },
  ): void {
    const { columns } = this.table;
    const attempt = this.earlierAt(row, member);
    if (attempt !== undefined) attempt[stage] = atUs;
    else if (columns.member[row] === member) columns[stage][row] = atUs;
  }

  /** @param responder the member whose response the client got; undefined after an error */
  ended(row: number, responder: number | undefined): void {
    const deciding = responder === undefined ? undefined : this.earlierAt(row, responder);
    if (deciding !== undefined) {
      const attempts = this.earlier.get(row)!;
      for (const name of ATTEMPT_COLUMNS) this.table.columns[name][row] = deciding[name];
      this.keepLongest(row, attempts.slice(0, attempts.indexOf(deciding)));
    }
    this.earlier.delete(row);
  }

  /** The last attempt at this member, unless that is the latest of all. */
  private earlierAt(row: number, member: number): Attempt | undefined {
    if (this.table.columns.member[row] === member) return undefined;
    return this.earlier.get(row)?.findLast((attempt) => attempt.member === member);
  }

  /** Each attempt counts until its member had a response ready, or else until the next one was sent. */
  private keepLongest(row: number, attempts: readonly Attempt[] | undefined): void {
    if (attempts === undefined) return;
    const { columns } = this.table;
    columns.earlierMember[row] = Number.NaN;
    let longestUs = -1;
    for (const [i, { member, sentUs, receivedUs, executedUs }] of attempts.entries()) {
      const nextUs = attempts[i + 1]?.sentUs ?? columns.sentUs[row]!;
      const endedUs = Number.isNaN(executedUs) ? nextUs : Math.min(executedUs, nextUs);
      if (endedUs - sentUs <= longestUs) continue;
      longestUs = endedUs - sentUs;
      columns.earlierMember[row] = member;
      columns.earlierSentUs[row] = sentUs;
      columns.earlierReceivedUs[row] = receivedUs < endedUs ? receivedUs : Number.NaN;
      columns.earlierEndedUs[row] = endedUs;
    }
  }
}
