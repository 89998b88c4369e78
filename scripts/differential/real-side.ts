/*
 * The real side of the differential test (step.ts defines the terms): performs steps on real members, and reports the responses in the
 * simulator's terms.
 *
 * Starting members takes seconds, so a cluster is emptied and used again (offsets.ts). Only a sequence that has stopped a member
 * or changed the membership, or one that needs another quota, leads to a new cluster.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceError } from '@grpc/grpc-js';
import { ALL_KEYS_END, type ErrorResponse, isMutation, type Outcome, type Request } from '../../src/model/api/index.ts';
import { nowUs, TrialFailed, until } from '../../src/tools/verify/real/clock.ts';
import {
  callOf,
  errorOf,
  openStream,
  outcomeOf,
  type Reply,
  streamRange,
} from '../../src/tools/verify/real/etcd-grpc.ts';
import type { Processes } from '../../src/tools/verify/real/processes.ts';
import { shifted } from './offsets.ts';
import { CALL_TIMEOUT_US, RealMembers } from './real-members.ts';
import { MARKER_KEY, RealWatches } from './real-watches.ts';
import {
  FIRST_MEMBERS,
  type FilledStep,
  inWatchOrder,
  type Observation,
  type Reference,
  type Sequence,
} from './step.ts';

/** After this long without the expected watch responses, the members are asked whether they have sent everything. */
const SHORTCUT_US = 300_000;
/** AlarmRequest.DEACTIVATE */
const DISARM = 2;
const LEADER = FIRST_MEMBERS[0];

export class RealSide implements Reference {
  readonly release: string;
  private readonly etcd: string;
  private readonly newProcesses: () => Processes;
  private processes: Processes | undefined = undefined;
  private members!: RealMembers;
  private quotaBytes: number | undefined = undefined;
  private readonly offsets = { revision: 0, term: 0, index: 0 };
  private readonly streams = new Map<string, RealWatches>();
  private readonly received: Observation['watches'][number][] = [];
  private onReceived = (): void => {};
  private readonly leaseIds = new Set<number>();
  /** The members that are known to have applied all writes so far. */
  private readonly upToDate = new Set<string>();

  /** @param options.etcd the program's path; @param options.newProcesses called for each cluster */
  constructor(options: { readonly etcd: string; readonly release: string; readonly newProcesses: () => Processes }) {
    this.etcd = options.etcd;
    this.release = options.release;
    this.newProcesses = options.newProcesses;
  }

  async begin(sequence: Sequence): Promise<void> {
    if (this.processes === undefined || !this.members.isPristine || sequence.quotaBytes !== this.quotaBytes) {
      await this.close();
      this.processes = this.newProcesses();
      this.members = await RealMembers.start(this.processes, this.etcd, sequence);
      this.quotaBytes = sequence.quotaBytes;
    }
    await this.empty();
    const { header, raftIndex, raftTerm } = await this.members.settle();
    this.offsets.revision = Number(header.revision) - 1;
    this.offsets.term = Number(raftTerm) - 1;
    this.offsets.index = Number(raftIndex);
  }

  async perform({ member, action }: FilledStep, expectedResponses?: number): Promise<Observation> {
    const outcome = await this.act(member, shifted(action, this.offsets, 1));
    if (expectedResponses === undefined || !(await this.receives(expectedResponses))) {
      await this.members.settle();
      await Promise.all([...this.streams.values()].map((stream) => stream.flush()));
    }
    for (const stream of this.streams.values()) await stream.cancelCompacted();
    return shifted({ outcome, watches: inWatchOrder(this.received.splice(0)) }, this.offsets, -1);
  }

  async restartIndexes(): Promise<void> {
    this.offsets.index = Number((await this.members.settle()).raftIndex);
  }

  /** Kills the members and deletes their data. The next sequence gets new ones. */
  async close(): Promise<void> {
    const { processes } = this;
    this.processes = undefined;
    for (const name of [...this.streams.keys()]) this.closeStream(name);
    this.members?.close();
    this.leaseIds.clear();
    await processes?.stop();
  }

  /** Removes the previous sequence's state, and gives the leadership back to the first member. */
  private async empty(): Promise<void> {
    const { members } = this;
    for (const name of [...this.streams.keys()]) this.closeStream(name);
    this.received.length = 0;
    const { leader } = await members.settle();
    await members.demand(members.names.get(leader)!, 'MoveLeader', { targetID: members.idOf(LEADER) });
    await Promise.all([...this.leaseIds].map((leaseId) => members.call(LEADER, 'LeaseRevoke', { leaseId })));
    this.leaseIds.clear();

    const { header } = await members.demand(LEADER, 'DeleteRange', { key: MARKER_KEY, rangeEnd: ALL_KEYS_END });
    await members.call(LEADER, 'Compact', { revision: header.revision, physical: true });
    if (this.quotaBytes !== undefined) {
      for (const name of members.running) await this.defragment(name);
      await this.disarm(LEADER);
    }
    await members.demand(LEADER, 'Put', { key: MARKER_KEY });
  }

  private async act(member: string, action: FilledStep['action']): Promise<Observation['outcome']> {
    const { members } = this;
    switch (action.kind) {
      case 'watch-create':
      case 'watch-cancel':
      case 'watch-progress':
        await this.catchUp(member);
        await this.streamTo(member).send(action);
        return undefined;
      case 'stop':
        this.closeStream(member);
        await members.stop(member);
        return undefined;
      case 'start':
        await members.start(member);
        return undefined;
      case 'defragment':
        return this.defragment(member);
      case 'disarm':
        return this.disarm(member);
      case 'await-expiry':
        return this.awaitExpiry(action.leaseId);
      case 'change-members':
        return this.changeMembers(member, action);
      default:
        return this.call(member, action);
    }
  }

  private async call(member: string, request: Request): Promise<Outcome> {
    const { members, upToDate } = this;
    const isLinearizableRead = request.kind === 'range' && !request.serializable;
    if (isMutation(request)) upToDate.clear();
    else if (request.kind === 'status' || request.kind === 'move-leader') await members.settle();
    else if (!isLinearizableRead) await this.catchUp(member);

    const reply = await this.send(member, request);
    if ('kind' in reply) return reply;
    if (isMutation(request) || isLinearizableRead) upToDate.add(member);
    if (request.kind === 'move-leader') await members.settle();
    if (request.kind === 'lease-grant') {
      if (request.leaseId) this.leaseIds.add(request.leaseId);
      else await members.demand(member, 'LeaseRevoke', { leaseId: reply.leaseId });
    }
    return outcomeOf(request, reply, members.names);
  }

  private send(member: string, request: Request): Promise<Reply | ErrorResponse> {
    const { members } = this;
    if (request.kind === 'move-leader')
      return members.call(member, 'MoveLeader', { targetID: members.idOf(request.target) });
    if (request.kind === 'lease-keep-alive') return this.keepAlive(member, request.leaseId);
    const { method, message } = callOf(request);
    if (request.kind === 'range' && request.streamed)
      return streamRange(members.connectionTo(member), { method, message, timeoutUs: CALL_TIMEOUT_US });
    return members.call(member, method, message);
  }

  private async keepAlive(member: string, leaseId: number): Promise<Reply | ErrorResponse> {
    const stream = openStream(this.members.connectionTo(member), 'LeaseKeepAlive', true);
    const timer = setTimeout(() => stream.cancel(), CALL_TIMEOUT_US / 1000);
    const reply = await new Promise<Reply | ErrorResponse>((done) => {
      stream.on('data', done).on('error', (error: ServiceError) => done(errorOf(error)));
      stream.end({ leaseId });
    });
    clearTimeout(timer);
    return reply;
  }

  private async changeMembers(member: string, { change, target }: FilledStep['action'] & { kind: 'change-members' }) {
    await this.members.settle();
    // A member that is removed exits, which ends its stream at an unpredictable time. A removal that is refused leaves it open.
    const stream = this.streams.get(target);
    const outcome = await this.members.change(member, change, target);
    if (change === 'remove' && outcome.kind === 'members' && stream !== undefined) {
      this.closeStream(target);
      this.received.length = 0;
    }
    return outcome;
  }

  private async defragment(member: string): Promise<undefined> {
    await this.members.settle();
    // Compaction runs in the background, and no call reports when a follower has finished. Here it takes a few milliseconds.
    if (this.quotaBytes !== undefined) await sleep(100);
    await this.members.demand(member, 'Defragment');
    return undefined;
  }

  /** `etcdctl alarm disarm` lists the alarms and clears each one. Listing adds an entry to the log, which is not counted. */
  private async disarm(member: string): Promise<undefined> {
    const { alarms } = await this.members.demand(member, 'Alarm');
    this.offsets.index++;
    for (const alarm of alarms) await this.members.demand(member, 'Alarm', { ...alarm, action: DISARM });
    await this.members.settle();
    return undefined;
  }

  private async awaitExpiry(leaseId: number): Promise<undefined> {
    const { members } = this;
    // An expired lease that is not yet revoked may also report a TTL of -1, but it still reports its granted TTL.
    const isGone = async (): Promise<boolean> => {
      const reply = await members.demand(members.running[0]!, 'LeaseTimeToLive', { leaseId });
      return reply.grantedTtlSec === '0';
    };
    await until('a lease to expire', isGone);
    await members.settle();
    return undefined;
  }

  /** Waits until a member has applied all writes so far. */
  private async catchUp(member: string): Promise<void> {
    if (this.upToDate.has(member)) return;
    const reply = await this.members.call(member, 'Range', { key: MARKER_KEY, countOnly: true });
    // A learner refuses a linearizable read.
    if ('kind' in reply) await this.members.settle();
    this.upToDate.add(member);
  }

  /** Whether the watches receive exactly `count` responses within a short time. */
  private async receives(count: number): Promise<boolean> {
    const endUs = nowUs() + SHORTCUT_US;
    while (this.received.length < count && nowUs() < endUs) {
      await new Promise<void>((done) => {
        const timer = setTimeout(done, SHORTCUT_US / 1000);
        this.onReceived = () => done(clearTimeout(timer));
      });
    }
    return this.received.length === count;
  }

  private streamTo(member: string): RealWatches {
    if (this.streams.get(member)?.hasEnded === false) return this.streams.get(member)!;
    const stream = new RealWatches({
      connection: this.members.connectionTo(member),
      names: this.members.names,
      markerRevision: this.offsets.revision + 1,
      received: (response) => {
        this.received.push(response);
        this.onReceived();
      },
    });
    this.streams.set(member, stream);
    return stream;
  }

  private closeStream(member: string): void {
    this.streams.get(member)?.close();
    this.streams.delete(member);
  }
}

/** The release of an etcd program, such as `3.6.17`. @throws TrialFailed if the output contains no version */
export function releaseIn(versionOutput: string): string {
  const release = /^etcd Version: (\d+\.\d+\.\d+)/m.exec(versionOutput)?.[1];
  if (release === undefined) throw new TrialFailed('the program does not answer --version as etcd does');
  return release;
}
