import { violated } from '../../engine/index.ts';
import { checkConfig } from './config.ts';
import { RaftLog } from './log.ts';
import { ReadOnly } from './read-only.ts';
import { ProgressTracker } from './tracker/progress-tracker.ts';
import {
  hex,
  type LogLevel,
  type LogLine,
  type MemberId,
  type Message,
  NONE,
  type RaftConfig,
  type RaftState,
} from './types.ts';

/** What one member knows: its log, term, vote, role and peers. Raft's decisions (rules.ts) read this state. */
export class MemberState {
  readonly id: MemberId;
  readonly config: RaftConfig;
  // Each writes one of etcd's log lines, preceded by this member's id. Without a logger, no lines are built.
  readonly debug: LogLine | undefined;
  readonly info: LogLine | undefined;
  readonly warn: LogLine | undefined;
  readonly log: RaftLog;
  readonly tracker = new ProgressTracker();

  term = 0;
  vote: MemberId = NONE;
  lead: MemberId = NONE;
  state: RaftState = 'StateFollower';

  /** Leader: the member that is to take over; NONE without a transfer. */
  leadTransferee: MemberId = NONE;
  /** Leader: no configuration change may enter the log before this index is applied. */
  pendingConfIndex = 0;
  /** Leader: payload bytes of the uncommitted tail, an estimate that is never too high. */
  uncommittedBytes = 0;
  readOnly = new ReadOnly();
  /** MsgReadIndex requests that wait for the first commit of the leader's term. */
  postponedReads: Message[] = [];

  /** Ticks since the leader was last heard from; at a leader, since the last quorum check. */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  electionTimeout = 0;

  constructor(config: RaftConfig) {
    checkConfig(config);
    this.id = config.id;
    this.config = config;
    const { id, logger } = config;
    const loggerAt = (level: LogLevel) => logger && ((line: string) => logger(level, `${hex(id)} ${line}`));
    this.debug = loggerAt('DEBUG');
    this.info = loggerAt('INFO');
    this.warn = loggerAt('WARN');
    this.log = new RaftLog(config.storage, {
      maxApplyingBytes: config.maxCommittedSizePerReady || config.maxSizePerMsg,
      info: logger && ((line) => logger('INFO', line)),
    });
  }

  /** Whether a configuration change is committed but not applied. */
  hasUnappliedConfChange(): boolean {
    const { log } = this;
    if (log.applied >= log.committed) return false;
    const entries = log.slice(log.applied + 1, log.committed + 1, Number.POSITIVE_INFINITY);
    if (entries === 'compacted') {
      violated('unapplied entries were compacted', { ...this.facts(), index: log.applied + 1 });
    }
    return entries.some((entry) => entry.type !== 'EntryNormal');
  }

  /** Facts about this member for an InvariantError. */
  facts(): { member: MemberId; term: number; index: number } {
    return { member: this.id, term: this.term, index: this.log.lastIndex() };
  }
}
