import { isStale } from '../../../checking/history/etcd-operation.js';
import {
  acknowledgedEvents,
  certaintyOf,
  judgeEtcdHistory,
  judgeLeases,
  judgeLiveness,
  judgeSessions,
  judgeWatches,
  type MemberRestart,
  type Violation,
  ViolationError,
} from '../../../checking/index.js';
import type { Member, MemberEvent } from '../../../model/etcd/index.js';
import type { FaultEvent } from '../../../model/faults/index.js';
import { Observations } from '../../../model/observations.js';
import type { MemberId } from '../../../model/raft/types.js';
import { Cluster, policyNamed } from '../../cluster.js';
import { CoverageMeter } from '../coverage.js';
import { someoneCanWin } from '../electable.js';
import { type CheckedRun, type CheckRunOptions, type KnownViolation, Subject } from '../subject.js';
import { CheckClients } from './clients.js';
import { FaultSteps } from './fault-steps.js';
import { mutatedPolicy } from './mutated-policy.js';
import { checkScenario } from './scenario.js';
import { type Schedule, withNames } from './schedule.js';

/** How long a cluster without faults may take to recover. */
const QUIET_US = 30_000_000;
/** After 15 s, its keepalive time and timeout, a client notices that its connection is dead and renews its watch. */
const WATCH_QUIET_US = 60_000_000;
/** How long the members have to elect the first leader. */
const START_US = 20_000_000;
const POLL_INTERVAL_US = 100_000;
/** The lessor looks every half second, and again three seconds later. The rest is for an election. */
const LEASE_GRACE_US = 6_000_000;
/** The events after which etcd may end a lease early. */
const EARLY_ENDS = {
  'leases-expired-in-pause': 'a deposed leader wakes from a pause and revokes leases that were renewed elsewhere',
  'expired-leases-restarted': 'after a refused membership change, a leader renews a lease that it is revoking',
} as const;
/** Configurations to try for each history. A history that needs more passes. */
const SEARCH_LIMIT = 3_000;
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
  private readonly subject: Subject;
  private readonly cluster: Cluster;
  private readonly coverage = new CoverageMeter();
  private readonly clients: CheckClients;
  private readonly faults: FaultSteps;
  private readonly publishFault: ((event: FaultEvent) => void) | undefined;
  private readonly restarts: MemberRestart[] = [];
  private readonly leaderChangesUs: number[] = [];
  private started = false;
  private startUs = 0;
  private healedUs = 0;
  /** The newest revision that a client was told of after everything was healed. */
  private lastRevision = 0;

  /** The leases that etcd too may end early, and why. */
  private readonly excusedLeases = new Map<number, string>();
  private known: KnownViolation | undefined = undefined;

  constructor(schedule: Schedule, options: CheckRunOptions) {
    const { mutant, observations = new Observations() } = options;
    const { settings, seed } = schedule;
    this.schedule = schedule;
    this.subject = new Subject(settings, 'members', options);
    const { monitor, overrides, plugIns } = this.subject;
    monitor.listenTo(observations);
    observations.subscribe('roles', this.heard);
    observations.subscribe('steps', this.heard);
    const client = mutant?.client;
    this.cluster = new Cluster(checkScenario(settings), `check/${seed}`, {
      observations,
      overrides,
      policyNamed: client ? mutatedPolicy(client) : (name) => plugIns?.balancer(name) ?? policyNamed(name),
      initialVoters: Array.from({ length: settings.voters }, (_, i) => (i + 1) as MemberId),
    });
    const { simulator, programs } = this.cluster;
    plugIns?.beatWith(simulator);
    const clients = programs.map((program) => program.newClient('c'));
    this.clients = new CheckClients(simulator, clients);
    this.publishFault = observations.publisher('faults');
    this.faults = new FaultSteps(this.cluster, (kind, injection) => {
      this.coverage.faults.push(injection.fault);
      this.publishFault?.({ atUs: simulator.nowUs, kind, ...injection });
    });
  }

  run(): CheckedRun {
    const { cluster, clients, coverage } = this;
    let violation: Violation | undefined;
    try {
      this.live();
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
    const { known, startUs } = this;
    return { violation, known, coverage, events, startUs, endUs, history: { operations, watches: clients.watches } };
  }

  private readonly heard = (event: MemberEvent): void => {
    this.coverage.heard(event, this.cluster.members);
    if (event.kind === 'started' && event.isRestart) this.restarts.push(event);
    if (event.kind === 'became-leader') this.leaderChangesUs.push(event.atUs);
    if ('leaseIds' in event) for (const id of event.leaseIds) this.excusedLeases.set(id, EARLY_ENDS[event.kind]);
    if (this.started) this.faults.heard(event);
  };

  /** Runs the steps of the schedule, heals everything and waits until the cluster has recovered. */
  private live(): void {
    const { schedule, cluster, clients, faults } = this;
    const { simulator, members } = cluster;
    for (const member of members) member.start();
    while (simulator.nowUs < START_US && !isSettled(cluster, schedule.settings.voters)) {
      simulator.run(simulator.nowUs + POLL_INTERVAL_US);
    }
    this.started = true;
    this.startUs = simulator.nowUs;
    for (const step of schedule.steps) {
      if (step.kind === 'fault') faults.schedule(withNames(step, schedule.settings));
      else faults.whenDue(step, () => clients.perform(step, (schedule.runMs - step.atMs) * 1000));
    }
    this.runUntil(simulator.nowUs + schedule.runMs * 1000);
    this.runUntil(clients.busyUntilUs);
    this.publishFault?.({ atUs: simulator.nowUs, kind: 'all-healed' });
    faults.heal();
    this.healedUs = simulator.nowUs;
    this.waitUntil(() => this.hasRecovered());
  }

  private judge(): Violation | undefined {
    const { clients, restarts, leaderChangesUs, healedUs } = this;
    const [left, voters] = [this.required().length, this.voters().length];
    const isAlive = left === voters || (!this.subject.needsAllVoters && 2 * left > voters);
    const unserved = isAlive ? this.serveEveryClient() : [];
    const judgesLiveness = isAlive && this.canHaveLeader();
    const { operations, watches } = clients;
    const { verdict, explanation } = judgeEtcdHistory(operations, { limit: SEARCH_LIMIT });
    if (verdict === 'linearizable') this.coverage.counts.histories++;
    if (explanation !== undefined && !this.isDoubtful(explanation.property)) {
      const { property, reason, operations: blamed } = explanation;
      const last = blamed.reduce((latest, { returned }) => Math.max(latest, returned), 0);
      const words = blamed.map(({ client, asked, answer }) => `${client}: ${asked} -> ${answer}`).join('; ');
      return { property, atUs: last, member: '', text: `${reason}: ${words}` };
    }
    const leaseOptions = {
      graceUs: LEASE_GRACE_US,
      leaderChangesUs: [...leaderChangesUs, healedUs],
      driftRatio: 0.01,
      excuses: (leaseId: number, violation: Violation): boolean => {
        const cause = this.excusedLeases.get(leaseId);
        if (cause === undefined) return false;
        this.known ??= { ...violation, cause };
        return true;
      },
    };
    const [violation] = [
      ...judgeSessions(operations, restarts),
      ...judgeWatches(watches, acknowledgedEvents(operations)),
      ...judgeLeases(operations, leaseOptions),
      ...(judgesLiveness ? this.judgeLiveness() : []),
    ];
    const first = violation ?? (judgesLiveness ? (this.judgeService(unserved) ?? this.judgeReads()) : undefined);
    if (judgesLiveness && first === undefined) this.coverage.counts.recoveries++;
    return first;
  }

  /** Waits until a write of each client is acknowledged and has reached all watches. @returns the clients without one */
  private serveEveryClient(): readonly number[] {
    const waiting = this.insist('put');
    this.waitUntil(() => waiting.size === 0 && this.hasRecovered() && !this.required().some(({ isJoint }) => isJoint));
    if (this.areAllRequired()) this.waitUntil(() => this.areWatchesUpToDate(), WATCH_QUIET_US);
    return [...waiting];
  }

  /** Lets each client repeat a call until it succeeds. @returns those that are still trying, at any time */
  private insist(ask: 'put' | 'get'): ReadonlySet<number> {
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

  /** Writes without a response may have happened in an order other than the one that such a read is compared with. */
  private isDoubtful(property: string): boolean {
    return property === 'Serializable Reads' && this.clients.operations.some((each) => certaintyOf(each) === 'unknown');
  }

  private judgeLiveness(): Violation[] {
    const { cluster, healedUs, clients } = this;
    const members = this.required();
    const { openOperations } = clients;
    return judgeLiveness({ endUs: cluster.simulator.nowUs, healedUs, members, openOperations }, QUIET_US);
  }

  /** A history in which every read fails is linearizable. */
  private judgeReads(): Violation | undefined {
    const waiting = this.insist('get');
    this.waitUntil(() => waiting.size === 0);
    return this.judgeClients(waiting, 'linearizable read answered');
  }

  private judgeClients([unserved]: Iterable<number>, awaited: string): Violation | undefined {
    // pick-first is known to stay with a member that it reaches, even if that member was removed or is cut off.
    const isPinned = this.schedule.settings.balancer === 'pick-first' && !this.areAllRequired();
    if (unserved === undefined || isPinned) return undefined;
    const name = `client${unserved + 1}`;
    const text = `${name} has had no ${awaited} in ${QUIET_US / 1e6} s, though there is a quorum`;
    return { property: 'Every Client Gets Through', atUs: this.cluster.simulator.nowUs, member: name, text };
  }

  private judgeService(unserved: readonly number[]): Violation | undefined {
    const ofClients = this.judgeClients(unserved, 'write acknowledged');
    if (ofClients !== undefined) return ofClients;
    const atUs = this.cluster.simulator.nowUs;
    const joint = this.required().find(({ isJoint }) => isJoint);
    if (joint !== undefined) {
      const text = `${joint.name} is still in a joint configuration`;
      return { property: 'A Change Ends', atUs, member: joint.name, text };
    }
    // A watch on a member that was removed or is cut off gets no events. This is so in etcd, too.
    if (this.areWatchesUpToDate() || !this.areAllRequired()) return undefined;
    const text = `a watch has not seen revision ${this.lastRevision} in ${WATCH_QUIET_US / 1e6} s`;
    return { property: 'Watch Reliable', atUs, member: '', text };
  }

  private areWatchesUpToDate(): boolean {
    return this.clients.watches.every(({ observations }) => {
      const last = observations.at(-1);
      if (last === undefined || last.kind === 'canceled') return last !== undefined;
      return (last.kind === 'resumed' ? last.fromRevision : last.revision) >= this.lastRevision;
    });
  }

  private waitUntil(done: () => boolean, quietUs = QUIET_US): void {
    const { simulator, members } = this.cluster;
    const untilUs = simulator.nowUs + quietUs;
    while (simulator.nowUs < untilUs && !done()) {
      // An operator restarts every member whose vote is still needed, even one that knows that it was removed.
      const needed = new Set(this.required().flatMap((member) => [member.id, ...(member.up ? member.electors : [])]));
      for (const member of members) {
        if (!member.up && needed.has(member.id) && !this.faults.holds(member)) member.start();
      }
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
  private required(): readonly Member[] {
    const voters = this.voters();
    return this.cluster.members.filter((member) => voters.includes(member.id) && !this.faults.holds(member));
  }

  private areAllRequired(): boolean {
    return this.required().length === this.cluster.members.length;
  }

  /** The voters according to the member that has applied most. */
  private voters(): readonly MemberId[] {
    return [...this.cluster.members].sort((a, b) => b.appliedIndex - a.appliedIndex)[0]!.voters;
  }

  /** False if changes of membership have left no member that can win an election. */
  private canHaveLeader(): boolean {
    const { steps, settings } = this.schedule;
    if (!steps.some((step) => step.kind === 'fault' && step.action === 'change-members')) return true;
    // Without both, no leader learns that a removed member has raised the term of one of its followers.
    if (!settings.preVote && !settings.checkQuorum) return false;
    if (this.required().some(({ role }) => role === 'leader')) return true;
    const running = this.cluster.members.filter((member) => member.up && !this.faults.holds(member));
    return someoneCanWin(running, settings.preVote);
  }

  /** Whether all required members follow one leader and have applied its log, and no call is open. */
  private hasRecovered(): boolean {
    const members = this.required();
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
