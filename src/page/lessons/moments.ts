/*
 * Queries with which lessons find points in time in a recorded run by what happens there, so that they need no fixed
 * times.
 * A `Moment` is a notable event, such as a campaign or the injection of a fault. If the event never happened, its time is
 * undefined or NaN.
 */
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import type { Moment, Recording, RequestColumn } from '../../run/recording/recording.ts';

type MomentOf<Kind extends Moment['kind']> = Extract<Moment, { kind: Kind }>;

/** The first moment of a kind after `afterUs` for which `matches` holds. */
export function firstMoment<Kind extends Moment['kind']>(
  { recording }: JudgedRun,
  kind: Kind,
  matches: (moment: MomentOf<Kind>) => boolean = () => true,
  afterUs = recording.startUs,
): MomentOf<Kind> | undefined {
  return recording.moments.find(
    (moment): moment is MomentOf<Kind> =>
      moment.atUs >= afterUs && moment.kind === kind && matches(moment as MomentOf<Kind>),
  );
}

/** When the first fault was injected. */
export function injectedUs(run: JudgedRun): number | undefined {
  return firstMoment(run, 'fault-struck')?.atUs;
}

/** Returns a query for the time `laterUs` after the first fault. */
export function afterInjection(laterUs: number): (run: JudgedRun) => number {
  return (run) => (injectedUs(run) ?? Number.NaN) + laterUs;
}

/** When the last fault was injected. */
export function lastInjectedUs({ recording }: JudgedRun): number {
  return recording.moments.findLast(({ kind }) => kind === 'fault-struck')?.atUs ?? Number.NaN;
}

/** When the first new leader was elected. */
export function electedUs(run: JudgedRun): number | undefined {
  return firstMoment(run, 'became-leader')?.atUs;
}

/** The member that was elected first; the one that led all the time if there was no election. */
export function newLeader(run: JudgedRun): string {
  return firstMoment(run, 'became-leader')?.member ?? leaderAt(run, run.recording.endUs);
}

/** The leader that the members know of. If they disagree, the one with the highest member index. */
export function leaderAt({ recording: { members, states } }: JudgedRun, atUs: number): string {
  const knownLeaders = states.map(({ leader }) => valueAt(leader, atUs, -1));
  return members[Math.max(...knownLeaders)] ?? 'nobody';
}

/** One client request. Times are in µs, and NaN for a stage that it never reached. `error` is -1 on success. */
export type RecordedRequest = Readonly<Record<RequestColumn, number>>;

export function firstRequest(
  { recording }: JudgedRun,
  matches: (request: RecordedRequest) => boolean,
): RecordedRequest | undefined {
  const { columns } = recording.requests;
  for (let row = 0; row < columns.issuedUs.length; row++) {
    const request = Object.fromEntries(
      Object.entries(columns).map(([name, column]) => [name, column[row]!]),
    ) as RecordedRequest;
    if (matches(request)) return request;
  }
  return undefined;
}

/** How long a client waited for the end of a request, µs. */
export function tookUs(request: RecordedRequest | undefined): number {
  return (request?.endedUs ?? Number.NaN) - (request?.issuedUs ?? Number.NaN);
}

/** When the answer to a request was half way back. */
export function responseHalfWayUs(request: RecordedRequest | undefined): number | undefined {
  return request && Math.round((request.executedUs + request.endedUs) / 2);
}

/** Whether a write succeeded that was made after this time. */
export function writesAfter(run: JudgedRun, afterUs: number): boolean {
  return (
    firstRequest(run, ({ issuedUs, entry, error }) => issuedUs > afterUs && entry > 0 && error === -1) !== undefined
  );
}

/** When the first matching message that was sent from `afterUs` on, and not lost, was halfway to its receiver. */
export function halfWayUs(
  { members, messages }: Recording,
  wanted: { readonly type: string; readonly afterUs: number; readonly from?: string; readonly to?: string },
): number | undefined {
  const { sentUs, arrivedUs, type, from, to } = messages.columns;
  const row = sentUs.findIndex(
    (atUs, i) =>
      atUs >= wanted.afterUs &&
      messages.types[type[i]!] === wanted.type &&
      !Number.isNaN(arrivedUs[i]!) &&
      (wanted.from === undefined || members[from[i]!] === wanted.from) &&
      (wanted.to === undefined || members[to[i]!] === wanted.to),
  );
  return row < 0 ? undefined : Math.round((sentUs[row]! + arrivedUs[row]!) / 2);
}
