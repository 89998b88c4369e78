/*
 * Tells the user how far the *experiments* of a verdict have come: the reruns with subsets of a scenario's faults (verdict.ts).
 *
 * Their number is not known in advance, because each result decides what is tried next. Only their *budget* is: a limit on the simulator
 * events of all experiments together. So the progress is given as the share of the budget that is used.
 */

import { DEFAULT_BUDGET } from '../analysis/judging/experiments/findings.ts';
import { countedInDigits } from '../words/number.ts';
import type { ProgressBar } from './progress.ts';

/** Without a terminal, a line is printed each time that this many events have been simulated. Short experiments so print nothing. */
const EVENTS_PER_LINE = DEFAULT_BUDGET.budget;

/**
 * @param budget in events; `Infinity` for no limit
 * @returns a function to call with the number of events of each finished experiment
 */
export function experimentProgress(
  bar: Pick<ProgressBar, 'showLatest' | 'printStderr'>,
  { budget, isTerminal }: { readonly budget: number; readonly isTerminal: boolean },
): (events: number) => void {
  let runs = 0;
  let spentEvents = 0;
  let lines = 0;
  return (events) => {
    runs++;
    spentEvents += events;
    const percent = Math.min(100, Math.round((100 * spentEvents) / budget));
    const share = Number.isFinite(budget) ? `, ${percent} % of their budget used` : '';
    const text = `${countedInDigits(runs, 'experiment')} done${share}`;
    const dueLines = Math.floor(spentEvents / EVENTS_PER_LINE);
    if (isTerminal) bar.showLatest(text);
    else if (dueLines > lines) bar.printStderr(text);
    lines = dueLines;
  };
}
