import type { ClientEvent } from '../../model/client/index.ts';
import type { RoleEvent } from '../../model/etcd/index.ts';
import type { FaultEvent } from '../../model/faults/index.ts';
import type { WorkloadEvent } from '../../model/workload/index.ts';
import type { LatencyCounts } from '../measuring/latency-counts.ts';
import type { Outcomes } from '../measuring/outcomes.ts';
import type { Columns } from './table.ts';

/**
 * Everything about a run that the playground (the browser app) can show, as plain data that moves between threads without a copy.
 * Its tables have one `Float64Array` per column, with NaN for what is unknown or never happened.
 *
 * All times are µs since the cluster was started. The workload begins at `startUs`, which people see as 0 s.
 */
export interface Recording {
  readonly startUs: number;
  readonly endUs: number;
  /** Names, in the order of the scenario. Columns refer to members by their index in this list. */
  readonly members: readonly string[];
  readonly states: readonly MemberStates[];
  readonly requests: RequestTable;
  readonly messages: MessageTable;
  readonly disks: Columns<DiskColumn>;
  /** Rare events in the order in which they happened. */
  readonly moments: readonly Moment[];
  /** The outcomes of the workload's requests over time, and their latency distribution. `etcdsim replay` records neither. */
  readonly outcomes?: Outcomes;
  readonly latencies?: LatencyCounts;
  /** Whether messages and requests are missing, so that a long run fits into a report. */
  readonly isThinned?: boolean;
}

/** What a person may want to read about: elections, faults, crashes, milestones. */
export type Moment = RoleEvent | FaultEvent | WorkloadEvent | Extract<ClientEvent, { kind: 'program-panicked' }>;

/** `values[i]` holds from `atUs[i]` until `atUs[i + 1]`. Times ascend. */
export type ChangeSeries = Columns<'atUs' | 'values'>;

/** Positions in this list are the values of `MemberStates.role`. */
export const ROLES = ['down', 'follower', 'pre-candidate', 'candidate', 'leader', 'learner'] as const;
export type Role = (typeof ROLES)[number];

/** The state of one member over time. */
export interface MemberStates {
  readonly role: ChangeSeries;
  readonly term: ChangeSeries;
  /** The member that it follows, or -1. */
  readonly leader: ChangeSeries;
  /** The member that it voted for in its term, or -1. */
  readonly vote: ChangeSeries;
  /** Index of the last log entry on its disk. */
  readonly stored: ChangeSeries;
  readonly committed: ChangeSeries;
  readonly applied: ChangeSeries;
  /** Cores that it kept busy, on average since the previous change. */
  readonly cpu: ChangeSeries;
  /** When it will stand for election unless it hears something first; 0 if its election timer does not run. */
  readonly timerEnd: ChangeSeries;
  /** From `atUs` on, its stored entries from `index` on have this term, or 0 if that is unknown. A later row takes precedence. */
  readonly logTerms: Columns<'atUs' | 'index' | 'term'>;
}

/** One *attempt*: a copy of a request that was sent to a member. A request that is retried or hedged has several. */
export const ATTEMPT_COLUMNS = [
  'member',
  /** When the balancer chose the member. */
  'sentUs',
  'receivedUs',
  /** When the member began to handle the request, after its wait for the CPU. */
  'begunUs',
  'proposedUs',
  /** For a linearizable read: when its ReadIndex round began, and when that round got its read index. */
  'roundUs',
  'confirmedUs',
  'executedUs',
  /** When the client got an error for this attempt. */
  'failedUs',
  /** That error: index into `errors`. */
  'failure',
  /** 1 if it is a hedge, so that the attempts before it went on. */
  'isHedge',
  /** The log index that it waits for: a write's entry once a member has applied it, or a read's read index. */
  'entry',
  /** The row of the last MsgProp that carried it. */
  'proposal',
] as const;
export type AttemptColumn = (typeof ATTEMPT_COLUMNS)[number];

export const REQUEST_COLUMNS = [
  'issuedUs',
  // Those of the attempt that decided the outcome: the one whose response the client got, or else the last one.
  ...ATTEMPT_COLUMNS,
  'endedUs',
  /** Index into `clients`. */
  'client',
  /** Index into `kinds`. */
  'kind',
  /** Index into `errors`; -1 for a response. */
  'error',
] as const;
export type RequestColumn = (typeof REQUEST_COLUMNS)[number];

/** One row per call of a client, in the order of `issuedUs`. */
export interface RequestTable {
  readonly columns: Columns<RequestColumn>;
  /** The attempts that did not decide an outcome, sorted by `request`, which is a row of `columns`. */
  readonly otherAttempts: Columns<AttemptColumn | 'request'>;
  readonly clients: readonly string[];
  /** `read`, `stale read`, or the kind of request. */
  readonly kinds: readonly string[];
  readonly errors: readonly string[];
  /** In a thinned recording, how many successful requests each kept one represents; default: 1. All failed requests are kept. */
  readonly eachStandsFor?: number;
}

export const MESSAGE_COLUMNS = [
  'sentUs',
  /** When Raft created it. It is sent later if the sender first has to finish a WAL write. */
  'queuedUs',
  /** When it left its sender's process. */
  'writtenUs',
  /** When it reached the other member's process. */
  'arrivedUs',
  /** When the other member processed it. */
  'processedUs',
  'droppedUs',
  'from',
  'to',
  /** Index into `types`. */
  'type',
  'term',
  /** For MsgApp, the index before its first entry. */
  'index',
  'entries',
  'commit',
  /** 1 if the message is a rejection, such as a refused vote. */
  'reject',
  /** The row of the message that the sender was processing when it created this one. */
  'cause',
  /** For MsgReadIndex and MsgReadIndexResp: a number that all messages of one ReadIndex round share. */
  'round',
  /** Why it was dropped: index into `reasons`. */
  'reason',
] as const;
export type MessageColumn = (typeof MESSAGE_COLUMNS)[number];

/** One row per Raft message between members, in the order of `sentUs`. */
export interface MessageTable {
  readonly columns: Columns<MessageColumn>;
  readonly types: readonly string[];
  readonly reasons: readonly string[];
}

/** One row per write to a disk. A write waits for the disk from `askedUs` to `begunUs`. */
export const DISK_COLUMNS = [
  'askedUs',
  'begunUs',
  'endedUs',
  'member',
  /** 1 for a commit of the database, 0 for the write-ahead log. */
  'isBackend',
  'bytes',
] as const;
export type DiskColumn = (typeof DISK_COLUMNS)[number];
