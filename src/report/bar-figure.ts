import { scaleBand, scaleLinear } from 'd3-scale';
import type { BarFigureSpec } from '../run/result.js';
import { px, SOFT, textAt, textWidth, wrapText } from './figure-frame.js';
import { type Heading, plotArea, plotDocument, TICK_LINE, tickTexts, unitOf, WIDTH } from './plot-frame.js';
import { colorsByName } from './series-names.js';

/** Draws groups of bars, such as the requests that each member received with one bar per policy. */
export function barFigureSvg({ title, aside, yLabel, groups, series }: BarFigureSpec, width = WIDTH): string {
  const names = series.map(({ name }) => name);
  const colors = colorsByName(series);
  const heading: Heading = {
    width,
    title,
    aside,
    yLabel: aside === undefined ? yLabel : '',
    xLabel: '',
    keys: series.map(({ name, measured }) => ({ name, color: colors.get(name)!, isMeasured: measured ?? false })),
  };
  const highest = series.flatMap(({ values }) => values).reduce((top, value) => Math.max(top, value), 0);
  const scaled = scaleLinear()
    .domain([0, highest > 0 ? highest : 1])
    .nice(5);
  const yTexts = tickTexts(scaled.ticks(5).map(scaled.tickFormat(5)), aside === undefined ? '' : unitOf(yLabel));
  const area = plotArea(heading, { ticks: yTexts, beside: 0 });
  const y = scaled.range([area.bottom, area.top]);
  const groupScale = scaleBand<string>()
    .domain(groups)
    .range([area.left, area.right])
    .paddingInner(0.3)
    .paddingOuter(0.15);
  const barScale = scaleBand<string>().domain(names).range([0, groupScale.bandwidth()]).paddingInner(0.08);
  // Two digits of the highest value, and as many decimals for the others.
  const decimals = highest > 0 ? Math.max(0, 1 - Math.floor(Math.log10(highest))) : 0;
  const texts = series.map(({ values }) => groups.map((_, i) => String(Number((values[i] ?? 0).toFixed(decimals)))));
  const doValuesFit = texts.flat().every((text) => textWidth(text, { size: 12 }) <= barScale.bandwidth());
  const bars = series.flatMap(({ name, values, measured }, seriesIndex) =>
    groups.map((groupName, i) => {
      const top = y(Math.max(0, values[i] ?? 0));
      const left = groupScale(groupName)! + barScale(name)!;
      const middle = left + barScale.bandwidth() / 2;
      const value = doValuesFit
        ? textAt(middle, top - 6, texts[seriesIndex]![i]!, { anchor: 'middle', size: 12, color: SOFT, halo: true })
        : '';
      return (
        rectangle(left, top, barScale.bandwidth(), area.bottom - top, colors.get(name)!, measured ?? false) + value
      );
    }),
  );
  // On a phone, names share the room below the bars.
  const labels = groups.map((groupName) =>
    width < WIDTH ? wrapText(groupName, { width: groupScale.step(), size: 13 }) : [groupName],
  );
  return plotDocument(
    heading,
    {
      area,
      x: groups.map((groupName, i) => ({
        at: groupScale(groupName)! + groupScale.bandwidth() / 2,
        text: labels[i]!.join('\n'),
      })),
      y: y.ticks(5).map((value, i) => ({ at: y(value), text: yTexts[i]! })),
      below: Math.max(0, ...labels.map((lines) => lines.length - 1)) * TICK_LINE,
    },
    bars,
  );
}

/** Bars of measured values are outlined, those of simulated values are filled. */
function rectangle(x: number, y: number, width: number, height: number, color: string, measured: boolean): string {
  if (!measured) {
    return `<rect x="${px(x)}" y="${px(y)}" width="${px(width)}" height="${px(height)}" fill="${color}"/>`;
  }
  const inner = { width: Math.max(0, width - 2), height: Math.max(0, height - 1) };
  return `<rect x="${px(x + 1)}" y="${px(y + 1)}" width="${px(inner.width)}" height="${px(inner.height)}" fill="none" stroke="${color}" stroke-width="2"/>`;
}
