/*
 * The HTML report of `etcdsim verify`, which compares trials with simulated runs.
 *
 * Charts divide the time into intervals, and show statistics of the requests that ended in each. `counted` are the trials
 * that the comparison uses, and *milestones* are the stages of a control plane's start.
 */

import { rangeOf } from '../../analysis/verify/agreement.ts';
import { type IntervalStats, intervalStatsOf } from '../../analysis/verify/observed.ts';
import type { ReportOfCommand } from '../../explain/report/document.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { ReportSection } from '../../explain/report/section.ts';
import type { BarFigureSpec, FigureSeries, FigureSpec } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import type { TrialComparison } from './comparison.ts';
import type { VerifyPlan } from './plan.ts';
import { comparisonTable, conclusionOf, remarksOf, stepTable } from './text.ts';

const INTERVALS_SEC = [0.25, 0.5, 1, 2, 5, 10, 30, 60, 300] as const;
const MAX_INTERVALS = 50;
/** The maximum number of events in the timeline table. */
const MAX_EVENTS = 40;

/** The shortest round interval, in µs, that divides a run of this length into at most `MAX_INTERVALS` intervals; at most one hour. */
export function intervalFor(endUs: number): number {
  return 1e6 * (INTERVALS_SEC.find((sec) => endUs / 1e6 / sec <= MAX_INTERVALS) ?? 3600);
}

/** The comparison, and the measured timeline over the simulated one. */
export function verifyReport(plan: VerifyPlan, comparison: TrialComparison, intervalUs: number): ReportOfCommand {
  const { name } = plan.scenario;
  const { answer, reason } = conclusionOf(comparison);
  const { head, rows } = comparisonTable(comparison);
  // The report embeds the scenario, so that a reader can open the simulated run from a link.
  const content = new RunList();
  const run = content.add(plan.text, []);
  const isControlPlaneStart = comparison.counted[0]!.trial.milestones !== undefined;
  const overTime = (
    title: string,
    yLabel: string,
    pickValue: (moment: IntervalStats) => number | undefined,
  ): FigureSpec => ({
    title,
    xLabel: 'time',
    xUnit: 's',
    yLabel,
    series: seriesOf(comparison, intervalUs, pickValue),
  });
  const perSec = (count: number): number => (count * 1e6) / intervalUs;
  const summary: ReportSection = {
    question: ['Does real etcd behave as ', { setting: name }, ' is simulated?'],
    answer: sentences(plan.warning ?? '', answer),
    reason,
    figure: isControlPlaneStart
      ? milestonesFigure(comparison)
      : overTime('Successful requests, with the range of the simulated runs', 'requests (1/s)', ({ succeeded }) =>
          perSec(succeeded),
        ),
    table: {
      // Column 2 has the simulated values, which link to the run.
      head: head.map((text, column) => (column === 2 ? { text, run } : text)),
      rows: rows.map((cells, i) => ({
        cells: cells.map((text, column) => {
          if (column === 2) return { text, run };
          return comparison.rows[i]!.status === 'miss' ? { text, look: 'strong' } : text;
        }),
      })),
    },
    notes: [...plan.notes, ...remarksOf(comparison)],
  };
  const timelines: ReportSection = {
    question: ['What happened when?'],
    answer: '',
    reason: 'The first trial that counts, and the first simulated run.',
    figure: isControlPlaneStart
      ? undefined
      : overTime('Median latency of successful requests', 'latency (ms)', (stats) => stats.medianMs),
    table: eventTable(comparison),
    notes: [],
  };
  return { title: `${name}: ${answer}`, sections: [summary, ...stepSections(comparison), timelines], content };
}

/** A section with the outcomes of the operator's actions; none if the scenario has no such action. */
function stepSections(comparison: TrialComparison): readonly ReportSection[] {
  const { head, rows } = stepTable(comparison);
  if (rows.length === 0) return [];
  const lookOf = (row: number) => (comparison.steps[row]!.outcome === 'disagrees' ? 'strong' : 'text');
  const table = {
    head: head.map((text) => ({ text, look: 'text' }) as const),
    rows: rows.map((cells, i) => ({ cells: cells.map((text) => ({ text, look: lookOf(i) }) as const) })),
  };
  const reason = 'A step disagrees if its real outcome occurs in none of the simulated runs.';
  return [{ question: ['What became of each step?'], answer: '', reason, figure: undefined, table, notes: [] }];
}

/** Two series with one value per interval: the median and the range of the simulated runs, and the points of the trials. */
function seriesOf(
  { simulated, counted }: TrialComparison,
  intervalUs: number,
  pickValue: (moment: IntervalStats) => number | undefined,
): readonly FigureSeries[] {
  const middleSec = (i: number): number => ((i + 0.5) * intervalUs) / 1e6;
  const intervals = Math.max(...simulated.map(({ moments }) => moments.length));
  const simulatedPoints = Array.from({ length: intervals }, (_, i) => i).flatMap((i) => {
    const values = simulated.flatMap(({ moments }) => (moments[i] && pickValue(moments[i])) ?? []);
    if (values.length === 0) return [];
    const { median, min, max } = rangeOf(values);
    return [[middleSec(i), median, min, max] as const];
  });
  const measuredPoints = counted.flatMap(({ trial }) =>
    intervalStatsOf(trial, intervalUs).flatMap((moment, i) => {
      const value = pickValue(moment);
      return value === undefined ? [] : [[middleSec(i), value] as const];
    }),
  );
  return [
    // If some intervals have no value, as in an outage, show dots, since a line would hide the gap.
    { name: 'simulated', points: simulatedPoints, hasDots: simulatedPoints.length < intervals },
    { name: 'measured', points: measuredPoints.sort(([a], [b]) => a - b), measured: true },
  ];
}

function milestonesFigure({ rows }: TrialComparison): BarFigureSpec {
  const steps = rows.filter(({ unit }) => unit === 's');
  return {
    title: 'The steps of the start',
    yLabel: 'time since the start (s)',
    groups: steps.map(({ name }) => name.replaceAll('_', ' ')),
    series: [
      { name: 'simulated', values: steps.map(({ simulated }) => simulated) },
      { name: 'measured', values: steps.map(({ measured }) => measured), measured: true },
    ],
  };
}

function eventTable({ counted, simulated }: TrialComparison): ReportSection['table'] {
  const events = [
    ...counted[0]!.trial.timeline.map(({ timeMs, text }) => ({ timeMs, texts: [text, ''] })),
    ...simulated[0]!.timeline.map(({ timeMs, text }) => ({ timeMs, texts: ['', text] })),
  ].sort((a, b) => a.timeMs - b.timeMs);
  const asText = (text: string) => ({ text, look: 'text' }) as const;
  const rows = events
    .slice(0, MAX_EVENTS)
    .map(({ timeMs, texts }) => ({ cells: [`${(timeMs / 1000).toFixed(2)} s`, ...texts.map(asText)] }));
  const more = events.length > MAX_EVENTS ? [{ cells: [`${events.length - MAX_EVENTS} more`, '', ''] }] : [];
  return { head: ['time', asText('measured'), asText('simulated')], rows: [...rows, ...more] };
}
