/* A finished sweep with the user's reporting options, and the analysis that its summary, tables and figures share. */

import type { Assertion } from '../../analysis/judging/assertions.ts';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { findBaseline, type SweepBaseline } from '../../analysis/sweep/baseline.ts';
import { readableUnit } from '../../words/number.ts';
import type { ReportSection } from '../report/section.ts';
import { assertedMetric } from './assertion-answer.ts';
import { releaseOf, type VariedScenario, type WordedAxis, wordsOf } from './axis-words.ts';
import type { FigureLayout } from './figure-layout.ts';
import { type Grid, longestNumericAxis, unitOf } from './grid.ts';
import { type FinishedSweep, type Focus, focusOf } from './sweep-focus.ts';

/** A finished sweep, with the choices of how to report it. */
export interface SweptScenario
  extends VariedScenario,
    Pick<Grid, 'measured' | 'isHeldOut'>,
    Pick<FinishedSweep, 'metric' | 'axis' | 'typed' | 'planned'> {
  /** The source of the real-cluster values in `measured`. */
  readonly source?: string | undefined;
  readonly name: string;
  readonly cells: readonly CellResult[];
  /** The value of `axis` that the others are compared with; default: round robin among balancers. */
  readonly baseline?: string | undefined;
  /** The significance level for differences; default: adjusted for multiple comparisons by `adjustedSignificanceLevel`. */
  readonly error?: number | undefined;
  /** The assertions that the runs are checked against. The summary then starts with the cells in which they fail. */
  readonly assertions?: readonly Assertion[];
  readonly layout?: FigureLayout;
  /** The metrics of a layout that draws several; they share a unit. With `--x time`, the single metric to draw. */
  readonly metrics?: readonly string[] | undefined;
  /** Additional paragraphs below the report's table. */
  readonly notes?: readonly string[];
}

interface SweepAnalysis {
  /** The sweep described in English, as the report's heading. */
  readonly question: ReportSection['question'];
  /** The main metric, and the axis along which it is compared. */
  readonly focus: Focus;
  /** The main metric over all cells. */
  readonly grid: Grid;
}

/** A cache, since the text, the figures and the report of a sweep all need the same analysis. */
const analyses = new WeakMap<SweptScenario, SweepAnalysis>();

export function analysisOf(swept: SweptScenario): SweepAnalysis {
  if (!analyses.has(swept)) {
    const { question, axes } = wordsOf(swept);
    const focus = focusOf({ ...swept, metric: swept.metric ?? assertedMetric(swept) });
    analyses.set(swept, { question, focus, grid: gridOf(swept, axes, focus) });
  }
  return analyses.get(swept)!;
}

function gridOf(swept: SweptScenario, axes: readonly WordedAxis[], { metric, compared, axis }: Focus): Grid {
  // Without a numeric axis to draw lines along, compare the focus axis's values. They may only look numeric: `1s` and `1MB`.
  const path = compared ?? (longestNumericAxis(axes, undefined) === undefined ? axis : undefined);
  const { measured, isHeldOut } = swept;
  const cells = inReadableUnit(swept.cells, metric);
  const found = axes.find((each) => each.path === path);
  return {
    scenario: swept,
    axes,
    cells,
    metric,
    compared: found,
    measured,
    isHeldOut,
    release: releaseOf(swept),
  };
}

/** The baseline that was asked for, or else round robin among balancers. */
export function baselineIn({ axes, axis, baseline }: SweptScenario): SweepBaseline | undefined {
  return axis === undefined || baseline === undefined ? findBaseline(axes) : { axis, value: baseline };
}

/** The same runs, with `metric` in kB, MB or GB if it is a size. */
export function inReadableUnit(cells: readonly CellResult[], metric: string): readonly CellResult[] {
  const largest = cells.reduce((max, { metrics }) => Math.max(max, Math.abs(metrics[metric]?.value ?? 0)), 0);
  const { unit, size } = readableUnit(unitOf({ cells, metric }), largest);
  if (size === 1) return cells;
  return cells.map((run) => {
    const own = run.metrics[metric];
    return own ? { ...run, metrics: { ...run.metrics, [metric]: { ...own, unit, value: own.value / size } } } : run;
  });
}
