/*
 * The chart and the table of `etcdsim limit`, which varies one setting to find where the scenario's assertions begin to fail.
 *
 * Each tried value has one *reading* per assertion: the metric in the `worst` run, the threshold, and a `finding` if the
 * assertion does not pass. `bottleneck.relieved` has the runs of the failing value with much more of the scarce resource.
 */

import type { ReportOfCommand } from '../../explain/report/document.ts';
import { amountText, figureTitle } from '../../explain/report/metric-words.ts';
import { RunList } from '../../explain/report/run-list.ts';
import type { ReportSection, SectionRow } from '../../explain/report/section.ts';
import { delayQuantity } from '../../explain/sweep/axis-words.ts';
import type { FigureSeries, FigureSpec } from '../../run/result.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { readableUnit } from '../../words/number.ts';
import { limitAnswer } from './answer.ts';
import { checkedValues, endsOf, type Limit } from './limit.ts';
import { isStopped, type VariantResult } from './variant-runner.ts';
import { metricText, outcomeText, pointText, quantityText, readingText, settingName, thresholdText } from './words.ts';

/**
 * The y axis ends at this multiple of the threshold. Values far beyond the limit would otherwise flatten the rest of the chart.
 */
const Y_MAX_FACTOR = 4;

/** Plots the metric of the first failing assertion against the setting, with its threshold. Undefined with under two points. */
export function limitFigure(limit: Limit): FigureSpec | undefined {
  const { range, unit: settingUnit } = limit;
  const tried = checkedValues(limit.tried);
  const assertionIndex = Math.max(0, endsOf(limit).fails?.readings.findIndex(({ finding }) => finding) ?? 0);
  const measured = tried.filter(({ readings }) => readings[assertionIndex]!.worst !== undefined);
  if (measured.length < 2) return undefined;
  const reading = measured[0]!.readings[assertionIndex]!;
  const { threshold = 0, unit } = reading;
  const yMax = threshold > 0 ? Y_MAX_FACTOR * threshold : Number.POSITIVE_INFINITY;
  const worstOf = ({ readings }: VariantResult): number => readings[assertionIndex]!.worst!;
  const yUnit = readableUnit(unit, Math.min(yMax, Math.max(threshold, ...measured.map(worstOf))));
  const xUnit = readableUnit(settingUnit.name, measured.at(-1)!.value / settingUnit.size);
  const pointsOf = (some: typeof tried): FigureSeries['points'] =>
    some.map((each) => [each.value / settingUnit.size / xUnit.size, Math.min(yMax, worstOf(each)) / yUnit.size]);
  const cut = measured.some((each) => worstOf(each) > yMax) ? `, cut off at ${amountText(yMax, unit)}` : '';
  return {
    title: figureTitle(reading.assertion.metric, capital(metricText(reading))),
    xLabel: delayQuantity(range.path) ?? quantityText(range),
    xUnit: xUnit.unit,
    yLabel: `worst run${['', 'count', 'ratio'].includes(unit) ? '' : ` (${yUnit.unit})`}${cut}`,
    isLogarithmic: range.isLogarithmic,
    threshold: { value: threshold / yUnit.size, label: `assertion: ${thresholdText(reading)}` },
    series: [
      { name: '', points: pointsOf(measured) },
      { name: 'fails', points: pointsOf(measured.filter(({ passes }) => !passes)), hasDots: true },
      { name: 'passes', points: pointsOf(measured.filter(({ passes }) => passes)), hasDots: true },
    ],
  };
}

/** The conclusion, the chart, and a table whose rows link to their runs. @param text the scenario's YAML */
export function limitReport(limit: Limit, text: string): ReportOfCommand {
  const { range, tried, bottleneck, replications } = limit;
  const content = new RunList();
  const rowOf = (name: string, result: VariantResult): SectionRow => ({
    cells: [
      { text: name, run: content.add(text, result.set) },
      ...result.readings.map(readingText),
      String(result.runs.length),
      { text: outcomeText(result), look: 'text' },
    ],
  });
  const rows = tried.map((each) => rowOf(pointText(each), each));
  if (bottleneck?.relieved)
    rows.push(rowOf(`${pointText(endsOf(limit).fails!)}, bottleneck removed`, bottleneck.relieved));
  const assertions = tried[0]!.readings.map((reading) => `${metricText(reading)} ${thresholdText(reading)}`);
  const last = tried.at(-1)!;
  const isTolerant = last.readings.some(({ assertion }) => assertion.percentOfRuns !== undefined);
  const { answer, reason } = limitAnswer(limit);
  const section: ReportSection = {
    question: [
      'How far can the ',
      { setting: quantityText(range) },
      ` go in ${limit.scenario}, with `,
      { setting: listed(assertions) },
      '?',
    ],
    answer,
    reason: sentences(limit.leaders?.note, reason),
    figure: limitFigure(limit),
    table: { head: [settingName(range), ...assertions, 'seeds', { text: 'outcome', look: 'text' }], rows },
    notes: [
      sentences(
        replications === 1
          ? 'Each value has one run.'
          : `Each row has the worst of its seeds${isTolerant ? ', apart from tolerated failures' : ''}. The search uses one; the limit and the scenario's own value have to pass with at least ${replications}.`,
        tried.some(({ runs }) => runs.some(isStopped))
          ? 'Runs that had failed were stopped, except next to the limit.'
          : '',
        limit.isInterrupted ? 'The search was interrupted.' : '',
        last.value < range.high.value ? `Values above ${pointText(last)} were not tried.` : '',
      ),
      ...limit.caveats,
    ],
  };
  return { title: `${limit.scenario}: ${section.answer}`, sections: [section], content };
}
