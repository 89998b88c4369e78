import type { Markish } from '@observablehq/plot';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';

/** One kind of chart of a run over time. `charts.ts` lists them all. */
export interface Chart {
  /** For file names: `requests`. */
  readonly name: string;
  title(run: JudgedRun): string;
  /** The unit of the numbers, beside the title. */
  readonly unit: string;
  /** What the members' colours mean, if their names are to stand beside the title: `by member`. */
  readonly byMember: string | undefined;
  /** Height of the plot area in pixels. */
  readonly height: number;
  /** Whether the chart is shown by default, on request, or not at all. */
  relevance(run: JudgedRun): 'first' | 'more' | 'none';
  /**
   * How high its axis must reach for this run; undefined for a chart without a vertical axis.
   *
   * @param endSec the end of the time axis, which may belong to a longer run beside this one
   */
  axisMax(run: JudgedRun, endSec: number): number | undefined;
  /** What to draw, as marks of Observable Plot. */
  marks(scene: Scene): readonly Markish[];
  /** The chart's main values in a sentence, for screen readers. */
  summary(run: JudgedRun): string;
  /** Creates the hit test for tooltips. The returned function is called on every pointer move, so it must be fast. */
  finder?(scene: Scene): (point: ChartPoint) => HoverTarget | undefined;
}

/** A run to draw, and the axes to draw it on. */
export interface Scene {
  readonly run: JudgedRun;
  /** The run before the last change, to be drawn faintly. */
  readonly before: JudgedRun | undefined;
  /** The plot area in pixels, without labels. */
  readonly width: number;
  readonly height: number;
  /** The end of the time axis, which starts at 0. */
  readonly endSec: number;
  /** The top of the vertical axis, which starts at 0. */
  readonly limit: number;
}

/** In pixels from the upper left corner of the plot area. */
export interface ChartPoint {
  readonly x: number;
  readonly y: number;
}

/** What is under the pointer: the position and text of its tooltip. */
export interface HoverTarget extends ChartPoint {
  readonly text: string;
  /** Set if a click opens this request: its row in the recording. */
  readonly request?: number;
}

const ROUND = [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 7, 8, 10];

/** The smallest round number that is not below `value`; 1 for 0. */
export function roundUp(value: number): number {
  if (!(value > 0)) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  // 0.3 / 0.1 is a little more than 3.
  const step = ROUND.find((each) => each * power >= value * (1 - 1e-9)) ?? 10;
  return Number((step * power).toPrecision(3));
}

/**
 * The end of an axis that starts at 0. It stays as it was while the data still fit and fill most of it, so that an axis
 * does not jump while somebody drags a number.
 */
export function stableAxisLimit(before: number | undefined, needed: number): number {
  const fits = before !== undefined && needed <= before && needed >= before * 0.6;
  return fits ? before : roundUp(needed);
}
