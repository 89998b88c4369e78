import { expect, test } from 'vitest';
import { baselineCollector, type ControlSource, failureCollector } from '../../../src/analysis/drills/collectors.ts';
import { drillsNamed } from '../../../src/analysis/drills/drills.ts';
import { type DrillPlan, planDrill } from '../../../src/analysis/drills/plan.ts';
import { prepareForDrills } from '../../../src/analysis/drills/prepare.ts';
import { sharedControls } from '../../../src/host/jobs/shared-controls.ts';
import { type SimulationJob, simulate } from '../../../src/host/jobs/simulate.ts';

/** Runs two drills in each replication. @returns their results, and how many controls were simulated */
async function drilled(
  delay: string,
  replications: readonly number[],
  sourceFor: (job: SimulationJob) => ControlSource,
) {
  const text = `name: a
network: { members: { egress: { delay: ${delay} } } }
workload: { kind: open-loop, operations: put, rate: 15/s }`;
  const source = { text, fileName: 'a.yaml', plugIns: [] };
  const prepared = prepareForDrills(source);
  const results = [];
  let controls = 0;
  for (const replication of replications) {
    const baseline = await simulate({ ...source, set: prepared.set, replication }, baselineCollector);
    for (const drill of drillsNamed(['region-30ms', 'region-60ms'])) {
      const { set, earliestEnd } = planDrill(drill, prepared) as DrillPlan;
      const job = { ...source, set, replication, availability: true };
      const counting: ControlSource = (scenario, runControl) =>
        sourceFor(job)(scenario, () => {
          controls++;
          return runControl();
        });
      results.push(await simulate(job, failureCollector({ name: drill.name, baseline, earliestEnd }, counting)));
    }
  }
  return { results, controls };
}

test('drills share a control only within one scenario and replication, with the same results', {
  tags: 'long',
}, async () => {
  const unshared = await drilled('1ms', [0, 1], () => (_, runControl) => runControl());
  const shared = await drilled('1ms', [0, 1], sharedControls);
  expect([unshared.controls, shared.controls]).toEqual([4, 2]);
  expect(shared.results).toEqual(unshared.results);
  expect((await drilled('2ms', [1], sharedControls)).controls).toBe(1);
});
