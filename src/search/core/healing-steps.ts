/*
 * Turns the *healing* of a run of Raft alone (healing.ts) into ordinary steps. A schedule shows its healing as one step, but that step can
 * hide hundreds. Ordinary steps are listed in a counterexample, and shrinking can remove them.
 *
 * The steps cannot simply be copied, because election timeouts are random only during healing. So the ticks of followers and candidates
 * are replaced by their effects: a `campaign` where a timeout expired, and `forget-leader` where a leader's lease had run out.
 */

import type { RoleEvent } from '../../model/etcd/index.ts';
import { Observations } from '../../model/observations.ts';
import { memberNames } from '../members/schedule.ts';
import type { CheckedRun, CheckRunOptions } from '../subject.ts';
import { runCoreSchedule } from './run.ts';
import { type CoreSchedule, type CoreStep, withoutHealing } from './schedule.ts';

/** Runs a schedule, and also returns one without healing whose steps do what that run did. It may still end differently. */
export function runAndListHealing(
  schedule: CoreSchedule,
  options: CheckRunOptions = {},
): CheckedRun & { readonly listed: CoreSchedule } {
  const steps: CoreStep[] = [];
  const healing = new HealingSteps(memberNames(schedule.settings));
  const observations = new Observations();
  observations.subscribe('roles', (event) => healing.observe(event));
  const run = runCoreSchedule(schedule, {
    ...options,
    observations,
    onStep: (step) => steps.push(step),
    onHealingStep: (step) => healing.add(step),
  });
  const healingSteps = schedule.settings.checkQuorum ? withExpiredLeases(healing.steps) : healing.steps;
  return { ...run, listed: { ...withoutHealing(schedule), steps: [...steps, ...healingSteps] } };
}

/** Collects the steps of the healing. Only leaders keep their ticks. */
class HealingSteps {
  readonly steps: CoreStep[] = [];
  private readonly names: readonly string[];
  private readonly leaders = new Set<string>();
  /** The current step, if it is a tick that was left out. */
  private omittedTick: CoreStep | undefined = undefined;

  constructor(names: readonly string[]) {
    this.names = names;
  }

  /** Is called before the step's events. */
  add(step: CoreStep): void {
    const isOmitted = step.action === 'tick' && !this.leaders.has(this.names[step.member - 1]!);
    this.omittedTick = isOmitted ? step : undefined;
    if (!isOmitted) this.steps.push(step);
  }

  observe({ kind, member }: RoleEvent): void {
    if (kind === 'became-leader') this.leaders.add(member);
    if (kind === 'stepped-down' || kind === 'started') this.leaders.delete(member);
    if (kind !== 'campaigned' || this.omittedTick === undefined) return;
    this.steps.push({ ...this.omittedTick, action: 'campaign' });
    this.omittedTick = undefined;
  }
}

/** With CheckQuorum, a follower ignores vote requests until it has ticked for an election timeout, or has forgotten its leader. */
function withExpiredLeases(steps: readonly CoreStep[]): CoreStep[] {
  const responses = steps.filter(
    ({ message }) => message?.type === 'MsgVoteResp' || message?.type === 'MsgPreVoteResp',
  );
  const answeredMs = new Set(responses.map(({ message }) => message!.sentMs));
  return steps.flatMap((step) => {
    const { atMs, member } = step;
    return answeredMs.has(atMs) ? [{ atMs, action: 'forget-leader', member }, step] : [step];
  });
}
