import { significant } from '../../report/numbers.js';
import { answerLines, type Colors, renderTable, terminalLines } from '../../report/table.js';
import { distanceOf, TOLERANCES } from '../../run/verify/agreement.js';
import { millisecondsText } from '../../words/duration.js';
import { listed, sentences } from '../../words/list.js';
import { counted, countText, percentText } from '../../words/number.js';
import { allowanceFor, type Comparison, type VerifyRow } from './comparison.js';

export function verifyText(comparison: Comparison, notes: readonly string[], color: Colors): string {
  const { head, rows } = comparisonTable(comparison);
  const marked = rows.map((row, i) => (comparison.rows[i]!.status === 'miss' ? row.map(color.red) : row));
  return `${[
    paragraph(notes),
    renderTable({ head, rows: marked, right: [1, 2, 3] }, color),
    paragraph(remarksOf(comparison)),
    ...comparison.trials.flatMap(({ violation }) => violation ?? []),
    answerLines(conclusionOf(comparison), color),
  ].join('\n\n')}\n`;
}

/** Keeps a number and its unit on one line. */
function paragraph(texts: readonly string[]): string {
  return terminalLines(sentences(...texts).replace(/(?<=\d) (?=%|m?s\b)/g, '_')).replace(/(?<=\d)_(?=%|m?s\b)/g, ' ');
}

const STATUS: Readonly<Record<VerifyRow['status'], string>> = {
  ok: 'agrees',
  known: 'DISAGREES',
  miss: 'DISAGREES',
  inconclusive: 'inconclusive',
};

export function comparisonTable({ rows, counted: trials, simulated }: Comparison) {
  const measured = trials.length === 1 ? 'measured' : `measured (${trials.length} trials)`;
  return {
    head: ['metric', measured, 'simulated', `range of ${simulated.length}`, ''],
    rows: rows.map((row) => [
      row.name,
      amount(row.measured, row),
      amount(row.simulated, row),
      rangeText(row),
      STATUS[row.status],
    ]),
  };
}

function digits(value: number, { unit }: VerifyRow): string {
  if (unit === 'count') return countText(Math.round(value));
  return unit === 's' ? value.toFixed(1) : significant(value, 3);
}

function amount(value: number, row: VerifyRow): string {
  return row.unit === 'count' ? digits(value, row) : `${digits(value, row)} ${row.unit}`;
}

function rangeText(row: VerifyRow): string {
  const [low, high] = [digits(row.ciLow, row), digits(row.ciHigh, row)];
  return low === high ? amount(row.ciHigh, row) : `${low} to ${amount(row.ciHigh, row)}`;
}

/** The tolerances, the histories, and what went wrong in single trials. */
export function remarksOf({ trials, counted: used, rows }: Comparison): readonly string[] {
  const { overheadMs, stallMs } = allowanceFor(trials);
  const { ms, s, count } = TOLERANCES;
  const named = (i: number): string => (trials.length === 1 ? 'The trial' : `Trial ${i + 1}`);
  const requests = trials.reduce((sum, { trial }) => sum + (trial.history?.length ?? 0), 0);
  const histories = trials.map(({ history }) => history);
  const about = `What the real clients saw (${counted(requests, 'request')})`;
  const unrecovered = used.some(
    ({ trial, values }) => values['recovery'] === (trial.endUs - (trial.strikeUs ?? 0)) / 1e6,
  );
  return [
    `Tolerances beyond the range: ${percentText(ms.share)} or ${ms.least} ms for latency, ${percentText(s.share)} or ${s.least} s for times, ${percentText(count.share)} or ${count.least} for counts.`,
    ...(overheadMs < 0.05
      ? []
      : [`Simulated latencies include the ${millisecondsText(overheadMs)} that the harness added to each real call.`]),
    ...(rows.some(({ name }) => name === 'recovery')
      ? [
          `On both sides, recovery ignores ${millisecondsText(stallMs)} of extra latency, since the machine stalled for that long.`,
        ]
      : []),
    ...(unrecovered ? ['The real cluster had not recovered by the end, so recovery counts until then.'] : []),
    ...trials.flatMap((each, i) => (used.includes(each) ? [] : `${named(i)} does not count: ${each.trouble}.`)),
    ...(histories.includes(undefined) ? ["The API servers' history is not checked for linearizability."] : []),
    ...(histories.every((history) => history === 'linearizable') ? [`${about} is linearizable.`] : []),
    ...(histories.includes('undecided') ? [`${about} is too tangled to decide whether it is linearizable.`] : []),
  ];
}

/** So many disagreements are spelled out. */
const MOST_NAMED = 3;

export function conclusionOf({ rows, trials }: Comparison): { readonly answer: string; readonly reason: string } {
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
  const distance = (row: VerifyRow): number =>
    distanceOf(row.name, row.measured, { median: row.simulated, least: row.ciLow, most: row.ciHigh });
  const misses = rows.filter(({ status }) => status !== 'ok').sort((a, b) => distance(b) - distance(a));
  if (misses.length === 0) {
    return { answer: `Real etcd and the simulation agree on all ${rows.length} metrics.`, reason: '' };
  }
  const worst = misses
    .slice(0, MOST_NAMED)
    .map((row) => `${row.name}: measured ${amount(row.measured, row)}, simulated ${rangeText(row)}.`);
  return {
    answer: `Real etcd and the simulation disagree on ${listed(misses.map(({ name }) => name))}.`,
    reason: sentences(...worst),
  };
}
