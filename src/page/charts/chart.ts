import type { Markish } from '@observablehq/plot';
import type { JudgedRun } from '../../explain/verdict/verdict.js';

/** One kind of chart of a run over time. `charts.ts` lists them all. */
export interface Chart {
  /** For file names: `requests`. */
  readonly name: string;
  readonly title: string;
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
   * @param endS the end of the time axis, which may belong to a longer run beside this one
   */
  highest(run: JudgedRun, endS: number): number | undefined;
  marks(scene: Scene): readonly Markish[];
  /** Its main values in a sentence, for people who cannot see it. */
  summary(run: JudgedRun): string;
  /** What is at a place of the chart. Called while the pointer moves, so it must be quick. */
  finder?(scene: Scene): (place: ChartPoint) => Found | undefined;
}

/** A run to draw, and the axes to draw it on. */
export interface Scene {
  readonly run: JudgedRun;
  /** The run before the last change, to be drawn faintly. */
  readonly before: JudgedRun | undefined;
  /** The plot area in pixels, without labels. */
  readonly width: number;
  readonly height: number;
  /** The ends of the axes; both start at 0. */
  readonly endS: number;
  readonly limit: number;
}

/** In pixels from the upper left corner of the plot area. */
export interface ChartPoint {
  readonly x: number;
  readonly y: number;
}

export interface Found extends ChartPoint {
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
export function calmLimit(before: number | undefined, needed: number): number {
  const fits = before !== undefined && needed <= before && needed >= before * 0.6;
  return fits ? before : roundUp(needed);
}
