/*
 * Injects a scenario's faults when they are due, and ends them. Each injection is an *attempt*, which knows whether it took place
 * (attempt.ts). An *operation* is a fault that an operator requests, such as a compaction, and that the cluster may refuse.
 * A *hit* is a member that a fault is injected into. A *remedy* is a restart or replacement that ends a member's faults.
 *
 * Only a fault can undo what an operation has achieved. So it is enough to inspect the open attempts whenever a fault begins or ends,
 * and when the run ends. That takes no events of the simulator.
 */

import {
  Fifo,
  type OptionDeclarations,
  type OptionValues,
  optionValues,
  type Process,
  spawn,
} from '../../engine/index.ts';
import type { Member } from '../etcd/index.ts';
import { FaultAttempt } from './attempt.ts';
import type { FaultConfig } from './config.ts';
import type { FaultEvent, Injection } from './events.ts';
import { effectOf, type Fault, type FaultEnv, isEndedBy, NO_TARGET, type Remedy } from './fault.ts';
import { until } from './operator.ts';
import { type FaultHit, hitsOf } from './targets.ts';

/**
 * How many of one fault's open attempts are inspected during the run; the latest ones. A repeated operation that keeps getting lost
 * would otherwise take quadratic time. The older attempts wanted the same as these, and are inspected when the run ends.
 */
const INSPECTED_ATTEMPTS = 32;

interface FaultSchedule {
  readonly env: FaultEnv;
  readonly faultNamed: (name: string) => Fault;
  readonly publish: ((event: FaultEvent) => void) | undefined;
}

/**
 * Schedules the injections and ends of all faults. Their times count from now.
 *
 * @returns a function that lists the attempts so far, in the order of time
 */
export function scheduleFaults(
  configs: readonly FaultConfig[],
  schedule: FaultSchedule,
): () => readonly FaultAttempt[] {
  const injector = new Injector(schedule);
  for (const [index, config] of configs.entries()) {
    const fault = schedule.faultNamed(config.action);
    const options = optionValues(fault.options ?? {}, config.options);
    const planned = { index, config, fault, options, awaited: new Fifo<AwaitedEffect>() };
    schedule.env.simulator.schedule(config.atUs, injector.inject, planned);
  }
  return () => {
    for (const attempt of injector.attempts) if (attempt.isOpen) attempt.inspect();
    return injector.attempts;
  };
}

/** One entry of the scenario's list of faults. */
interface PlannedFault {
  readonly index: number;
  readonly config: FaultConfig;
  readonly fault: Fault;
  readonly options: OptionValues<OptionDeclarations>;
  /** The effects that its attempts are waiting for, oldest first. */
  readonly awaited: Fifo<AwaitedEffect>;
}

interface AwaitedEffect {
  readonly holds: () => boolean;
  readonly finish: () => void;
}

/** An injection that lasts until something ends it. */
interface ActiveFault extends PlannedFault {
  readonly injection: Injection;
  readonly undo: () => void;
}

class Injector {
  readonly attempts: FaultAttempt[] = [];
  private readonly env: FaultEnv;
  private readonly publish: FaultSchedule['publish'];
  /** By the fault's index: its latest attempts whose outcome the cluster's state may still change. */
  private readonly open = new Map<number, readonly FaultAttempt[]>();
  private readonly active = new Set<ActiveFault>();

  constructor({ env, publish }: FaultSchedule) {
    this.env = env;
    this.publish = publish;
  }

  private inspectAttempts(): void {
    for (const attempts of this.open.values()) for (const attempt of attempts) if (attempt.isOpen) attempt.inspect();
  }

  readonly inject = (planned: PlannedFault): void => {
    const { env } = this;
    const { index, config, fault, options } = planned;
    const { action, target, everyUs } = config;
    if (everyUs > 0) env.simulator.schedule(everyUs, this.inject, planned);
    const hits = hitsOf(fault, config, { env, options });
    if (hits.length === 0)
      this.publish?.({ atUs: env.simulator.nowUs, kind: 'fault-missed', fault: action, index, target });
    this.inspectAttempts();
    for (const hit of hits) this.injectInto(hit, planned);
    this.inspectAttempts();
  };

  private injectInto({ member, side, ...partitionDetails }: FaultHit, planned: PlannedFault): void {
    const { simulator, network, members } = this.env;
    const { index, config, fault, options } = planned;
    const zone = this.env.zoneOf?.(member.name);
    const link = fault.linkOf?.(network.hostList, options);
    const isNamedAfterZone = ('zoneWords' in fault || link !== undefined) && fault.isZoneWide?.(options);
    const injection: Injection = {
      ...injectionOf(fault, { index, members, target: member, options }),
      ...partitionDetails,
      ...(link && { link }),
      ...(isNamedAfterZone && { isZoneWide: true, ...(zone !== undefined && { zone }) }),
      ...(config.hidesBuiltIn && { hidesBuiltIn: true }),
    };
    this.announce('fault-struck', injection);
    const isOperation = fault.isOperation === true;
    const attempt = new FaultAttempt({ index, member: member.name, startUs: simulator.nowUs, isOperation });
    this.attempts.push(attempt);

    const ended = (): void => this.end(active);
    const undo = fault.inject({ ...this.envFor(attempt, injection, planned), side, ended }, member, options);
    if (undo === undefined) return;
    const active: ActiveFault = { ...planned, injection, undo };
    this.active.add(active);
    if (config.forUs > 0) simulator.schedule(config.forUs, this.end, active);
  }

  /** The environment of one injection, with the functions through which it reports its progress. */
  private envFor(attempt: FaultAttempt, injection: Injection, { index, awaited }: PlannedFault): FaultEnv {
    const { env, publish } = this;
    const { simulator } = env;
    const finish = (): void => {
      attempt.finish(simulator.nowUs);
      this.announce('fault-ended', injection);
    };
    return {
      ...env,
      track: (state) => {
        attempt.track(state);
        const others = (this.open.get(index) ?? []).filter((each) => each.isOpen && each !== attempt);
        this.open.set(index, [...others, attempt].slice(-INSPECTED_ATTEMPTS));
      },
      refused: (error, step) => {
        attempt.refuse(error, step);
        publish?.({ atUs: simulator.nowUs, kind: 'operation-refused', ...injection, error, ...(step && { step }) });
      },
      finished: finish,
      finishWhen: (holds) => {
        awaited.push({ holds, finish });
        if (awaited.length === 1) spawn(this.finishInOrder(awaited));
      },
      upgraded: (version) => publish?.({ atUs: simulator.nowUs, kind: 'cluster-upgraded', version }),
      endFaults: (member, remedy) => this.endFaults(member, remedy),
    };
  }

  /** Polls only for the oldest effect, since a later repetition of the same request cannot take effect without it. */
  private *finishInOrder(awaited: Fifo<AwaitedEffect>): Process {
    while (awaited.length > 0) {
      yield* until(this.env.simulator, awaited.peek()!.holds);
      awaited.shift()!.finish();
    }
  }

  private endFaults({ name }: Member, remedy: Remedy): void {
    for (const active of this.active) {
      const { injection, fault, config, options } = active;
      // The fault of a whole zone also holds for a new machine in that zone.
      if (injection.member !== name || fault.isZoneWide?.(options)) continue;
      if (isEndedBy(remedy, fault, config.forUs)) this.end(active);
    }
  }

  /** Does nothing if the fault has ended already. */
  private readonly end = (active: ActiveFault): void => {
    if (!this.active.delete(active)) return;
    this.inspectAttempts();
    this.announce('fault-ended', active.injection);
    active.undo();
    this.inspectAttempts();
  };

  private announce(kind: 'fault-struck' | 'fault-ended', injection: Injection): void {
    this.publish?.({ atUs: this.env.simulator.nowUs, kind, ...injection });
  }
}

interface InjectionParameters {
  readonly index: number;
  readonly members: readonly Member[];
  readonly target: Member;
  readonly options: OptionValues<OptionDeclarations>;
}

/** What the events of a fault say about it. */
export function injectionOf(fault: Fault, { index, members, target, options }: InjectionParameters): Injection {
  const peer = fault.peerOf?.(members, target, options).name;
  return {
    fault: fault.name,
    index,
    member: target.name,
    effect: effectOf(fault, options),
    ...(fault.formOf && { form: fault.formOf(options) }),
    ...(fault.stallUs && { stallUs: fault.stallUs(target, options) }),
    ...(fault.implied === NO_TARGET && { hasNoTarget: true }),
    ...(fault.isClusterWide && { isClusterWide: true }),
    ...(peer !== undefined && { peer }),
  };
}
