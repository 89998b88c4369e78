import { area, line } from 'd3-shape';
import type { FigureSeries, FigureSpec } from '../run/result.js';
import { sentences } from '../words/list.js';
import { CARD, GRID, INK, px, SOFT, textAt, textWidth } from './figure-frame.js';
import { isFinitePoint, originLine, pointMarks, whiskersOf } from './line-figure.js';
import { type PlotArea, type Tick, tickTexts, unitOf, WIDTH } from './plot-frame.js';
import { colorsByName } from './series-names.js';
import { OWN_SCALES, pageSheet, paperSheet, type Sheet, sharesScale, wrapLabel, wrapTitle } from './sheet.js';
import { cutEnds, type Ends } from './whisker.js';
import { xAxis } from './x-axis.js';
import { bandOf, yAxis } from './y-axis.js';

/** Small multiples: more lines than one figure can hold, in panels with the same axes. */
export interface PanelFigureSpec extends Omit<FigureSpec, 'series'> {
  readonly panels: readonly LinePanel[];
  /** One vertical scale for all panels, even if some then lie flat. */
  readonly isShared?: boolean;
}

export interface LinePanel {
  /** Above it; empty: nothing. */
  readonly title: string;
  /** A name has the same look in all panels. A series without one needs no key. */
  readonly series: readonly FigureSeries[];
  /** Drawn behind them in grey, for comparison. */
  readonly others?: readonly FigureSeries[];
}

type Point = FigureSeries['points'][number];

const LINE_HEIGHT = 16;
const GAP = 16;

/** With the colours, these keep lines apart where a paper is printed in grey. */
const DASHES = ['', '7 3', '2 2.5', '8 3 2 3', '', '7 3', '2 2.5', '8 3 2 3'] as const;
/** Outlines around 0,0: a circle, a square, two triangles and a diamond. The sixth line has the first again, but hollow. */
const MARKS = [
  'm-3.4,0a3.4,3.4 0 1,0 6.8,0a3.4,3.4 0 1,0 -6.8,0',
  'm-3,-3h6v6h-6z',
  'm0,-4l4,7h-8z',
  'm0,-4.2l4.2,4.2l-4.2,4.2l-4.2,-4.2z',
  'm0,4l4,-7h-8z',
] as const;

interface Look {
  readonly color: string;
  /** The index of the series, which selects its dashes and its marker. */
  readonly number: number;
}

export function panelFigureSvg(figure: PanelFigureSpec, width = WIDTH): string {
  const looks = looksOf(figure);
  const keys = [...looks].flatMap(([name, { color }]) => (name === '' ? [] : [{ name, color, isMeasured: false }]));
  const sheet = pageSheet({ title: figure.title, aside: figure.aside, keys, note: noteOf(figure) }, width);
  return draw(figure, sheet, { maxColumns: width < WIDTH ? 2 : figure.panels.length > 9 ? 4 : 3, top: sheet.top });
}

export function panelPaperSvg(figure: PanelFigureSpec): string {
  const isWide = figure.panels.length > 2;
  const sheet = paperSheet({ note: noteOf(figure) }, isWide ? 2 : 1);
  const keys: string[] = [];
  let [x, y] = [sheet.left, sheet.top + 8];
  for (const [name, look] of looksOf(figure)) {
    if (name === '') continue;
    const width = 34 + textWidth(name);
    if (x > sheet.left && x + width > sheet.right) [x, y] = [sheet.left, y + LINE_HEIGHT + 2];
    const hasLine = !figure.panels.some(({ series }) => series.some((each) => each.hasDots));
    const sample = hasLine ? strokeOf(`M${px(x)},${px(y)}h28`, look, true) : '';
    keys.push(sample + markAt(x + 14, y, look) + textAt(x + 33, y + 4.5, name));
    x += width + 14;
  }
  return draw(figure, sheet, { maxColumns: isWide ? 4 : 2, top: keys.length === 0 ? sheet.top : y + 14 }, keys);
}

function noteOf(figure: PanelFigureSpec): string {
  return sentences(hasOneScale(figure) ? '' : OWN_SCALES, figure.note);
}

function looksOf({ panels }: PanelFigureSpec): ReadonlyMap<string, Look> {
  const colors = colorsByName(panels.flatMap(({ series }) => series));
  return new Map([...colors].map(([name, color], number) => [name, { color, number }]));
}

function pointsOf({ series, others = [] }: LinePanel): readonly Point[] {
  return [...series, ...others].flatMap(({ points }) => points.filter(isFinitePoint));
}

function hasOneScale({ panels, isShared, isYLogarithmic }: PanelFigureSpec): boolean {
  return (
    isShared ||
    isYLogarithmic ||
    sharesScale(panels.map((panel) => pointsOf(panel).reduce((most, [, y]) => Math.max(most, y), 0)))
  );
}

interface Layout {
  readonly maxColumns: number;
  readonly top: number;
}

function draw(figure: PanelFigureSpec, sheet: Sheet, layout: Layout, keys: readonly string[] = []): string {
  const { panels, xLabel, xUnit, yLabel, isLogarithmic = false } = figure;
  const { isPaper, soft } = sheet;
  const columns = Math.ceil(panels.length / Math.ceil(panels.length / layout.maxColumns));
  const widthFrom = (start: number): number => (sheet.right - start + GAP) / columns - GAP;
  const height = Math.min(190, Math.max(100, 0.6 * widthFrom(sheet.left)));
  // In a paper, the name of the vertical axis stands at the left.
  const yLines = isPaper
    ? wrapLabel(
        figure.isYLogarithmic ? `${yLabel}, log scale` : yLabel,
        Math.ceil(panels.length / columns) * (height + 24),
      )
    : [];
  const left = sheet.left + (isPaper ? yLines.length * LINE_HEIGHT + 4 : 0);
  const width = widthFrom(left);
  const count = width > 300 ? 5 : 3;
  const all = panels.flatMap(pointsOf);
  const isShared = hasOneScale(figure);
  const scales = panels.map((panel) => yAxis(isShared ? all : pointsOf(panel), { ...figure, count, steps: 2 * count }));
  const yTexts = scales.map((y) => tickTexts(y.texts, isPaper ? '' : unitOf(yLabel)));
  const ticksWidth = Math.max(...yTexts.flat().map((text) => textWidth(text, { size: 12 }))) + 6;
  const xs = all.map(([x]) => x);
  const looks = looksOf(figure);
  const titles = panels.map(({ title }) => wrapTitle(title, width));
  const parts = [...keys];
  let bottom = layout.top - 30;
  for (let first = 0; first < panels.length; first += columns) {
    const lines = Math.max(...titles.slice(first, first + columns).map((each) => each.length));
    const top = bottom + 30 + lines * LINE_HEIGHT + 12;
    bottom = top + height;
    for (let i = first; i < Math.min(panels.length, first + columns); i++) {
      const panelLeft = left + (i - first) * (width + GAP);
      const frame: PlotArea = { left: panelLeft + ticksWidth, right: panelLeft + width - 12, top, bottom };
      // In a paper, marks and whiskers keep clear of the vertical axis.
      const range = [frame.left + (isPaper ? 10 : 0), frame.right] as const;
      const { x, ticks } = xAxis(xs, { range, isLogarithmic, count, mostOwn: count + 3, unit: isPaper ? '' : xUnit });
      const y = scales[i]!.scale([bottom, top]);
      const titleY = top - 14 - (titles[i]!.length - 1) * LINE_HEIGHT;
      const small = { size: 12, color: soft };
      parts.push(
        ...titles[i]!.map((text, k) =>
          isPaper
            ? textAt(panelLeft + (width + ticksWidth - 12) / 2, titleY + k * LINE_HEIGHT + 4, text, {
                anchor: 'middle',
              })
            : textAt(panelLeft, titleY + k * LINE_HEIGHT, text, { bold: true }),
        ),
        ...scales[i]!.ticks.map((value, k) => {
          const grid = `<path d="M${px(frame.left)},${px(y(value))}H${px(frame.right)}" stroke="${GRID}"/>`;
          return grid + textAt(frame.left - 6, y(value) + 4, yTexts[i]![k]!, { ...small, anchor: 'end' });
        }),
        ...ticks.map(({ at, text }) => textAt(at, bottom + 17, text, { ...small, anchor: 'middle' })),
        ...(isPaper ? [axesOf(frame, ticks)] : []),
        ...originLine(figure, y, frame),
        ...panelParts(panels[i]!, { x, y, axis: scales[i]!.ends, looks, isPaper }),
      );
    }
  }
  if (!isPaper) return sheet.finish(bottom + 30, parts);
  const xDetails = [xUnit, isLogarithmic ? 'log scale' : ''].filter((text) => text !== '').join(', ');
  const middle = (layout.top + 12 + bottom) / 2;
  return sheet.finish(bottom + 38, [
    ...parts,
    textAt((left + sheet.right) / 2, bottom + 35, xDetails === '' ? xLabel : `${xLabel} (${xDetails})`, {
      anchor: 'middle',
    }),
    ...yLines.map((text, k) =>
      textAt(sheet.left + 11 + k * LINE_HEIGHT, middle, text, { anchor: 'middle', turn: -90 }),
    ),
  ]);
}

function axesOf({ left, right, top, bottom }: PlotArea, ticks: readonly Tick[]): string {
  const marks = ticks.map(({ at }) => `M${px(at)},${px(bottom)}v4`).join('');
  return `<path d="M${px(left)},${px(top)}V${px(bottom)}H${px(right)}${marks}" fill="none" stroke="${INK}"/>`;
}

interface DrawContext {
  readonly x: (value: number) => number;
  readonly y: (value: number) => number;
  /** The ends of the vertical axis. */
  readonly axis: Ends;
  readonly looks: ReadonlyMap<string, Look>;
  readonly isPaper: boolean;
}

/** More points than these get a band instead of whiskers, and no marks. */
const MAX_MARKED = 15;

function panelParts(
  { series, others = [] }: LinePanel,
  { x, y, axis, looks, isPaper }: DrawContext,
): readonly string[] {
  const pathOf = line<Point>(
    ([at]) => x(at),
    ([, value]) => y(value),
  ).digits(1);
  const bandAround = area<Point>(
    ([at]) => x(at),
    (point) => y(bandOf(point)[0]),
    (point) => y(bandOf(point)[1]),
  ).digits(1);
  const background = others.map(
    ({ points }) =>
      `<path d="${pathOf(points.filter(isFinitePoint))}" fill="none" stroke="${SOFT}" stroke-opacity="0.25"/>`,
  );
  const foreground = series.map(({ name, points: all, hasDots = false }) => {
    const points = all.filter(isFinitePoint);
    const look = looks.get(name)!;
    const isMarked = hasDots || points.length <= MAX_MARKED;
    const hasBand = !isMarked && points.some((point) => bandOf(point)[1] > bandOf(point)[0]);
    const withWhisker = points.filter((point) => isMarked || cutEnds(bandOf(point), axis).includes(true));
    return [
      hasBand ? `<path d="${bandAround(points)}" fill="${look.color}" fill-opacity="0.18"/>` : '',
      whiskersOf(withWhisker, look.color, { x, y, axis }),
      hasDots ? '' : strokeOf(pathOf(points) ?? '', look, isPaper),
      ...(isMarked ? points.map(([at, value]) => markAt(x(at), y(value), look)) : []),
    ].join('');
  });
  return [
    ...background,
    ...foreground,
    ...series.flatMap((each) => pointMarks(each, looks.get(each.name)!.color, { x, y })),
  ];
}

function strokeOf(path: string, { color, number }: Look, isPaper: boolean): string {
  const dashes = isPaper ? DASHES[number % DASHES.length] : '';
  const dashed = dashes === '' ? '' : ` stroke-dasharray="${dashes}"`;
  return `<path d="${path}" fill="none" stroke="${color}" stroke-width="${isPaper ? 1.6 : 2.2}" stroke-linejoin="round"${dashed}/>`;
}

function markAt(x: number, y: number, { color, number }: Look): string {
  const fill = number < MARKS.length ? color : CARD;
  return `<path d="M${px(x)},${px(y)}${MARKS[number % MARKS.length]}" fill="${fill}" stroke="${color}"/>`;
}
