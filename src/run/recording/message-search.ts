/*
 * Searches the Raft messages in the recording of a run. They are stored as a table with one array per column, sorted by `sentUs`.
 */

import { lastIndexUntil } from './lookup.ts';
import type { Recording } from './recording.ts';

/** A Raft message of the recording. Members are given by their indexes in `Recording.members`. */
export interface FoundMessage {
  readonly from: number;
  readonly to: number;
  readonly sentUs: number;
  /** When it left the sender's process. This time and the next two are NaN if the message never arrived. */
  readonly writtenUs: number;
  readonly arrivedUs: number;
  readonly processedUs: number;
}

interface MessageFilter {
  readonly type?: string;
  readonly from?: number;
  readonly to?: number;
  /** Sent at this time or later. */
  readonly sinceUs: number;
}

/** Maximum number of messages to search. */
const MAX_MESSAGES = 100_000;

/** Finds single messages around a time. */
export class MessageSearch {
  private readonly messages: Recording['messages'];

  constructor({ messages }: Recording) {
    this.messages = messages;
  }

  /**
   * The first matching message that is not a rejection.
   *
   * The filter can also name a log index:
   * - `covers`: the message carries the entry with that index (MsgApp).
   * - `reaches`: the message acknowledges at least that index (MsgAppResp).
   * - `commits`: the message's commit index is at least that index.
   */
  first(filter: MessageFilter & Partial<Record<'covers' | 'reaches' | 'commits', number>>): FoundMessage | undefined {
    const { sentUs, index, entries, commit, reject } = this.messages.columns;
    const { covers, reaches, commits } = filter;
    const begin = lastIndexUntil(sentUs, filter.sinceUs - 1) + 1;
    for (let row = begin; row < Math.min(sentUs.length, begin + MAX_MESSAGES); row++) {
      if (!this.matches(row, filter) || reject[row] === 1) continue;
      if (covers !== undefined && !(index[row]! < covers && covers <= index[row]! + entries[row]!)) continue;
      if (reaches !== undefined && index[row]! < reaches) continue;
      if (commits !== undefined && commit[row]! < commits) continue;
      return this.messageAt(row);
    }
    return undefined;
  }

  /** The matching message that its receiver processed last, but not after `untilUs`. */
  lastProcessed(filter: MessageFilter & { readonly untilUs: number }): FoundMessage | undefined {
    const { sentUs, processedUs } = this.messages.columns;
    let last: number | undefined;
    const end = lastIndexUntil(sentUs, filter.untilUs);
    for (let row = end; row >= Math.max(0, end - MAX_MESSAGES) && sentUs[row]! >= filter.sinceUs; row--) {
      if (!this.matches(row, filter) || !(processedUs[row]! <= filter.untilUs)) continue;
      if (last === undefined || processedUs[row]! > processedUs[last]!) last = row;
    }
    return last === undefined ? undefined : this.messageAt(last);
  }

  private matches(row: number, { type, from, to }: MessageFilter): boolean {
    const { columns, types } = this.messages;
    return (
      (type === undefined || types[columns.type[row]!] === type) &&
      (from === undefined || columns.from[row] === from) &&
      (to === undefined || columns.to[row] === to)
    );
  }

  private messageAt(row: number): FoundMessage {
    const { from, to, sentUs, writtenUs, arrivedUs, processedUs } = this.messages.columns;
    return {
      from: from[row]!,
      to: to[row]!,
      sentUs: sentUs[row]!,
      writtenUs: writtenUs[row]!,
      arrivedUs: arrivedUs[row]!,
      processedUs: processedUs[row]!,
    };
  }
}
