/*
 * One run of `check` on complete members: whole etcd servers with their network, disks and clients. explore.ts calls it for each random
 * schedule, and `replay` for a stored one.
 *
 * A run has four phases:
 * 1. The members start and elect a leader.
 * 2. The schedule's steps happen: calls of clients, and faults.
 * 3. The faults are *healed*, except those that the schedule means to last, and the cluster gets time to recover.
 * 4. The clients' history is judged, and so is liveness: every client has to get a write and a read through, and then every member has
 *    to serve each kind of request.
 *
 * Invariants are checked at every event of all four phases. A *required member* is a voter without a lasting fault. Liveness is judged only
 * if the required members are a quorum, and one of them can win an election.
 */

import { isStale } from '../../../checking/history/etcd-operation.js';
import { judgeLiveness, type Violation, ViolationError } from '../../../checking/index.js';
import { countOccasions } from '../../../checking/occasions.js';
import { EVERY_MEMBER_SERVES } from '../../../checking/properties.js';
import { owedRevision } from '../../../checking/replay/watches.js';
import { LEADER_STEPS_DOWN } from '../../../checking/step-down.js';
import { requestTimeoutUs } from '../../../model/etcd/config.js';
import { etcdDecisions, type Member, type MemberEvent, type MemberOverrides } from '../../../model/etcd/index.js';
import type { FaultEvent } from '../../../model/faults/index.js';
import { Observations } from '../../../model/observations.js';
import type { MemberId } from '../../../model/raft/types.js';
import { Cluster, policyNamed } from '../../cluster.js';
import { CoverageMeter } from '../coverage.js';
import { someoneCanWin } from '../electable.js';
import type { EncounterLog } from '../steering/situations.js';
import { type CheckedRun, type CheckRunOptions, CheckSubject } from '../subject.js';
import { CheckClients } from './clients.js';
import { FaultSteps } from './fault-steps.js';
import { HistoryJudge } from './history-judge.js';
import { lookAt } from './member-look.js';
import { askEveryMember, type UnservedRequest, unservedText } from './member-service.js';
import { mutatedPolicy } from './mutated-policy.js';
import { type RaftProbe, withProbe } from './raft-probe.js';
import { checkScenario } from './scenario.js';
import { type ClientStep, hasFault, memberNames, type Schedule, withNames } from './schedule.js';

/** How long a cluster without faults may take to recover. */
const RECOVERY_LIMIT_US = 30_000_000;
/** After 15 s, its keepalive time and timeout, a client notices that its connection is dead and renews its watch. */
const WATCH_RECOVERY_LIMIT_US = 60_000_000;
/** A balancer that draws may pick members outside the cluster many times in a row, but not for so long. */
const RANDOM_BALANCER_LIMIT_US = 150_000_000;
/** How long the members have to elect the first leader. */
const START_US = 20_000_000;
const POLL_INTERVAL_US = 100_000;
/** The lessor looks every half second. The rest is for its revocation to be applied. */
const LEASE_GRACE_US = 2_000_000;
/** More events than any run without a livelock needs. */
const MAX_EVENTS = 400_000;

/**
 * Runs one schedule on complete members. The invariants are checked at every event, history and liveness at the end.
 *
 * @throws any error other than a violation or an InvariantError, since it must be a bug of the check itself
 */
export function runSchedule(schedule: Schedule, options: CheckRunOptions = {}): CheckedRun {
  return new CheckRun(schedule, options).run();
}

class CheckRun {
  private readonly schedule: Schedule;
  private readonly subject: CheckSubject;
  private readonly cluster: Cluster;
  private readonly coverage = new CoverageMeter();
  private readonly clients: CheckClients;
  private readonly faults: FaultSteps;
  private readonly publishFault: ((event: FaultEvent) => void) | undefined;
  private readonly history: HistoryJudge;
  private readonly encounters: EncounterLog | undefined;
  /** When the TTL of any lease last began to run. */
  private leasesStartedUs = 0;
  private started = false;
  private startUs = 0;
  private healedUs = 0;
  /** The newest revision that a client was told of after everything was healed. */
  private lastRevision = 0;

  constructor(schedule: Schedule, options: CheckRunOptions) {
    const { mutant, observations = new Observations() } = options;
    const { settings, seed } = schedule;
    this.schedule = schedule;
    this.encounters = options.encounters;
    this.history = new HistoryJudge(memberNames(settings));
    this.subject = new CheckSubject(settings, 'members', options);
    const { monitor, overrides, plugIns } = this.subject;
    monitor.listenTo(observations);
    observations.subscribe('roles', this.observe);
    observations.subscribe('steps', this.observe);
    const requestKinds = new Map<number, string>();
    if (this.encounters !== undefined) {
      observations.subscribe('requests', (event) => {
        if (event.kind === 'request-issued') requestKinds.set(event.id, event.request.kind);
        else if (event.kind === 'request-begun') this.meet(requestKinds.get(event.id)!, event.member);
      });
    }
    const client = mutant?.client;
    this.cluster = new Cluster(checkScenario(settings), `check/${seed}`, {
      observations,
      overrides: withProbe(withCheckpoints(overrides, settings.leaseCheckpointMs), this.probe()),
      policyNamed: client ? mutatedPolicy(client) : (name) => plugIns?.balancer(name) ?? policyNamed(name),
      initialVoters: Array.from({ length: settings.voters }, (_, i) => (i + 1) as MemberId),
    });
    const { simulator } = this.cluster;
    plugIns?.beatWith(simulator);
    this.clients = new CheckClients(this.cluster, this.history.log);
    this.publishFault = observations.publisher('faults');
    this.faults = new FaultSteps(this.cluster, (kind, injection) => {
      this.coverage.faults.push(injection.fault);
      if (kind === 'fault-struck') this.meet(injection.fault, injection.member);
      this.publishFault?.({ atUs: simulator.nowUs, kind, ...injection });
    });
  }

  run(): CheckedRun {
    const { cluster, clients, coverage } = this;
    let violation: Violation | undefined;
    try {
      this.runAndHeal();
      violation = this.judge();
    } catch (error) {
      violation = this.subject.violationOf(error, cluster.simulator.nowUs);
    }
    const operations = [...clients.operations, ...clients.open];
    coverage.counts.operations = operations.length;
    coverage.counts.reads = operations.filter(
      ({ request, outcome }) => outcome?.kind === 'range' && !isStale(request),
    ).length;
    const { eventCount: events, nowUs: endUs } = cluster.simulator;
    coverage.finish(this.subject);
    return {
      violation,
      known: this.history.known,
      calledDecisions: this.subject.plugIns?.calledDecisions,
      coverage,
      events,
      startUs: this.startUs,
      endUs,
      history: { operations, watches: clients.watches },
    };
  }

  private readonly observe = (event: MemberEvent): void => {
    this.coverage.observe(event, this.cluster.members);
    this.history.observe(event);
    if (event.kind === 'configured') this.subject.stepDownRule?.configured(event.member, event.config);
    if (event.kind === 'lease-started' || event.kind === 'lease-renewed' || event.kind === 'stepped-down')
      this.leasesStartedUs = event.atUs;
    this.encounters?.observe(event);
    this.meet(event.kind, event.member);
    if (this.started) this.faults.observe(event);
  };

  private meet(event: string, name: string): void {
    if (this.encounters === undefined || !this.started || this.healedUs > 0) return;
    const { members, simulator } = this.cluster;
    const atMs = Math.floor((simulator.nowUs - this.startUs) / 1000);
    if (atMs >= this.schedule.runMs) return;
    const look = lookAt(members.find((member) => member.name === name)!, simulator.nowUs);
    if (look !== undefined) this.encounters.add(event, look, atMs);
  }

  private takeClientStep(step: ClientStep, subject: Member | undefined): void {
    const { schedule, faults, clients } = this;
    const { via } = withNames(step, schedule.settings);
    clients.perform(step, (schedule.runMs - step.atMs) * 1000, via && faults.byRole(via, subject));
  }

  /** Tells the rule on stepping down what each member's Raft does. */
  private probe(): RaftProbe {
    const { stepDownRule: rule, isChecked } = this.subject;
    const names = memberNames(this.schedule.settings);
    return {
      receiving: ({ id }, { type, from, term }) => {
        this.meet(type, names[id - 1]!);
        rule?.received(names[id - 1]!, { from: names[from - 1]!, term });
      },
      acted: ({ id, raft }) => rule?.update(names[id - 1]!, raft),
      ticked: ({ id, raft }) => {
        const member = names[id - 1]!;
        const text = rule?.ticked(member, raft);
        if (text === undefined) return;
        this.history.causes.overstayed(member);
        if (!isChecked(LEADER_STEPS_DOWN)) return;
        throw new ViolationError({ property: LEADER_STEPS_DOWN, atUs: this.cluster.simulator.nowUs, member, text });
      },
    };
  }

  /** Runs the steps of the schedule, heals everything and waits until the cluster has recovered. */
  private runAndHeal(): void {
    const { schedule, cluster, clients, faults } = this;
    const { simulator, members } = cluster;
    const initial = hasFault(schedule.steps, 'add-learner') ? members.slice(0, schedule.settings.voters) : members;
    for (const member of initial) member.start();
    if (schedule.connectsDirectly) for (const member of initial) clients.directClient(member).dial(() => {});
    while (simulator.nowUs < START_US && !isSettled(cluster, schedule.settings.voters)) {
      simulator.run(simulator.nowUs + POLL_INTERVAL_US);
    }
    this.started = true;
    this.startUs = simulator.nowUs;
    for (const step of schedule.steps) {
      if (step.kind === 'fault') faults.schedule(withNames(step, schedule.settings));
      else faults.whenDue(step, (subject) => this.takeClientStep(step, subject));
    }
    this.runUntil(simulator.nowUs + schedule.runMs * 1000);
    this.runUntil(clients.busyUntilUs);
    this.publishFault?.({ atUs: simulator.nowUs, kind: 'all-healed' });
    faults.heal();
    clients.isOver = true;
    if (schedule.settings.quotaBytes !== undefined)
      for (const member of members) member.disturb({ ignoresQuota: true });
    this.healedUs = simulator.nowUs;
    this.waitUntil(() => this.hasRecovered());
  }

  private judge(): Violation | undefined {
    const { clients, history, coverage } = this;
    const [healthyVoters, voters] = [this.requiredMembers().length, this.voters().length];
    const hasQuorum = healthyVoters === voters || (!this.subject.needsAllVoters && 2 * healthyVoters > voters);
    const unserved = hasQuorum ? this.serveEveryClient() : new Set<number>();
    const judgesLiveness = hasQuorum && this.canHaveLeader();
    const isWanted = (violation?: Violation): boolean =>
      violation !== undefined && this.subject.isChecked(violation.property);
    const livenessViolation = judgesLiveness
      ? (this.judgeLiveness().find(isWanted) ?? this.judgeService(unserved) ?? this.judgeLeaseEnds())
      : undefined;
    let first = [...history.judge(clients, coverage.occasions), livenessViolation].find(isWanted);
    if (judgesLiveness) {
      first ??= [this.judgeReads()].find(isWanted);
      first ??= [this.judgeMembers()].find(isWanted);
    }
    if (history.isLinearizable) coverage.counts.histories++;
    if (!judgesLiveness || first !== undefined) return first;
    coverage.counts.recoveries++;
    countOccasions(coverage.occasions, 'Every Member Is Back', coverage.counts.restarts);
    countOccasions(coverage.occasions, 'Every Operation Ends', clients.patientCalls);
    return undefined;
  }

  /** Waits until all leases have expired. Each may need its TTL, a new leader's extension, and a second attempt at its revocation. */
  private judgeLeaseEnds(): Violation | undefined {
    if (!this.schedule.awaitsLeases) return undefined;
    const { log } = this.history;
    const { simulator, members } = this.cluster;
    const { raft } = members[0]!.config;
    const { leases } = log.state;
    const ttlsUs = log.entries.flatMap(({ command }) => (command.kind === 'lease-grant' ? command.ttlSec * 1e6 : []));
    const longestUs =
      Math.max(1e6 + 1.5 * raft.electionTimeoutUs, ...ttlsUs) +
      raft.electionTimeoutUs +
      requestTimeoutUs(raft) +
      LEASE_GRACE_US;
    this.leasesStartedUs = simulator.nowUs;
    const isOverdue = (): boolean => simulator.nowUs > this.leasesStartedUs + longestUs;
    const remaining = (): readonly number[] => leases.filter((id) => log.state.leases.includes(id));
    this.waitUntil(() => remaining().length === 0 || isOverdue(), longestUs + RECOVERY_LIMIT_US);
    countOccasions(this.coverage.occasions, 'Lease Ends', leases.length - remaining().length);
    if (remaining().length === 0 || !isOverdue() || !this.hasRecovered()) return undefined;
    const text = `lease ${remaining()[0]} is still there ${longestUs / 1e6} s after the last renewal or election`;
    return { property: 'Lease Ends', atUs: simulator.nowUs, member: '', text };
  }

  /** Waits until a write of each client is acknowledged and has reached all watches. @returns the clients without one */
  private serveEveryClient(): ReadonlySet<number> {
    const waiting = this.retryOnAllClients('put');
    this.waitUntil(
      () => waiting.size === 0 && this.hasRecovered() && !this.requiredMembers().some(({ isJoint }) => isJoint),
    );
    // A rolling restart may still be going on.
    const wasRecovered = this.hasRecovered();
    if (this.areAllRequired())
      this.waitUntil(
        () => this.owedRevision() === undefined && (!wasRecovered || this.hasRecovered()),
        WATCH_RECOVERY_LIMIT_US,
      );
    return waiting;
  }

  /** Lets each client repeat a call until it succeeds. @returns a live set of those that are still trying */
  private retryOnAllClients(ask: 'put' | 'get'): ReadonlySet<number> {
    const waiting = new Set<number>();
    for (let i = 0; i < this.schedule.settings.clients; i++) {
      waiting.add(i);
      this.clients.insist(i, ask, (revision) => {
        waiting.delete(i);
        this.lastRevision = Math.max(this.lastRevision, revision);
      });
    }
    return waiting;
  }

  private judgeLiveness(): Violation[] {
    const { cluster, healedUs, clients } = this;
    const members = this.requiredMembers();
    const { openOperations } = clients;
    return judgeLiveness({ endUs: cluster.simulator.nowUs, healedUs, members, openOperations }, RECOVERY_LIMIT_US);
  }

  /** Checks that reads succeed again. Linearizability does not cover this: it holds even if every read fails. */
  private judgeReads(): Violation | undefined {
    const waiting = this.retryOnAllClients('get');
    this.waitUntil(() => waiting.size === 0);
    return this.judgeClients(waiting, 'linearizable read answered');
  }

  /** Checks that each running voter and learner serves the requests that its role allows. */
  private judgeMembers(): Violation | undefined {
    const { cluster, clients, history } = this;
    const unserved = askEveryMember(clients, this.servingMembers(), history.log.state.store.revision);
    // A membership change that was still in flight may remove a member in the meantime.
    const owed = (): UnservedRequest[] => [...unserved].filter(({ member }) => this.servingMembers().includes(member));
    this.waitUntil(() => owed().length === 0);
    const [first] = owed();
    if (first === undefined || !this.canHaveLeader()) return undefined;
    const text = unservedText(owed(), RECOVERY_LIMIT_US);
    return { property: EVERY_MEMBER_SERVES, atUs: cluster.simulator.nowUs, member: first.member.name, text };
  }

  private judgeClients(waiting: ReadonlySet<number>, awaited: string): Violation | undefined {
    const { nowUs: atUs } = this.cluster.simulator;
    const { balancer } = this.schedule.settings;
    if (!this.areAllRequired()) {
      // pick-first is known to stay with a member that it reaches, even if that member was removed or is cut off.
      if (balancer === 'pick-first') return undefined;
      if (balancer !== 'round-robin') this.waitUntil(() => waiting.size === 0, RANDOM_BALANCER_LIMIT_US);
    }
    const [unserved] = waiting;
    if (unserved === undefined) return undefined;
    const name = `client${unserved + 1}`;
    const text = `${name} has had no ${awaited} in ${RECOVERY_LIMIT_US / 1e6} s, though there is a quorum`;
    return { property: 'Every Client Gets Through', atUs, member: name, text };
  }

  private judgeService(unserved: ReadonlySet<number>): Violation | undefined {
    const clientViolation = this.judgeClients(unserved, 'write acknowledged');
    if (clientViolation !== undefined) return clientViolation;
    const atUs = this.cluster.simulator.nowUs;
    const joint = this.requiredMembers().find(({ isJoint }) => isJoint);
    if (joint !== undefined) {
      const text = `${joint.name} is still in a joint configuration`;
      return { property: 'A Change Ends', atUs, member: joint.name, text };
    }
    // A watch on a member that was removed or is cut off gets no events. This is so in etcd, too.
    const owed = this.owedRevision();
    if (owed === undefined || !this.areAllRequired()) return undefined;
    const text = `a watch has not seen revision ${owed} in ${WATCH_RECOVERY_LIMIT_US / 1e6} s`;
    return { property: 'Watch Reliable', atUs, member: '', text };
  }

  /** A revision that some watch has yet to see. */
  private owedRevision(): number | undefined {
    return [...this.clients.openWatches.keys()]
      .map((watch) => owedRevision(watch, this.history.log, this.lastRevision))
      .find(Boolean);
  }

  private waitUntil(done: () => boolean, limitUs = RECOVERY_LIMIT_US): void {
    const { simulator, members } = this.cluster;
    const untilUs = simulator.nowUs + limitUs;
    while (simulator.nowUs < untilUs && !done()) {
      // An operator restarts every member whose vote is still needed, even one that knows that it was removed.
      const needed = new Set(
        this.requiredMembers().flatMap((member) => [member.id, ...(member.up ? member.electors : [])]),
      );
      for (const member of members) {
        if (!member.up && needed.has(member.id) && !this.faults.holds(member)) member.start();
      }
      if (this.history.log.state.alarms.length > 0) this.cluster.leader?.maintenance?.disarm(() => {});
      this.runUntil(simulator.nowUs + POLL_INTERVAL_US);
    }
  }

  private runUntil(untilUs: number): void {
    const { simulator } = this.cluster;
    while (simulator.nowUs < untilUs) {
      simulator.run(Math.min(untilUs, simulator.nowUs + POLL_INTERVAL_US));
      if (simulator.eventCount <= MAX_EVENTS) continue;
      const text = `more than ${MAX_EVENTS} events in one run`;
      throw new ViolationError({ property: 'No Livelock', atUs: simulator.nowUs, member: '', text });
    }
  }

  /** The members that must work: the voters without a lasting fault. */
  private requiredMembers(): readonly Member[] {
    const voters = this.voters();
    return this.cluster.members.filter((member) => voters.includes(member.id) && !this.faults.holds(member));
  }

  /** The required members, and the running learners without a lasting fault. */
  private servingMembers(): readonly Member[] {
    const learners = this.cluster.leader?.learners ?? [];
    const isServing = (member: Member): boolean =>
      member.up && learners.includes(member.id) && !this.faults.holds(member);
    return [...this.requiredMembers(), ...this.cluster.members.filter(isServing)];
  }

  private areAllRequired(): boolean {
    return this.requiredMembers().length === this.cluster.members.length;
  }

  /** The voters according to the member that has applied most. */
  private voters(): readonly MemberId[] {
    return [...this.cluster.members].sort((a, b) => b.appliedIndex - a.appliedIndex)[0]!.voters;
  }

  /** False if changes of membership have left no member that can win an election. */
  private canHaveLeader(): boolean {
    const { steps, settings } = this.schedule;
    if (!hasFault(steps, 'change-members')) return true;
    // With neither PreVote nor CheckQuorum, no leader learns that a removed member has raised the term of one of its followers.
    if (!settings.preVote && !settings.checkQuorum) return false;
    if (this.requiredMembers().some(({ role }) => role === 'leader')) return true;
    const running = this.cluster.members.filter((member) => member.up && !this.faults.holds(member));
    return someoneCanWin(running, settings.preVote);
  }

  /** Whether all required members follow one leader and have applied its log, and no call is open. */
  private hasRecovered(): boolean {
    const members = this.requiredMembers();
    const term = members.reduce((highest, member) => Math.max(highest, member.term), 0);
    const leader = members.find((member) => member.role === 'leader' && member.term === term);
    if (leader === undefined || this.clients.openOperations.length > 0) return false;
    return members.every(
      (member) => member.up && member.leader === leader.name && member.appliedIndex === leader.commitIndex,
    );
  }
}

function isSettled({ leader, members }: Cluster, voters: number): boolean {
  if (leader === undefined || leader.commitIndex === 0) return false;
  return members.slice(0, voters).every((member) => member.leader === leader.name);
}

function withCheckpoints(
  overrides: MemberOverrides | undefined,
  intervalMs: number | undefined,
): MemberOverrides | undefined {
  if (intervalMs === undefined) return overrides;
  return () => {
    const own = overrides?.();
    return { ...own, decisions: { ...(own?.decisions ?? etcdDecisions), leaseCheckpointUs: intervalMs * 1000 } };
  };
}
