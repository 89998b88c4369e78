/*
 * The real members of the differential test: their processes, connections and member list. real-side.ts sends them the steps.
 *
 * They talk to each other directly on 127.0.0.1, without the relays of `verify`, and do not sync their disks.
 */

import type { Client } from '@grpc/grpc-js';
import type { ErrorResponse } from '../../src/model/api/index.ts';
import type { MembershipChange } from '../../src/model/etcd/index.ts';
import { resolve } from '../../src/scenario/resolve.ts';
import { readSections } from '../../src/scenario/schema.ts';
import { nowUs, sleepUntil, TrialFailed, until } from '../../src/tools/verify/real/clock.ts';
import { LONG_CONNECTED_US, RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import { type Method, openConnection, type Reply, send } from '../../src/tools/verify/real/etcd-grpc.ts';
import type { RealNetwork } from '../../src/tools/verify/real/links.ts';
import { freePorts, type Processes } from '../../src/tools/verify/real/processes.ts';
import { FIRST_MEMBERS, type MemberList, raftSettingsOf, type Sequence, SPARE_MEMBERS } from './step.ts';

export const CALL_TIMEOUT_US = 20_000_000;
/** An id that no member has. */
const UNKNOWN_ID = '1';

export class RealMembers {
  /** The members' names by their ids. */
  readonly names: Map<string, string>;
  /** Whether the cluster still consists of the original three members, none of which has been restarted. */
  isPristine = true;
  private readonly cluster: RealCluster;
  /** The current member list. */
  private readonly listed: Map<string, RealMember>;
  private readonly connections = new Map<string, Client>();
  /** The time by which all running members were connected to each other. */
  private connectedUs = nowUs();

  private constructor(cluster: RealCluster) {
    this.cluster = cluster;
    this.names = new Map(cluster.names);
    this.listed = new Map(cluster.members.map((member) => [member.name, member]));
  }

  static async start(processes: Processes, etcd: string, sequence: Pick<Sequence, 'quotaBytes'>): Promise<RealMembers> {
    const cluster = { members: FIRST_MEMBERS, raft: raftSettingsOf(sequence) };
    const scenario = resolve(readSections({ name: 'differential', cluster, workload: { kind: 'idle' } }).file!);
    const network = await directNetwork([...FIRST_MEMBERS, ...SPARE_MEMBERS]);
    // With one call at a time, more threads would only spin.
    const command = () => ['env', 'GOMAXPROCS=1', etcd, '--unsafe-no-fsync'];
    return new RealMembers(await RealCluster.start(scenario.cluster, { processes, network, command }));
  }

  get running(): readonly string[] {
    return [...this.listed.values()].filter(({ isUp }) => isUp).map(({ name }) => name);
  }

  idOf(name: string): string {
    return this.listed.get(name)?.id ?? UNKNOWN_ID;
  }

  connectionTo(name: string): Client {
    if (!this.connections.has(name))
      this.connections.set(name, openConnection(this.cluster.parts.network.placeOf(name).directAddress));
    return this.connections.get(name)!;
  }

  call(name: string, method: Method, message: object = {}): Promise<Reply | ErrorResponse> {
    return new Promise((done) => send(this.connectionTo(name), { method, message, timeoutUs: CALL_TIMEOUT_US }, done));
  }

  /** A call that has to succeed. @throws TrialFailed */
  async demand(name: string, method: Method, message: object = {}): Promise<Reply> {
    const reply = await this.call(name, method, message);
    if ('kind' in reply) throw new TrialFailed(`${method} failed at ${name}: ${reply.text}`);
    return reply;
  }

  /** Waits until all running members follow one leader, and have applied its whole log. @returns the leader's status */
  async settle(): Promise<Reply> {
    let statuses: Reply[] = [];
    const agree = async (): Promise<boolean> => {
      const replies = await Promise.all(this.running.map((name) => this.call(name, 'Status')));
      statuses = replies.filter((reply): reply is Reply => !('kind' in reply));
      if (statuses.length < replies.length) return false;
      const { leader, raftIndex } = statuses[0]!;
      return statuses.every(
        (each) =>
          leader !== '0' &&
          each.leader === leader &&
          each.raftAppliedIndex === raftIndex &&
          each.raftIndex === raftIndex,
      );
    };
    await until('the members to agree', agree, { everyMs: 2 });
    return statuses.find(({ leader, header }) => leader === header.memberId)!;
  }

  async stop(name: string): Promise<void> {
    this.isPristine = false;
    this.disconnect(name);
    await this.listed.get(name)!.end('SIGKILL');
    await this.awaitConnections();
  }

  async start(name: string): Promise<void> {
    const { network } = this.cluster.parts;
    const peers = [...this.listed.keys()].map((peer) => `${peer}=http://${network.placeOf(peer).peerAddress}`);
    const member = this.listed.get(name)!;
    member.start({ 'initial-cluster': peers.join(), 'initial-cluster-state': 'existing' });
    await until(`${name} to serve clients`, () => {
      if (member.failure !== undefined) throw new TrialFailed(member.failure);
      return member.ask('Status').then(() => true);
    });
    await this.awaitConnections();
    this.connectedUs = nowUs();
  }

  async change(asked: string, change: MembershipChange, target: string): Promise<MemberList | ErrorResponse> {
    await sleepUntil(this.connectedUs + LONG_CONNECTED_US);
    const reply = await this.requestChange(asked, change, target);
    if ('kind' in reply) return reply;

    this.isPristine = false;
    if (change === 'remove') {
      this.disconnect(target);
      await this.listed.get(target)!.end('SIGKILL');
      this.listed.delete(target);
    } else if (change !== 'promote') {
      const member = new RealMember(this.cluster, target, this.cluster.members[0]!.raft);
      member.id = reply.member.id;
      this.listed.set(target, member);
      this.names.set(member.id, target);
      // A member id is derived from the URL and the current second. Re-adding the member in the same second would give a different error.
      await sleepUntil(nowUs() + 1_000_000);
    }
    // The response of a follower that has forwarded a promotion may come before that follower has applied it.
    await this.settle();
    const namesOf = (areLearners: boolean): string[] =>
      reply.members
        .filter(({ isLearner }) => isLearner === areLearners)
        .map(({ id }) => this.names.get(id)!)
        .sort();
    return { kind: 'members', voters: namesOf(false), learners: namesOf(true) };
  }

  close(): void {
    for (const connection of this.connections.values()) connection.close();
  }

  private requestChange(asked: string, change: MembershipChange, target: string): Promise<Reply | ErrorResponse> {
    if (change === 'remove') return this.call(asked, 'MemberRemove', { id: this.idOf(target) });
    if (change === 'promote') return this.call(asked, 'MemberPromote', { id: this.idOf(target) });
    const peerUrls = [`http://${this.cluster.parts.network.placeOf(target).peerAddress}`];
    return this.call(asked, 'MemberAdd', { peerUrls, isLearner: change === 'add-learner' });
  }

  /**
   * Waits until the first members, which receive the membership changes, have exactly the other running members as active peers.
   * The metric of a member that has joined later is of no use: it can count a peer twice.
   */
  private async awaitConnections(): Promise<void> {
    for (const name of FIRST_MEMBERS.filter((first) => this.running.includes(first))) {
      await until(`${name} to notice which peers run`, async () => {
        const url = `${this.listed.get(name)!.url}/metrics`;
        const response = await fetch(url, { signal: AbortSignal.timeout(5000) });
        const metrics = await response.text();
        return [...this.listed.values()].every((peer) => {
          const active = new RegExp(`^etcd_network_active_peers.*Remote="${BigInt(peer.id).toString(16)}"} 1$`, 'm');
          return peer.name === name || active.test(metrics) === peer.isUp;
        });
      });
    }
  }

  private disconnect(name: string): void {
    this.connections.get(name)?.close();
    this.connections.delete(name);
  }
}

/** A network with two free ports per member and no relays. It cannot delay or block traffic. */
async function directNetwork(names: readonly string[]): Promise<RealNetwork> {
  const addresses = (await freePorts(2 * names.length)).map((port) => `127.0.0.1:${port}`);
  const placeOf = (name: string) => {
    const [forClients, forPeers] = addresses.slice(2 * names.indexOf(name)) as [string, string];
    return {
      prefix: [],
      listensForClients: forClients,
      listensForPeers: forPeers,
      peerAddress: forPeers,
      directAddress: forClients,
      bypassAddress: forClients,
    };
  };
  return {
    placeOf,
    clientAddress: (name) => placeOf(name).directAddress,
    change: () => {
      throw new TrialFailed('a direct network has no links that could be changed');
    },
    reboot: async () => {},
    learnId: () => {},
    lateness: async () => 0,
    close: () => {},
  };
}
