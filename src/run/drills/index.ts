export type { DrillBaseline, Waiting } from './baseline.js';
export type { DrillResult } from './collectors.js';
export type * from './drill.js';
export { drills, drillsNamed } from './drills.js';
export type { DrillImpact } from './impact.js';
export type { Counts, OutcomeSeries } from './outcome-series.js';
export { type DrillPlan, planDrill } from './plan.js';
export { type PreparedScenario, prepareForDrills } from './prepare.js';
