/*
 * Drills: standard failures, such as a leader crash or the loss of a zone, that can be applied to any scenario. `drill`, `compare
 * --drills` and `advise` use them through host/jobs/study.ts.
 *
 * drills.ts is the table of failures. prepare.ts makes a scenario fit for them, and plan.ts turns one drill into faults for that
 * scenario. A run without a failure gives the *baseline* (baseline.ts), and impact.ts measures against it what users see of the
 * failure.
 */

export type { DrillBaseline, LatencyQuantiles } from '../../run/impact/baseline.js';
export type { DrillImpact } from '../../run/impact/impact.js';
export type { DrillResult } from './collectors.js';
export type * from './drill.js';
export { drills, drillsNamed } from './drills.js';
export type { Counts, OutcomeSeries } from './outcome-series.js';
export { type DrillPlan, planDrill } from './plan.js';
export { type PreparedScenario, prepareForDrills } from './prepare.js';
