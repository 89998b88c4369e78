/*
 * Explains from a run's recording why a member's election timer fired: the leader's WAL stalled, a fault hit one of the two
 * members, or the leader was down. `recording.disks` is a table of columns, with one row per disk write.
 */

import { disablesMember } from '../../model/faults/index.ts';
import { type FaultSpan, faultSpans } from '../../run/recording/fault-spans.ts';
import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { wordsOfFault } from '../words/fault-words.ts';

/** A member that heard nothing from its leader. */
export interface Silence {
  readonly member: string;
  readonly leader: string;
  /** When the member's election timer fired, and how long it had heard nothing. */
  readonly atUs: number;
  readonly silentUs: number;
}

/** Writes that take this long keep a leader from sending its heartbeats in time, µs. */
const STALL_US = 200_000;

/** Finds out why members heard nothing from their leaders. */
export class Silences {
  private readonly recording: Recording;
  private readonly faults: readonly FaultSpan[];
  /** The rows of `recording.disks` whose writes took longer than `STALL_US`. */
  private readonly stalls: readonly number[];

  constructor(recording: Recording) {
    this.recording = recording;
    this.faults = faultSpans(recording.moments);
    const { askedUs, endedUs } = recording.disks;
    const stalls: number[] = [];
    for (let row = 0; row < askedUs.length; row++) if (endedUs[row]! - askedUs[row]! > STALL_US) stalls.push(row);
    this.stalls = stalls;
  }

  /** A sentence without its full stop, such as `m1 was killed`; undefined if the recording does not show a cause. */
  causeOf(silence: Silence): string | undefined {
    const { leader, member, atUs, silentUs } = silence;
    const stallUs = this.stallOf(silence);
    if (stallUs !== undefined) return `one write to ${leader}'s disk took ${durationText(stallUs)}`;
    const fromUs = atUs - silentUs;
    const fault = this.faultOf(leader, fromUs, atUs) ?? this.faultOf(member, fromUs, atUs);
    if (fault !== undefined) return wordsOfFault(fault).past;
    const leaderIndex = this.recording.members.indexOf(leader);
    if (ROLES[valueAt(this.recording.states[leaderIndex]!.role, atUs)] === 'down') return `${leader} was down`;
    return undefined;
  }

  /** The duration in µs of the leader's longest WAL write that covers at least half of the silence; undefined if none does. */
  stallOf({ leader, atUs, silentUs }: Silence): number | undefined {
    const { askedUs, endedUs, member, isBackend } = this.recording.disks;
    const leaderIndex = this.recording.members.indexOf(leader);
    const fromUs = atUs - silentUs;
    let longest: number | undefined;
    for (const row of this.stalls) {
      const [asked, ended] = [askedUs[row]!, endedUs[row]!];
      if (member[row] !== leaderIndex || isBackend[row] === 1 || asked > atUs || ended < fromUs) continue;
      if (Math.min(ended, atUs) - Math.max(asked, fromUs) < silentUs / 2) continue;
      longest = Math.max(longest ?? 0, ended - asked);
    }
    return longest;
  }

  /** A fault on this member during the silence. One that disables it is preferred, then a direct one, then the latest. */
  private faultOf(member: string, fromUs: number, toUs: number): FaultSpan | undefined {
    const active = this.faults.filter(
      (fault) =>
        fault.member === member &&
        fault.fromUs <= toUs &&
        fault.toUs > fromUs &&
        !['leader-transfer', 'no-clients'].includes(fault.effect),
    );
    return (
      active.findLast(({ effect }) => disablesMember(effect)) ??
      active.findLast(({ effect }) => effect !== 'indirect') ??
      active.at(-1)
    );
  }
}
