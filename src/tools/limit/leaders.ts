/* Says who led at the start of the runs that decide the result of `etcdsim limit`, if another leader might give another limit. */

import { type CellRuns, leaderNote, leaderWarning, type NamedCells } from '../../explain/sweep/condition-notes.ts';
import { firstElectionOf } from '../../run/start-conditions.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import type { Limit, TriedValue } from './limit.ts';
import { pointText } from './words.ts';

/**
 * One failed run is enough to fail a value, but a value passes only with the leaders that it had. So the passing side counts first.
 *
 * @param ends the values next to the limit, the passing one first
 * @param drilledAt only if an assertion is about a drill: the scenario at a value
 */
export function leadersAt(
  ends: readonly TriedValue[],
  drilledAt?: (value: TriedValue) => ResolvedScenario,
): Limit['leaders'] {
  const candidates = ends.flatMap((value): readonly NamedCells<CellRuns>[] => {
    const plain = { cells: [{ runs: value.runs }], where: () => `in the runs at ${pointText(value)}` };
    if (drilledAt === undefined) return [plain];

    // A drill drops the scenario's faults, and lets the first member lead unless the scenario names a leader.
    const scenario = { ...drilledAt(value), faults: [] };
    const election = firstElectionOf(scenario, scenario.cluster.members[0]!.name);
    const runs = election ? [{ conditions: { election } }] : [];
    return [{ cells: [{ runs }], where: () => 'in the drills' }, plain];
  });
  const named = candidates.find((each) => leaderNote(each) !== '');
  const remedy = (member: string): string => `Add --set leader=${member} to find the limit if ${member} leads.`;
  return named && { note: leaderNote({ ...named, remedy }), isWarning: leaderWarning(named) !== '' };
}
