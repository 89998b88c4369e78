import { invariant, type OptionDeclarations, type OptionValues, optionValues } from '../../engine/index.js';
import type { Member } from '../etcd/index.js';
import type { FaultConfig } from './config.js';
import type { FaultEvent, Injection } from './events.js';
import { effectOf, type Fault, type FaultEnv } from './fault.js';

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
      const aimedAt = resolveTarget(env, target);
      if (aimedAt === undefined) {
        publish?.({ atUs: simulator.nowUs, kind: 'fault-missed', fault: action, index, target });
        return;
      }
      const zone = (fault.isZoneWide?.(options) && env.zoneMembers?.(aimedAt.name)) || [aimedAt.name];
      for (const member of env.members) if (zone.includes(member.name)) injectInto(member);
    };
    const injectInto = (member: Member): void => {
      const injection = injectionOf(fault, { index, members: env.members, target: member, options });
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
      const end = fault.inject({ ...env, finished, refused, accepted, upgraded }, member, options);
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

/** Finds the target. `leader` is the leader of the highest term, `follower` the first follower by id. */
function resolveTarget({ members }: FaultEnv, target: string): Member | undefined {
  if (target === 'leader') {
    const leaders = members.filter((member) => member.role === 'leader');
    return leaders.sort((a, b) => b.term - a.term)[0];
  }
  if (target === 'follower') return members.find((member) => member.role === 'follower');
  const member = members.find(({ name }) => name === target);
  invariant(member !== undefined, 'a fault must name a member', { target });
  return member;
}
