/*
 * The words for the outcome of a comparison. analysis/judging/comparison.ts decides the outcome; every summary and table that states one
 * takes its words from here, so that an outcome reads the same everywhere.
 *
 * A cell is compared with a *reference* cell in pairs of runs. A *factor* is the quotient of two paired means. For a speed it says how
 * many times as fast, or as long, a cell is.
 *
 * Example: the outcome `different`, won by the cell, is `faster` in a table if the metric is a speed, and `better` otherwise. In a
 * sentence, it is "pick leader is 1.24 times as fast as round robin".
 */

import { greatest, least } from 'd3-array';
import { type Obstacle, type Outcome, outcomeOf } from '../../analysis/judging/comparison.ts';
import { numberText } from '../../report/numbers.ts';
import type { DifferenceRow, PairedComparison, Ratio } from '../../run/result.ts';
import { capital, eitherOf } from '../../words/list.ts';

/** Why two cells cannot be compared: briefly for a table, and as a clause. */
const OBSTACLES: Readonly<
  Record<Exclude<Obstacle, 'single-pair'>, { readonly label: string; readonly clause: string }>
> = {
  'missing-runs': { label: 'runs missing', clause: 'some of their runs have not been made yet' },
  'no-reference': { label: 'no reference', clause: 'the sweep has no such cell to compare with' },
  'no-value': { label: 'no value', clause: 'no pair of runs has a value on both sides' },
  'survivors-only': { label: 'values missing', clause: 'some runs have no value, and the rest may be a biased sample' },
  'unequal-faults': { label: 'unequal faults', clause: 'the runs did not have the same faults' },
  'not-injected': { label: 'not injected', clause: 'a fault or a part of the load was never injected' },
  'lower-bound': { label: 'unfinished', clause: 'runs did not finish' },
  unanswered: { label: 'unanswered', clause: 'requests were still open when the runs ended' },
  unstarted: { label: 'pods missing', clause: 'some pods never started' },
};

/** A single pair with close values cannot be compared either, but its numbers mislead nobody. */
const TOO_CLOSE = 'too close to call in one run each';

export const UNTESTED_NOTE = 'A significance test needs at least two runs each: add replications.';
export const MORE_RUNS_HINT = 'More replications may show a difference.';

/** The note for a figure whose values would be higher if unanswered or open requests counted. @param where `with pick leader`, or empty */
export function unansweredNote(where: string): string {
  return capital(`${where && `${where}, `}the values leave out requests that were still open when the runs ended.`);
}

/** What a headline can say about one metric. */
export interface ResultSentences {
  readonly answer: string;
  /** A clause on a difference in the other direction, without which the answer would mislead, and on where the winner changes. */
  readonly contrary?: string;
  /** Said if there is room. */
  readonly detail?: string;
}

/** An outcome in a few words: `faster`, `no significant difference`. */
export function resultText(outcome: Outcome, isSpeed = false): string {
  if (outcome.kind === 'identical') return 'identical';
  if (outcome.kind === 'no-significant-difference') return 'no significant difference';
  if (outcome.kind === 'not-comparable') {
    return outcome.reason === 'single-pair' ? TOO_CLOSE : `not comparable: ${OBSTACLES[outcome.reason].label}`;
  }
  if (!outcome.isMaterial) return 'no material difference';
  if (outcome.winner === undefined) return outcome.direction;
  if (outcome.winner === 'cell') return isSpeed ? 'faster' : 'better';
  return isSpeed ? 'slower' : 'worse';
}

/** Whether an outcome is worth a headline. */
export const isNotable = (outcome: Outcome): boolean => outcome.kind === 'different' && outcome.isMaterial;

/** Which quotient a table and its summary give. It is also the heading of the column. */
export type FactorKind = 'times as fast' | 'times as long' | 'ratio';

export function factorOf(paired: PairedComparison | undefined, kind: FactorKind): Ratio | undefined {
  return kind === 'times as fast' ? paired?.speedup : paired?.ratio;
}

/** What a sentence is to say about one or more cells with the same result. */
export interface Claim {
  readonly outcome: Outcome;
  /** `pick leader`, or several values with `isPlural`. */
  readonly subject: string;
  readonly isPlural: boolean;
  readonly reference: string;
  readonly isSpeed: boolean;
  readonly factorKind: FactorKind;
  /** The factor of each cell. The sentence gives no factor unless all cells have one. */
  readonly factors: readonly (Ratio | undefined)[];
  /** What differs between the cells: `one-way delay and members`. */
  readonly varying: string;
}

/** The words before an amount that is only a bound, with a space after them. Empty for an exact amount. */
export function boundWords(bound: Ratio['bound']): string {
  return { lower: 'at least ', upper: 'at most ', exact: '' }[bound ?? 'exact'];
}

/** A claim as a clause: `pick leader is 1.17 to 1.32 times as fast as round robin, depending on one-way delay`. */
export function claimText(claim: Claim): string {
  const { outcome, subject, reference, isPlural } = claim;
  const [is, s] = isPlural ? ['are', ''] : ['is', 's'];
  const result = resultText(outcome, claim.isSpeed);
  if (outcome.kind === 'not-comparable') {
    if (outcome.reason === 'single-pair')
      return `${subject} ${is} too close to ${reference} to tell them apart in one run each`;
    return `${subject} cannot be compared with ${reference}, since ${OBSTACLES[outcome.reason].clause}`;
  }
  if (outcome.kind === 'identical') return `${subject} ${is} identical to ${reference}`;
  if (!isNotable(outcome)) return `${subject} show${s} ${result} from ${reference}`;

  if (outcome.kind === 'different' && outcome.winner === undefined)
    return `${subject} give${s} a ${result} value than ${reference}`;

  // "0.7 times as fast" is easily taken for a gain, so only a factor above 1 is put into words.
  const factors = claim.factors.filter((factor) => factor !== undefined).filter(({ value }) => value > 1);
  const bounds = new Set(factors.flatMap(({ bound }) => bound ?? []));
  if (claim.factorKind === 'ratio' || factors.length < claim.factors.length || bounds.size > 1) {
    return `${subject} ${is} ${result} than ${reference}`;
  }
  const [low, high] = [least, greatest].map((pick) => numberText(pick(factors, ({ value }) => value)!.value));
  const bound = boundWords([...bounds][0]);
  const verb = claim.factorKind === 'times as fast' ? is : `take${s}`;
  if (low === high) return `${subject} ${verb} ${bound}${low} ${claim.factorKind} as ${reference}`;
  return `${subject} ${verb} ${bound}${low} to ${high} ${claim.factorKind} as ${reference}, depending on ${claim.varying}`;
}

/**
 * What to add to a list of values, given the outcomes of all their pairs: `, which is no significant difference`.
 *
 * @returns an empty text if the values differ, and so speak for themselves
 */
export function caveatClause(outcomes: readonly Outcome[]): string {
  if (outcomes.some(isNotable)) return '';
  if (outcomes.length === 0) return `, which cannot be compared, since ${OBSTACLES['no-value'].clause}`;
  const why = obstaclesText(outcomes);
  if (why !== '') return `, which cannot be compared, since ${why}`;
  const closest =
    outcomes.find(({ kind }) => kind === 'different') ?? outcomes.find(({ kind }) => kind !== 'identical');
  return closest === undefined ? ', which is identical in every run' : `, which is ${resultText(closest)}`;
}

function obstaclesText(outcomes: readonly Outcome[]): string {
  const clauses = outcomes.flatMap((outcome) => (hidesDifference(outcome) ? OBSTACLES[outcome.reason].clause : []));
  return eitherOf([...new Set(clauses)].sort());
}

/** Why the rows that a table or figure marks with `?` cannot be compared, as a clause: `runs did not finish`. */
export function whyIncomparable(rows: readonly DifferenceRow[]): string {
  return obstaclesText(rows.map(outcomeOf));
}

/** Whether a table leaves the difference out, because the number would mislead. A single pair's difference is shown, untested. */
export function hidesDifference(outcome: Outcome): outcome is Outcome & { readonly reason: keyof typeof OBSTACLES } {
  return outcome.kind === 'not-comparable' && outcome.reason !== 'single-pair';
}

/** Whether a fault was never injected in some run on either side of a comparison. */
export const hasMissedFault = (row: PairedComparison): boolean =>
  (row.notInjected ?? row.baselineNotInjected) !== undefined;

/** The prefix of a difference in which one side is a lower bound. */
export function boundSign({ isLowerBound, isBaselineLowerBound }: PairedComparison): string {
  if (isLowerBound) return '≥ ';
  return isBaselineLowerBound ? '≤ ' : '';
}

/** A difference with the half-width of its interval, if it has one: `-7.31 ± 0.32`, `≥ +12.0`. */
export function differenceField(row: PairedComparison): string {
  const amount = `${row.difference > 0 ? '+' : ''}${numberText(row.difference)}`;
  if (boundSign(row) !== '') return boundSign(row) + amount;
  // Equal differences may differ by rounding errors.
  const halfWidth = (row.ciHigh - row.ciLow) / 2;
  return halfWidth > 1e-9 * Math.abs(row.difference) ? `${amount} ± ${numberText(halfWidth, 2)}` : amount;
}
