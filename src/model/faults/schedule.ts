import { type OptionDeclarations, type OptionValues, optionValues } from '../../engine/index.js';
import type { Member } from '../etcd/index.js';
import type { FaultConfig } from './config.js';
import type { FaultEvent, Injection } from './events.js';
import { effectOf, type Fault, type FaultEnv } from './fault.js';
import { type FaultHit, hitsOf } from './targets.js';

interface FaultSchedule {
  readonly env: FaultEnv;
  readonly faultNamed: (name: string) => Fault;
  readonly publish: ((event: FaultEvent) => void) | undefined;
}

/** One injection of a fault into one member. */
export interface FaultAttempt {
  /** The fault's index in the scenario. */
  readonly index: number;
  readonly member: string;
  /** etcd's error, if it has refused the operation or one of its steps, and no retry of that step has got through. */
  refusal: string | undefined;
}

/**
 * Schedules the injections and ends of all faults. Their times count from now.
 *
 * @returns a list that grows with every injection
 */
export function scheduleFaults(
  configs: readonly FaultConfig[],
  { env, faultNamed, publish }: FaultSchedule,
): readonly FaultAttempt[] {
  const attempts: FaultAttempt[] = [];
  const { simulator } = env;
  for (const [index, { action, target, atUs, everyUs, forUs, options: written }] of configs.entries()) {
    const fault = faultNamed(action);
    const options = optionValues(fault.options ?? {}, written);
    const inject = (): void => {
      if (everyUs > 0) simulator.schedule(everyUs, inject, undefined);
      const hits = hitsOf(fault, configs[index]!, { env, options });
      if (hits.length === 0) {
        publish?.({ atUs: simulator.nowUs, kind: 'fault-missed', fault: action, index, target });
        return;
      }
      for (const hit of hits) injectInto(hit);
    };
    const injectInto = ({ member, side, ...ofSplit }: FaultHit): void => {
      const injection = { ...injectionOf(fault, { index, members: env.members, target: member, options }), ...ofSplit };
      const announce = (kind: 'fault-struck' | 'fault-ended'): void =>
        publish?.({ atUs: simulator.nowUs, kind, ...injection });
      announce('fault-struck');
      const attempt: FaultAttempt = { index, member: member.name, refusal: undefined };
      attempts.push(attempt);
      let isRetrying = false;
      const refused = (error: string, step?: string): void => {
        attempt.refusal = error;
        isRetrying = step !== undefined;
        publish?.({ atUs: simulator.nowUs, kind: 'operation-refused', ...injection, error, ...(step && { step }) });
      };
      const accepted = (): void => {
        if (isRetrying) attempt.refusal = undefined;
      };
      const finished = (): void => {
        accepted();
        announce('fault-ended');
      };
      const upgraded = (version: string): void =>
        publish?.({ atUs: simulator.nowUs, kind: 'cluster-upgraded', version });
      const end = fault.inject({ ...env, side, finished, refused, accepted, upgraded }, member, options);
      if (end === undefined || forUs === 0) return;
      const endAndAnnounce = (): void => {
        announce('fault-ended');
        end();
      };
      simulator.schedule(forUs, endAndAnnounce, undefined);
    };
    simulator.schedule(atUs, inject, undefined);
  }
  return attempts;
}

interface Aim {
  readonly index: number;
  readonly members: readonly Member[];
  readonly target: Member;
  readonly options: OptionValues<OptionDeclarations>;
}

/** What the events of a fault say about it. */
export function injectionOf(fault: Fault, { index, members, target, options }: Aim): Injection {
  const peer = fault.peerOf?.(members, target, options).name;
  return {
    fault: fault.name,
    index,
    member: target.name,
    effect: effectOf(fault, options),
    ...(fault.isClusterWide && { isClusterWide: true }),
    ...(peer !== undefined && { peer }),
  };
}
