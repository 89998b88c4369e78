/* What all figures of a sweep share: the plotted values, the names of cells, and the limits on panels and rows. */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { STAR_NOTE } from '../../report/numbers.ts';
import { valuesOf } from '../../run/measuring/bounds.ts';
import { notInjectedIn, notInjectedText } from '../../run/measuring/not-injected.ts';
import { countText } from '../../words/number.ts';
import { captionOf, delayQuantity, labelOf, type WordedAxis } from './axis-words.ts';
import { type FigureLayout, METRIC } from './figure-layout.ts';
import { type Grid, type GridCell, gridCells, unitOf } from './grid.ts';

/** What a figure shows. */
export interface Plotted {
  /** The figure's title: `Request latency`. */
  readonly title: string;
  /** The label of the value axis: `Request latency (ms)`. */
  readonly label: string;
  readonly values: readonly PlottedCell[];
  readonly layout: FigureLayout;
  /** Whether the values are ratios to a baseline. They are then drawn from 1, and none is marked as the best. */
  readonly areRatios?: boolean;
  readonly note: string;
}

export interface PlottedCell extends GridCell {
  /** The values of its single runs, if they are to be drawn. */
  readonly dots?: readonly number[];
  /** Whether this is the baseline cell, whose ratio is 1. */
  readonly isBaseline?: boolean;
}

/** The mean of each cell, with its single runs if the user has asked for them. By default, only runs in separate groups are drawn. */
export function plottedCells(grid: Grid, { dots }: FigureLayout): readonly PlottedCell[] {
  const metricAndUnit = { metric: grid.metric, unit: unitOf(grid) };
  return gridCells(grid).map((each) => {
    const hasDots = dots ?? each.interval.groups !== undefined;
    return hasDots ? { ...each, dots: valuesOf(each.runs, metricAndUnit) } : each;
  });
}

/** Names a cell by its values of these axes: `members = 5, round robin`. */
export function nameBy(axes: readonly WordedAxis[]): (found: Pick<GridCell, 'cell'>) => string {
  // A figure may be shown without its sweep, so it says whose delay it means.
  const named = axes.map((axis) => ({ ...axis, name: delayQuantity(axis.path) ?? axis.name }));
  return ({ cell }) =>
    named.map((axis) => (axis.path === METRIC ? labelOf : captionOf)(axis, cell[axis.path])).join(', ');
}

/** A figure has at most this many panels, and this many rows of bars. A note says how many are omitted. */
export const MAX_PANELS = 36;
export const MAX_ROWS = 60;

export function limitPanels<Panel>(panels: readonly Panel[]): {
  readonly panels: readonly Panel[];
  readonly note?: string;
} {
  if (panels.length <= MAX_PANELS) return { panels };
  return { panels: panels.slice(0, MAX_PANELS), note: leftOutText(MAX_PANELS, panels.length, 'panels') };
}

/** Empty if all are shown. */
export function leftOutText(shown: number, all: number, what: string): string {
  return shown < all ? `These are the first ${shown} of ${countText(all)} ${what}. The tables have all values.` : '';
}

/** More reasons than these would fill a figure. */
const MAX_REASONS = 2;

/**
 * The footnote for the asterisks that mark runs whose faults were not injected; empty if there are no such runs. It gives the
 * reasons, since a figure may be shown without the sweep's text.
 */
export function starNoteOf(runs: readonly Pick<CellResult, 'metrics'>[]): string {
  const reasons = [
    ...new Map(
      runs.flatMap(({ metrics }) => notInjectedIn(metrics)).map((each) => [JSON.stringify(each), each]),
    ).values(),
  ];
  if (reasons.length === 0) return '';
  return reasons.length > MAX_REASONS ? STAR_NOTE : `* Not ranked, since ${notInjectedText(reasons)}.`;
}
