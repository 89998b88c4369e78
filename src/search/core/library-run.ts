/*
 * The connection to the real etcd-io/raft (the *library*) for one run of `check --safety-only`, in which the library replaces
 * our TypeScript port of Raft. The library runs in a Go child process, whose side of the protocol is in driver/raft/driving.go.
 *
 * Each call is one exchange with the Go program, which returns the result and the member's new state. This file turns those into the
 * values that the *driver* (our test harness) uses. The messages themselves stay in the program, and are delivered by their
 * *position*:
 * their number among all messages of the run.
 */

import { InvariantError } from '../../engine/index.ts';
import { CAMPAIGN_TRANSFER } from '../../model/raft/rules.ts';
import type { ConfState, Entry, MemberId, Message, RaftState, Ready, Snapshot } from '../../model/raft/types.ts';
import { type Codec, string, WordReader, WordWriter } from './comparison/codec.ts';
import type { RaftLibrary } from './comparison/compare.ts';
import {
  type ArgumentOf,
  CALLS,
  type CallName,
  callName,
  PANICKED,
  status,
  TRANSFER_NUMBER,
} from './comparison/protocol.ts';
import type { PeerProgress, ReadContext } from './raft-node.ts';

/** What the program says about a member after each call. */
export interface LibraryState {
  readonly term: number;
  readonly vote: MemberId;
  readonly commit: number;
  readonly lead: MemberId;
  readonly raftState: RaftState;
  readonly applied: number;
  readonly leadTransferee: MemberId;
  /** Empty unless the member leads. `progress[i]` is about `progressIds[i]`. */
  readonly progress: readonly PeerProgress[];
  readonly progressIds: readonly MemberId[];
  readonly hasReady: boolean;
  readonly confState: ConfState;
  /** `snapshot` and `entries` are the unstable part of the log, whose write Raft has not seen complete. */
  readonly snapshot: Pick<Snapshot, 'index' | 'term'> | undefined;
  readonly entries: readonly Entry[];
}

export interface Caller {
  readonly id: MemberId;
  readonly name: string;
}

/** The position is a field of the message, so that it survives when the driver sends a copy with another snapshot. */
export interface SentMessage extends Message {
  readonly position: number;
}

export class LibraryRun {
  private readonly library: RaftLibrary;
  private readonly calls = new WordWriter();
  private sentMessages = 0;
  /** The contexts of reads, by `beganMs`. Only that number is sent to the library. */
  private readonly reads = new Map<unknown, ReadContext>();

  /** Resets the program, which discards the state of the previous run. */
  constructor(library: RaftLibrary) {
    this.library = library;
    this.write(0, 'StartRun', undefined);
    library.exchange(this.calls.written);
  }

  /** @throws InvariantError with the library's own text, if it panics */
  call<Name extends CallName>(
    caller: Caller,
    name: Name,
    argument: ArgumentOf<Name>,
  ): { readonly result: unknown; readonly state: LibraryState } {
    this.calls.clear();
    this.write(caller.id, name, argument);
    this.write(caller.id, 'Inspect', undefined);
    const answers = new WordReader(this.library.exchange(this.calls.written));

    const result = readResult(answers, name, caller);
    const state = Object.assign(status.read(answers) as object, readResult(answers, 'Inspect', caller));
    return { result, state: state as LibraryState };
  }

  readBegan(context: ReadContext): void {
    this.reads.set(context.beganMs, context);
  }

  /** Turns the decoded result of a Ready call into a `Ready`. Call it for every Ready in order, since it numbers the messages. */
  readyFrom(result: unknown, caller: Caller): Ready {
    const ready = result as Ready;
    const readStates = ready.readStates.map(({ index, context }) => {
      const read = this.reads.get(context);
      if (read === undefined) throw new InvariantError(`${caller.name} confirms a read that nobody has begun`);
      return { index, context: read };
    });
    const messages = ready.messages.map((message) => this.messageFrom(message));
    return { ...ready, snapshot: snapshotFrom(ready.snapshot), readStates, messages };
  }

  private messageFrom(message: Message): SentMessage {
    const position = this.sentMessages++;
    return {
      ...message,
      position,
      // A type that a changed library has added has only a number.
      type: typeof message.type === 'string' ? message.type : (`Msg${message.type}` as Message['type']),
      snapshot: snapshotFrom(message.snapshot),
      context: this.contextOf(message),
      responses: message.responses.map((response) => this.messageFrom(response)),
    };
  }

  /** Restores a message's context from its number, so that a user's invariant sees the same contexts as with the port. */
  private contextOf({ type, context }: Message): unknown {
    if (type === 'MsgReadIndex' || type === 'MsgReadIndexResp') return this.reads.get(context);
    return context === TRANSFER_NUMBER ? CAMPAIGN_TRANSFER : context;
  }

  private write<Name extends CallName>(id: number, name: Name, argument: ArgumentOf<Name>): void {
    const codec: Codec<unknown> = CALLS[name][0];
    callName.write(this.calls, name);
    this.calls.push(id);
    codec.write(this.calls, argument);
  }
}

function readResult(answers: WordReader, name: CallName, caller: Caller): unknown {
  if (answers.next(2) === PANICKED) throw new InvariantError(`${caller.name} panics: ${string.read(answers)}`);
  return CALLS[name][1].read(answers);
}

/** The driver's snapshots have no data, so the protocol has none. */
function snapshotFrom(snapshot: Snapshot | undefined): Snapshot | undefined {
  return snapshot && { ...snapshot, data: undefined, dataBytes: 0 };
}
