/*
 * Times the steps of a *schedule*, the script of one run of `etcdsim check` on complete etcd members, and injects its faults.
 *
 * A step is due at a fixed time, or at a delay `after` the nth event of some kind. The member at which that event happened is
 * the step's *subject*. When the schedule ends, the cluster is *healed*: all faults end, except those marked as `lasting`.
 */

import { invariant, optionValues } from '../../engine/index.ts';
import type { Member, MemberEvent } from '../../model/etcd/index.ts';
import { faults, type Injection, injectionOf } from '../../model/faults/index.ts';
import type { Cluster } from '../../run/cluster.ts';
import type { Narrative } from '../narrative.ts';
import type { FaultStep, ScheduleStep, Target } from './schedule.ts';

/** Is called when a fault is injected or ends. */
type FaultListener = (kind: 'fault-struck' | 'fault-ended', injection: Injection) => void;

/** Starts the faults of a schedule, and ends them all when the cluster is to be healed. */
export class FaultSteps {
  private readonly cluster: Cluster;
  private readonly onFault: FaultListener;
  private readonly narrative: Narrative | undefined;
  /** The steps that wait for events. `left` counts the events that are still to come. */
  private readonly waiting: { readonly step: ScheduleStep; readonly take: (subject?: Member) => void; left: number }[] =
    [];
  /** The functions that end the active faults, apart from the lasting ones. */
  private readonly ends = new Set<() => void>();
  /** Members with a lasting fault. */
  private readonly permanentlyFaulty = new Set<Member>();
  /** The fault steps, in the order in which they were scheduled. */
  private readonly steps: FaultStep[] = [];
  private lastLeader: Member | undefined;
  private healed = false;

  constructor(cluster: Cluster, onFault: FaultListener, narrative?: Narrative) {
    this.cluster = cluster;
    this.onFault = onFault;
    this.narrative = narrative;
  }

  /** @param position the step's position in the schedule */
  schedule(step: FaultStep, position: number): void {
    this.steps.push(step);
    this.whenDue(step, (subject) => this.injectIntoTargets(step, position, subject));
  }

  /** Calls `action` at the time of a step, or after its event, unless everything is healed by then. */
  whenDue(step: ScheduleStep, action: (subject?: Member) => void): void {
    const take = (subject?: Member): void => {
      if (!this.healed) action(subject);
    };
    if (step.after !== undefined) this.waiting.push({ step, take, left: step.after.count });
    else this.cluster.simulator.schedule(step.atMs * 1000, take, undefined);
  }

  /** Takes the steps that have waited for this event. */
  observe(event: MemberEvent): void {
    if (event.kind === 'became-leader') this.lastLeader = this.named(event.member);
    for (const waiting of this.waiting) {
      if (waiting.left === 0 || waiting.step.after!.step !== event.kind || --waiting.left > 0) continue;
      // The fault must not be injected while the member handles the event.
      const inject = (): void => waiting.take(this.named(event.member));
      this.cluster.simulator.schedule(waiting.step.atMs * 1000, inject, undefined);
    }
  }

  /** Ends all faults except the lasting ones. */
  heal(): void {
    this.healed = true;
    for (const end of [...this.ends]) end();
  }

  /** Whether the member has a lasting fault. */
  hasLastingFault(member: Member): boolean {
    return this.permanentlyFaulty.has(member);
  }

  private injectIntoTargets(step: FaultStep, position: number, subject: Member | undefined): void {
    const { members, simulator } = this.cluster;
    const target = step.target === 'all' ? undefined : this.resolve(step, subject);
    if (target === undefined && step.target !== 'all') return;
    this.narrative?.stepTimes.push({ step: position, atUs: simulator.nowUs, ...(target && { member: target.name }) });
    for (const member of target === undefined ? members : [target]) this.inject(step, position, member);
  }

  private inject(step: FaultStep, position: number, target: Member): void {
    const { action, forMs, lasting } = step;
    const fault = faults.find(({ name }) => name === action);
    invariant(fault !== undefined, 'a schedule must name faults that exist', { action });

    // Start the fault. A lasting partition always has the default options. A torn write keeps a random number of WAL records.
    const written = lasting && action === 'partition' ? {} : step.options;
    const options = optionValues(fault.options ?? {}, written);
    const { simulator, network, members, clientHosts } = this.cluster;
    const keptRecords = (records: number): number =>
      simulator.streams.stream(`check/disk/${target.name}`).below(records + 1);
    const injection = injectionOf(fault, { index: this.steps.indexOf(step), members, target, options });
    this.onFault('fault-struck', injection);
    const ended = (): void => (lasting ? undefined : end());
    const undo = fault.inject({ simulator, network, members, clientHosts, keptRecords, ended }, target, options);
    if (lasting) this.permanentlyFaulty.add(target);
    // A change of membership lasts unless the step says how long.
    if (undo === undefined || lasting || (action === 'change-members' && forMs === 0)) return;
    const end = (): void => {
      if (!this.ends.delete(end)) return;
      if (this.healed) this.narrative?.faultHealed({ step: position, healedUs: simulator.nowUs });
      this.onFault('fault-ended', injection);
      undo();
    };
    this.ends.add(end);
    if (forMs > 0) this.cluster.simulator.schedule(forMs * 1000, end, undefined);
  }

  /** The step's target, or another member if the action would have no effect on it, such as moving leadership to the leader. */
  private resolve({ action, target, options }: FaultStep, subject: Member | undefined): Member | undefined {
    const { members } = this.cluster;
    const found = this.byRole(target, subject);
    if (action === 'move-leader' && found?.role === 'leader') return members.find(({ role }) => role === 'follower');
    if (action !== 'change-members' || found === undefined) return found;
    const voters = this.cluster.leader?.voters ?? [];
    const isAddition = options['change'] === 'add';
    if (voters.includes(found.id) !== isAddition) return found;
    return members.find(({ id }) => voters.includes(id) !== isAddition);
  }

  /** The member that has this role or name now, if there is one. */
  byRole(target: Target, subject: Member | undefined): Member | undefined {
    const { members, leader } = this.cluster;
    const first = (role: string): Member | undefined => members.find((member) => member.role === role);
    switch (target) {
      case 'leader':
        return leader;
      case 'old-leader': {
        const stale = members.find((member) => member.role === 'leader' && member !== leader);
        return stale ?? (this.lastLeader === leader ? undefined : this.lastLeader);
      }
      case 'follower':
        return first('follower');
      case 'laggard':
        return [...members].sort((a, b) => a.commitIndex - b.commitIndex)[0];
      case 'candidate':
        return first('candidate') ?? first('pre-candidate');
      case 'subject':
        return subject ?? leader;
      default:
        return this.named(target);
    }
  }

  private named(name: string): Member | undefined {
    return this.cluster.members.find((member) => member.name === name);
  }
}
