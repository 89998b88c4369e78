/*
 * Checks that a healthy cluster keeps a working leader, and replaces its leader when it should. That is what heartbeats, PreVote,
 * CheckQuorum and leadership transfers are for. A cluster in which they are broken still serves requests between its elections, so the
 * other liveness checks would pass it.
 *
 * This is the end of a run in which `etcdsim check` tests Raft alone, after the cluster has recovered (healing.ts). Each property has
 * one small, scripted *disturbance*, and the outcome that it must have. demands.ts decides which properties apply.
 *
 * In a *round*, every member ticks once, and then all messages are delivered. Members that were removed do not tick.
 */

import { countOccasions } from '../../checking/occasions.ts';
import {
  A_BUSY_TRANSFER_SUCCEEDS,
  A_DEAF_LEADER_IS_REPLACED,
  A_LEADER_STAYS,
  NO_DISRUPTIVE_REJOIN,
} from '../../checking/properties.ts';
import { NONE } from '../../model/raft/types.ts';
import type { CoreCluster, Envelope } from './cluster.ts';
import type { HealedNetwork } from './healed-network.ts';
import type { CoreNode } from './node.ts';
import { raftConfigOf } from './settings.ts';

/** The writes that arrive between two ticks of a busy transfer. A transfer needs fewer round trips than this. */
const WRITES_PER_TICK = 20;

/** What happens while a leader has to stay. A value that is repeated is drawn more often. */
const CIRCUMSTANCES = ['idle', 'idle', 'writes', 'restart', 'failed transfer'] as const;
type Circumstance = (typeof CIRCUMSTANCES)[number];

/** A cluster whose running members all follow one leader, and have applied its whole log. */
interface HealthyCluster {
  readonly leader: CoreNode;
  /** The running voters and learners, including the leader. */
  readonly members: readonly CoreNode[];
  /** The running voters other than the leader. */
  readonly followers: readonly CoreNode[];
}

export interface DisturbanceParts {
  readonly cluster: CoreCluster;
  readonly network: HealedNetwork;
  readonly running: readonly CoreNode[];
  /** One of the other nodes, which take no part. */
  readonly down: CoreNode | undefined;
  /** After this many rounds, a quorum has practically always elected a leader. */
  readonly maxRounds: number;
}

/** @throws ViolationError if a disturbance has the wrong outcome */
export function checkStableLeader(parts: DisturbanceParts): void {
  const { stableLeader: demanded } = parts.cluster.demands;
  if (demanded.length === 0) return;
  const disturbances = new LeaderDisturbances(parts);
  for (const [property, disturb] of [
    [A_LEADER_STAYS, disturbances.leaderStays],
    [A_BUSY_TRANSFER_SUCCEEDS, disturbances.busyTransfer],
    [NO_DISRUPTIVE_REJOIN, disturbances.followerRejoins],
    [A_DEAF_LEADER_IS_REPLACED, disturbances.leaderGoesDeaf],
  ] as const) {
    if (!demanded.includes(property)) continue;
    const healthy = disturbances.healthyCluster();
    if (healthy === undefined) return;
    disturb.call(disturbances, healthy);
  }
}

class LeaderDisturbances {
  private readonly parts: DisturbanceParts;
  private readonly cluster: CoreCluster;
  private readonly network: HealedNetwork;
  // The draws are all made at the start, so that they stay the same when a counterexample loses steps.
  private readonly circumstance: Circumstance;
  private readonly followerNumber: number;
  /** Whether the busy transfer and its writes are requested at the transfer's target, which forwards them to the leader. */
  private readonly isForwarded: boolean;

  constructor(parts: DisturbanceParts) {
    this.parts = parts;
    this.cluster = parts.cluster;
    this.network = parts.network;
    const draws = parts.cluster.streams.stream('stable leader');
    this.circumstance = draws.pickFrom(CIRCUMSTANCES);
    this.followerNumber = draws.below(1e9);
    this.isForwarded = draws.chance(1 / 3);
  }

  /** Sends a heartbeat, which restarts all election timers. @returns the cluster, if it is healthy then */
  healthyCluster(): HealthyCluster | undefined {
    const { running } = this.parts;
    const [leader] = running.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
    if (leader === undefined) return undefined;
    this.heartbeat(leader);

    const { voters, votersOutgoing, learners } = leader.confState;
    const members = running.filter(({ id }) => voters.includes(id) || learners.includes(id));
    const followers = members.filter((node) => node !== leader && voters.includes(node.id));
    const hasQuorum = voters.includes(leader.id) && 2 * (followers.length + 1) > voters.length;
    const isIdle = votersOutgoing.length === 0 && leader.raw.leadTransferee === NONE;
    const hasCaughtUp = ({ raw, appliedIndex }: CoreNode): boolean =>
      raw.lead === leader.id && appliedIndex === leader.raw.lastIndex;
    return hasQuorum && isIdle && members.every(hasCaughtUp) ? { leader, members, followers } : undefined;
  }

  /** No message between running members is lost, so none of them may give up on the leader. Source: Raft paper §5.2. */
  leaderStays(healthy: HealthyCluster): void {
    const { cluster } = this;
    const { leader, members } = healthy;
    countOccasions(cluster.coverage.occasions, A_LEADER_STAYS);
    const { restarted, text: situation } = this.beginCircumstance(healthy);

    // Every election timer has time to expire, and CheckQuorum has time to look twice.
    const rounds = Math.max(cluster.longestTimeoutTicks, 2 * cluster.settings.electionTicks);
    for (let round = 0; round < rounds; round++) {
      if (this.circumstance === 'writes') cluster.act('propose', leader);
      for (const node of members) cluster.act('tick', node);

      // A member that has restarted knows no leader until the next heartbeat.
      const restless = members.find((node) =>
        node === restarted ? node.role !== 'follower' : node.raw.lead !== leader.id,
      );
      if (restless !== undefined) {
        const what = restless === leader ? 'steps down' : `gives up on the leader ${leader.name}`;
        const text = `${restless.name} ${what} ${situation}, though all running members hear each other`;
        throw cluster.violation(A_LEADER_STAYS, restless, text);
      }
      this.network.deliverAll();
    }

    // A leader drops all proposals during a transfer, so it only works again once it has given up the transfer.
    if (this.circumstance !== 'failed transfer' || !cluster.demands.transfers || leader.raw.leadTransferee === NONE)
      return;
    const text = `${leader.name} still drops all proposals two election timeouts ${situation}`;
    throw cluster.violation(A_LEADER_STAYS, leader, text);
  }

  /** The target has to catch up first, and writes keep arriving. Source: Raft thesis §3.10. */
  busyTransfer(healthy: HealthyCluster): void {
    const { cluster } = this;
    const { leader } = healthy;
    const target = this.drawnFollower(healthy);
    if (target === undefined || !cluster.supports('transfer')) return;
    countOccasions(cluster.coverage.occasions, A_BUSY_TRANSFER_SUCCEEDS);
    this.missWrite(leader, target);
    const asked = this.isForwarded && !cluster.settings.disableProposalForwarding ? target : leader;
    cluster.act('transfer', asked, target);

    // Raft gives up a transfer after one election timeout.
    for (let tick = 0; tick < cluster.settings.electionTicks; tick++) {
      let writesLeft = WRITES_PER_TICK;
      const write = (): void => {
        if (leader.role === 'leader' && writesLeft-- > 0) cluster.act('propose', asked);
      };
      this.network.deliverAll({ beforeGeneration: write });
      if (target.role === 'leader') return;
      cluster.act('tick', leader);
    }
    const request = `${leader.name} is asked${asked === leader ? '' : `, through ${asked.name},`} to transfer leadership to ${target.name}`;
    const text = `${request}, which has missed one write. Writes keep arriving and no further message is lost, but ${target.name} is not elected`;
    throw cluster.violation(A_BUSY_TRANSFER_SUCCEEDS, target, text);
  }

  /** With PreVote, a member that cannot win an election raises no term. Source: Raft thesis §9.6. */
  followerRejoins(healthy: HealthyCluster): void {
    const { cluster, network } = this;
    const { leader, followers } = healthy;
    const { term } = leader;
    const follower = this.drawnFollower(healthy);
    if (follower === undefined) return;
    this.missWrite(leader, follower);
    if (followers.some((other) => other !== follower && other.raw.lastIndex <= follower.raw.lastIndex)) return;
    if (leader.raw.lastIndex <= follower.raw.lastIndex) return;
    countOccasions(cluster.coverage.occasions, NO_DISRUPTIVE_REJOIN);

    // The follower times out at least twice while it is cut off. Only its own clock runs, so the leader sends no heartbeat.
    const timeOut = (): void => {
      for (let tick = 0; tick < cluster.longestTimeoutTicks; tick++) cluster.act('tick', follower);
    };
    cluster.narrate(`${follower.name} is cut off`);
    timeOut();
    timeOut();
    network.deliverAll({ isLost: () => true });

    // It returns, and times out again before the leader's next heartbeat reaches it.
    cluster.narrate(`${follower.name} is reconnected`);
    timeOut();
    network.deliverAll();
    this.heartbeat(leader);
    if (leader.role === 'leader' && leader.term === term) return;
    const text = `${follower.name} is cut off, misses one write, times out and returns. Despite PreVote, that deposes the leader ${leader.name}`;
    throw cluster.violation(NO_DISRUPTIVE_REJOIN, follower, text);
  }

  /**
   * A *deaf* leader can send but not receive. CheckQuorum has to end its heartbeats, and PreVote has to keep its campaigns from
   * disturbing the others. Source: Raft thesis §6.2 and §9.6.
   */
  leaderGoesDeaf({ leader, members, followers }: HealthyCluster): void {
    const { cluster } = this;
    if (2 * followers.length <= leader.confState.voters.length) return;
    countOccasions(cluster.coverage.occasions, A_DEAF_LEADER_IS_REPLACED);
    cluster.narrate(`${leader.name} no longer receives messages`);
    const isLost = ({ message }: Envelope): boolean => message.to === leader.id;
    for (let round = 0; round < this.parts.maxRounds; round++) {
      for (const node of members) cluster.act('tick', node);
      this.network.deliverAll({ isLost });
      if (followers.some(({ role }) => role === 'leader')) return;
    }
    const text = `the leader ${leader.name} can send but no longer receive. The other voters are a quorum, but never elect a leader`;
    throw cluster.violation(A_DEAF_LEADER_IS_REPLACED, leader, text);
  }

  /** Starts the drawn circumstance if the cluster allows it. @returns it in words, and the member that it has restarted */
  private beginCircumstance(healthy: HealthyCluster): { readonly text: string; readonly restarted?: CoreNode } {
    const { cluster, circumstance } = this;
    const { down } = this.parts;
    const follower = this.drawnFollower(healthy);
    if (circumstance === 'restart' && follower !== undefined) {
      cluster.act('crash', follower);
      return { text: `after a restart of ${follower.name}`, restarted: follower };
    }
    if (
      circumstance === 'failed transfer' &&
      down !== undefined &&
      cluster.demands.transfers &&
      cluster.supports('transfer')
    ) {
      cluster.act('transfer', healthy.leader, down);
      return { text: `after a request to transfer leadership to ${down.name}, which is down` };
    }
    return { text: circumstance === 'writes' ? 'in a busy cluster' : 'in an idle cluster' };
  }

  private drawnFollower({ followers }: HealthyCluster): CoreNode | undefined {
    return followers.length === 0 ? undefined : followers[this.followerNumber % followers.length];
  }

  /** The leader takes one write, whose messages to the follower are lost. */
  private missWrite(leader: CoreNode, follower: CoreNode): void {
    this.cluster.act('propose', leader);
    this.cluster.narrate(`${follower.name} misses a write of ${leader.name}`);
    this.network.deliverAll({ isLost: ({ message }) => message.to === follower.id });
  }

  /** Ticks the leader alone for one heartbeat interval. */
  private heartbeat(leader: CoreNode): void {
    for (let tick = raftConfigOf(this.cluster.settings).heartbeatTick; tick > 0; tick--) {
      this.cluster.act('tick', leader);
      this.network.deliverAll();
    }
  }
}
