/*
 * The rows that `etcdsim verify` gives in JSON and CSV. Beside the metrics, they hold whatever else can make the command fail, in the
 * same fields, so that a script finds the reason for exit code 1 among them.
 */

import { sum } from 'd3-array';
import type { StepResults, StepVerdict } from '../../analysis/verify/steps.ts';
import type { TrialComparison, VerifyRow } from './comparison.ts';

/** The metrics, then each step, then each other problem. */
export function dataRows({ rows, steps, trials, assertions }: TrialComparison, scenario: string): readonly VerifyRow[] {
  const problems = [
    ...assertions
      .filter(({ status }) => ['failed', 'not checked'].includes(status))
      .map(({ text, status }) => `assertion ${status}: ${text}`),
    ...trials.flatMap(({ history = 'linearizable' }) => (history === 'linearizable' ? [] : `history: ${history}`)),
    ...trials.flatMap(({ trial }) => trial.failures),
  ];
  const common = { suite: 'verify', cell: { scenario }, role: 'validation', absolute: true } as const;
  return [
    ...rows,
    ...steps.map((step) => ({ ...common, ...stepFields(step) })),
    ...[...new Set(problems)].map((name) => ({ ...common, name, ...PROBLEM_FIELDS })),
  ];
}

type OwnFields = Omit<VerifyRow, 'suite' | 'cell' | 'role' | 'absolute'>;

/** A step's value is the share of its attempts that were done. Any outcome that occurs in the simulation is accepted. */
function stepFields({ step, measured, simulated, outcome }: StepVerdict): OwnFields {
  const [real, model] = [doneShareOf(measured), doneShareOf(simulated)];
  const [low, high] = [Math.floor(model), Math.ceil(model)];
  return {
    name: step,
    unit: 'ratio',
    measured: real,
    simulated: model,
    ciLow: low,
    ciHigh: high,
    error: model - real,
    tolerance: real < model ? model - low : high - model,
    status: outcome === 'disagrees' ? 'miss' : 'ok',
    outcome,
    acceptedLow: low,
    acceptedHigh: high,
    trials: [],
  };
}

function doneShareOf({ outcomes }: StepResults): number {
  return (outcomes.done ?? 0) / Math.max(1, sum(Object.values(outcomes)));
}

/** A problem is 1 where only 0 is accepted. */
const PROBLEM_FIELDS = {
  unit: 'count',
  measured: 1,
  simulated: 0,
  ciLow: 0,
  ciHigh: 0,
  error: -1,
  tolerance: 0,
  status: 'miss',
  outcome: 'disagrees',
  acceptedLow: 0,
  acceptedHigh: 0,
  trials: [],
} as const satisfies Omit<OwnFields, 'name'>;
