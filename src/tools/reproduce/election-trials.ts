/*
 * Simulates thousands of Raft elections without the rest of etcd, to compare their durations with those published for Raft: in
 * its paper (the suite `raft-paper`), and by Ongaro's simulator AvailSim (`availsim`). The *clock* times one election.
 *
 * LogCabin's order of writes and timers follows RaftConsensus.cc: a candidate writes once before it asks for votes, a voter twice
 * before it responds, and neither does anything else meanwhile. Its minimum and maximum fsync times are calibrated together, against
 * three curves of the Raft paper.
 */

import { Cpu, Program, Simulator } from '../../engine/index.ts';
import { etcdDecisions } from '../../model/etcd/decisions.ts';
import { Disk } from '../../model/etcd/disk.ts';
import { MemberMetrics } from '../../model/etcd/metrics.ts';
import { RaftDriver } from '../../model/etcd/raft-driver.ts';
import { Syncer } from '../../model/etcd/syncer.ts';
import { Wal } from '../../model/etcd/wal.ts';
import { Network } from '../../model/network/index.ts';
import { MemoryStorage } from '../../model/raft/memory-storage.ts';
import { newMessage } from '../../model/raft/message.ts';
import { type Entry, type MemberId, type Message, NONE, type SoftState } from '../../model/raft/types.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';

/** How every election of a series begins. */
export interface ElectionConditions {
  /** How many members are down from the start. They are the first ones, so a crashed leader is among them. */
  readonly down: number;
  /** `different`: each log has a length of its own; which member has which is drawn for each election. */
  readonly logs: 'equal' | 'different';
  /**
   * `fresh`: all timers start with the clock. `heartbeat`: the first member leads, sends everyone a heartbeat and crashes
   * before the next one is due; the clock starts with the crash.
   */
  readonly start: 'fresh' | 'heartbeat';
}

export type ElectionSample = {
  /** From the start of the clock until the new leader was elected, ms. */
  readonly electedMs: number;
  /** From the start of the clock until every other member knew the new leader, ms. */
  readonly heardMs: number;
  /** How many terms it took: 1 if the first vote had a winner. */
  readonly terms: number;
};

/** A running member, in any Raft role. `program` is its simulated process, and `lead` the leader that it knows. */
interface Candidate {
  readonly id: MemberId;
  readonly driver: RaftDriver;
  readonly program: Program;
  lead: MemberId;
}

/** The member that leads before it crashes. */
const LEADER = 1 as MemberId;
const VOTE_BYTES = 100;
/** Ends an election that nobody can win, because the conditions contradict each other. */
const TIMEOUT_US = 3_600_000_000;

/**
 * Runs one election after another, with new members each time. A member consists only of its Raft loop and its WAL.
 *
 * Model: the elections in the `raft-paper` and `availsim` suites run without clients, and members exchange individual packets
 * instead of using peer streams. In reality, a vote arrives later if its stream is down.
 */
export class ElectionSeries {
  private readonly scenario: ResolvedScenario;
  private readonly conditions: ElectionConditions;
  private readonly simulator: Simulator;
  private readonly network: Network;
  private readonly machines: readonly { readonly cpu: Cpu; readonly disk: Disk }[];
  private readonly metrics = new MemberMetrics();
  private candidates: (Candidate | undefined)[] = [];
  private leader: Candidate | undefined;
  private electedUs = 0;

  /** @param seed for all random streams of the series */
  constructor(scenario: ResolvedScenario, conditions: ElectionConditions, seed: string) {
    this.scenario = scenario;
    this.conditions = conditions;
    const simulator = new Simulator(seed);
    this.simulator = simulator;
    this.network = new Network(simulator, scenario.network.config);
    for (const host of scenario.network.hosts) this.network.addHost(host);
    this.machines = scenario.cluster.members.map(({ name, cores, speed, disk }) => {
      const cpu = new Cpu(simulator, cores, speed);
      return { cpu, disk: new Disk({ simulator, cpu, config: disk, owner: name }) };
    });
  }

  run(count: number): ElectionSample[] {
    return Array.from({ length: count }, () => this.runElection());
  }

  private runElection(): ElectionSample {
    const { simulator, conditions } = this;
    for (const candidate of this.candidates) candidate?.program.kill();
    this.leader = undefined;
    const withLeader = conditions.start === 'heartbeat';
    const term = withLeader ? 1 : 0;
    this.candidates = this.logLengths().map((length, i) =>
      i < conditions.down ? undefined : this.startCandidate(i, term, length),
    );
    const startUs = simulator.nowUs + (withLeader ? this.sendLastHeartbeat() : 0);
    // `leadershipChanged` stops the simulator once all running members know the new leader.
    simulator.run(simulator.nowUs + TIMEOUT_US);
    return {
      electedMs: (this.electedUs - startUs) / 1000,
      heardMs: (simulator.nowUs - startUs) / 1000,
      terms: this.leader!.driver.raw.term - term,
    };
  }

  /** Sends the leader's last heartbeat. @returns how long after it the leader crashes, µs */
  private sendLastHeartbeat(): number {
    const { heartbeatIntervalUs } = this.scenario.cluster.members[0]!.raft;
    for (let to = 2; to <= this.machines.length; to++) {
      this.send(newMessage('MsgHeartbeat', LEADER, to as MemberId, 1));
    }
    return Math.round(this.simulator.streams.stream('elections/crash').uniform() * heartbeatIntervalUs);
  }

  private logLengths(): readonly number[] {
    const lengths = this.machines.map((_, i) => i);
    if (this.conditions.logs === 'equal') return lengths.fill(0);
    const draws = this.simulator.streams.stream('elections/logs');
    if (this.conditions.start === 'fresh') return draws.shuffled(lengths);
    // A leader that crashes has the longest log.
    return [lengths.pop()!, ...draws.shuffled(lengths)];
  }

  private startCandidate(i: number, term: number, logLength: number): Candidate {
    const { simulator, metrics } = this;
    const config = this.scenario.cluster.members[i]!;
    const { cpu, disk } = this.machines[i]!;
    const id = (i + 1) as MemberId;
    const storage = new MemoryStorage(this.machines.map((_, other) => (other + 1) as MemberId));
    storage.append(entries(logLength));
    storage.setHardState({ term, vote: NONE, commit: 0 });
    const program = new Program(cpu);
    const syncer = new Syncer({ program, disk });
    const wal = new Wal({
      simulator,
      program,
      config,
      metrics,
      syncer,
      storage,
      decisions: etcdDecisions,
      publish: {},
    });
    const driver = new RaftDriver({
      metrics,
      simulator,
      program,
      config,
      storage,
      wal,
      id,
      decisions: etcdDecisions,
      appliedIndex: 0,
      messageLog: undefined,
    });
    const candidate: Candidate = { id, driver, program, lead: NONE };
    const nothing = (): void => {};
    driver.start(
      {
        leadershipChanged: (soft) => this.leadershipChanged(candidate, soft),
        dispatch: (message) => this.send(message),
        turned: nothing,
      },
      { applier: { add: nothing, written: nothing }, reads: { confirmed: nothing } },
    );
    return candidate;
  }

  private send(message: Message): void {
    const to = this.candidates[message.to - 1];
    if (to === undefined) return;
    const hostOf = (id: MemberId): string => this.scenario.network.hosts[id - 1]!.name;
    this.network.datagram(hostOf(message.from), hostOf(message.to), VOTE_BYTES, () => to.driver.receive(message));
  }

  private leadershipChanged(candidate: Candidate, { lead, raftState }: SoftState): void {
    candidate.lead = lead;
    if (raftState === 'StateLeader') {
      this.leader = candidate;
      this.electedUs = this.simulator.nowUs;
    }
    const { leader } = this;
    if (leader === undefined) return;
    const follows = ({ lead, driver }: Candidate) => lead === leader.id && driver.raw.term === leader.driver.raw.term;
    if (this.candidates.every((each) => each === undefined || follows(each))) this.simulator.stop();
  }
}

function entries(count: number): Entry[] {
  return Array.from({ length: count }, (_, i): Entry => {
    return { term: 1, index: i + 1, type: 'EntryNormal', data: undefined, dataBytes: 0, confChange: undefined };
  });
}
