/*
 * This folder writes the Raft events of a run as a trace for the TLA+ specification of etcd-io/raft, so that a model checker can
 * confirm that the run is one of the specification's behaviours. This file collects the trace.
 *
 * trace-line.ts formats the lines, and traced-node.ts keeps the state of each node. Every Raft event carries *facts*: the node's
 * term, vote, role and log indexes at that moment. `conf` is a list of voters, and *stepping* is processing a message
 * (`raft.Step`).
 */

import type { RaftEvent } from '../../model/etcd/index.ts';
import type { Observations } from '../../model/observations.ts';
import { kindOf } from '../../model/raft/confchange/conf-change.ts';
import type { RaftFacts } from '../../model/raft/events.ts';
import { BOOTSTRAP_TERM } from '../../model/raft/memory-storage.ts';
import { type Entry, type MemberId, type Message, NONE } from '../../model/raft/types.ts';
import {
  changeInTrace,
  type LineName,
  type MessageInTrace,
  messageInTrace,
  messageLine,
  sortedTexts,
  traceLine,
} from './trace-line.ts';
import { durableState, fingerprint, TracedNode } from './traced-node.ts';

/** The run did something for which the specification has no action. */
export class UntraceableError extends Error {
  override readonly name = 'UntraceableError';
}

/** A message, and where it is according to the specification. */
interface TracedMessage {
  /** The message as it is written in the trace. */
  readonly shown: MessageInTrace;
  status: 'queued' | 'sent' | 'received';
}

/**
 * The trace of a run for etcd-io/raft's TLA+ trace specification, with one line per event in causal order.
 *
 * In the specification, a Ready makes a node's state durable and sends its messages at the same moment. A leader sends while
 * it writes, so the line of its Ready comes when the Ready is handed out. All others send after the write, so their line
 * comes at its end, and everything that happens on the node in the meantime follows.
 *
 * Events that the specification does not know are left out if they have no effect: second copies of a message and their
 * answers, campaigns that a leader's lease refuses, and pre-votes. If they have an effect, the trace ends there (`end`); it
 * is still valid up to that point.
 */
export class TlaTrace {
  readonly lines: string[] = [];
  /** When and why the trace ended before the run. */
  end: { readonly atUs: number; readonly reason: string } | undefined;
  private readonly nodes = new Map<MemberId, TracedNode>();
  private readonly messages = new Map<Message, TracedMessage>();
  /** The changes of the configuration that leaders appended, with the resulting voters. */
  private readonly changes: { readonly index: number; readonly term: number; readonly conf: readonly number[] }[] = [];
  /** The voters that the first entries of the log add. */
  private initialVoters: readonly number[] = [];
  private nowUs = 0;

  constructor(observations: Observations) {
    observations.subscribe('raft', (event) => this.onEvent(event));
  }

  private onEvent(event: RaftEvent): void {
    this.nowUs = event.atUs;
    if (event.kind === 'raft-started') {
      this.onStarted(event, event.voters);
      return;
    }
    const node = this.end === undefined ? this.nodes.get(event.id) : undefined;
    if (node === undefined) return;
    node.facts = event;
    switch (event.kind) {
      case 'raft-became':
        this.onRoleChanged(node);
        return;
      case 'raft-appending':
        this.onAppending(node, event.entry);
        return;
      case 'raft-overwrote':
        for (const state of [node.durable, node.readyState]) {
          if (event.fromIndex <= state.lastIndex) state.isOverwritten = true;
        }
        return;
      case 'raft-commit-checked':
        this.write(node, 'Commit');
        return;
      case 'raft-configuring':
        this.onConfiguring(node, event);
        return;
      case 'raft-queued':
        this.onQueued(node, event);
        return;
      case 'raft-stepping':
        this.onStepping(node, event);
        return;
      case 'raft-stepped':
        this.onStepped(node);
        return;
      case 'raft-readied':
        this.onReady(node);
        return;
      case 'raft-stored':
        if (node.heldLines !== undefined) this.emitReady(node);
    }
  }

  private onStarted(raft: RaftFacts, voters: readonly number[]): void {
    if (this.end !== undefined) return;
    const previous = this.nodes.get(raft.id);
    const conf = previous?.durable.conf ?? voters;
    if (voters.length > 0 && this.initialVoters.length === 0) this.initialVoters = voters;
    if (previous !== undefined && !this.checkRestart(previous, raft)) return;
    const node = new TracedNode(raft, conf);
    this.nodes.set(raft.id, node);
    this.write(node, 'InitState');
  }

  private onRoleChanged(node: TracedNode): void {
    const raft = node.facts;
    switch (raft.state) {
      case 'StatePreCandidate':
        return;
      case 'StateCandidate':
        if (node.term + 1 !== raft.term) this.stop(`m${raft.id} learned of a later term without a message of it`);
        else this.write(node, 'BecomeCandidate');
        return;
      case 'StateLeader':
        node.removed.clear();
        node.matches.clear();
        this.write(node, 'BecomeLeader');
        return;
      case 'StateFollower':
        this.becameFollower(node);
    }
  }

  /** A leader appends an entry to its log. */
  private onAppending(node: TracedNode, entry: Entry): void {
    const raft = node.facts;
    if (entry.confChange === undefined) {
      this.write(node, 'Replicate');
      return;
    }
    const { changes } = entry.confChange;
    const [single] = changes;
    const change = single === undefined ? undefined : changeInTrace(single);
    if (kindOf(entry.confChange) !== 'simple' || changes.length !== 1 || change === undefined) {
      throw new UntraceableError(
        `m${raft.id} changes the configuration by more than one member at once: the specification has no joint configurations`,
      );
    }
    const id = single!.nodeId as number;
    const isVoter = node.conf.includes(id);
    const removes = change.action === 'RemoveServer';
    // In the specification, a leader never forgets within its term that it removed a member.
    if (node.pendingChangeIndex !== 0 || isVoter !== removes || node.removed.has(id)) {
      this.stop(`m${raft.id} proposes a change that the specification's leader would not`);
      return;
    }
    let voters = node.conf;
    if (removes) voters = voters.filter((voter) => voter !== id);
    else if (change.action !== 'AddLearner') voters = [...voters, id];
    this.write(node, 'ChangeConf', { prop: { cc: { changes: [change] } } });
    this.changes.push({ index: entry.index, term: entry.term, conf: voters });
    node.pendingChangeIndex = entry.index;
    if (removes) node.removed.add(id);
  }

  /** A node applies a configuration change. */
  private onConfiguring(node: TracedNode, { voters, change }: RaftEvent & { kind: 'raft-configuring' }): void {
    const raft = node.facts;
    const last = this.changes.findLast(({ index, term }) => index === change?.index && term === change.term);
    // A member that joins later also applies the bootstrap entries, which add the initial voters.
    const conf = last?.conf ?? (change?.term === BOOTSTRAP_TERM ? this.initialVoters : node.conf);
    const isReplay = raft.applied < node.replayEndIndex;
    if (isReplay && conf.join() === node.conf.join()) return;
    this.write(node, 'ApplyConfChange', { prop: { cc: { newconf: sortedTexts(voters) } } });
    // An earlier leader may have proposed the removal.
    for (const id of node.conf) if (raft.state === 'StateLeader' && !conf.includes(id)) node.removed.add(id);
    node.conf = conf;
    if (raft.state === 'StateLeader' && last !== undefined && node.pendingChangeIndex >= last.index)
      node.pendingChangeIndex = 0;
  }

  /** A node queues a message, which its next Ready will send. */
  private onQueued(node: TracedNode, { message, match }: RaftEvent & { kind: 'raft-queued' }): void {
    const raft = node.facts;
    if (message.type === 'MsgSnap') {
      throw new UntraceableError(
        `m${raft.id} sends m${message.to} a snapshot: the specification has none. Keep more of the log (cluster.raft.snapshot-count), or let no member fall that far behind`,
      );
    }
    const name = messageLine('Send', message);
    if (name === undefined) return;
    const isToItself = message.to === raft.id;
    // A message that was left out cannot have an answer.
    const isAnswer =
      message.type === 'MsgAppResp' || message.type === 'MsgHeartbeatResp' || message.type === 'MsgVoteResp';
    if (node.isLeftOut && isAnswer && !isToItself) return;
    const { stepping } = node;
    const isRefusal =
      message.type === 'MsgAppResp' && !isToItself && stepping !== undefined && stepping.term < raft.term;
    const shown = messageInTrace(message, match, isRefusal);
    this.messages.set(message, { shown, status: 'queued' });
    node.queuedMessages.push(message);
    this.write(node, name, { msg: shown });
  }

  /** A node begins to process a message. If the trace leaves the message out, `onStepped` checks that it had no effect. */
  private onStepping(node: TracedNode, { message, leaseHeld }: RaftEvent & { kind: 'raft-stepping' }): void {
    const raft = node.facts;
    node.stepping = message;
    const name = messageLine('Receive', message);
    if (name === undefined) return;
    const traced = this.messages.get(message);
    node.isLeftOut = traced?.status !== 'sent' || leaseHeld || refusesVoteForLeader(raft, message);
    node.fingerprintBefore = fingerprint(raft);
    node.linesBefore = (node.heldLines ?? this.lines).length;
    if (raisesMatch(node, message)) {
      // The fingerprint does not include match indexes, but the leader's next heartbeat would reveal the change.
      if (node.isLeftOut) this.stop(omittedMessageReason(raft.id));
      node.matches.set(message.from, message.index);
    }
    if (node.isLeftOut || traced === undefined) return;
    traced.status = 'received';
    this.write(node, name, { msg: traced.shown });
    if (message.term > node.term) node.raisedTerm = message.term;
  }

  private onStepped(node: TracedNode): void {
    const raft = node.facts;
    if (node.isLeftOut && fingerprint(raft) !== node.fingerprintBefore) {
      // The lines of this step follow from a message that is not in the trace.
      (node.heldLines ?? this.lines).length = node.linesBefore;
      this.stop(omittedMessageReason(raft.id));
    }
    node.stepping = undefined;
    node.isLeftOut = false;
  }

  /** Raft hands out a Ready. Unless the node leads, its lines are held back until the Ready has been written to disk. */
  private onReady(node: TracedNode): void {
    const raft = node.facts;
    node.readyMessages = node.queuedMessages;
    node.queuedMessages = [];
    const isLeader = raft.state === 'StateLeader';
    node.readyLine = this.line(node, 'Ready');
    node.readyState = durableState(raft, node.conf);
    if (isLeader) this.emitReady(node);
    else node.heldLines = [];
  }

  private becameFollower(node: TracedNode): void {
    const raft = node.facts;
    if (raft.term !== node.term && node.raisedTerm !== raft.term) {
      this.stop(`m${raft.id} learned of a later term without a message of it`);
      return;
    }
    // The node lost a pre-vote, or heard from the leader during one. In the trace it has been a follower all along.
    if (node.role === 'StateFollower' && raft.term === node.term) return;
    this.write(node, 'BecomeFollower');
  }

  /** Whether a node restarts with the state that the specification expects. If not, the trace ends. */
  private checkRestart(previous: TracedNode, raft: RaftFacts): boolean {
    this.flush(previous);
    const { durable } = previous;
    const isSame = (['term', 'vote', 'committed', 'lastIndex', 'lastTerm'] as const).every(
      (field) => durable[field] === raft[field],
    );
    // The specification remembers the length of the durable log, but takes its entries from memory.
    if (isSame && !durable.isOverwritten) return true;
    this.stop(`m${raft.id} crashed while a write was in progress: in the specification, writes are durable at once`);
    return false;
  }

  /** Writes the line of a node's Ready, with which its state becomes durable and its messages count as sent. */
  private emitReady(node: TracedNode): void {
    this.lines.push(node.readyLine);
    node.durable = node.readyState;
    for (const message of node.readyMessages) {
      const traced = this.messages.get(message);
      if (traced !== undefined) traced.status = 'sent';
    }
    node.readyMessages = [];
    this.flush(node);
  }

  private flush(node: TracedNode): void {
    if (node.heldLines === undefined) return;
    for (const line of node.heldLines) this.lines.push(line);
    node.heldLines = undefined;
  }

  private write(node: TracedNode, name: LineName, more?: object): void {
    const raft = node.facts;
    (node.heldLines ?? this.lines).push(this.line(node, name, more));
    node.raisedTerm = 0;
    node.role = roleInTrace(node);
    node.term = raft.term;
  }

  private line(node: TracedNode, name: LineName, more?: object): string {
    const { id, term, vote, committed, lastIndex } = node.facts;
    const shown = {
      term,
      vote,
      commit: committed,
      log: lastIndex,
      conf: node.conf,
      role: roleInTrace(node),
    };
    return traceLine(this.nowUs, name, id, shown, more);
  }

  private stop(reason: string): void {
    this.end ??= { atUs: this.nowUs, reason };
  }
}

function omittedMessageReason(id: MemberId): string {
  return `m${id} processes a message that the specification no longer has`;
}

/** Whether a leader learns that a member holds more of its log. */
function raisesMatch({ facts, matches }: TracedNode, { type, term, from, index, reject }: Message): boolean {
  const isAcknowledgement = type === 'MsgAppResp' && !reject && facts.state === 'StateLeader' && term === facts.term;
  return isAcknowledgement && index > (matches.get(from) ?? 0);
}

/** Whether a node refuses a vote only because it knows the leader of this term. The specification would grant that vote. */
function refusesVoteForLeader(raft: RaftFacts, { type, term, index, logTerm }: Message): boolean {
  if (type !== 'MsgVote' || term !== raft.term || raft.vote !== NONE || raft.lead === NONE) return false;
  return logTerm > raft.lastTerm || (logTerm === raft.lastTerm && index >= raft.lastIndex);
}

/** The specification has no pre-candidates: they remain followers, or candidates of the term that they did not win. */
function roleInTrace({ facts: raft, role, term }: TracedNode): TracedNode['role'] {
  if (raft.state !== 'StatePreCandidate') return raft.state;
  return role === 'StateCandidate' && term === raft.term ? 'StateCandidate' : 'StateFollower';
}
