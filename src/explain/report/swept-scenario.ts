/* A finished sweep with the user's choices, and what its summary, tables and figures all derive from it. */

import { type Focus, focusOf, type Swept } from '../../report/sweep-focus.js';
import type { Assertion } from '../../run/judging/assertions.js';
import { findBaseline, type SweepBaseline } from '../../run/sweep/baseline.js';
import type { CellResult } from '../../run/sweep/cell.js';
import { readableUnit } from '../../words/number.js';
import { assertedMetric } from './assertion-answer.js';
import { releaseOf, type VariedScenario, type WordedAxis, wordsOf } from './axis-words.js';
import type { FigureLayout } from './figure-layout.js';
import { type Grid, longestNumericAxis, unitOf } from './grid.js';
import type { ReportSection } from './section.js';

/** A finished sweep, with the choices of how to report it. */
export interface SweptScenario
  extends VariedScenario,
    Pick<Grid, 'measured' | 'isHeldOut'>,
    Pick<Swept, 'metric' | 'axis' | 'typed' | 'planned'> {
  /** Where the measurements are from. */
  readonly source?: string | undefined;
  readonly name: string;
  readonly cells: readonly CellResult[];
  /** The value of `axis` that the others are compared with; default: round robin among balancers. */
  readonly baseline?: string | undefined;
  /** @deprecated Use `baseline`, for which this stands in. */
  readonly defaultBaseline?: string;
  /** The significance level for differences; default: adjusted for multiple comparisons by `errorForAll`. */
  readonly error?: number | undefined;
  /** Those that its runs are judged by. The answer then leads with where they pass. */
  readonly assertions?: readonly Assertion[];
  readonly layout?: FigureLayout;
  /** For a layout that draws several metrics. They have the same unit. With the time as x, it is the one metric to draw. */
  readonly metrics?: readonly string[] | undefined;
  /** Further paragraphs. */
  readonly notes?: readonly string[];
}

interface SweepAnalysis {
  readonly question: ReportSection['question'];
  readonly focus: Focus;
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
  // A single axis may look like numbers and have none, as `1s` beside `1MB`.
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
export function baselineIn({
  axes,
  axis,
  defaultBaseline,
  baseline = defaultBaseline,
}: SweptScenario): SweepBaseline | undefined {
  return axis === undefined || baseline === undefined ? findBaseline(axes) : { axis, value: baseline };
}

/** The same runs, with `metric` in kB, MB or GB if it is a size. */
export function inReadableUnit(cells: readonly CellResult[], metric: string): readonly CellResult[] {
  const largest = cells.reduce((most, { metrics }) => Math.max(most, Math.abs(metrics[metric]?.value ?? 0)), 0);
  const { unit, size } = readableUnit(unitOf({ cells, metric }), largest);
  if (size === 1) return cells;
  return cells.map((run) => {
    const own = run.metrics[metric];
    return own ? { ...run, metrics: { ...run.metrics, [metric]: { ...own, unit, value: own.value / size } } } : run;
  });
}
