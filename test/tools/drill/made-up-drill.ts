import { type DrillImpact, drills } from '../../../src/analysis/drills/index.ts';
import { planDrill } from '../../../src/analysis/drills/plan.ts';
import { prepareForDrills } from '../../../src/analysis/drills/prepare.ts';
import type { DrillRow } from '../../../src/host/jobs/study.ts';

const scenario = prepareForDrills({
  text: 'name: test\ncluster: { members: 3 }\nworkload: { kind: open-loop, operations: put, rate: 50/s }\nfaults: [{ at: 1s, action: crash, target: leader, for: 1s }]',
  fileName: 'test.yaml',
});
export const SETTING = { drilled: scenario, leftOut: [], baseline: [] };
const waiting = { medianMs: 2, p99Ms: 4.2 };
const CALM: DrillImpact = {
  withoutWritesSec: 0,
  failedRequests: 0,
  before: waiting,
  during: waiting,
  leaderChanges: 0,
  recoverySec: 0,
  troubleSec: 14,
  watchedSec: 14,
};

/** All failures, each with these impacts in its replications. */
export function rowsWith(...impacts: readonly Partial<DrillImpact>[]): readonly DrillRow[] {
  return drills.flatMap((drill) => {
    const plan = planDrill(drill, scenario);
    if ('whyNot' in plan) return [];
    const course = { fromSec: -2, stepSec: 0.25, intervals: [] };
    return [{ plan, seen: impacts.map((impact) => ({ impact: { ...CALM, ...impact }, course })) }];
  });
}
