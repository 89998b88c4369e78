/*
 * Starts real etcd processes for a scenario, and kills, pauses and restarts them for its faults. Raft roles are read from their
 * logs. The `network` gives each member its addresses, and applies the scenario's delays.
 */

import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RaftSettings } from '../../../model/etcd/config.js';
import type { ResolvedScenario } from '../../../scenario/index.js';
import { nowUs, TrialFailed, until } from './clock.js';
import { ask, type Reply } from './etcd-grpc.js';
import type { RealNetwork } from './links.js';
import { type CommandLine, hasEnded, type Processes, signalAndWait } from './processes.js';

/** What a member has logged about an election. */
export interface RoleChange {
  /** When the line arrived, by `nowUs`. */
  readonly atUs: number;
  readonly member: string;
  readonly role: 'leader' | 'follower' | 'pre-candidate' | 'candidate';
  readonly term: number;
}

interface ClusterParts {
  readonly processes: Processes;
  readonly network: RealNetwork;
  /** How a member's etcd is started. */
  readonly command: (member: string) => CommandLine;
}

/** One member: a data folder, and a process that can be killed, paused and started again. */
export class RealMember {
  readonly name: string;
  /** The flags of its next process. */
  raft: RaftSettings;
  /** The last role that its current process has logged. */
  role: RoleChange | undefined = undefined;
  /** In decimal; '' until the cluster has started. */
  id = '';
  private readonly cluster: RealCluster;
  private child: ChildProcess | undefined = undefined;
  private lastLine = '';
  private isExitExpected = false;
  /** The functions that end crashes and stops without a duration. The fault `restart` calls them. */
  readonly endedByRestart: (() => void | Promise<void>)[] = [];
  /** How many overlapping faults keep the member down, and how many keep it paused. */
  private readonly faults = { down: 0, paused: 0 };

  constructor(cluster: RealCluster, name: string, raft: RaftSettings) {
    this.cluster = cluster;
    this.name = name;
    this.raft = raft;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isUp(): boolean {
    return this.child !== undefined && !hasEnded(this.child);
  }

  get dataFolder(): string {
    return join(this.cluster.parts.processes.folder, `${this.cluster.token}-${this.name}`);
  }

  /** The client URL for administration, which bypasses the scenario's delays and network faults. */
  get url(): string {
    return `http://${this.cluster.parts.network.placeOf(this.name).directAddress}`;
  }

  /** A message with its last log line, if it has exited unexpectedly. */
  get failure(): string | undefined {
    return this.isUp || this.isExitExpected ? undefined : `${this.name} has exited: ${this.lastLine}`;
  }

  /**
   * Starts the process, unless it is running or a fault keeps it down.
   *
   * @param ownFlags override the cluster's flags, for example for a member that joins later
   */
  start(ownFlags: Readonly<Record<string, string>> = {}): void {
    if (this.isUp || this.faults.down > 0) return;
    const { cluster, name } = this;
    const { processes, network, command } = cluster.parts;
    const placement = network.placeOf(name);
    const flags = {
      name,
      'data-dir': this.dataFolder,
      'initial-cluster': cluster.members
        .map(({ name }) => `${name}=http://${network.placeOf(name).peerAddress}`)
        .join(),
      'initial-cluster-token': cluster.token,
      'listen-peer-urls': `http://${placement.listensForPeers}`,
      'initial-advertise-peer-urls': `http://${placement.peerAddress}`,
      'listen-client-urls': `http://${placement.listensForClients}`,
      'advertise-client-urls': this.url,
      logger: 'zap',
      ...flagsOf(this.raft),
      ...ownFlags,
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    this.isExitExpected = false;
    this.child = processes.start(name, [...placement.prefix, ...command(name), ...args], { onLine: this.onLogLine });
    this.child.once('exit', () => {
      this.role = undefined;
    });
    if (this.faults.paused > 0) this.child.kill('SIGSTOP');
  }

  /** Sends a signal, and waits until the process has ended. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    this.isExitExpected = true;
    if (signal === 'SIGKILL') this.role = undefined;
    if (this.child !== undefined) await signalAndWait(this.child, signal);
  }

  /** Ends the process. @returns a function that starts it again, once it has ended and no other fault keeps it down */
  takeDown(signal: 'SIGKILL' | 'SIGTERM'): () => Promise<void> {
    this.faults.down++;
    const ended = this.end(signal);
    return async () => {
      await ended;
      this.faults.down--;
      this.start();
    };
  }

  /** Freezes the process. @returns a function that resumes it, unless another fault pauses it too */
  pause(): () => void {
    this.faults.paused++;
    this.child?.kill('SIGSTOP');
    return () => {
      if (--this.faults.paused === 0) this.child?.kill('SIGCONT');
    };
  }

  /** Makes one gRPC call to the member on a new connection, as etcdctl would. @throws Error if the call fails */
  ask(method: Parameters<typeof ask>[1]['method'], message: object = {}, timeoutUs = 5e6): Promise<Reply> {
    return ask(new URL(this.url).host, { method, message, timeoutUs });
  }

  private readonly onLogLine = (line: string): void => {
    this.lastLine = line;
    // After a graceful shutdown, the process lingers for a second without Raft.
    if (this.isExitExpected && line.includes('"stopping remote peer"')) this.role = undefined;
    const [, role, term] = /became (leader|follower|pre-candidate|candidate) at term (\d+)/.exec(line) ?? [];
    if (role === undefined || !this.isUp) return;
    this.role = { atUs: nowUs(), member: this.name, role: role as RoleChange['role'], term: Number(term) };
    this.cluster.roles.push(this.role);
  };
}

function flagsOf(raft: RaftSettings): Readonly<Record<string, string | number | boolean>> {
  const { autoCompaction: auto } = raft;
  return {
    'heartbeat-interval': raft.heartbeatIntervalUs / 1000,
    'election-timeout': raft.electionTimeoutUs / 1000,
    'pre-vote': raft.preVote,
    'strict-reconfig-check': raft.strictReconfigCheck,
    'snapshot-count': raft.snapshotCount,
    'max-request-bytes': raft.maxRequestBytes,
    'backend-batch-interval': `${raft.backendBatchIntervalUs}us`,
    'backend-batch-limit': raft.backendBatchLimit,
    'quota-backend-bytes': raft.quotaBackendBytes,
    ...(auto && {
      'auto-compaction-mode': auto.mode,
      'auto-compaction-retention': auto.mode === 'periodic' ? `${auto.periodUs}us` : auto.revisions,
    }),
  };
}

/** The wait until all peer streams are open. A member dials its peers again every 100 ms. */
const SETTLE_MS = 500;

/** Real members of etcd, as a scenario describes them. */
export class RealCluster {
  readonly parts: ClusterParts;
  readonly members: readonly RealMember[];
  /** In chronological order. */
  readonly roles: RoleChange[] = [];
  /** The `--initial-cluster-token`, with which these members reject the members of any other cluster. */
  readonly token = randomUUID().slice(0, 8);

  private constructor({ members }: ResolvedScenario['cluster'], parts: ClusterParts) {
    this.parts = parts;
    this.members = members.map(({ name, raft }) => new RealMember(this, name, raft));
  }

  /** Starts the members, and waits until all follow the scenario's leader. @throws TrialFailed */
  static async start(config: ResolvedScenario['cluster'], parts: ClusterParts): Promise<RealCluster> {
    const cluster = new RealCluster(config, parts);
    for (const member of cluster.members) member.start();
    await cluster.settle(undefined);
    parts.network.learnIds(new Map(cluster.members.map(({ name, id }) => [name, BigInt(id).toString(16)])));
    await sleep(SETTLE_MS);
    await cluster.settle(cluster.members.find(({ name }) => name === config.leader));
    return cluster;
  }

  /** The member that leads in the highest term, by its own log. */
  get leader(): RealMember | undefined {
    const leaders = this.members.filter(({ role }) => role?.role === 'leader');
    return leaders.sort((a, b) => b.role!.term - a.role!.term)[0];
  }

  /** The members' names by their ids. */
  get names(): ReadonlyMap<string, string> {
    return new Map(this.members.map(({ id, name }) => [id, name]));
  }

  /** Waits until all members follow one leader and have caught up, and records their ids. Moves the leadership to `wanted`. */
  private async settle(wanted: RealMember | undefined): Promise<void> {
    const program = basename(this.parts.command(this.members[0]!.name).at(-1)!);
    await until(`the members of ${program} to follow ${wanted?.name ?? 'a leader'}`, async () => {
      const failure = this.members.find(({ failure }) => failure !== undefined)?.failure;
      if (failure !== undefined) throw new TrialFailed(failure);
      // Call no member before it has logged a role: until then, its port might belong to another program.
      if (this.leader === undefined || this.members.some(({ role }) => role === undefined)) return false;
      const statuses = await Promise.all(this.members.map((member) => member.ask('Status', {}, 1e6)));
      for (const [i, member] of this.members.entries()) member.id = statuses[i]!.header.memberId;
      const { leader } = this;
      const isFollowed = statuses.every(
        (each) => each.leader === leader.id && each.raftAppliedIndex === statuses[0]!.raftIndex,
      );
      if (!isFollowed || wanted === undefined || leader === wanted) return isFollowed;
      await leader.ask('MoveLeader', { targetID: wanted.id });
      return false;
    });
  }
}
