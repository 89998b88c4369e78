/*
 * Finds the WAL write, if any, during which a leader was silent. `recording.disks` is a table of columns, with one row per disk
 * write.
 */

import type { Recording } from '../../run/recording/recording.ts';

/** A member that heard nothing from its leader. */
interface Silence {
  readonly leader: string;
  /** When the member's election timer fired, and how long it had heard nothing. */
  readonly atUs: number;
  readonly silentUs: number;
}

/** Writes that take this long keep a leader from sending its heartbeats in time, µs. */
const STALL_US = 200_000;

export class Silences {
  private readonly recording: Recording;
  /** The rows of `recording.disks` whose writes took longer than `STALL_US`. */
  private readonly stalls: readonly number[];

  constructor(recording: Recording) {
    this.recording = recording;
    const { askedUs, endedUs } = recording.disks;
    const stalls: number[] = [];
    for (let row = 0; row < askedUs.length; row++) if (endedUs[row]! - askedUs[row]! > STALL_US) stalls.push(row);
    this.stalls = stalls;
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
}
