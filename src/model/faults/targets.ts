/*
 * Decides which members a fault is injected into, each time it is due.
 *
 * A *hit* is one such member. A fault has several hits if it acts on a zone, or splits the cluster (partition.ts).
 * The *side* is the targets, or all hosts in their zones; a split cuts these hosts off from the rest.
 */

import { invariant, type OptionDeclarations, type OptionValues } from '../../engine/index.ts';
import type { Member } from '../etcd/index.ts';
import { leaderOf } from './cluster-state.ts';
import type { FaultConfig } from './config.ts';
import type { Injection } from './events.ts';
import { type Fault, type FaultEnv, NO_TARGET } from './fault.ts';

export interface FaultHit extends Partial<Pick<Injection, 'effect' | 'unreachable'>>, Pick<FaultEnv, 'side'> {
  readonly member: Member;
}

/** @returns no hits if no member is in the role of one of the targets, or if a split would separate nothing */
export function hitsOf(
  fault: Fault,
  { target, otherTargets = [] }: FaultConfig,
  { env, options }: { readonly env: FaultEnv; readonly options: OptionValues<OptionDeclarations> },
): readonly FaultHit[] {
  if (fault.implied === NO_TARGET) return [{ member: env.members[0]! }];
  const targets = resolveTargets([target, ...otherTargets], env.members, resolveTarget).map(({ name }) => name);
  if (targets.length === 0) return [];

  const isZoneWide = fault.isZoneWide?.(options);
  const hostsInZone = (name: string) => [...(env.zoneMembers?.(name) ?? [name]), ...(env.zoneClients?.(name) ?? [])];
  const side = isZoneWide ? [...new Set(targets.flatMap(hostsInZone))] : targets;
  if (fault.cutOffMembers === undefined || side.length === 1) {
    return env.members.filter(({ name }) => side.includes(name)).map((member) => ({ member }));
  }
  const cutOff = fault.cutOffMembers(env, side, options).filter(({ unreachable }) => unreachable.length > 0);
  return cutOff.map((hit) => ({ ...hit, side }));
}

/**
 * Finds the members for a fault's targets. `follower` targets are resolved last, each to a member that is not chosen yet.
 *
 * @returns no members if one of the targets is not found
 */
export function resolveTargets<Candidate>(
  targets: readonly string[],
  members: readonly Candidate[],
  find: (among: readonly Candidate[], target: string) => Candidate | undefined,
): readonly Candidate[] {
  const found = new Set<Candidate>();
  for (const target of targets.toSorted((a, b) => Number(a === 'follower') - Number(b === 'follower'))) {
    const member = find(target === 'follower' ? members.filter((each) => !found.has(each)) : members, target);
    if (member === undefined) return [];
    found.add(member);
  }
  return [...found];
}

/** Finds the target. `leader` is the leader of the highest term, `follower` the first follower by id. */
function resolveTarget(members: readonly Member[], target: string): Member | undefined {
  if (target === 'leader') return leaderOf(members);
  if (target === 'follower') return members.find((member) => member.role === 'follower');
  const member = members.find(({ name }) => name === target);
  invariant(member !== undefined, 'a fault must name a member', { target });
  return member;
}
