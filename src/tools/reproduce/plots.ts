import type { FigureSeries } from '../../run/result.ts';
import type { Interval } from '../../run/statistics/statistics.ts';

/** The simulated and the measured value at one x coordinate. */
interface PlotPoint {
  readonly x: number;
  readonly simulated: Interval;
  readonly measured: number;
}

/** Two series of a plot: a line for simulated values, and markers for measured ones. */
export function lineAndMarkers(name: string, points: readonly PlotPoint[], source = 'measured'): FigureSeries[] {
  return [
    { name, points: points.map(({ x, simulated: { mean, ciLow, ciHigh } }) => [x, mean, ciLow, ciHigh]) },
    { name: `${name}, ${source}`, points: points.map(({ x, measured }) => [x, measured]), measured: true },
  ];
}
