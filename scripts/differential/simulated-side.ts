/*
 * The simulated side of the differential test (step.ts defines the terms): a new cluster for each sequence.
 *
 * It sends gRPC's frames itself. The simulated client would retry calls and resume watches, and so hide the server's responses.
 */

import { invariant } from '../../src/engine/index.ts';
import {
  type ClientFrame,
  clientFrameBytes,
  ETCD_ERRORS,
  type Outcome,
  type Request,
  type ServerFrame,
  type WatchRequest,
} from '../../src/model/api/index.ts';
import { type Member, type MemberOverrides, type MembershipChange, refusedChange } from '../../src/model/etcd/index.ts';
import type { ConnectionEnd } from '../../src/model/network/types.ts';
import { Cluster } from '../../src/run/cluster.ts';
import { resolve } from '../../src/scenario/resolve.ts';
import { readSections } from '../../src/scenario/schema.ts';
import {
  FIRST_MEMBERS,
  type FilledStep,
  inWatchOrder,
  type Observation,
  raftSettingsOf,
  type Sequence,
  SPARE_MEMBERS,
} from './step.ts';

/** After this long, members that have applied a write have notified their watchers. */
const SETTLE_US = 5000;
/** After this long, a new leader is elected, or a watcher that begins in the past has caught up. */
const LONG_SETTLE_US = 250_000;
/** Longer than the 5 s for which --strict-reconfig-check requires members to be connected. */
const LONG_CONNECTED_US = 6_000_000;
const PATIENCE_US = 60_000_000;

const WATCH_STREAM_ID = 1;

const CONF_CHANGES = {
  'add-voter': 'ConfChangeAddNode',
  'add-learner': 'ConfChangeAddLearnerNode',
  promote: 'ConfChangeAddNode',
  remove: 'ConfChangeRemoveNode',
} as const;

interface Connection {
  readonly end: ConnectionEnd<ClientFrame, ServerFrame>;
  hasWatchStream: boolean;
}

export class SimulatedSide {
  /** To be subtracted from the terms and indexes in responses: see offsets.ts. */
  readonly offsets = { term: 0, index: 0 };
  private readonly cluster: Cluster;
  private readonly connections = new Map<Member, Connection>();
  private readonly removed = new Set<Member>();
  private watches: Observation['watches'][number][] = [];
  private answer: Outcome | undefined = undefined;
  private lastCallId = WATCH_STREAM_ID;

  /** @param release such as `3.6.17`; @param overrides the changes that a mutant makes */
  constructor(sequence: Sequence, release: string, overrides?: MemberOverrides) {
    const members = [...FIRST_MEMBERS, ...SPARE_MEMBERS.map((name) => ({ name, spare: true }))];
    const [major, minor, patch] = release.split('.');
    const settings = { version: `${major}.${minor}`, patch: Number(patch), members, raft: raftSettingsOf(sequence) };
    const { file } = readSections({ name: 'differential', cluster: settings, workload: { kind: 'idle' } });
    invariant(file !== undefined, 'the release must be one that is simulated', { release });
    this.cluster = new Cluster(resolve(file), 'differential', { overrides });
    for (const name of FIRST_MEMBERS) this.named(name).start();
    this.pass(LONG_SETTLE_US);
    this.named(FIRST_MEMBERS[0]).campaign();
    this.pass(LONG_SETTLE_US);
    this.offsets.term = this.leader.term - 1;
    this.restartIndexes();
  }

  /**
   * Whether a step is possible now, and has one right outcome. An election has none, since any member may win it, so the leader
   * is neither stopped nor removed, and keeps its quorum.
   */
  allows({ member: name, action }: FilledStep): boolean {
    const { leader } = this;
    const member = this.named(name);
    const runningVoters = this.cluster.members.filter(({ id, up }) => up && leader.voters.includes(id));
    if (action.kind === 'start') return !member.up && leader.knows(member.id);
    if (!member.up) return false;
    switch (action.kind) {
      case 'stop':
        return member !== leader && 2 * runningVoters.filter((voter) => voter !== member).length > leader.voters.length;
      case 'move-leader': {
        const target = this.named(action.target);
        return target.up || !leader.voters.includes(target.id);
      }
      case 'change-members':
        return runningVoters.includes(member) && this.allowsChange(member, action.change, this.named(action.target));
      default:
        return true;
    }
  }

  perform({ member: name, action }: FilledStep): Observation {
    const outcome = this.act(this.named(name), action);
    if (action.kind.startsWith('watch-') || action.kind === 'stop') this.pass(LONG_SETTLE_US);
    this.waitUntil(() => this.isSettled());
    return { outcome, watches: inWatchOrder(this.watches.splice(0)) };
  }

  /** See `Reference.restartIndexes`. */
  restartIndexes(): void {
    this.offsets.index = this.leader.commitIndex;
  }

  private act(member: Member, action: FilledStep['action']): Observation['outcome'] {
    switch (action.kind) {
      case 'watch-create':
      case 'watch-cancel':
      case 'watch-progress':
        this.sendOnWatchStream(member, action);
        return undefined;
      case 'stop':
        this.stop(member);
        return undefined;
      case 'start':
        member.start();
        this.waitUntil(() => member.up);
        return undefined;
      case 'defragment':
      case 'disarm': {
        let isDone = false;
        member.maintenance![action.kind](() => {
          isDone = true;
        });
        this.waitUntil(() => isDone);
        return undefined;
      }
      case 'await-expiry':
        this.awaitExpiry(action.leaseId);
        return undefined;
      case 'change-members':
        return this.changeMembers(member, action.change, this.named(action.target));
      default: {
        const outcome = this.call(member, action);
        if (action.kind === 'lease-grant' && !action.leaseId && outcome?.kind === 'lease')
          this.call(member, { kind: 'lease-revoke', leaseId: outcome.leaseId });
        return outcome;
      }
    }
  }

  /** Faults never add an existing member as a voter or remove a non-member, so the model does not handle these requests. */
  private allowsChange(asked: Member, change: MembershipChange, target: Member): boolean {
    const { leader } = this;
    if (this.removed.has(target)) return false;
    if (change === 'remove') return leader.knows(target.id) && target !== leader && target !== asked;
    if (change === 'add-voter') return !leader.knows(target.id) && leader.voters.length > 1;
    // Whether a member that has stopped still has 90 % of the log depends on how long the real cluster has been in use.
    return change !== 'promote' || target.up || !target.hasJoined;
  }

  private changeMembers(asked: Member, change: MembershipChange, target: Member): Observation['outcome'] {
    const { members } = this.cluster;
    this.pass(LONG_CONNECTED_US);
    // A follower forwards a promotion to the leader.
    const refusal = refusedChange(change === 'promote' ? this.leader : asked, { change, id: target.id }, members);
    if (refusal !== undefined) return Object.values(ETCD_ERRORS).find(({ text }) => text === refusal);

    const atIndex = this.leader.appliedIndex;
    asked.proposeConfChange({ type: CONF_CHANGES[change], nodeId: target.id });
    this.pass(LONG_SETTLE_US);
    if (change === 'add-learner') target.replaceMachine({ atIndex, joinsAsLearner: true });
    if (change === 'remove') {
      this.removed.add(target);
      this.stop(target);
    }
    const namesOf = (ids: readonly number[]): string[] => ids.map((id) => members[id - 1]!.name);
    return { kind: 'members', voters: namesOf(asked.voters), learners: namesOf(asked.learners) };
  }

  private awaitExpiry(leaseId: number): void {
    this.waitUntil(() => {
      this.pass(LONG_SETTLE_US);
      const outcome = this.call(this.leader, { kind: 'lease-time-to-live', leaseId });
      return outcome?.kind === 'lease' && outcome.ttlSec === -1;
    });
    // During its last second, an overdue lease may also report a TTL of -1.
    this.pass(4 * LONG_SETTLE_US);
  }

  private stop(member: Member): void {
    this.connections.delete(member);
    member.crash();
  }

  /** @returns undefined if the member never responds */
  private call(member: Member, request: Request): Outcome | undefined {
    const id = ++this.lastCallId;
    this.answer = undefined;
    if (request.kind === 'lease-keep-alive') {
      this.send(member, { kind: 'lease-open', id });
      this.send(member, { kind: 'lease-send', id, request });
    } else this.send(member, { kind: 'call', id, request, deadlineUs: this.cluster.simulator.nowUs + PATIENCE_US });
    this.waitUntil(() => this.answer !== undefined);
    return this.answer;
  }

  private sendOnWatchStream(member: Member, message: WatchRequest): void {
    const connection = this.connectionTo(member);
    if (!connection.hasWatchStream)
      this.send(member, { kind: 'watch-open', id: WATCH_STREAM_ID, requiresLeader: false });
    connection.hasWatchStream = true;
    this.send(member, { kind: 'watch-send', id: WATCH_STREAM_ID, message });
  }

  private send(member: Member, frame: ClientFrame): void {
    this.connectionTo(member).end.send(frame, clientFrameBytes(frame));
  }

  private connectionTo(member: Member): Connection {
    const { connections, cluster } = this;
    if (connections.has(member)) return connections.get(member)!;
    cluster.network.dial<ClientFrame, ServerFrame>({
      from: cluster.clientHosts[0]!,
      to: member.address.host,
      port: 'client',
      roundTrips: 1,
      timeoutUs: PATIENCE_US,
      opened: (end) => {
        const connection = { end, hasWatchStream: false };
        connections.set(member, connection);
        end.onMessage = (frame) => this.receive(connection, frame);
      },
      failed: () => invariant(false, 'a running member must accept connections', { member: member.name }),
    });
    this.waitUntil(() => connections.has(member));
    return connections.get(member)!;
  }

  private receive(connection: Connection, frame: ServerFrame): void {
    if (frame.kind === 'answer') this.answer = frame.outcome;
    else if (frame.kind === 'lease-message') this.answer = frame.message;
    else if (frame.kind === 'watch-message') this.watches.push(frame.message);
    else if (frame.kind === 'watch-ended' && frame.id !== WATCH_STREAM_ID) this.answer = frame.error;
    else if (frame.kind === 'watch-ended') {
      connection.hasWatchStream = false;
      this.watches.push(frame.error);
    }
  }

  /** Whether all running members have applied the whole log, and nothing has arrived for a moment. */
  private isSettled(): boolean {
    const { leader, members } = this.cluster;
    const hasApplied = (member: Member): boolean =>
      member.leader === leader?.name && member.appliedIndex === leader?.lastEntry.index;
    if (!members.every((member) => !member.up || hasApplied(member))) return false;
    const responses = this.watches.length;
    this.pass(SETTLE_US);
    return this.watches.length === responses;
  }

  private get leader(): Member {
    return this.cluster.leader!;
  }

  private named(name: string): Member {
    return this.cluster.members.find((member) => member.name === name)!;
  }

  private pass(durationUs: number): void {
    const { simulator } = this.cluster;
    simulator.run(simulator.nowUs + durationUs);
  }

  /** Times out silently: anything that has not happened by then shows up as a difference. */
  private waitUntil(holds: () => boolean): void {
    const { simulator } = this.cluster;
    const endUs = simulator.nowUs + PATIENCE_US;
    while (!holds() && simulator.nowUs < endUs) this.pass(SETTLE_US);
  }
}
