/*
 * This folder records everything that happens in a run: every message, request and change of role. Reports and the playground replay
 * that *recording*. This file makes it.
 *
 * A recording is a set of tables with one typed array per column (recording.ts, table.ts), since a run can have millions of events.
 * Columns hold only numbers: a member is stored as its index, a string as its index in a `StringTable`, and "none" as -1. Rare
 * events, such as elections and faults, are kept whole as *moments*.
 */

import type { Outcome, RequestEvent } from '../../model/api/index.ts';
import type { ServerStage } from '../../model/api/request.ts';
import type { DiskEvent, MessageEvent, RoleEvent, SafetyEvent } from '../../model/etcd/index.ts';
import type { Observations } from '../../model/observations.ts';
import { requestKindOf } from '../summary/summarizer.ts';
import { AttemptRecorder } from './attempts.ts';
import {
  type AttemptColumn,
  type ChangeSeries,
  DISK_COLUMNS,
  type DiskColumn,
  MESSAGE_COLUMNS,
  type MemberStates,
  type MessageColumn,
  type Moment,
  REQUEST_COLUMNS,
  type Recording,
  type RequestColumn,
  ROLES,
  type Role,
} from './recording.ts';
import { GrowingColumns, StringTable } from './table.ts';

/**
 * Identifies the proposal behind a log entry: the id of the proposing member (its index + 1), and that member's sequence number.
 */
interface ProposalData {
  readonly member: number;
  readonly sequence: number;
}

const STAGE_COLUMNS: Readonly<Record<ServerStage['kind'] | 'request-attempt-failed', AttemptColumn>> = {
  'request-received': 'receivedUs',
  'request-begun': 'begunUs',
  'request-proposed': 'proposedUs',
  'request-round-begun': 'roundUs',
  'request-confirmed': 'confirmedUs',
  'request-executed': 'executedUs',
  'request-attempt-failed': 'failedUs',
};

/** Records the observable events of a run. Create it before the run begins. */
export class Recorder {
  private readonly members: readonly string[];
  private readonly memberIndexes: ReadonlyMap<string, number>;
  private readonly states: readonly StateRecorder[];
  private readonly requests = new GrowingColumns<RequestColumn>(REQUEST_COLUMNS);
  private readonly attempts = new AttemptRecorder();
  private readonly messages = new GrowingColumns<MessageColumn>(MESSAGE_COLUMNS);
  private readonly disks = new GrowingColumns<DiskColumn>(DISK_COLUMNS);
  private readonly clients = new StringTable();
  private readonly kinds = new StringTable();
  private readonly errors = new StringTable();
  private readonly types = new StringTable();
  private readonly reasons = new StringTable();
  private readonly rounds = new StringTable<unknown>();
  private readonly moments: Moment[] = [];
  private readonly learners = new Set<string>();
  /** The rows of the attempts to write whose log entry is not known yet, by the proposal's member and number. */
  private readonly proposals = new Map<string, number>();

  constructor(observations: Observations, members: readonly string[]) {
    this.members = members;
    this.memberIndexes = new Map(members.map((name, i) => [name, i]));
    this.states = members.map(() => new StateRecorder());
    observations.subscribe('roles', this.onRole);
    observations.subscribe('steps', this.onSafetyEvent);
    observations.subscribe('messages', this.onMessage);
    observations.subscribe('disks', this.onDisk);
    observations.subscribe('requests', this.onRequest);
    observations.subscribe('usage', ({ atUs, member, busyUs, intervalUs }) => {
      this.stateOf(member).cpu.set(atUs, busyUs / intervalUs);
    });
    observations.subscribe('timers', ({ atUs, member, endsUs = 0 }) => this.stateOf(member).timerEnd.set(atUs, endsUs));
    observations.subscribe('faults', (event) => {
      // A run of `check` publishes `all-healed` even if it has injected no fault.
      const isWorthShowing = event.kind !== 'all-healed' || this.moments.some(({ kind }) => kind === 'fault-struck');
      if (isWorthShowing) this.moments.push(event);
    });
    observations.subscribe('workload', (event) => this.moments.push(event));
    observations.subscribe('clients', (event) => {
      if (event.kind === 'program-panicked') this.moments.push(event);
    });
  }

  finish({
    startUs,
    endUs,
    outcomes,
    latencies,
  }: Pick<Recording, 'startUs' | 'endUs' | 'outcomes' | 'latencies'>): Recording {
    const columns = this.requests.finished();
    const otherAttempts = this.attempts.finish(columns);
    return {
      startUs,
      endUs,
      members: this.members,
      states: this.states.map((state) => state.finished()),
      requests: {
        columns,
        otherAttempts,
        clients: this.clients.list,
        kinds: this.kinds.list,
        errors: this.errors.list,
      },
      messages: { columns: this.messages.finished(), types: this.types.list, reasons: this.reasons.list },
      disks: this.disks.finished(),
      moments: this.moments,
      ...(outcomes && { outcomes }),
      ...(latencies && { latencies }),
    };
  }

  private readonly onRole = (event: RoleEvent): void => {
    const { atUs, member } = event;
    const state = this.stateOf(member);
    this.moments.push(event);
    const become = (role: Role): void => {
      const isLearner = role === 'follower' && this.learners.has(member);
      state.role.set(atUs, ROLES.indexOf(isLearner ? 'learner' : role));
    };
    switch (event.kind) {
      case 'started':
        become('follower');
        state.term.set(atUs, event.term);
        state.applied.set(atUs, event.appliedIndex);
        break;
      case 'crashed':
        become('down');
        state.timerEnd.set(atUs, 0);
        state.leader.set(atUs, -1);
        break;
      case 'campaigned':
        become(event.preVote ? 'pre-candidate' : 'candidate');
        break;
      case 'became-leader':
        become('leader');
        state.leader.set(atUs, this.memberIndexes.get(member)!);
        break;
      case 'stepped-down':
        become('follower');
        break;
      case 'leader-changed':
        state.leader.set(atUs, event.leader === undefined ? -1 : this.memberIndexes.get(event.leader)!);
        if (event.leader !== undefined && event.leader !== member) become('follower');
        break;
      case 'became-learner':
        this.learners.add(member);
        become('follower');
        break;
      case 'became-voter':
        this.learners.delete(member);
        become('follower');
        break;
      case 'commits-deferred':
      case 'commits-resumed':
      case 'voters-miscounted':
      case 'database-full':
      case 'out-of-memory':
        break;
    }
  };

  private readonly onSafetyEvent = (event: SafetyEvent): void => {
    const { atUs } = event;
    const state = this.stateOf(event.member);
    switch (event.kind) {
      case 'term-changed':
        state.term.set(atUs, event.term);
        state.vote.set(atUs, -1);
        break;
      case 'vote-stored':
        state.vote.set(atUs, event.candidate === undefined ? -1 : this.memberIndexes.get(event.candidate)!);
        break;
      case 'entries-stored':
        state.stored.set(atUs, event.entries.at(-1)!.index);
        for (const entry of event.entries) state.logTerms.add(atUs, entry);
        break;
      case 'snapshot-stored':
        state.stored.set(atUs, event.index);
        state.logTerms.add(atUs, { index: 0, term: 0 });
        state.logTerms.add(atUs, event);
        break;
      case 'committed':
        state.committed.set(atUs, event.index);
        break;
      case 'snapshot-applied':
        state.applied.set(atUs, event.index);
        break;
      case 'applied': {
        const { data, index } = event.entry;
        state.applied.set(atUs, index);
        if (data !== undefined) this.linkRequestToEntry(data as ProposalData, index);
        break;
      }
    }
  };

  /** Stores a write's log index in its attempt's row, when the first member applies the entry. */
  private linkRequestToEntry({ member, sequence }: ProposalData, index: number): void {
    const proposal = `${member} ${sequence}`;
    const row = this.proposals.get(proposal);
    if (row === undefined) return;
    this.proposals.delete(proposal);
    this.attempts.columns.entry[row] = index;
  }

  private linkRequestToProposal(data: ProposalData | undefined, messageRow: number): void {
    const row = data && this.proposals.get(`${data.member} ${data.sequence}`);
    if (row !== undefined) this.attempts.columns.proposal[row] = messageRow;
  }

  private readonly onMessage = (event: MessageEvent): void => {
    const { atUs, id, member, message } = event;
    const { messages } = this;
    if (event.kind === 'message-sent') {
      const row = messages.add();
      const { columns } = messages;
      columns.sentUs[row] = atUs;
      columns.queuedUs[row] = event.queuedUs ?? atUs;
      if (event.causeId !== undefined) columns.cause[row] = event.causeId - 1;
      if (message.type === 'MsgReadIndex' || message.type === 'MsgReadIndexResp')
        columns.round[row] = this.rounds.numberOf(message.context);
      if (message.type === 'MsgProp')
        this.linkRequestToProposal(message.entries[0]?.data as ProposalData | undefined, row);
      columns.from[row] = this.memberIndexes.get(member)!;
      columns.to[row] = this.memberIndexes.get(event.to)!;
      columns.type[row] = this.types.numberOf(message.type);
      columns.term[row] = message.term;
      columns.index[row] = message.index;
      columns.entries[row] = message.entries.length;
      columns.commit[row] = message.commit;
      columns.reject[row] = message.reject ? 1 : 0;
      return;
    }
    // Messages are numbered from 1 in the order in which they are sent.
    const row = id - 1;
    const { columns } = messages;
    if (event.kind === 'message-received') {
      // Of a message that a fault has duplicated, the first copy counts.
      if (columns.processedUs[row]! >= 0) return;
      columns.writtenUs[row] = event.writtenUs ?? columns.sentUs[row]!;
      columns.arrivedUs[row] = event.arrivedUs;
      columns.processedUs[row] = atUs;
    } else {
      columns.droppedUs[row] = atUs;
      columns.reason[row] = this.reasons.numberOf(event.reason);
    }
  };

  private readonly onDisk = ({ atUs, member, purpose, bytes, askedUs, begunUs }: DiskEvent): void => {
    const row = this.disks.add();
    const { columns } = this.disks;
    columns.askedUs[row] = askedUs;
    columns.begunUs[row] = begunUs;
    columns.endedUs[row] = atUs;
    columns.member[row] = this.memberIndexes.get(member)!;
    columns.isBackend[row] = purpose === 'backend' ? 1 : 0;
    columns.bytes[row] = bytes;
  };

  private readonly onRequest = (event: RequestEvent): void => {
    const { atUs, id, kind } = event;
    if (kind === 'request-issued') {
      const row = this.requests.add();
      const { columns } = this.requests;
      columns.issuedUs[row] = atUs;
      columns.client[row] = this.clients.numberOf(event.client);
      columns.kind[row] = this.kinds.numberOf(requestKindOf(event.request));
      return;
    }
    // Calls are numbered from 1 in the order in which they are made.
    const row = id - 1;
    const { columns } = this.requests;
    if (kind === 'request-sent') {
      this.attempts.sent(row, {
        member: this.memberIndexes.get(event.to)!,
        sentUs: atUs,
        isHedge: event.isHedge === true,
      });
    } else if (kind === 'request-ended') {
      const { outcome } = event;
      if (outcome.kind !== 'error') this.attempts.responded(row, this.memberIndexes.get(outcome.header.member)!);
      columns.endedUs[row] = atUs;
      columns.error[row] = this.errorOf(outcome);
    } else {
      const member = this.memberIndexes.get(event.member)!;
      const attempt = this.attempts.reached(row, STAGE_COLUMNS[kind], { member, atUs });
      if (attempt === undefined) return;
      if (kind === 'request-proposed') this.proposals.set(`${member + 1} ${event.sequence}`, attempt);
      else if (kind === 'request-confirmed') this.attempts.columns.entry[attempt] = event.index;
      else if (kind === 'request-attempt-failed')
        this.attempts.columns.failure[attempt] = this.errors.numberOf(event.error);
    }
  };

  private errorOf(outcome: Outcome): number {
    return outcome.kind === 'error' ? this.errors.numberOf(outcome.text) : -1;
  }

  private stateOf(member: string): StateRecorder {
    return this.states[this.memberIndexes.get(member)!]!;
  }
}

/** Records the changes of a value. */
class ChangeRecorder {
  private readonly table = new GrowingColumns<'atUs' | 'values'>(['atUs', 'values']);
  private last = Number.NaN;

  set(atUs: number, value: number): void {
    if (value === this.last) return;
    this.last = value;
    const row = this.table.add();
    const { columns } = this.table;
    columns.atUs[row] = atUs;
    columns.values[row] = value;
  }

  finished(): ChangeSeries {
    return this.table.finished();
  }
}

/** The terms of a member's stored entries. A row is added only when the term changes. */
class LogTermRecorder {
  private readonly table = new GrowingColumns<'atUs' | 'index' | 'term'>(['atUs', 'index', 'term']);
  private lastTerm = Number.NaN;

  add(atUs: number, { index, term }: { readonly index: number; readonly term: number }): void {
    if (term === this.lastTerm) return;
    this.lastTerm = term;
    const row = this.table.add();
    const { columns } = this.table;
    columns.atUs[row] = atUs;
    columns.index[row] = index;
    columns.term[row] = term;
  }

  finished(): MemberStates['logTerms'] {
    return this.table.finished();
  }
}

const FIELDS = [
  'logTerms',
  'role',
  'term',
  'leader',
  'vote',
  'stored',
  'committed',
  'applied',
  'cpu',
  'timerEnd',
] as const;

/** The states of one member. */
class StateRecorder implements Record<keyof MemberStates, ChangeRecorder | LogTermRecorder> {
  readonly logTerms = new LogTermRecorder();
  readonly role = new ChangeRecorder();
  readonly term = new ChangeRecorder();
  readonly leader = new ChangeRecorder();
  readonly vote = new ChangeRecorder();
  readonly stored = new ChangeRecorder();
  readonly committed = new ChangeRecorder();
  readonly applied = new ChangeRecorder();
  readonly cpu = new ChangeRecorder();
  readonly timerEnd = new ChangeRecorder();

  finished(): MemberStates {
    return Object.fromEntries(FIELDS.map((field) => [field, this[field].finished()])) as unknown as MemberStates;
  }
}
