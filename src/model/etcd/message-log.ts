/*
 * Traces Raft messages for the observers of a run. A delivered message passes through `queued`, `sent`, `carried`, `written`,
 * `arrived` and `received`, in this order; `carried` and `written` may be skipped. Messages are told apart by object identity.
 */

import type { Raft } from '../raft/raft.ts';
import type { MemberId, Message } from '../raft/types.ts';
import type { DropReason, MessageEvent } from './events.ts';

export interface MessageLogParts {
  readonly publish: (event: MessageEvent) => void;
  readonly clock: { readonly nowUs: number };
  /** The names of all members, in the order of their ids. */
  readonly names: readonly string[];
}

/** What is known of a message that Raft has created. */
interface Journey {
  /** Counts the sent messages from 1 on; `UNSENT` until then. */
  id: number;
  readonly by: MemberId;
  readonly queuedUs: number;
  /** The id of the message that the sender's Raft was processing when it created this one. */
  readonly causeId: number | undefined;
  writtenUs: number | undefined;
  arrivedUs: number | undefined;
  /** The messages that are in flight on the same connection. */
  carrier: Set<Message> | undefined;
}

const UNSENT = 0;

/**
 * Follows each raft message of a cluster from the sender's raft to the receiver's, and publishes what happens to it.
 *
 * When a connection breaks, the messages that it had accepted and not delivered count as dropped.
 */
export class MessageLog {
  private readonly parts: MessageLogParts;
  /** All facts about a message are in this one map, since each additional map would cost a tenth of a run's time. */
  private readonly journeys = new WeakMap<Message, Journey>();
  private nextId = 1;
  /** The id of the message that a member's Raft is processing. */
  private steppedId: number | undefined = undefined;
  /** The messages in flight on each connection. */
  private readonly inFlight = new Map<object, Set<Message>>();

  constructor(parts: MessageLogParts) {
    this.parts = parts;
  }

  /** A member's Raft has finished a step. Notes when and why it created its newest outgoing messages. */
  queued({ id, messages, messagesAfterAppend }: Raft): void {
    for (const queue of [messages, messagesAfterAppend]) {
      for (let i = queue.length - 1; i >= 0 && this.journeys.get(queue[i]!)?.id !== UNSENT; i--) {
        this.journeys.set(queue[i]!, this.newJourney(id));
      }
    }
    this.steppedId = undefined;
  }

  /**
   * @param by the member that sends it; a forwarded message still names its first sender
   * @param original the message that Raft has queued, of which `message` may be a copy
   */
  sent(message: Message, by: MemberId, original = message): void {
    const known = this.journeys.get(original);
    const journey = known?.id === UNSENT ? known : this.newJourney(by);
    journey.id = this.nextId++;
    if (journey !== known || message !== original) this.journeys.set(message, journey);
    const { id, queuedUs, causeId } = journey;
    const atUs = this.parts.clock.nowUs;
    const to = this.nameOf(message.to);
    this.parts.publish({ atUs, member: this.nameOf(by), id, message, kind: 'message-sent', to, queuedUs, causeId });
  }

  dropped(message: Message, reason: DropReason): void {
    const { id, by } = this.journeys.get(message)!;
    const atUs = this.parts.clock.nowUs;
    const to = this.nameOf(message.to);
    this.parts.publish({ atUs, member: this.nameOf(by), id, message, kind: 'message-dropped', to, reason });
  }

  /** Its sender has given the message up. It counts as dropped unless it has arrived. */
  lost(message: Message, reason: DropReason): void {
    if (this.journeys.get(message)!.arrivedUs === undefined) this.dropped(message, reason);
  }

  /** A connection accepted the message. */
  carried(message: Message, connection: object): void {
    let carrier = this.inFlight.get(connection);
    if (carrier === undefined) {
      carrier = new Set();
      this.inFlight.set(connection, carrier);
    }
    carrier.add(message);
    this.journeys.get(message)!.carrier = carrier;
  }

  /** Its sender has encoded the message, and writes it to a stream. */
  written(message: Message): void {
    this.journeys.get(message)!.writtenUs ??= this.parts.clock.nowUs;
  }

  /** The message has reached the other member's process. */
  arrived(message: Message): void {
    const journey = this.journeys.get(message)!;
    journey.arrivedUs = this.parts.clock.nowUs;
    journey.carrier?.delete(message);
    journey.carrier = undefined;
  }

  /** The other member's raft processes the message. */
  received(message: Message): void {
    const { id, by, writtenUs, arrivedUs = this.parts.clock.nowUs } = this.journeys.get(message)!;
    const atUs = this.parts.clock.nowUs;
    this.steppedId = id;
    const [member, from] = [this.nameOf(message.to), this.nameOf(by)];
    this.parts.publish({ atUs, member, id, message, kind: 'message-received', from, writtenUs, arrivedUs });
  }

  /** A connection broke, and lost what it had not delivered. After an orderly close, the rest may still arrive. */
  broken(connection: object): void {
    const lost = this.inFlight.get(connection) ?? [];
    this.inFlight.delete(connection);
    for (const message of lost) {
      this.journeys.get(message)!.carrier = undefined;
      this.dropped(message, 'connection-lost');
    }
  }

  private newJourney(by: MemberId): Journey {
    const [queuedUs, causeId] = [this.parts.clock.nowUs, this.steppedId];
    return { id: UNSENT, by, queuedUs, causeId, writtenUs: undefined, arrivedUs: undefined, carrier: undefined };
  }

  private nameOf(id: MemberId): string {
    return this.parts.names[id - 1]!;
  }
}
