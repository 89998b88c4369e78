/*
 * The words and the table of `etcdsim verify`, which compares trials with simulated runs.
 *
 * A *row* compares one metric. Its status is `miss` if the measured value is outside the accepted interval, and `inconclusive` if
 * the machine was overloaded. `ciLow` and `ciHigh` are the ends of the simulated range. `counted` are the trials that the rows
 * use.
 */

import { withNote } from '../../analysis/judging/lost-work.ts';
import type { MetricOutcome } from '../../analysis/verify/agreement.ts';
import type { StepVerdict } from '../../analysis/verify/steps.ts';
import { boundText, significantDigitsText } from '../../report/numbers.ts';
import { answerLines, type Colors, renderTable, terminalLines } from '../../report/table.ts';
import { millisecondsText } from '../../words/duration.ts';
import { listed, sentences } from '../../words/list.ts';
import { counted, countText, percentText } from '../../words/number.ts';
import type { RealAssertion } from './assertions.ts';
import { allowanceFor, type TrialComparison, type VerifyRow } from './comparison.ts';
import type { VerifyPlan } from './plan.ts';
import { durationCaveat, stepCells, stepMissText, stepRemarks } from './step-text.ts';

/** What `verify` prints: the measured metrics beside the simulated ones, and the conclusion. */
export function verifyText(
  comparison: TrialComparison,
  { warning, notes }: Pick<VerifyPlan, 'warning' | 'notes'>,
  color: Colors,
): string {
  const { head, rows } = comparisonTable(comparison);
  const marked = rows.map((row, i) => (comparison.rows[i]!.status === 'miss' ? row.map(color.red) : row));
  const steps = stepTable(comparison);
  const markedSteps = steps.rows.map((row, i) =>
    comparison.steps[i]!.outcome === 'disagrees' ? row.map(color.red) : row,
  );
  return `${[
    ...(warning === undefined ? [] : [color.bold(warning)]),
    terminalLines(sentences(...notes), color),
    renderTable({ head, rows: marked, right: [1, 2, 3] }, color),
    ...(steps.rows.length === 0 ? [] : [renderTable({ head: steps.head, rows: markedSteps, right: [] }, color)]),
    terminalLines(sentences(...remarksOf(comparison)), color),
    ...comparison.trials.flatMap(({ violation }) => violation ?? []),
    answerLines(conclusionOf(comparison), color),
  ].join('\n\n')}\n`;
}

const OUTCOMES: Readonly<Record<MetricOutcome, string>> = {
  agrees: 'agrees',
  disagrees: 'DISAGREES',
  zero: 'both 0',
  'cannot-tell': 'cannot tell',
};

export function comparisonTable({ rows, counted: trials }: TrialComparison) {
  const measured = trials.length === 1 ? 'measured' : `mean of ${trials.length} trials`;
  return {
    head: ['metric', measured, 'simulated', 'accepted', ''],
    rows: rows.map((row) => [
      row.name,
      boundText(row) + valueText(row.measured, row),
      simulatedText(row),
      acceptedText(row),
      row.status === 'inconclusive' ? row.status : OUTCOMES[row.outcome],
    ]),
  };
}

/** One row for each of the operator's actions. */
export function stepTable({ steps, counted: [first] }: TrialComparison) {
  const resultOf = ({ outcome }: StepVerdict): string =>
    first!.trouble === undefined ? OUTCOMES[outcome] : 'inconclusive';
  return {
    head: ['step', 'real etcd', 'simulated', ''],
    rows: steps.map((step) => [...stepCells(step), resultOf(step)]),
  };
}

function numberText(value: number, { unit, trials }: VerifyRow): string {
  if (unit === 'ms') return significantDigitsText(value, 3);
  if (unit === 's') return value.toFixed(value < 10 ? 2 : 1);
  return trials.length > 1 && value < 10 ? String(Number(value.toFixed(1))) : countText(Math.round(value));
}

function valueText(value: number, row: VerifyRow): string {
  if (Number.isNaN(value)) return 'none';
  return row.unit === 'count' ? numberText(value, row) : `${numberText(value, row)} ${row.unit}`;
}

function intervalText(low: number, high: number, row: VerifyRow): string {
  if (Number.isNaN(low) || numberText(low, row) === numberText(high, row)) return valueText(high, row);
  return `${numberText(low, row)} to ${valueText(high, row)}`;
}

/** The simulated value; or two ranges, if the runs fall into two groups: `14.0 to 15.0 s or 18.0 to 20.0 s`. */
function simulatedText(row: VerifyRow): string {
  if (row.groups?.length !== 2) return valueText(row.simulated, row);
  return row.groups.map(({ min, max }) => intervalText(min, max, row)).join(' or ');
}

function acceptedText(row: VerifyRow): string {
  const { acceptedLow: low, acceptedHigh: high, unit, trials } = row;
  const isWhole = unit === 'count' && trials.length === 1;
  return isWhole ? intervalText(Math.ceil(low), Math.floor(high), row) : intervalText(low, high, row);
}

function assertionText({ text, status, detail }: RealAssertion): string {
  const outcome = status === 'passed' ? withNote(status, detail) : `${status} (${detail})`;
  return `Assertion ${text}: ${outcome}.`;
}

/** The sentences below the table: how the limits were found and corrected, ignored trials, linearizability, and assertions. */
export function remarksOf(comparison: TrialComparison): readonly string[] {
  const { trials, counted: used, rows, simulated, falseAlarmRatio, assertions } = comparison;
  const { overheadsMs = {}, stallMs } = allowanceFor(trials);
  const overheads = Object.entries(overheadsMs).map(([name, ms]) => `${millisecondsText(ms)} for ${name}`);
  const trialName = (i: number): string => (trials.length === 1 ? 'The trial' : `Trial ${i + 1}`);
  const requests = trials.reduce((sum, { trial }) => sum + (trial.history?.length ?? 0), 0);
  const histories = trials.map(({ history }) => history);
  const unfinished = rows.filter(({ isLowerBound }) => isLowerBound);
  const falseAlarmText =
    falseAlarmRatio > 0.25
      ? 'often reject a right simulation: raise --replications'
      : `reject a right simulation about ${percentText(falseAlarmRatio)} of the time`;
  return [
    `The limits come from ${counted(simulated.length, 'simulated run')}, and ${falseAlarmText}.`,
    ...(overheads.length === 0 ? [] : [`Simulated latencies include the harness's overhead: ${listed(overheads)}.`]),
    ...(rows.some(({ name }) => name === 'recovery')
      ? [
          `On both sides, recovery ignores ${millisecondsText(stallMs)} of extra latency, since the machine stalled for that long.`,
        ]
      : []),
    ...(unfinished.length === 0
      ? []
      : [`On the real cluster, ${namesOf(unfinished)} had not ended: raise stop.after.`]),
    ...stepRemarks(comparison.steps, used),
    ...trials.flatMap((each, i) => (used.includes(each) ? [] : `${trialName(i)} does not count: ${each.trouble}.`)),
    ...(histories.includes(undefined) ? ["The API servers' history is not checked for linearizability."] : []),
    ...(histories.every((history) => history === 'linearizable')
      ? [`What the real clients saw (${counted(requests, 'request')}) is linearizable.`]
      : []),
    ...assertions.map(assertionText),
  ];
}

/** The conclusion gives the values of at most this many metrics that disagree. */
const MAX_DETAILED_MISSES = 3;

interface VerifyHeadline {
  readonly answer: string;
  readonly reason: string;
}

/** The conclusion, which leads with the most serious finding. */
export function conclusionOf({ rows, steps, trials, assertions }: TrialComparison): VerifyHeadline {
  if (trials.some(({ history }) => history === 'not-linearizable')) {
    const reason = 'That is a bug in this build of etcd, or in etcdsim. Keep the trial with --out, and report it.';
    return { answer: "What the real cluster's clients saw is not linearizable.", reason };
  }
  const failure = trials.flatMap(({ trial }) => trial.failures)[0];
  if (failure !== undefined) return { answer: 'A real member has exited by itself.', reason: failure };
  if (rows.some(({ status }) => status === 'inconclusive')) {
    const reason = 'That says nothing about the model. Try again on an idle machine, or with less load.';
    return { answer: `Inconclusive: ${trials[0]!.trouble}.`, reason };
  }
  const failed = assertions.filter(({ status }) => status === 'failed').map(({ text }) => text);
  const unchecked = assertions.filter(({ status }) => status === 'not checked').map(({ text }) => text);
  const problems = [
    ...(failed.length === 0 ? [] : [`Real etcd fails ${listed(failed)}.`]),
    ...(unchecked.length === 0 ? [] : [`The trial could not check ${listed(unchecked)}.`]),
    ...(trials.some(({ history }) => history === 'undecided')
      ? ['Whether the real history is linearizable is undecided; a shorter trial may decide it.']
      : []),
  ];
  const disagrees =
    rows.some(({ status }) => status === 'miss') || steps.some(({ outcome }) => outcome === 'disagrees');
  const { answer, reason } = disagrees ? disagreement(rows, steps, trials) : agreement(rows, steps);
  return problems.length === 0
    ? { answer, reason }
    : { answer: sentences(...problems), reason: sentences(answer, reason) };
}

const namesOf = (rows: readonly VerifyRow[]): string => listed(rows.map(({ name }) => name));

function disagreement(
  rows: readonly VerifyRow[],
  steps: readonly StepVerdict[],
  trials: TrialComparison['trials'],
): VerifyHeadline {
  // The error in multiples of the tolerance. It is NaN for a metric that only one side has, which then comes first.
  const distance = ({ error, tolerance }: VerifyRow): number => Math.min(Math.abs(error / tolerance) || 1e9, 1e9);
  const misses = rows.filter(({ status }) => status === 'miss').sort((a, b) => distance(b) - distance(a));
  const worst = misses.slice(0, MAX_DETAILED_MISSES).map((row) => {
    const { name, trials, ciLow, ciHigh } = row;
    const measured = trials.length === 0 ? 'none' : intervalText(Math.min(...trials), Math.max(...trials), row);
    return `${name}: measured ${measured}, simulated ${intervalText(ciLow, ciHigh, row)}.`;
  });
  const missedSteps = steps.filter(({ outcome }) => outcome === 'disagrees');
  const names = [...missedSteps.map(({ step }) => step), ...misses.map(({ name }) => name)];
  return {
    answer: `Real etcd and the simulation disagree on ${listed(names)}.`,
    reason: sentences(...missedSteps.map(stepMissText), ...worst, durationCaveat(steps, trials)),
  };
}

function agreement(rows: readonly VerifyRow[], steps: readonly StepVerdict[]): VerifyHeadline {
  const having = (wanted: MetricOutcome): readonly VerifyRow[] => rows.filter(({ outcome }) => outcome === wanted);
  const [agreed, zero, undecided] = [
    having('agrees').length,
    having('zero').length,
    having('cannot-tell').filter(({ isLowerBound }) => !isLowerBound),
  ];
  const needs = undecided.map(({ name, trialsNeeded }) => `${name} needs --trials ${trialsNeeded}`);
  const agreedSteps = steps.filter(({ outcome }) => outcome === 'agrees').length;
  const andSteps = agreedSteps === 0 ? '' : ` and ${counted(agreedSteps, 'step')}`;
  return {
    answer:
      agreed === 0
        ? 'Nothing disagrees, but no metric could have shown it.'
        : `Real etcd and the simulation agree on ${counted(agreed, 'metric')}${andSteps}.`,
    reason: sentences(
      zero === 0 ? '' : `Not counted: ${zero} that ${zero === 1 ? 'is' : 'are'} 0 on both sides.`,
      undecided.length === 0 ? '' : `To tell an error by a factor of two from chance, ${listed(needs)}.`,
    ),
  };
}
