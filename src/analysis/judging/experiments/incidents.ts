/*
 * Finds the *incidents* among a scenario's faults: faults that differ only in their target, and that together hit every member.
 *
 * Example: "all disks are slow" is written as one slow-disk fault for each member. These faults are not rival causes of an outage,
 * so the experiments (findings.ts) keep or remove them together.
 */

import type { FaultConfig } from '../../../model/faults/index.ts';
import { outcomeOfFault } from '../../../run/measuring/not-injected.ts';
import { faultSpans } from '../../../run/recording/fault-spans.ts';
import type { RunSummary } from '../../../run/summary/summary.ts';
import { builtInFault } from '../../../scenario/built-ins.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import type { Subset } from './experiment-runner.ts';

/** Lists the faults of each incident, by their indexes in the scenario. The run tells which members a role or a zone stood for. */
export function incidentsOf({ cluster, faults }: ResolvedScenario, run: RunSummary): readonly Subset[] {
  const spansByFault = Map.groupBy(
    faultSpans(run.moments).filter(({ isRefused }) => !isRefused),
    ({ index }) => index,
  );
  // A fault that repeats may hit another member each time, so only its first injection counts.
  const hits = (fault: number, name: string): boolean => {
    const spans = spansByFault.get(fault)!;
    return spans.some(({ member, fromUs }) => member === name && fromUs === spans[0]!.fromUs);
  };
  const hitsEveryMember = (group: Subset): boolean =>
    cluster.members.every(({ name, spare }) => spare || group.some((fault) => hits(fault, name)));

  // A fault that was refused, missed or unfinished stays on its own, since the verdict has to say so.
  const injected = [...faults.keys()].filter(
    (fault) => spansByFault.has(fault) && outcomeOfFault(run.metrics, fault) === 'done',
  );
  const alike = Map.groupBy(injected, (fault) => keyWithoutTarget(faults[fault]!));
  return [...alike.values()].filter((group) => group.length > 1 && hitsEveryMember(group));
}

/** The order of the options does not change the key. For a built-in fault, neither does their spelling, such as `2s` or `2000ms`. */
function keyWithoutTarget(fault: FaultConfig): string {
  const { action, atUs, drawnAt, everyUs, forUs, options } = fault;
  const values = Object.entries(builtInFault(fault)?.values ?? options);
  return JSON.stringify([action, atUs, drawnAt, everyUs, forUs, values.sort(([a], [b]) => (a < b ? -1 : 1))]);
}
