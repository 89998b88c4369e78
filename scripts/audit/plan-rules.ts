/*
 * The rules for the verdict on a *plan*, which says what each fault adds to the faults before it. A fault's *pair* is two runs: one
 * with the faults up to it, and one with only the earlier faults.
 */

import type { Runs } from './build.ts';
import { amountIn, type Clause, clausesIn, FAILED, figureOf, isAmount, OUTAGE, UNANSWERED } from './clauses.ts';
import {
  type Evidence,
  failedOf,
  isCertainOutage,
  ROUNDING,
  type Span,
  sentIn,
  WHOLE_RUN,
  writeGapsOf,
} from './evidence.ts';
import type { FaultNames } from './fault-names.ts';
import { best, COUNT, countIn, type Grade, holds, isCount, isNear, TRUE, worst } from './grades.ts';
import type { Rule } from './rules.ts';

const UNKNOWN_FAULT: Grade = { result: 'false', note: 'no fault fits that name and time' };

export function planRules(runs: Runs, names: FaultNames): readonly Rule[] {
  const run = runs.with(runs.allFaults);
  const upTo = (time: number): Evidence => runs.with(runs.allFaults.filter((fault) => names.dueTime(fault) <= time));
  const pairOf = (fault: number): readonly [after: Evidence, before: Evidence] => [
    upTo(names.dueTime(fault)),
    upTo(names.dueTime(fault) - 0.01),
  ];

  /** The faults that have a line, the last of them, and the failures that the lines account for. */
  const said = { faults: new Set<number>(), last: 0, failures: 0 };
  const gains = (fault: number, text: string): Grade | undefined => {
    const clauses = clausesIn(text);
    for (const { quantity, printed } of clauses ?? []) if (quantity === FAILED) said.failures += countIn(printed);
    return (
      clauses &&
      worst(...clauses.map((clause) => isGain(clause, { run, pair: pairOf(fault), due: names.dueTime(fault) })))
    );
  };
  const ofStep =
    (check: (fault: number, ...groups: string[]) => Grade | undefined): Rule[1] =>
    (list, ...groups) => {
      const [step, during] = list.split(' during ').map((each) => names.faultsIn(each));
      if (step === undefined || (list.includes(' during ') && during === undefined)) return UNKNOWN_FAULT;
      for (const fault of [...step, ...(during ?? [])]) said.faults.add(fault);
      said.last = step[0]!;
      return check(said.last, ...groups);
    };

  return [
    ['With (.*?\\)(?: during .*?)?), ((?!m\\d|the (?!mean|longest)).*)', ofStep(gains)],
    [
      '(.*?) (?:probably )?helps(?: by ending the [a-z ]+)?: (?:without it|if the plan stops before it), (.*)',
      ofStep((fault, text) => {
        const [after, before] = pairOf(fault);
        const clauses = clausesIn(text);
        return (
          clauses && worst(...clauses.map((clause) => isBenefit(clause, { after, before, due: names.dueTime(fault) })))
        );
      }),
    ],
    ['But with it, (.*)', (text) => gains(said.last, text)],
    [
      `No damage was traced to (?:(either) step|any of the (${COUNT}) steps|the other (?:step|(${COUNT}) steps))`,
      (either, all, others) => {
        const rest = runs.allFaults.filter((fault) => !said.faults.has(fault));
        // Steps whose experiments were not finished are not counted.
        return isCount(either ? '2' : all || others || '1', all || either ? runs.allFaults.length : [1, rest.length]);
      },
    ],
    [
      'Not traced to a step: (.*)',
      (list) => {
        const [, some, all] = new RegExp(`(?:(${COUNT}) of )?the (${COUNT}) failures`).exec(list) ?? [];
        if (all === undefined) return TRUE;
        return worst(isCount(all, failedOf(run).length), isCount(some ?? all, failedOf(run).length - said.failures));
      },
    ],
    [
      'Without any step, (.*)',
      (text) => {
        const clauses = clausesIn(text);
        return (
          clauses &&
          worst(
            ...clauses.map(({ quantity, printed }) => isAmount(quantity, printed, amountIn(quantity, runs.with([])))),
          )
        );
      },
    ],
    [
      'The damage began before the first step, which is due at ([\\d.]+) s',
      (at) => {
        const isHarmed = ({ ended, sent, isOk }: Evidence['requests'][number]): boolean => !isOk || ended - sent > 0.1;
        return worst(
          holds(
            Math.abs(Math.min(...runs.allFaults.map((fault) => names.dueTime(fault))) - Number(at)) < ROUNDING,
            'it is due at another time',
          ),
          holds(sentIn(run.requests, [0, Number(at)]).some(isHarmed), 'no earlier request failed or was slow'),
        );
      },
    ],
  ];
}

/** The times in which a step's outage may lie: the whole run, the rest of it, or one of the gaps between writes after the step. */
function outageTimes(run: Evidence, due: number): readonly Span[] {
  const gaps = writeGapsOf(run).filter((gap) => gap.to > due && (isCertainOutage(gap) || gap.to - gap.heldFrom >= 0.2));
  return [WHOLE_RUN, [due - 2, run.end], ...gaps.map(({ from, to }): Span => [from, to])];
}

/** What a step adds has to show in its pair. A later step may end it early, and the figure is then that of the whole run. */
function isGain(
  { quantity, printed, insteadOf }: Clause,
  { run, pair: [after, before], due }: { run: Evidence; pair: readonly [Evidence, Evidence]; due: number },
): Grade {
  if (quantity.isCount) {
    const added = (each: Evidence): number => amountIn(quantity, each)[0] - amountIn(quantity, before)[0];
    // In a shorter plan, the same requests may fail or hang instead.
    const worse = [FAILED, UNANSWERED].filter((other) => other !== quantity);
    const addedWorse = worse.reduce(
      (total, other) => total + Math.max(0, amountIn(other, after)[0] - amountIn(other, run)[0]),
      0,
    );
    const inRun = amountIn(quantity, run, [[due - 5, run.end]])[1];
    return isNear(
      { value: countIn(printed), step: 1 },
      added(after) + addedWorse > inRun || addedWorse > 0 || added(run) < added(after)
        ? [1, Math.min(inRun, added(after) + addedWorse)]
        : added(after),
    );
  }
  const times = quantity === OUTAGE ? outageTimes(run, due) : [WHOLE_RUN];
  const gradeIn = (span: Span): Grade =>
    worst(
      best(...[after, run].map((each) => isAmount(quantity, printed, amountIn(quantity, each, [span])))),
      best(...[before, run].map((each) => isAmount(quantity, insteadOf || '0 s', amountIn(quantity, each, [span])))),
    );
  return worst(
    holds(insteadOf === '' || figureOf(quantity, printed) > figureOf(quantity, insteadOf), 'that is no harm'),
    best(...times.map(gradeIn)),
  );
}

function isBenefit(
  { quantity, printed, insteadOf }: Clause,
  { after, before, due }: { after: Evidence; before: Evidence; due: number },
): Grade {
  const treated = insteadOf || (quantity.isCount ? '0' : '0 s');
  const times = quantity === OUTAGE ? outageTimes(before, due) : [WHOLE_RUN];
  const gradeIn = (span: Span): Grade =>
    worst(
      isAmount(quantity, printed, amountIn(quantity, before, [span])),
      isAmount(quantity, treated, amountIn(quantity, after, [span])),
    );
  return worst(
    holds(figureOf(quantity, printed) > figureOf(quantity, treated), 'that is harm'),
    best(...times.map(gradeIn)),
  );
}
