import { scaleLinear } from 'd3-scale';
import { sentences } from '../words/list.js';
import { countText } from '../words/number.js';
import { COLORS } from './colors.js';
import { GRID, INK, px, textAt, textWidth, wrapText } from './figure-frame.js';
import { boundText, significant } from './numbers.js';
import { unitOf, WIDTH } from './plot-frame.js';
import { OWN_SCALES, pageSheet, paperSheet, type Sheet, sharesScale, wrapLabel, wrapTitle } from './sheet.js';
import { furthestShown, whisker } from './whisker.js';

/** A horizontal bar chart with one row per category. Long names are wrapped. */
export interface RankFigureSpec {
  readonly title: string;
  readonly aside?: string | undefined;
  readonly rows: readonly string[];
  /** The same rows under different conditions, or with different metrics. */
  readonly panels: readonly RankPanel[];
  /** One scale for all panels, even if some bars then vanish. */
  readonly isShared?: boolean;
  /** Where the bars begin: 1 for ratios. Default: 0. */
  readonly origin?: number;
  /** The setting whose values the rows are. A paper has it above them; a page has it in `aside`. */
  readonly rowsTitle?: string | undefined;
  readonly note?: string | undefined;
}

export interface RankPanel {
  /** Above it; empty: nothing. */
  readonly title: string;
  /** What the bars show, with its unit in brackets. */
  readonly label: string;
  /** One for each row, with the ends of its whisker; undefined where nothing was measured. */
  readonly values: readonly (readonly [value: number, low?: number, high?: number] | undefined)[];
  /** Whether the whiskers show a range of observed values. Otherwise they are confidence intervals, which may end in an arrow. */
  readonly isRange?: boolean;
  /** The rows whose values are lower bounds. */
  readonly bounds?: readonly number[];
  /** The rows whose runs never met a fault. */
  readonly starred?: readonly number[];
  /** The rows that stand out, since they are the best. */
  readonly best?: readonly number[];
}

const LINE_HEIGHT = 16;
const GAP = 22;
const BAR_COLOR = COLORS['member-1'].light;

export function rankFigureSvg(figure: RankFigureSpec, width = WIDTH): string {
  return draw(figure, pageSheet({ ...figure, keys: [], note: noteOf(figure) }, width), width < WIDTH ? 1 : 3);
}

export function rankPaperSvg(figure: RankFigureSpec): string {
  const isWide = figure.panels.length > 1;
  return draw(figure, paperSheet({ note: noteOf(figure) }, isWide ? 2 : 1), isWide ? 4 : 1);
}

function noteOf({ panels, note, isShared }: RankFigureSpec): string {
  const hasSeparateScales =
    !isShared && panels.every(({ label }) => label === panels[0]!.label) && !hasOneScale(panels);
  return sentences(hasSeparateScales ? OWN_SCALES : '', note);
}

function hasOneScale(panels: readonly RankPanel[]): boolean {
  return panels.every(({ label }) => label === panels[0]!.label) && sharesScale(panels.map(highestOf));
}

function highestOf({ values }: RankPanel): number {
  return Math.max(0, ...values.map((each) => each?.[0] ?? 0));
}

/** The end of the scale. The interval of a few runs may reach so far that the bars would vanish. */
function reachOf(panel: RankPanel): number {
  const furthest = Math.max(0, ...panel.values.map((each) => each?.[2] ?? each?.[0] ?? 0));
  return panel.isRange ? furthest : Math.min(furthest, furthestShown(highestOf(panel)) || furthest);
}

function draw(
  { rows, panels, isShared, origin = 0, rowsTitle }: RankFigureSpec,
  sheet: Sheet,
  maxColumns: number,
): string {
  const { left, right } = sheet;
  const names = rows.map((name) => wrapText(name, { width: 0.42 * (right - left), size: 13 }));
  const namesWidth = Math.max(...names.flat().map((line) => textWidth(line))) + 8;
  const padding = sheet.isPaper ? 3 : rows.length * panels.length > 8 ? 7 : 20;
  const heights = names.map((lines) => lines.length * LINE_HEIGHT + padding);
  const offsets = heights.map((_, i) => heights.slice(0, i).reduce((sum, each) => sum + each, 0));
  // Four panels are two and two, not three and one.
  const columns = Math.ceil(panels.length / Math.ceil(panels.length / maxColumns));
  const width = (right - left - namesWidth + GAP) / columns - GAP;
  const sharedReach = isShared || hasOneScale(panels) ? Math.max(...panels.map(reachOf)) : undefined;
  const parts: string[] = [];
  let top = sheet.top;
  if (sheet.isPaper && rowsTitle !== undefined) {
    for (const line of wrapTitle(rowsTitle, right - left)) {
      top += LINE_HEIGHT;
      parts.push(textAt(left, top - 4, line, { bold: true }));
    }
  }
  for (let first = 0; first < panels.length; first += columns) {
    const panelRow = panels.slice(first, first + columns);
    const titles = panelRow.map(({ title }) => wrapTitle(title, width));
    const rowsTop = top + Math.max(...titles.map((lines) => lines.length)) * LINE_HEIGHT + 6;
    const middles = offsets.map((offset, i) => rowsTop + offset + heights[i]! / 2);
    const bottom = rowsTop + offsets.at(-1)! + heights.at(-1)!;
    for (const [row, lines] of names.entries()) {
      const y = middles[row]! + 4.5 - ((lines.length - 1) * LINE_HEIGHT) / 2;
      parts.push(
        ...lines.map((line, i) => textAt(left + namesWidth - 8, y + i * LINE_HEIGHT, line, { anchor: 'end' })),
      );
    }
    for (const [i, panel] of panelRow.entries()) {
      const from = left + namesWidth + i * (width + GAP);
      const titleY = rowsTop - 8 - (titles[i]!.length - 1) * LINE_HEIGHT;
      parts.push(...titles[i]!.map((line, k) => textAt(from, titleY + k * LINE_HEIGHT, line, { bold: true })));
      const layout = { from, width, top: rowsTop, bottom, middles, thickness: Math.min(22, LINE_HEIGHT + padding - 6) };
      parts.push(
        ...panelParts(panel, { ...layout, origin, reach: Math.max(origin, sharedReach ?? reachOf(panel)) }, sheet),
      );
    }
    top =
      bottom +
      (sheet.isPaper
        ? 26 + LINE_HEIGHT * Math.max(...panelRow.map(({ label }) => wrapLabel(label, width).length))
        : 34);
  }
  return sheet.finish(top, parts);
}

interface PanelLayout {
  readonly from: number;
  readonly width: number;
  readonly top: number;
  readonly bottom: number;
  /** The y of each row's centre. */
  readonly middles: readonly number[];
  readonly thickness: number;
  readonly origin: number;
  /** The greatest value on the scale. */
  readonly reach: number;
}

function panelParts(
  { values, label, best = [], bounds = [], starred = [] }: RankPanel,
  layout: PanelLayout,
  { isPaper, soft }: Sheet,
): string[] {
  const { from, width, top, bottom, middles, thickness, origin, reach } = layout;
  const unit = unitOf(label).replace(/^(?=\w)/, ' ');
  const isRoomy = width > 300;
  const texts = values.map((each, row) => {
    const isLowerBound = bounds.includes(row);
    const star = starred.includes(row) ? '*' : '';
    return each === undefined || (isPaper && !isLowerBound)
      ? star
      : `${boundText({ isLowerBound })}${significant(each[0], 3)}${isRoomy ? unit : ''}${star}`;
  });
  const tickWidth = textWidth(countText(reach));
  const end = from + width - Math.max(14, tickWidth / 2 + 4, ...texts.map((text) => textWidth(text, { size: 12 }) + 6));
  // There may be half as many ticks again as were asked for.
  const tickCount = Math.max(
    1,
    Math.min(isRoomy ? 5 : width > 150 ? 3 : 2, Math.floor((end - from) / (1.6 * tickWidth))),
  );
  const x = scaleLinear()
    .domain([0, reach > 0 ? reach : 1])
    .range([from, end])
    .clamp(true);
  // In a paper, values are read off the scale, so it ends at a tick.
  if (isPaper) x.nice(tickCount);
  const ticks = x.ticks(tickCount).map((value, i, all) => {
    const text = `${x.tickFormat(tickCount)(value)}${!isPaper && i === all.length - 1 ? unit : ''}`;
    const line = `<path d="M${px(x(value))},${px(top)}V${px(bottom)}" stroke="${value === 0 ? soft : GRID}"/>`;
    return line + textAt(x(value), bottom + 16, text, { anchor: 'middle', color: soft });
  });
  const bars = values.map((each, row) => {
    const y = middles[row]!;
    if (each === undefined) return textAt(from + 6, y + 4, 'not measured', { size: 12, color: soft });
    const [value, low = value, high = value] = each;
    const opacity = isPaper || best.length === 0 ? 0.6 : best.includes(row) ? 0.95 : 0.4;
    const bar = `<rect x="${px(x(Math.min(origin, value)))}" y="${px(y - thickness / 2)}" width="${px(Math.abs(x(value) - x(origin)))}" height="${thickness}" fill="${BAR_COLOR}" fill-opacity="${opacity}"/>`;
    const axis = x.domain() as [number, number];
    const interval = whisker([low, high], INK, { axis, scale: x, at: y, direction: 'horizontal' });
    const look = { size: 12, bold: best.includes(row), halo: true };
    return bar + interval + (texts[row] === '' ? '' : textAt(x(Math.max(value, high)) + 6, y + 4, texts[row]!, look));
  });
  const below = (isPaper ? wrapLabel(label, width) : []).map((line, i) =>
    textAt((from + end) / 2, bottom + 34 + i * LINE_HEIGHT, line, { anchor: 'middle' }),
  );
  const originLine =
    origin === 0 ? [] : [`<path class="origin" d="M${px(x(origin))},${px(top)}V${px(bottom)}" stroke="${INK}"/>`];
  return [...ticks, ...bars, ...originLine, ...below];
}
