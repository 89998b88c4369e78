/*
 * Injects a scenario's faults into real servers when they are due, ends them, and records what became of each injection (an
 * *attempt*). It is a trial's counterpart of model/faults/schedule.ts.
 *
 * A *remedy* is a restart or a replacement that ends a member's earlier faults.
 */

import type { StepAttempt } from '../../../analysis/verify/observed.ts';
import { optionValues } from '../../../engine/index.ts';
import type { FaultConfig } from '../../../model/faults/config.ts';
import type { Cut } from '../../../model/faults/cut-link.ts';
import { effectOf, isEndedBy, NO_TARGET, type Remedy } from '../../../model/faults/fault.ts';
import { faults } from '../../../model/faults/index.ts';
import { resolveTargets } from '../../../model/faults/targets.ts';
import type { FaultPeriod } from '../../../run/impact/episodes.ts';
import { traitsOfPeriod } from '../../../run/impact/run-events.ts';
import { nowUs, sleepUntil } from './clock.ts';
import type { RealMember } from './etcd-cluster.ts';
import { CallFailed } from './etcd-grpc.ts';
import type { EndFault, RealFaultEnv, TrialEnv } from './fault-env.ts';
import { REAL_FAULTS } from './faults.ts';

type Attempt = { -readonly [Key in keyof StepAttempt]: StepAttempt[Key] };

/** An injection that lasts until something ends it. */
interface ActiveFault {
  readonly config: FaultConfig;
  readonly member: RealMember;
  readonly end: () => Promise<void>;
}

export class RealInjector {
  /** In the order of time. An attempt changes as its operation goes on. */
  readonly attempts: Attempt[] = [];
  /** How long each injection was in force, by the machine's clock. */
  readonly periods: FaultPeriod[] = [];
  private readonly env: TrialEnv;
  private readonly onInjected: (fault: FaultConfig) => void;
  private readonly active = new Set<ActiveFault>();
  private readonly cuts = new Set<Cut>();

  /** @param onInjected is called at each injection */
  constructor(env: TrialEnv, onInjected: (fault: FaultConfig) => void) {
    this.env = env;
    this.onInjected = onInjected;
  }

  /** Injects each fault at its time after `startUs`. Faults with `everyUs` repeat until the process exits. */
  async run(configs: readonly FaultConfig[], startUs: number): Promise<void> {
    const repeatFrom = async (dueUs: number, config: FaultConfig, index: number): Promise<void> => {
      await sleepUntil(dueUs);
      const { everyUs } = config;
      await Promise.all([
        this.inject(config, { index, dueUs }),
        everyUs > 0 && repeatFrom(dueUs + everyUs, config, index),
      ]);
    };
    await Promise.all(configs.map((config, index) => repeatFrom(startUs + config.atUs, config, index)));
  }

  private async inject(
    config: FaultConfig,
    { index, dueUs }: { readonly index: number; readonly dueUs: number },
  ): Promise<void> {
    const { action, target, forUs, options } = config;
    const { note } = this.env;
    const fault = faults.find(({ name }) => name === action)!;
    const found = fault.implied === NO_TARGET ? this.env.cluster.members.slice(0, 1) : this.targetsOf(config);
    const [member] = found;
    if (member === undefined) return note(`${action}: there is no ${target}`);
    const targets = found.map(({ name }) => name);
    const attempt: Attempt = { index, outcome: 'unfinished' };
    this.attempts.push(attempt);
    const effectOfFault = effectOf(fault, optionValues(fault.options ?? {}, options));
    const traits = traitsOfPeriod({ effect: effectOfFault, index });
    const period = { fromUs: nowUs(), endUs: Number.POSITIVE_INFINITY, ...traits };
    this.periods.push(period);
    this.onInjected(config);
    const whom = fault.implied === NO_TARGET ? '' : `: ${targets.join(', ')}`;
    note(`${action}${whom}`);

    // A condition is in force at once. An operation takes its time, and may be refused.
    const env = { ...this.envFor(attempt, { action, targets }), ended: () => void end() };
    let undo: EndFault | undefined;
    try {
      const effect = REAL_FAULTS.get(action)!(env, member, options);
      undo = typeof effect === 'function' ? effect : ((await effect) ?? undefined);
      if (typeof effect !== 'function') env.finished();
      attempt.outcome = 'done';
      attempt.error = undefined;
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      period.endUs = nowUs();
      return env.refused(error.message);
    }
    const noteEnd = (): void => {
      period.endUs = nowUs();
      note(`${action} ends${whom}`);
    };
    if (fault.isOneOff && forUs === 0) period.endUs = nowUs();
    if (undo === undefined) return noteEnd();

    // A fault without a duration lasts until the end of the trial, unless a remedy ends it.
    const end = async (): Promise<void> => {
      if (!this.active.delete(active)) return;
      await undo();
      noteEnd();
    };
    const active: ActiveFault = { config, member, end };
    this.active.add(active);
    if (forUs > 0) await sleepUntil(dueUs + forUs).then(end);
  }

  private targetsOf({ target, otherTargets = [] }: FaultConfig): readonly RealMember[] {
    const { members, leader } = this.env.cluster;
    return resolveTargets([target, ...otherTargets], members, (among, each) => {
      if (each === 'leader') return leader;
      return among.find(({ name, isFollower }) => (each === 'follower' ? isFollower : name === each));
    });
  }

  private envFor(
    attempt: Attempt,
    { action, targets }: { readonly action: string; readonly targets: readonly string[] },
  ): Omit<RealFaultEnv, 'ended'> {
    const startUs = nowUs();
    return {
      ...this.env,
      targets,
      cuts: this.cuts,
      endFaults: (member, remedy) => this.endFaults(member, remedy),
      refused: (error) => {
        attempt.outcome = 'refused';
        attempt.error = error;
        this.env.note(`${action} of ${targets[0]} fails: ${error}`);
      },
      partRefused: (part, error) => {
        attempt.error = error;
        this.env.note(`${part} is refused: ${error}`);
      },
      finished: () => {
        attempt.durationUs = nowUs() - startUs;
      },
    };
  }

  private async endFaults(member: RealMember, remedy: Remedy): Promise<void> {
    const ended = [...this.active].filter(({ config, member: own }) => {
      const fault = faults.find(({ name }) => name === config.action)!;
      // The fault of a whole zone also holds for a new machine in that zone.
      const isZoneWide = fault.isZoneWide?.(optionValues(fault.options ?? {}, config.options));
      return own === member && !isZoneWide && isEndedBy(remedy, fault, config.forUs);
    });
    await Promise.all(ended.map(({ end }) => end()));
  }
}
