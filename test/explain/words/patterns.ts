import { DAMAGE_KINDS, isCount, WHOLE_RUN } from '../../../src/analysis/judging/experiments/damage.ts';
import { waitsOf } from '../../../src/analysis/judging/experiments/waits.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { comparisonText } from '../../../src/explain/verdict/alternatives.ts';
import type { VerdictMetric } from '../../../src/explain/verdict/answer.ts';
import { differenceText } from '../../../src/explain/verdict/difference.ts';
import { pairedResultOf } from '../../../src/explain/verdict/paired-result.ts';
import { rangeText } from '../../../src/explain/verdict/range.ts';
import { amountClause, missingClause } from '../../../src/explain/words/damage-words.ts';
import { wordsOfFault } from '../../../src/explain/words/fault-words.ts';
import { namesOf, RUN_METRICS } from '../../../src/run/measuring/metrics.ts';
import { NO_SUMMARY } from '../../../src/run/summary/summary.ts';
import { drillVerdicts, sweeps } from './outcomes.ts';

const S = 1_000_000;
const COUNTS = [0, 1, 2, 31];
const MISSING = [
  [1, 1],
  [1, 2],
  [2, 2],
  [2, 3],
  [3, 3],
  [4, 7],
] as const;

function paragraph(name: string, lines: readonly string[]): string {
  return [name, ...lines.map((line) => `  ${line === '' ? '(nothing)' : line}`)].join('\n');
}

/** The wording for each kind of damage in an experiment's result. */
function damageParagraphs(): readonly string[] {
  return DAMAGE_KINDS.map((kind) => {
    if (kind === 'wait') return paragraph(kind, waitClauses());
    const amounts = isCount(kind) ? COUNTS : [0, 1.4 * S];
    return paragraph(
      kind,
      amounts.map((amount) => amountClause({ kind, window: WHOLE_RUN, limitUs: S }, amount, { noun: 'request' })),
    );
  });
}

/** One clause for each declared metric that can count as a wait, and one for a goal that was not reached. */
function waitClauses(): readonly string[] {
  const names = RUN_METRICS.flatMap(namesOf).map((name) => name.replace('*', 'agents'));
  const waits = waitsOf({ ...NO_SUMMARY, metrics: Object.fromEntries(names.map((name) => [name, 1])) });
  const measures = [...waits.map((metric) => ({ metric })), { metric: 'benchmark_total', isLowerBound: true }];
  return measures.map((measure) =>
    amountClause({ kind: 'wait', window: WHOLE_RUN, ...measure }, 1.4 * S, { noun: 'request' }),
  );
}

function comparisonParagraphs(): readonly string[] {
  const errors = { metric: 'errors', unit: 'count' } as const;
  const figures = [
    { metric: 'total', unit: 'time' },
    { metric: 'put_latency_mean', unit: 'time' },
    { metric: 'throughput', unit: 'rate' },
    { metric: 'api_calls_failed', unit: 'count' },
  ] as const;
  const reference = [40, 41, 39];
  const samples = [
    [28, 30, 27],
    [40, 41, 39],
    [40.01, 41.02, 39.01],
    [20, 60, 45],
  ];
  const instead = (values: readonly number[], figure: VerdictMetric): string =>
    `With pick leader${comparisonText(pairedResultOf({ values, reference }, figure))}`;
  return [
    paragraph('a change', [
      ...[-31, -1, 1, 2].map((difference) => differenceText(difference, errors, 'The change')),
      ...figures.map((figure) => differenceText(31, figure, '30 ms more one-way delay')),
    ]),
    paragraph(
      'an alternative',
      figures.flatMap((figure) => samples.map((values) => instead(values, figure))),
    ),
    paragraph(
      'more runs',
      [[undefined], [undefined, undefined], [3, undefined], [3, 3], [1, 2, 31]].map((values) =>
        rangeText(values, errors),
      ),
    ),
  ];
}

export function patternsText(): string {
  const parts = [
    '# Damage',
    ...damageParagraphs(),
    paragraph(
      'missing',
      MISSING.map(([missing, all]) => missingClause(missing, all)),
    ),
    paragraph('the fault of a plug-in', Object.values(wordsOfFault({ fault: 'own', member: 'm1' }))),
    '# Comparisons on the page',
    ...comparisonParagraphs(),
    '# Sweeps',
    ...Object.entries(sweeps()).map(([name, sweep]) => {
      const { answer, reason, remarks, caveats } = sweepAnswer(sweep);
      return paragraph(name, [answer, reason, ...[remarks, caveats].filter(Boolean)]);
    }),
    '# Drills',
    ...Object.entries(drillVerdicts()).map(([name, { answer, reason }]) => paragraph(name, [answer, reason])),
  ];
  return `${parts.join('\n\n')}\n`;
}
