/*
 * Checks *Log Recovery*: a member that restarts has exactly the log that it had stored. Source: Raft paper, figure 2: persistent state.
 *
 * The *stored log* is rebuilt from the events `entries-stored` and `snapshot-stored`. Those events report only what has reached the disk,
 * including the records of an unsynced write that happen to survive a crash. So a member may lose a write that was not yet durable.
 *
 * The invariants cannot check this, because no event contains the log that Raft finds after a restart. Entries are written as index/term.
 */

import type { MemberEvent } from '../model/etcd/index.ts';
import type { RaftLog } from '../model/raft/log.ts';
import type { Entry } from '../model/raft/types.ts';
import { ViolationError } from './invariants/index.ts';
import { countOccasions, type Occasions } from './occasions.ts';

export const LOG_RECOVERY = 'Log Recovery';

/** The log as a member's Raft sees it. */
export type RecoveredLog = Pick<RaftLog, 'firstIndex' | 'lastIndex' | 'termOrZero' | 'entriesFrom'>;

/** By index. A snapshot leaves the earlier places empty, and has only an index and a term in its own place. */
type StoredLog = (Pick<Entry, 'index' | 'term'> & Partial<Entry>)[];

export class LogRecoveryRule {
  private readonly storedLogs = new Map<string, StoredLog>();
  private readonly logOf: (member: string) => RecoveredLog;
  private readonly occasions: Occasions;

  /** @param occasions counts the restarts that were checked */
  constructor(logOf: (member: string) => RecoveredLog, occasions: Occasions) {
    this.logOf = logOf;
    this.occasions = occasions;
    countOccasions(occasions, LOG_RECOVERY, 0);
  }

  /** @throws ViolationError if the event is a restart with a different log */
  observe(event: MemberEvent): void {
    switch (event.kind) {
      case 'entries-stored': {
        const stored = this.storedLogs.get(event.member)!;
        stored.length = event.entries[0]!.index;
        for (const entry of event.entries) stored.push(entry);
        return;
      }
      case 'snapshot-stored':
        this.replaceLog(event.member, { index: event.index, term: event.term });
        return;
      case 'started':
        this.started(event);
    }
  }

  private started({ member, atUs, isRestart, term }: Extract<MemberEvent, { kind: 'started' }>): void {
    const recovered = this.logOf(member);
    // A machine that was replaced starts with an empty disk. Monotone Term reports a disk that is empty by mistake.
    if (!isRestart || (term === 0 && recovered.lastIndex() === 0)) {
      this.replaceLog(member, { index: 0, term: 0 });
      return;
    }
    countOccasions(this.occasions, LOG_RECOVERY);
    const difference = differenceBetween(this.storedLogs.get(member)!, recovered);
    if (difference !== undefined)
      throw new ViolationError({ property: LOG_RECOVERY, atUs, member, text: `${member} restarts with ${difference}` });
  }

  private replaceLog(member: string, snapshot: Pick<Entry, 'index' | 'term'>): void {
    const stored: StoredLog = [];
    stored[snapshot.index] = snapshot;
    this.storedLogs.set(member, stored);
  }
}

function differenceBetween(stored: StoredLog, recovered: RecoveredLog): string | undefined {
  const last = stored.at(-1)!;
  const lastIndex = recovered.lastIndex();
  const lastTerm = recovered.termOrZero(lastIndex);
  if (lastIndex !== last.index || lastTerm !== last.term)
    return `a log that ends at ${lastIndex}/${lastTerm} (index/term), but its stored log ended at ${last.index}/${last.term}`;

  // Compacted entries cannot be compared. Members never copy the content of an entry, so equal content is the same object.
  const entries = recovered.entriesFrom(recovered.firstIndex(), Number.POSITIVE_INFINITY) as readonly Entry[];
  for (const { index, term, data, confChange } of entries) {
    const expected = stored[index];
    if (expected?.type === undefined) continue;
    if (term !== expected.term) return `term ${term} at index ${index}, but it had stored term ${expected.term} there`;
    if (data !== expected.data || confChange !== expected.confChange)
      return `an entry at index ${index} whose content differs from what it had stored`;
  }
  return undefined;
}
