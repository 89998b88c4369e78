/*
 * Records the *attempts* of requests: the copies that a client sends to members. A request that is retried or hedged has several.
 * The request's row in the recording holds the attempt that decided its outcome, and `otherAttempts` holds the rest.
 */

import { lastIndexUntil } from './lookup.ts';
import {
  ATTEMPT_COLUMNS,
  type AttemptColumn,
  type Recording,
  type RequestColumn,
  type RequestTable,
} from './recording.ts';
import { type Columns, GrowingColumns } from './table.ts';

/** An attempt of a recorded request. `key` is unique within the recording. */
export type Attempt = Readonly<Record<AttemptColumn, number>> & { readonly key: string; readonly isDeciding: boolean };

/** The attempts of the request in this row, in the order in which they were sent. */
export function attemptsOf({ requests }: Pick<Recording, 'requests'>, row: number): readonly Attempt[] {
  const { columns, otherAttempts } = requests;
  if (Number.isNaN(columns.member[row]!)) return [];
  const valuesAt = (table: Columns<AttemptColumn>, i: number): Record<AttemptColumn, number> =>
    Object.fromEntries(ATTEMPT_COLUMNS.map((name) => [name, table[name][i]!])) as Record<AttemptColumn, number>;
  const attempts: Attempt[] = [];
  for (let i = lastIndexUntil(otherAttempts.request, row - 1) + 1; otherAttempts.request[i] === row; i++) {
    attempts.push({ ...valuesAt(otherAttempts, i), key: `${row}.${i}`, isDeciding: false });
  }
  attempts.push({ ...valuesAt(columns, row), key: `${row}`, isDeciding: true });
  return attempts.sort((a, b) => a.sentUs - b.sentUs);
}

export class AttemptRecorder {
  /** All attempts. `previous` is the row of the same request's attempt before it. */
  private readonly table = new GrowingColumns([...ATTEMPT_COLUMNS, 'previous']);
  /** The rows of each request's latest attempt, and of the attempt whose response the client got. */
  private readonly latest: number[] = [];
  private readonly answered: number[] = [];

  get columns(): Columns<AttemptColumn> {
    return this.table.columns;
  }

  sent(request: number, values: { readonly member: number; readonly sentUs: number; readonly isHedge: boolean }): void {
    const row = this.table.add();
    const { columns } = this.table;
    columns.member[row] = values.member;
    columns.sentUs[row] = values.sentUs;
    columns.isHedge[row] = Number(values.isHedge);
    columns.previous[row] = this.latest[request] ?? Number.NaN;
    this.latest[request] = row;
  }

  /**
   * An attempt has reached a stage. Events name only the member, which may have several attempts. They travel over one
   * connection in order, so the event belongs to the oldest one that lacks the stage and has not failed.
   *
   * @returns the attempt's row
   */
  reached(
    request: number,
    stage: AttemptColumn,
    { member, atUs }: { readonly member: number; readonly atUs: number },
  ): number | undefined {
    // An attempt that the member has ended with an error skips its remaining stages there.
    const awaits = (row: number): boolean =>
      Number.isNaN(this.columns[stage][row]!) && (stage === 'failedUs' || Number.isNaN(this.columns.executedUs[row]!));
    const row = this.openAt(request, member).findLast(awaits);
    if (row !== undefined) this.columns[stage][row] = atUs;
    return row;
  }

  responded(request: number, member: number): void {
    const row = this.openAt(request, member).findLast((each) => this.columns.executedUs[each]! >= 0);
    if (row !== undefined) this.answered[request] = row;
  }

  /** Copies each request's deciding attempt into its row of `requests`. @returns the other attempts */
  finish(requests: Columns<RequestColumn>): RequestTable['otherAttempts'] {
    const others = new GrowingColumns([...ATTEMPT_COLUMNS, 'request']);
    const { columns } = this.table;
    this.latest.forEach((latest, request) => {
      const deciding = this.answered[request] ?? latest;
      for (const name of ATTEMPT_COLUMNS) requests[name][request] = columns[name][deciding]!;
      for (const row of this.rowsOf(request).reverse()) {
        if (row === deciding) continue;
        const other = others.add();
        for (const name of ATTEMPT_COLUMNS) others.columns[name][other] = columns[name][row]!;
        others.columns.request[other] = request;
      }
    });
    return others.finished();
  }

  /** The rows of a request's attempts, the latest first. */
  private rowsOf(request: number): number[] {
    const rows: number[] = [];
    for (let row = this.latest[request]!; row >= 0; row = this.table.columns.previous[row]!) rows.push(row);
    return rows;
  }

  /** The rows of a request's attempts at this member that are in flight, the latest first. Only a hedge runs beside earlier ones. */
  private openAt(request: number, at: number): number[] {
    const { member, failedUs, isHedge, previous } = this.table.columns;
    const rows: number[] = [];
    for (let row = this.latest[request]!; row >= 0; row = isHedge[row] === 1 ? previous[row]! : -1) {
      if (member[row] === at && Number.isNaN(failedUs[row]!)) rows.push(row);
    }
    return rows;
  }
}
