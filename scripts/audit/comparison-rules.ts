/*
 * The rules for the summaries of `etcdsim sweep` and `etcdsim compare`. The auditor runs every cell itself, computes each metric from the
 * single requests, and makes its own paired t-test.
 */

import { deviation, max, mean, min, quantile } from 'd3-array';
import { type Evidence, failedOf, latencyOf, measuredOf, unansweredOf } from './evidence.ts';
import { type Bounds, best, COUNT, type Grade, holds, isCount, isNear, rounded, TRUE, worst } from './grades.ts';
import type { Rule } from './rules.ts';

export interface CellEvidence {
  /** How sentences name its value of the compared axis: `pick leader`. */
  readonly label: string;
  /** Its value of the second axis, a one-way delay such as `10 ms`; empty without that axis. */
  readonly delay: string;
  /** One per replication. */
  readonly runs: readonly Evidence[];
}

type Metric = (run: Evidence) => number;

const meanLatency =
  (isWanted: (request: Evidence['requests'][number]) => boolean): Metric =>
  (run) =>
    mean(measuredOf(run).filter(isWanted), latencyOf)!;
const ofAll = meanLatency(() => true);
const p99: Metric = (run) => quantile(measuredOf(run), 0.99, latencyOf)!;

/** By the title that sentences use. Times are in seconds. */
const METRICS: Readonly<Record<string, Metric>> = {
  'request latency': ofAll,
  'request latency, including failed requests': ofAll,
  'request latency, p99': p99,
  'request latency, p99, including failed requests': p99,
  'write latency': meanLatency(({ isOk, isWrite }) => isOk && isWrite),
  'linearizable read latency': meanLatency(({ isOk, isWrite }) => isOk && !isWrite),
  'failed requests': (run) => failedOf(run).length,
  'failed or unanswered requests': (run) => failedOf(run).length + unansweredOf(run).length,
  // The verdicts' rules check outages against the single writes.
  'time without writes': (run) => run.metrics['no_writes']!,
};

const TITLE = `(${Object.keys(METRICS)
  .sort((a, b) => b.length - a.length)
  .join('|')})`;
const VALUE = '(?:over |≥ ?)?[\\d.,]*\\d(?: m?s)?';

function valuesOf({ runs }: CellEvidence, metric: Metric): readonly number[] {
  return runs.map(metric);
}

/** Grades a mean such as `17.6 ms` or `12.5`, to its last digit. */
function isMean(printed: string, found: number | Bounds): Grade {
  const [digits] = /[\d.,]+/.exec(printed)!;
  const unit = printed.endsWith('ms') ? 1e-3 : 1;
  return isNear(
    { value: unit * Number(digits.replaceAll(',', '')), step: unit * 10 ** -(digits.split('.')[1]?.length ?? 0) },
    found,
  );
}

/** The t statistic of the paired differences; infinite if they are all the same, and 0 if they are all 0. */
function tOf(one: CellEvidence, other: CellEvidence, metric: Metric): number {
  const differences = one.runs.map((run, i) => metric(run) - metric(other.runs[i]!));
  return mean(differences) === 0 ? 0 : mean(differences)! / (deviation(differences)! / Math.sqrt(differences.length));
}

/** The two-sided 5 % limit of Student's t for the five replications of the drawn comparisons. */
const SIGNIFICANT_T = 2.776;
/** Corrections for multiple comparisons cannot make a difference with this t insignificant: its p-value is under 0.0002. */
const UNDENIABLE_T = 14;

/** Checks what a sentence concludes from two cells: `no significant difference`, `faster`, or nothing, which means that they differ. */
function isConclusion(conclusion: string, [one, other]: readonly [CellEvidence, CellEvidence], metric: Metric): Grade {
  const t = tOf(one, other, metric);
  const note = `t is ${rounded(t)}`;
  const [own, reference] = [one, other].map((cell) => mean(valuesOf(cell, metric))!) as [number, number];
  if (/identical/.test(conclusion)) return holds(t === 0, note);
  if (/no significant|undecided|no clear/i.test(conclusion)) return holds(Math.abs(t) < UNDENIABLE_T, note);
  if (/no material/.test(conclusion))
    return holds(
      Math.abs(own - reference) <=
        Math.max(0.2 * Math.max(own, reference), metric === METRICS['time without writes'] ? 0.5 : 1),
      note,
    );
  if (/cannot be compared/.test(conclusion))
    return holds(
      [one, other].some(({ runs }) => runs.some((run) => isOpenEnded(run))),
      'all runs are complete',
    );
  if (/fast|better/.test(conclusion)) return holds(t < -SIGNIFICANT_T, note);
  if (/long|slower|worse/.test(conclusion)) return holds(t > SIGNIFICANT_T, note);
  return holds(Math.abs(t) > SIGNIFICANT_T, note);
}

function isOpenEnded(run: Evidence): boolean {
  return (
    unansweredOf(run).length > 0 ||
    failedOf(run).some(({ ended }) => ended > run.end - 5) ||
    Object.keys(run.metrics).some((name) => /^(not_injected|unfinished):/.test(name))
  );
}

export function comparisonRules(cells: readonly CellEvidence[]): readonly Rule[] {
  const labels = [...new Set(cells.map(({ label }) => label))];
  const LABEL = `(${labels.join('|')})`;
  const WHERE = '(?:at ((?:[\\d.]+(?: ms)?(?:,| or| to| and) )*[\\d.]+ ms) one-way delay, )?';
  const cellAt = (label: string, delay: string): CellEvidence =>
    cells.find((cell) => cell.label === label && cell.delay === delay)!;
  const meanAt = (cell: CellEvidence): number => mean(valuesOf(cell, said.metric))!;
  /** The delays that `at 1 ms or 10 ms` or `at 1 to 30 ms` names; all of them if it is empty. */
  const delaysIn = (where: string): readonly string[] => {
    const numbers = where.match(/[\d.]+/g)?.map(Number) ?? [];
    const isNamed = (ms: number): boolean =>
      where === '' || numbers.includes(ms) || (where.includes(' to ') && ms > numbers[0]! && ms < numbers.at(-1)!);
    return [...new Set(cells.map(({ delay }) => delay))].filter((delay) => isNamed(Number.parseFloat(delay)));
  };
  /** The metric and the pairs of cells of the last claim. */
  const said = { metric: ofAll, isUndecided: false, pairs: [] as (readonly [CellEvidence, CellEvidence])[] };
  const about = (title: string): void => {
    if (title !== '') said.metric = METRICS[title.toLowerCase()]!;
  };
  const isVersus = (values: readonly string[], pair: readonly CellEvidence[]): Grade =>
    worst(...values.map((value, i) => (value === '' ? TRUE : isMean(value, meanAt(pair[i]!)))));
  const gap = ([one, other]: readonly [CellEvidence, CellEvidence]): number =>
    Math.abs(Math.log(meanAt(one) / meanAt(other)));

  return [
    // `Write latency: pick leader is 1.31 times as fast as round robin (17.6 ms versus 23.1 ms)`
    [
      `(?:${TITLE}: |But |At the other end, )${WHERE}${LABEL} (?:is|takes|shows|gives)? ?(?:at least )?(?:([\\d.]+)(?: to ([\\d.]+))? )?([a-z ]+?) (?:as|than|from|to|with) ${LABEL}(?:, (?:depending on|since) [^(;]*?)?(?: \\((${VALUE})(?: versus (${VALUE}))?\\))?(?:; (?:for ${LABEL} versus [^,]+, )?the winner changes (between .*))?`,
      (title, where, label, low, high, conclusion, reference, own, other, crossing, ranges) => {
        about(title);
        said.pairs = delaysIn(where).map((delay) => [cellAt(label, delay), cellAt(reference, delay)] as const);
        const factors = said.pairs.map(([one, two]) =>
          conclusion.includes('fast') ? meanAt(two) / meanAt(one) : meanAt(one) / meanAt(two),
        );
        return worst(
          ...said.pairs.flatMap((pair) => [isConclusion(conclusion, pair, said.metric), isVersus([own, other], pair)]),
          ...(low === '' ? [] : [isMean(low, min(factors)!), isMean(high || low, max(factors)!)]),
          ...[...ranges.matchAll(/between ([\d.]+ ms) and ([\d.]+ ms)/g)].map(([, ...ends]) => {
            const [from, to] = ends.map((at) => meanAt(cellAt(crossing || label, at)) - meanAt(cellAt(reference, at)));
            return holds(from! * to! < 0, 'the same value wins at both ends');
          }),
        );
      },
    ],
    // `Time without writes: 1.32 s with members = 3 and 1.20 s with members = 5, which is no significant difference`
    [
      `${TITLE}: (undecided \\()?${WHERE}(${VALUE})\\*? with ${LABEL} and (${VALUE})\\*? with ${LABEL}\\)?(?:, which (.*))?`,
      (title, isUndecided, where, own, label, other, reference, caveat) => {
        about(title);
        const pair = [cellAt(label, delaysIn(where)[0]!), cellAt(reference, delaysIn(where)[0]!)] as const;
        const conclusion = isUndecided || caveat || (said.isUndecided ? 'undecided' : '');
        said.isUndecided = false;
        said.pairs = [pair];
        return worst(isVersus([own, other], pair), isConclusion(conclusion, pair, said.metric));
      },
    ],
    [
      `Undecided after (${COUNT}) runs each`,
      (count) => {
        said.isUndecided = true;
        return isCount(count, cells[0]!.runs.length);
      },
    ],
    [
      `${TITLE}: no clear difference from ${LABEL} was found`,
      (title, reference) => {
        about(title);
        const others = cells.filter(({ label }) => label !== reference);
        const isSmall = (cell: CellEvidence): Grade =>
          best(
            ...['no clear', 'no material'].map((words) =>
              isConclusion(words, [cell, cellAt(reference, cell.delay)], said.metric),
            ),
          );
        return worst(...others.map(isSmall));
      },
    ],
    [
      `The largest difference is (${VALUE}) versus (${VALUE}), at ([\\d.]+ ms) one-way delay`,
      (own, other, delay) => {
        const pair = said.pairs.find(([cell]) => cell.delay === delay)!;
        const difference = ([one, two]: typeof pair): number => Math.abs(meanAt(one) - meanAt(two));
        const isLargest = [gap, difference].some((size) => size(pair) >= 0.97 * max(said.pairs, size)!);
        return worst(isVersus([own, other], pair), holds(isLargest, 'another one is larger'));
      },
    ],
    [
      `(?:But varying|Varying) one-way delay changes the ${TITLE}: from (${VALUE}) at ([\\d.]+ ms) one-way delay to (${VALUE}) at ([\\d.]+ ms) one-way delay \\(both with ${LABEL}\\)`,
      (title, from, first, to, second, label) => {
        about(title);
        const pair = [cellAt(label, first), cellAt(label, second)] as const;
        return worst(isVersus([from, to], pair), isConclusion('', pair, said.metric));
      },
    ],
    [
      'Not in the tables: (.*)',
      (list) => {
        const grades = [...list.matchAll(/(?:^|, | and )([a-z ]+) \((.*?)\)/g)].map(([, title, values]) => {
          const metric = METRICS[title!];
          if (metric === undefined) return undefined;
          const means = cells.map((cell) => mean(valuesOf(cell, metric))!);
          const [low, high = low] = values!.split(' to ') as [string, string?];
          return worst(isMean(low, min(means)!), isMean(high, max(means)!));
        });
        return grades.includes(undefined) ? undefined : worst(...(grades as Grade[]));
      },
    ],
    [
      `${TITLE}, as a ratio to ${LABEL}: ([\\d.]+)(?: \\[.*\\])? with ${LABEL}`,
      (title, reference, ratio, label) => {
        about(title);
        return isMean(ratio, meanAt(cellAt(label, '')) / meanAt(cellAt(reference, '')));
      },
    ],
    [
      `The difference is small: (?:at most )?(${VALUE}), against the 100 ms at which etcd logs a slow request`,
      (difference) => isMean(difference, max(said.pairs, ([one, other]) => Math.abs(meanAt(one) - meanAt(other)))!),
    ],
    [
      'Requests fail in every design',
      () =>
        holds(
          cells.every(({ runs }) => runs.some((run) => failedOf(run).length > 0)),
          'in one, none fails',
        ),
    ],
    [`(${COUNT}) runs`, (count) => isCount(count, cells.length * cells[0]!.runs.length)],
  ];
}
