/*
 * Drills: standard failures, such as a leader crash or the loss of a zone, that can be applied to any scenario. `drill`, `compare
 * --drills` and `advise` use them through host/jobs/study.ts.
 *
 * drills.ts is the table of failures. prepare.ts makes a scenario fit for them, and plan.ts turns one drill into faults for that
 * scenario. A run without a failure gives the *baseline* (baseline.ts), and impact.ts measures against it what users see of the
 * failure.
 */

export type { DrillBaseline, LatencyQuantiles } from '../../run/impact/baseline.ts';
export type { DrillImpact } from '../../run/impact/impact.ts';
export type { DrillResult } from './collectors.ts';
export type * from './drill.ts';
export { drills, drillsNamed } from './drills.ts';
export type { Counts, OutcomeSeries } from './outcome-series.ts';
export { type DrillPlan, planDrill } from './plan.ts';
export { type PreparedScenario, prepareForDrills } from './prepare.ts';
