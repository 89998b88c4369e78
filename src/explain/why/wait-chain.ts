/*
 * Collects the *waits* of one attempt of a request: consecutive periods, each with one fact that the recording shows for the whole
 * period. A wait never says why the fact held. Only the verdict's experiments can show a cause.
 *
 * The plainest fact is the attempt's *stage*, such as "m2 had not committed the write". Where the recording has more detail,
 * that takes its place: a Raft message on the way to the response, or a *state* of a member, such as "m3 knew no leader".
 *
 * Members are indexes into `recording.members`, messages are rows of `recording.messages`, and the time of something that never
 * happened is NaN.
 */

import { min } from 'd3-array';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import { type ChangeSeries, type Recording, ROLES } from '../../run/recording/recording.ts';

type ClientStage = 'client' | 'retry' | 'request' | 'answer';
type MemberStage = 'queue' | 'round' | 'unconfirmed' | 'behind' | 'uncommitted' | 'execute' | 'restarted';
type MessageStage = 'unsent' | 'message' | 'undelivered' | 'lost' | 'unprocessed';
type MemberState = 'down' | 'hung' | 'leaderless' | 'wal-queued' | 'wal' | 'backend-queued' | 'backend';

/** What held while a request waited. wait-text.ts has the statement that each name stands for. */
export interface WaitFact {
  readonly name: ClientStage | MemberStage | MessageStage | MemberState;
  /** The member that the fact is about; undefined for the client, and for a message that never arrived. */
  readonly member?: number;
  readonly message?: number;
}

export interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Wait extends WaitFact, Period {}

/** Finds the periods of a member's state that may overlap a period. */
type States = (period: Period) => readonly Wait[];

/** Collects waits so that each begins where the one before ended. */
export class WaitChain {
  readonly waits: Wait[] = [];
  /** The messages that the waits follow. */
  readonly messages: number[] = [];
  nowUs: number;
  endUs: number;
  private readonly recording: Recording;
  private readonly hangs: readonly Wait[];
  /** The stage that is being followed. It fills the gaps between messages. */
  private current: WaitFact = { name: 'client' };

  constructor(recording: Recording, { fromUs, toUs }: Period) {
    this.recording = recording;
    this.hangs = faultSpans(recording.moments)
      .filter(({ effect }) => effect === 'frozen')
      .map(({ member, fromUs, toUs }) => ({ name: 'hung', member: recording.members.indexOf(member), fromUs, toUs }));
    this.nowUs = fromUs;
    this.endUs = toUs;
  }

  /**
   * Adds a fact that holds until `eventUs`, or for the rest of the attempt if that is NaN.
   *
   * @param states replace the fact where they hold, in order of precedence. A member that is down or hung overrides them all.
   */
  until(eventUs: number, fact: WaitFact, ...states: readonly States[]): void {
    const period = { fromUs: this.nowUs, toUs: Number.isNaN(eventUs) ? Number.POSITIVE_INFINITY : eventUs };
    const toUs = Math.min(period.toUs, this.endUs);
    if (toUs <= this.nowUs) return;
    const found = [this.stopped(fact.member), ...states]
      .flatMap((of) => of(period))
      .filter((each) => each.fromUs < toUs && each.toUs > this.nowUs);
    const cutsUs = found.flatMap((each) => [each.fromUs, each.toUs]).filter((us) => us > this.nowUs && us < toUs);
    for (const cutUs of new Set([...cutsUs.sort((a, b) => a - b), toUs])) {
      const state = found.find((each) => each.fromUs <= this.nowUs && each.toUs >= cutUs);
      this.waits.push({ ...(state ?? fact), fromUs: this.nowUs, toUs: cutUs });
      this.nowUs = cutUs;
    }
  }

  /** Adds a stage that lasts until `eventUs`. `follow` can add details, which are cut off at that time. */
  stage(eventUs: number, fact: WaitFact, follow?: () => void): void {
    const { endUs, current } = this;
    this.endUs = min([eventUs, endUs])!;
    this.current = fact;
    follow?.();
    this.inStage(this.endUs);
    this.endUs = endUs;
    this.current = current;
  }

  /** Stays in the current stage until `eventUs`. @param writer a member whose WAL writes are shown meanwhile */
  inStage(eventUs: number, writer?: number): void {
    this.until(eventUs, this.current, this.writing(writer, 'wal'), this.leaderless(this.current.member!));
  }

  /**
   * Follows a message until it has been processed. If its sender created it only later, in response to another message, the chain
   * first follows that message, and so on.
   */
  via(message: number): void {
    const { columns, types } = this.recording.messages;
    const { writtenUs, arrivedUs, processedUs, droppedUs, cause, from, to, type } = columns;
    const path = [message];
    while (processedUs[cause[path.at(-1)!]!]! > this.nowUs) path.push(cause[path.at(-1)!]!);

    for (const row of path.reverse()) {
      if (this.nowUs >= this.endUs) return;
      this.untilSent(row);
      const about = (name: MessageStage, member: number): WaitFact => ({ name, member, message: row });
      if (processedUs[row]! >= 0) {
        this.until(writtenUs[row]!, about('unsent', from[row]!));
        this.until(arrivedUs[row]!, about('message', to[row]!));
        // Raft takes a proposal only when it knows a leader.
        const states = types[type[row]!] === 'MsgProp' ? [this.leaderless(to[row]!)] : [];
        this.until(processedUs[row]!, about('unprocessed', to[row]!), ...states);
      } else {
        // The recording does not say how far such a message got.
        this.until(droppedUs[row]!, { name: 'undelivered', message: row }, this.stopped(to[row]!));
        this.until(Number.NaN, { name: 'lost', message: row });
      }
    }
  }

  /** Follows a message until its sender's Raft loop, which sends nothing while it writes the WAL, has sent it. */
  untilSent(message: number): void {
    const { queuedUs, sentUs, from } = this.recording.messages.columns;
    const member = from[message]!;
    this.inStage(queuedUs[message]!);
    this.until(sentUs[message]!, { name: 'unsent', member, message }, this.writing(member, 'wal'));
    if (sentUs[message]! <= this.endUs) this.messages.push(message);
  }

  /** The member's writes that end within the period. A write is queued until it has had its CPU time, and the disk is free. */
  writing(member: number | undefined, name: 'wal' | 'backend'): States {
    const { askedUs, begunUs, endedUs, member: writer, isBackend } = this.recording.disks;
    return ({ fromUs, toUs }) => {
      const writes: Wait[] = [];
      if (member === undefined) return writes;
      for (let row = lastIndexUntil(endedUs, fromUs) + 1; endedUs[row]! <= toUs; row++) {
        if (writer[row] !== member || isBackend[row] !== Number(name === 'backend')) continue;
        if (askedUs[row]! >= this.endUs) break;
        writes.push(
          { name: `${name}-queued`, member, fromUs: askedUs[row]!, toUs: begunUs[row]! },
          { name, member, fromUs: begunUs[row]!, toUs: endedUs[row]! },
        );
      }
      return writes;
    };
  }

  private stopped(member: number | undefined): States {
    if (member === undefined) return () => [];
    const { role } = this.recording.states[member]!;
    return (period) => [
      ...periodsOf(role, ROLES.indexOf('down'), period).map((each): Wait => ({ name: 'down', member, ...each })),
      ...this.hangs.filter((hang) => hang.member === member),
    ];
  }

  private leaderless(member: number): States {
    const { leader } = this.recording.states[member]!;
    return (period) => periodsOf(leader, -1, period).map((each) => ({ name: 'leaderless', member, ...each }));
  }
}

/** The first message sent in this period that passes the test. */
export function firstMessage(
  { messages }: Recording,
  { fromUs, toUs }: Period,
  test: (row: number) => boolean,
): number | undefined {
  const { sentUs } = messages.columns;
  for (let row = lastIndexUntil(sentUs, fromUs - 1) + 1; sentUs[row]! <= toUs; row++) if (test(row)) return row;
  return undefined;
}

/** The last message sent in this period that passes the test. */
export function lastMessage(
  { messages }: Recording,
  { fromUs, toUs }: Period,
  test: (row: number) => boolean,
): number | undefined {
  const { sentUs } = messages.columns;
  for (let row = lastIndexUntil(sentUs, toUs); sentUs[row]! >= fromUs; row--) if (test(row)) return row;
  return undefined;
}

/** The whole periods in which a series has this value, if they overlap the given period. */
export function periodsOf({ atUs, values }: ChangeSeries, value: number, { fromUs, toUs }: Period): readonly Period[] {
  const periods = [];
  for (let i = Math.max(0, lastIndexUntil(atUs, fromUs)); atUs[i]! < toUs; i++) {
    if (values[i] === value) periods.push({ fromUs: atUs[i]!, toUs: atUs[i + 1] ?? Number.POSITIVE_INFINITY });
  }
  return periods;
}
