export type { Baseline, Waiting } from './baseline.js';
export type { Seen } from './collectors.js';
export type { Counts, Course } from './course.js';
export type * from './drill.js';
export { drills, drillsNamed } from './drills.js';
export type { Impact } from './impact.js';
export { type Drilled, type DrillPlan, drilled, planDrill } from './plan.js';
