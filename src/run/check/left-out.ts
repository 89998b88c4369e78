import { isCheckedAt } from '../../checking/properties.js';
import type { PlugInDescription } from '../plug-ins/index.js';
import type { Exploration } from './explore.js';
import { LEVEL_NAMES, LEVELS } from './levels.js';
import type { ScheduleConstraints } from './members/random-schedule.js';

/** Why the Raft core cannot honour a search; undefined if it can. */
export function whyNotCore(
  { settings, actions }: ScheduleConstraints,
  plugIns: readonly PlugInDescription[],
): string | undefined {
  const decisions = plugIns.flatMap((each) => each.decisions ?? []);
  if (settings?.leaseReads || decisions.includes('holdsLease')) return 'lease-based reads need a clock';
  if (decisions.includes('readsLocally')) return 'local reads need a key-value store';
  if (actions !== undefined) return "it cannot keep to the scenario's kinds of faults";
  return undefined;
}

/** What a search has left out, and why. */
export function omissions(
  { levels, abandonedRuns }: Exploration,
  constraints: ScheduleConstraints,
  plugIns: readonly PlugInDescription[],
): string[] {
  const reason = whyNotCore(constraints, plugIns);
  const invariants = LEVELS.filter((level) => levels[level].runs > 0).flatMap((level) =>
    plugIns
      .filter((each) => each.kind === 'invariant' && !isCheckedAt(level, each))
      .map(({ name }) => `${name} on the ${LEVEL_NAMES[level]}, since its levels do not include "${level}"`),
  );
  return [
    ...(reason === undefined ? [] : [`the Raft core, since ${reason}`]),
    ...(abandonedRuns === 0 ? [] : [`${abandonedRuns} runs of the Raft core, in which the variant needed a clock`]),
    ...invariants,
  ];
}
