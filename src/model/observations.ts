import { invariant } from '../engine/index.ts';
import type { RequestEvent } from './api/index.ts';
import type { ClientEvent } from './client/index.ts';
import type {
  DiskEvent,
  MessageEvent,
  RaftEvent,
  RoleEvent,
  SafetyEvent,
  TimerEvent,
  UsageEvent,
} from './etcd/index.ts';
import type { FaultEvent } from './faults/index.ts';
import type { ApiCallEvent, WorkloadEvent } from './workload/index.ts';

/** What a run publishes, by topic. Events are plain data, and come in the order in which they happen. */
export interface Topics {
  /** Members start, crash, campaign, lead, step down, and learn who leads. */
  readonly roles: RoleEvent;
  /** What members store, commit and apply: terms, votes, entries, snapshots, leases. */
  readonly steps: SafetyEvent;
  /** Raft messages between members. */
  readonly messages: MessageEvent;
  /** Writes to the members' disks. */
  readonly disks: DiskEvent;
  /** Finished calls, and client programs that crashed. */
  readonly clients: ClientEvent;
  /** The stages of every call, at its client and at members. */
  readonly requests: RequestEvent;
  /** The steps of every member's Raft state machine, with its state at each step. */
  readonly raft: RaftEvent;
  /** When the members' election timers will expire. */
  readonly timers: TimerEvent;
  /** Faults that begin and end. */
  readonly faults: FaultEvent;
  /** The members' CPU time. */
  readonly usage: UsageEvent;
  /** The progress of the workload. */
  readonly workload: WorkloadEvent;
  /** Kubernetes API calls. */
  readonly api: ApiCallEvent;
}

export type Topic = keyof Topics;

/** Any event that a run publishes. */
export type Observation = Topics[Topic];

type Listener<T extends Topic> = (event: Topics[T]) => void;

/**
 * The stream of events that a run publishes.
 *
 * Subscribe before the run begins. Events of topics without subscribers are never created, so they cost nothing.
 */
export class Observations {
  private readonly listeners: { [T in Topic]?: Listener<T>[] } = {};
  private readonly topicsWithPublisher = new Set<Topic>();

  subscribe<T extends Topic>(topic: T, listener: Listener<T>): void {
    invariant(!this.topicsWithPublisher.has(topic), 'subscribe to a topic before the run begins', { topic });
    const listeners = (this.listeners[topic] ?? []) as Listener<T>[];
    (this.listeners as Record<Topic, unknown>)[topic] = [...listeners, listener];
  }

  /** The function that the model calls with each event of a topic; undefined if nobody subscribed. */
  publisher<T extends Topic>(topic: T): Listener<T> | undefined {
    this.topicsWithPublisher.add(topic);
    const listeners = (this.listeners[topic] ?? []) as readonly Listener<T>[];
    if (listeners.length < 2) return listeners[0];
    return (event) => {
      for (let i = 0; i < listeners.length; i++) listeners[i]!(event);
    };
  }
}
