/*
 * Formats the scores of classifiers of the leader's state (idle, delayed, overloaded or both) as tables, CSV and model cards.
 *
 * A *window* is one sample: the rates of five of the leader's counters over a few seconds. The *repeats* resample the
 * training episodes, to show how much F1 varies.
 */

import { stringify } from 'csv-stringify/sync';
import { STATES } from '../../model/forecast/features.ts';
import { type Colors, colors, renderTable } from '../../report/table.ts';
import { mean } from '../../run/statistics/statistics.ts';
import type { Evaluation, Split } from './evaluation.ts';
import { episodesOf } from './samples.ts';

/** F1 per state in table 6.2 of the thesis that these classifiers come from; see docs/studies/thesis.md. */
const THESIS_F1: Readonly<Record<string, readonly number[]>> = {
  xgboost: [0.9363, 0.9735, 0.8589, 0.8987],
  ann: [0.8194, 0.941, 0.8384, 0.8912],
};
const FEATURE_NAMES = ['WAL bytes', 'client bytes', 'peer bytes', 'heartbeat failures', 'slow applies'];

/** One row per model and state, then the mean of its states; the columns of scores.csv. */
function scoreRows({ name, kind = '', scores, f1, macroF1 }: Evaluation, digits: number) {
  const thesis = THESIS_F1[kind];
  const macro = { precision: undefined, recall: undefined, f1: scores.macroF1 };
  return [...STATES, 'macro'].map((state, i) => {
    const { precision, recall, f1: overallF1 } = scores.classes[i] ?? macro;
    const repeats = f1[i] ?? macroF1;
    return {
      model: name,
      state,
      precision: decimal(precision, digits),
      recall: decimal(recall, digits),
      f1: decimal(overallF1, digits),
      f1_repeats_mean: decimal(repeats.mean, digits),
      f1_repeats_deviation: decimal(repeats.deviation, digits),
      table_6_2: decimal(thesis?.[i] ?? (thesis && mean(thesis)), digits),
    };
  });
}

const DEVIATION_NOTE =
  '± is the standard deviation of F1 over resampled episodes, where there are several and they differ.';

/** Scores per model and state, over all windows. */
export function scoresText(evaluations: readonly Evaluation[], color = colors(false)): string {
  const rows = evaluations.flatMap((evaluation) =>
    scoreRows(evaluation, 3).map((row, i) => {
      const deviation =
        canResample(evaluation, i) && Number(row.f1_repeats_deviation) > 0 ? row.f1_repeats_deviation : '';
      return [row.model, row.state, row.precision, row.recall, row.f1, deviation, row.table_6_2];
    }),
  );
  const absent = STATES.filter((_, i) => evaluations.some(({ scores }) => scores.classes[i]!.support === 0));
  const absentNote =
    absent.length === 0 ? '' : `The macro F1 leaves out the states that never occur: ${absent.join(', ')}.\n`;
  return `${table(['model', 'state', 'precision', 'recall', 'F1', '±', 'table 6.2'], rows, { labels: 2, color })}${DEVIATION_NOTE}\n${absentNote}`;
}

/**
 * Whether a row's F1 has a meaningful spread. Resampling a state's only episode always draws that episode.
 *
 * @param row a state, or the row after the states: the macro F1, which depends on every state that occurs
 */
function canResample({ episodes, scores }: Evaluation, row: number): boolean {
  if (row < STATES.length) return episodes[row]! > 1;
  return scores.classes.every(({ state, support }) => support === 0 || episodes[state]! > 1);
}

/** The scores per model and state, as CSV. */
export function scoresCsv(evaluations: readonly Evaluation[]): string {
  return stringify(
    evaluations.flatMap((evaluation) => scoreRows(evaluation, 4)),
    { header: true },
  );
}

/** A confusion matrix: one row per true state, one column per predicted state. */
export function confusionText({ name, scores }: Evaluation, color = colors(false)): string {
  const rows = scores.confusion.map((row, i) => [STATES[i]!, ...row.map(String)]);
  return `${name}, number of windows by predicted state:\n${table(['truth', ...STATES], rows, { labels: 1, color })}`;
}

interface Importance {
  readonly name: string;
  /** Share of the total gain; only for trees. */
  readonly gain: readonly number[] | undefined;
  /** How much macro F1 drops when the feature's values are shuffled. */
  readonly fall: readonly number[];
}

export function importanceText(models: readonly Importance[], color = colors(false)): string {
  const rows = models.flatMap(({ name, gain, fall }) => [
    ...(gain === undefined ? [] : [[name, 'share of gain', ...gain.map((value) => decimal(value, 3))]]),
    [name, 'macro F1 lost when shuffled', ...fall.map((value) => decimal(value, 3))],
  ]);
  return rows.length === 0 ? '' : table(['model', 'importance', ...FEATURE_NAMES], rows, { labels: 2, color });
}

interface ModelCard {
  readonly kind: string;
  readonly data: string;
  /** SHA-256 of the data set, which can be reproduced byte for byte. */
  readonly dataHash: string;
  readonly seed: string;
  readonly settings: Readonly<Record<string, number>>;
  readonly split: Split;
  readonly evaluation: Evaluation;
  readonly importance: readonly number[] | undefined;
}

/** Describes a model: its data, its settings, and its scores on episodes that it was not trained on. */
export function modelCard({ split, evaluation, importance, ...card }: ModelCard): string {
  const { training, unseen } = split;
  const settings = Object.entries(card.settings).map(([name, value]) => `${name} ${value}`);
  const gains = importance?.map((value, i) => `${FEATURE_NAMES[i]} ${decimal(value, 3)}`);
  const facts = [
    `Data: ${card.data} (sha256 ${card.dataHash}), only windows in which the state did not change; split by episode with seed ${card.seed}.`,
    `Trained on ${training.length} windows of ${episodesOf(training).length} episodes. Held out: ${unseen.length} windows of episodes ${episodesOf(unseen).join(', ')}.`,
    ...(settings.length === 0 ? [] : [`Settings: ${settings.join(', ')}.`]),
    ...(gains === undefined ? [] : [`Share of the total gain: ${gains.join(', ')}.`]),
  ];
  return `# ${evaluation.name}

${card.kind}: classifies a leader as idle (0), delayed (1), overloaded (2) or both (3) from the rates of five of etcd's counters.

${facts.map((fact) => `- ${fact}`).join('\n')}

Scores on the held-out episodes, beside the thesis's table 6.2:

\`\`\`
${scoresText([evaluation])}
${confusionText(evaluation)}\`\`\`
`;
}

/** @param labels number of columns on the left that hold text; the others hold numbers */
function table(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  { labels, color }: { readonly labels: number; readonly color: Colors },
): string {
  const right = head.map((_, i) => i).slice(labels);
  return `${renderTable({ head, rows, right }, color)}\n`;
}

function decimal(value: number | undefined, digits: number): string {
  return value === undefined ? '' : value.toFixed(digits);
}
