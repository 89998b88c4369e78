/*
 * Finds out whether the faults of a run have changed its latency for good. It compares the end of the run with the same window of
 * the run without faults, so a load that changes by itself is not put down to a fault.
 */

import { max } from 'd3-array';
import {
  type LastingChange,
  lastingChangeAgainst,
  type RequestGroup,
  windowStartUs,
} from '../../../run/impact/lasting-change.ts';
import { requestsIn } from '../../../run/summary/slices.ts';
import type { RunSummary } from '../../../run/summary/summary.ts';
import { builtInBalancer } from '../../../scenario/built-ins.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';

export interface LastingEffect extends LastingChange {
  /** Whether the balancer has yet to poll the members since the last fault, which may undo the change. */
  readonly isPollPending: boolean;
  /** The faults without which the latency would not have changed as much. Missing unless each fault was removed in turn. */
  readonly faults?: readonly number[];
}

export function lastingEffectOf(
  scenario: ResolvedScenario,
  run: RunSummary,
  withoutFaults: RunSummary,
): LastingEffect | undefined {
  // No change is permanent while a fault has yet to end, or will repeat. A control plane's start-up has no steady load to
  // compare.
  const { moments, endUs } = run;
  const willChange = scenario.faults.some(({ atUs, forUs, everyUs }) => everyUs > 0 || atUs + forUs > endUs);
  if (willChange || scenario.workload.kind === 'kube-apiserver-init') return undefined;
  const fromUs = moments.findLast(({ kind }) => kind === 'fault-struck' || kind === 'fault-ended')?.atUs;
  if (fromUs === undefined) return undefined;

  // The calm period lasts from the last fault event to the end of the run.
  const calm = { fromUs, endUs };
  const change = lastingChangeAgainst(groupsOf(withoutFaults), groupsOf(run), calm);
  return change && { ...change, isPollPending: fromUs + longestIntervalUs(scenario) > windowStartUs(calm) };
}

function groupsOf({ slices }: RunSummary): readonly RequestGroup[] {
  return slices.map((slice) => ({
    sentUs: slice.atUs,
    count: requestsIn(slice),
    waitUs: slice.waitUs,
    hasFailure: slice.failed + slice.unanswered > 0,
  }));
}

/** An upper bound of a built-in balancer's poll interval: the longest duration among its options, or 0 without any. */
function longestIntervalUs({ client: { balancer } }: ResolvedScenario): number {
  const values = Object.entries(builtInBalancer(balancer)?.values ?? {});
  return max(values, ([name, value]) => (name.endsWith('Us') ? Number(value) : 0)) ?? 0;
}
