/*
 * The summary of a *failed gate*: a sweep in which an assertion fails. It says where the assertions fail, and what to do about
 * runs that could not be checked. It does not say which cell is better, as the full summary does (sweep-answer.ts).
 *
 * A run is *unchecked* if it does not show whether an assertion holds, for example because it ended during an outage.
 */

import type { Assertion } from '../../analysis/judging/assertions.ts';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { judgeCells } from '../../analysis/judging/tolerance.ts';
import { estimateOf } from '../../analysis/statistics/estimate.ts';
import { finishingHint, LONGER_RUN_HINT } from '../../report/numbers.ts';
import { isLoadPart, isPreempted, notInjectedIn, unfinishedIn } from '../../run/measuring/not-injected.ts';
import { sentences } from '../../words/list.ts';
import type { Headline } from '../report/section.ts';
import { assertionAnswer } from './assertion-answer.ts';
import { analysisOf, type SweptScenario } from './swept-scenario.ts';

const FULL_DATABASE_NOTE = 'That will not help if the database is still full: it exceeded its quota during the run.';

/** Undefined if no assertion fails. */
export function failedGateAnswer(swept: SweptScenario): Headline | undefined {
  const { cells, assertions = [], planned } = swept;
  const failedRuns = (assertion: Assertion) => judgeCells(assertion, cells, planned).failed;
  if (assertions.every((assertion) => failedRuns(assertion).length === 0)) return undefined;
  // The grid may have its metric in kB or MB, but limits are in bytes.
  const { answer, reason } = assertionAnswer({ ...analysisOf(swept).grid, cells }, assertions, planned)!;
  const hints = assertions.flatMap((assertion) =>
    failedRuns(assertion)
      .filter(({ finding }) => finding.kind === 'not-checked')
      .map(({ run }) => uncheckedHint(assertion, run)),
  );
  return { answer, reason: sentences(reason, ...new Set(hints)) };
}

/** What to change so that an unchecked run decides the assertion. */
function uncheckedHint({ metric }: Assertion, run: CellResult): string {
  // The failed assertion itself advises `stop.when-done`.
  if (isPreempted(run.metrics)) return '';
  const [missed] = notInjectedIn(run.metrics);
  if (missed?.reason === 'never-injected') return 'Check that each fault is due before the run ends, and has a target.';
  if (missed?.reason === 'refused') {
    const count = run.metrics['operations_refused']?.value ?? 1;
    if (missed.hasSucceededBefore) return `If some repetitions may fail, assert operations_refused <= ${count}.`;
    return `If ${count === 1 ? 'the operation is' : 'these operations are'} meant to fail, assert operations_refused = ${count}.`;
  }
  if (missed !== undefined) return isLoadPart(missed) ? LONGER_RUN_HINT : 'Check that the clients can reach a member.';
  if (unfinishedIn(run.metrics).length > 0 && !run.metrics[metric]?.isLowerBound)
    return 'If the step only needs more time, raise stop.after.';

  // The metric is a lower bound, or the run ended before it was measured.
  const found = run.metrics[metric];
  const hint = found === undefined ? LONGER_RUN_HINT : finishingHint([estimateOf([run], { metric, unit: found.unit })]);
  return sentences(hint, run.metrics['quota_reached']?.value ? FULL_DATABASE_NOTE : '');
}
