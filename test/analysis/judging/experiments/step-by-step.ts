/* Gets the step-by-step verdict on a plan, without first spending a budget on the full investigation. */

import { runInvestigation, withFaults } from '../../../../src/analysis/judging/experiments/experiment-runner.ts';
import { DEFAULT_BUDGET, investigate } from '../../../../src/analysis/judging/experiments/findings.ts';
import { verdictOf } from '../../../../src/explain/verdict/verdict.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

export function stepByStep(text: string, replication = 0, { testsRepairs = false } = {}) {
  const settings = resolved(text);
  let runs = -1;
  const summaryOf = (experiment: { faults: readonly number[]; replication: number }) => {
    runs++;
    const options = { ...OPTIONS, replication: experiment.replication, summary: {} };
    return runScenario(withFaults(settings, experiment.faults), options).summary!;
  };
  const summary = summaryOf({ faults: [...settings.faults.keys()], replication });
  // This is the least that the default budget leaves for the steps.
  const budget = DEFAULT_BUDGET.budget - DEFAULT_BUDGET.fullBudget!;
  const findings = runInvestigation(
    investigate(settings, summary, { replication, budget, fullBudget: 0, testsRepairs, joinsIncidents: true }),
    summaryOf,
  );
  const stepwise = findings.kind === 'over-budget' ? findings.stepwise : undefined;
  const steps = stepwise?.kind === 'traced' ? stepwise.steps : [];
  return {
    runs,
    summary,
    steps,
    /** The faults of the steps to which damage was traced. */
    blamed: steps.filter(({ adds }) => adds.length > 0).flatMap(({ faults }) => faults),
    /** The faults of the steps that are said to help, even if only probably. */
    credited: steps.filter((step) => step.benefits ?? step.unconfirmedBenefit).flatMap(({ faults }) => faults),
    cause: verdictOf({ settings, summary }, findings).cause!,
  };
}
