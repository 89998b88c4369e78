/* Renders a chart with Observable Plot, and adds what all charts share: margins, axes and shaded bands. */
import { axisX, axisY, gridY, plot, rect } from '@observablehq/plot';
import type { Chart, Scene } from './chart.ts';
import { leaderless } from './leadership.ts';
import { faultStretches } from './time.ts';

/** The margins in pixels, equal for all charts so that their time axes align. `time` replaces `bottom` under time labels. */
export const MARGIN = { left: 34, right: 10, top: 8, bottom: 6, time: 22 } as const;
const LABEL = { color: 'var(--soft)', fontSize: 12, tickSize: 0 } as const;

/** The stretches of time that every chart shades. */
export const BANDS = [
  { name: 'fault active', of: faultStretches, fill: 'var(--fill)', fillOpacity: 1 },
  { name: 'no leader', of: leaderless, fill: 'var(--trouble)', fillOpacity: 0.14 },
] as const;

/** Draws a chart. @param hasTime whether times are written below it */
export function drawChart(chart: Chart, scene: Scene, { hasTime }: { readonly hasTime: boolean }): SVGSVGElement {
  const { run, width, height, endSec, limit } = scene;
  const bottom = hasTime ? MARGIN.time : MARGIN.bottom;
  const hasScale = chart.axisMax(run, endSec) !== undefined;
  const drawing = plot({
    width: width + MARGIN.left + MARGIN.right,
    height: height + MARGIN.top + bottom,
    marginLeft: MARGIN.left,
    marginRight: MARGIN.right,
    marginTop: MARGIN.top,
    marginBottom: bottom,
    x: { domain: [0, endSec], axis: null },
    y: { domain: [0, limit], axis: null },
    marks: [
      ...BANDS.map(({ of, fill, fillOpacity }) =>
        rect(of(run.recording), { x1: 'fromSec', x2: 'toSec', fill, fillOpacity }),
      ),
      ...(hasScale ? verticalAxis(scene) : []),
      ...chart.marks(scene),
      hasTime ? axisX({ ...LABEL, ticks: Math.max(2, width / 110), tickFormat: timeText, label: null }) : null,
    ],
  }) as SVGSVGElement;
  // The font is that of whatever is around the chart.
  drawing.removeAttribute('font-family');
  return drawing;
}

function verticalAxis({ height, limit }: Scene) {
  // Asked for one tick, Plot may choose only 0.
  const count = Math.floor(height / 36);
  const ticks = count > 1 ? count : [0, limit];
  return [
    gridY({ ticks, stroke: 'var(--line)', strokeOpacity: 1 }),
    axisY({ ...LABEL, ticks, label: null, tickPadding: 7 }),
  ];
}

function timeText(seconds: number, tickIndex: number): string {
  return tickIndex === 0 ? `${seconds} s` : String(Number(seconds.toPrecision(6)));
}
