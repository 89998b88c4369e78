import type { Program, Simulator } from '../../engine/index.ts';
import type { NetworkApi } from '../network/index.ts';
import type { MemoryStorage } from '../raft/memory-storage.ts';
import type { MemberCondition } from './condition.ts';
import type { MemberConfig, PeerAddress } from './config.ts';
import type { DatabaseFile } from './database/database-file.ts';
import type { MemberDecisions } from './decisions.ts';
import type { Disk } from './disk.ts';
import type { OwnPublishers } from './events.ts';
import type { MessageLog } from './message-log.ts';
import type { MemberMetrics } from './metrics.ts';

/**
 * The dependencies that all parts of a member's process share, such as its WAL and its applier. Each part picks what it needs.
 */
export interface ProcessContext {
  readonly simulator: Simulator;
  readonly network: NetworkApi;
  /** The simulated OS process. All work runs through it, and so takes CPU time and can be paused or killed. */
  readonly program: Program;
  readonly metrics: MemberMetrics;
  readonly config: MemberConfig;
  /** The points at which a plug-in or a seeded bug can make the member behave differently from etcd. */
  readonly decisions: MemberDecisions;
  readonly disk: Disk;
  /** The part of the raft log and state that is written to the WAL. */
  readonly storage: MemoryStorage;
  /** The database on the disk. */
  readonly file: DatabaseFile;
  readonly self: PeerAddress;
  /** All members of the cluster, including this one, in the order of their ids: 1, 2, ... */
  readonly addresses: readonly PeerAddress[];
  /**
   * The process numbers its proposals and leases from here on. Earlier processes of the member used lower numbers, which may
   * still turn up in the log or on the network. etcd: idutil.
   */
  readonly firstNumber: number;
  /** What faults do to the member at present. */
  readonly disturbances: { readonly current: MemberCondition };
  /** Publishes this member's events to the run's observers. */
  readonly publish: OwnPublishers;
  /** Defined only if Raft messages have a subscriber. */
  readonly messageLog: MessageLog | undefined;
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/**
 * Copies the context into `own`, the dependencies that are specific to one part of the process, and returns `own`.
 *
 * It sets the properties one by one, because V8 gives objects that are made with `...` or `Object.assign` a shape of their
 * own each, and then looks up their properties by name whenever they are read.
 */
export function withContext<Own extends object>(context: ProcessContext, own: Own): Own & ProcessContext {
  const whole = own as Own & Writable<ProcessContext>;
  whole.simulator = context.simulator;
  whole.network = context.network;
  whole.program = context.program;
  whole.metrics = context.metrics;
  whole.config = context.config;
  whole.decisions = context.decisions;
  whole.disk = context.disk;
  whole.storage = context.storage;
  whole.file = context.file;
  whole.self = context.self;
  whole.addresses = context.addresses;
  whole.firstNumber = context.firstNumber;
  whole.disturbances = context.disturbances;
  whole.publish = context.publish;
  whole.messageLog = context.messageLog;
  return whole;
}
