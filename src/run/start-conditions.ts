/*
 * The *start conditions* of a run: circumstances that can decide its result, although the user may not know of them. They travel
 * with the run's metrics, so that a summary of many runs can point them out (explain/sweep/condition-notes.ts).
 */

import { isObject } from '../engine/shape.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import { kindsInRun, type MemberKinds } from '../scenario/member-kinds.ts';

export interface StartConditions {
  /** Set if the scenario names no leader, and its members are not interchangeable. */
  readonly election?: FirstElection;
  /** Set if each client knew only one endpoint, and no fault changed its endpoints. */
  readonly hasOneEndpoint?: true;
  /** Set if the run has faults, and polls or lease renewals whose phase depends on the replication (timer-phase.ts). */
  readonly hasPhasedTimers?: true;
}

export interface FirstElection {
  /** The member that led when the workload began. */
  readonly leader: string;
  /** The voters, in groups of interchangeable members. */
  readonly kinds: MemberKinds;
}

/** A cache, since the replications of a scenario share its kinds. */
const kindsByScenario = new WeakMap<ResolvedScenario, MemberKinds>();

/** @returns undefined if the scenario names its leader, if nobody led, or if it does not matter who did */
export function firstElectionOf(scenario: ResolvedScenario, leader: string | undefined): FirstElection | undefined {
  if (scenario.cluster.leader !== undefined || leader === undefined) return undefined;
  const kinds = kindsByScenario.getOrInsertComputed(scenario, () => kindsInRun(scenario));
  return kinds.length > 1 ? { leader, kinds } : undefined;
}

/** Validates start conditions that were read from a file. */
export function areStartConditions(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { election } = value;
  if (election === undefined) return true;
  if (!isObject(election)) return false;
  const { leader, kinds } = election;
  const isKind = (kind: unknown): boolean => Array.isArray(kind) && kind.every((name) => typeof name === 'string');
  return typeof leader === 'string' && Array.isArray(kinds) && kinds.every(isKind);
}
