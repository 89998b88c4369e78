/*
 * Horizontal stacked bars, such as the phases of a start-up time, for a web page or a printed paper.
 *
 * The parts have the same order in each bar and in the legend. A whisker shows the confidence interval of the whole, and a column of
 * text may stand beside the bars.
 */

import { max } from 'd3-array';
import { type Axis, intervalOf, rowAxis, TICK_FONT, valueAxis } from './axis.ts';
import type { Bar } from './bar-figure.ts';
import type { Chart, Panel, Plot } from './chart.ts';
import { INK, textAt, textWidth } from './figure-frame.ts';
import { barAt, boxKey, jitterOf, RUN_KEY, runDotAt, type SeriesLook } from './marks.ts';
import { LINE_HEIGHT, type Sheet } from './plot-frame.ts';
import { looksByName } from './series-names.ts';
import { whisker } from './whisker.ts';

export interface StackFigureSpec {
  readonly title: string;
  readonly aside?: string | undefined;
  readonly note?: string | undefined;
  /** What the bars show, with its unit in brackets. */
  readonly label: string;
  /** The names of the parts, from left to right. */
  readonly parts: readonly string[];
  /** The name of each bar. */
  readonly rowNames: readonly string[];
  /** The heading above the names of the bars: the settings in which they differ. */
  readonly rowsTitle: string;
  /** The heading of the texts beside the bars, one word per line; undefined: there are none. */
  readonly besideTitle?: string | undefined;
  /** Each has one stack per row; undefined where there is none. All are on one scale. */
  readonly panels: readonly { readonly title: string; readonly stacks: readonly (Stack | undefined)[] }[];
}

export interface Stack {
  /** One value for each of the `parts`. */
  readonly values: readonly number[];
  /** The sum of the values, with its confidence interval. */
  readonly whole: Bar;
  /** The text at the right of the bar. */
  readonly beside?: string | undefined;
}

export function stackChart(figure: StackFigureSpec, sheet: Sheet): Chart {
  const { title, aside, note, label, parts, besideTitle } = figure;
  const { isPaper, isNarrow } = sheet;
  const looks = [...looksByName(parts.map((name) => ({ name }))).values()];
  const stacks = figure.panels.flatMap((panel) => panel.stacks.filter((stack) => stack !== undefined));
  const runs = stacks.flatMap(({ whole }) => whole.runs ?? []);
  const estimates = stacks.map(({ whole }) => whole.estimate);
  const x = valueAxis(estimates, { label, isInHeading: !isPaper, includes: runs });
  const y = rowAxis(figure.rowNames, { label: isPaper ? figure.rowsTitle : '', rowHeight: isPaper ? 20 : 30 }, sheet);

  const heading = besideTitle?.split(' ') ?? [];
  const besideWidth = max(heading, (word) => textWidth(word, TICK_FONT) + 8) ?? 0;
  const panelOf = (panel: StackFigureSpec['panels'][number]): Panel => ({
    title: panel.title,
    x,
    y,
    room: { right: besideWidth, above: Math.max(0, heading.length * (LINE_HEIGHT - 2) - 6) },
    marks(plot) {
      const textOf = (text: string, at: number) =>
        textAt(plot.right + besideWidth, at, text, { ...TICK_FONT, anchor: 'end' });
      const marks = heading.toReversed().map((word, i) => textOf(word, plot.top - 6 - i * (LINE_HEIGHT - 2)));
      for (const [row, stack] of panel.stacks.entries()) {
        if (stack === undefined) continue;
        marks.push(stackMarks(stack, row, { ...plot, xAxis: x, looks }, sheet));
        if (stack.beside !== undefined) marks.push(textOf(stack.beside, plot.y(row) + 4));
      }
      return marks;
    },
  });

  // A part that is 0 in every bar needs no key.
  const isSeen = (part: number): boolean => stacks.some(({ values }) => values[part]! > 0);
  const keys = parts.flatMap((name, i) =>
    isSeen(i) ? boxKey(name, (box) => barAt(box, looks[i]!, sheet, OPACITY)) : [],
  );
  return {
    title,
    aside,
    note,
    keys: runs.length > 0 ? [...keys, RUN_KEY] : keys,
    maxColumns: isNarrow ? 1 : 2,
    panels: figure.panels.map(panelOf),
  };
}

const OPACITY = 0.8;

interface StackPlot extends Plot {
  readonly xAxis: Axis;
  /** The colour and hatching of each part. */
  readonly looks: readonly SeriesLook[];
}

function stackMarks({ values, whole }: Stack, row: number, { x, y, xAxis, looks }: StackPlot, sheet: Sheet): string {
  const marks: string[] = [];
  let start = 0;
  for (const [i, value] of values.entries()) {
    const box = { x: [x(start), x(start + value)], y: [y(row - 0.36), y(row + 0.36)] } as const;
    if (value > 0) marks.push(barAt(box, looks[i]!, sheet, OPACITY));
    start += value;
  }
  const interval = intervalOf(whole.estimate);
  marks.push(
    whisker(interval, INK, { axis: xAxis.ends, scale: x, at: y(row), direction: 'horizontal' }),
    ...(whole.runs ?? []).map((run, i) => runDotAt(x(run), y(row + 0.5 * jitterOf(i)))),
    whole.isStarred ? textAt(x(interval[1]) + 3, y(row) + 4, '*') : '',
  );
  return marks.join('');
}
