/*
 * Exports the charts of the current run as an SVG or PNG file, laid out as a slide. If a run is pinned for comparison, the
 * two runs are drawn side by side.
 */
import { captionOf } from '../../explain/sentence/comparison.ts';
import { plainText, sentenceOf } from '../../explain/sentence/sentence.ts';
import { type JudgedRun, verdictOf } from '../../explain/verdict/verdict.ts';
import { COLORS } from '../../report/figures/colors.ts';
import { escapeXml, px, wrapText } from '../../report/figures/figure-frame.ts';
import { memberColor } from '../member-color.ts';
import { session } from '../session.ts';
import { fileNameOf, saveFile } from '../share/save.ts';
import { imageOf, pageRules, pngOf } from '../share/svg-image.ts';
import { type Chart, stableAxisLimit } from './chart.ts';
import { charts } from './charts.ts';
import { drawChart, MARGIN } from './draw.ts';
import { lengthSec } from './time.ts';

/** The charts that the page shows by default. */
function mainCharts(): readonly Chart[] {
  const run = session.run.value;
  return run === undefined ? [] : charts.filter((chart) => chart.relevance(run) === 'first');
}

/** Draws charts of the newest run, and of the pinned one beside it, as a file for slides. */
async function chartsFile(format: 'svg' | 'png', chosen = mainCharts()): Promise<File> {
  const run = session.run.value!;
  const pinned = session.pinned.value;
  const svg = chartsPicture(chosen, pinned === undefined || pinned === run ? [run] : [pinned, run]);
  const subject = chosen.length === 1 ? chosen[0]!.name : 'charts';
  const name = `${fileNameOf(run.settings.name)}-${subject}.${format}`;
  return format === 'svg'
    ? new File([svg], name, { type: 'image/svg+xml' })
    : new File([await rasterize(svg)], name, { type: 'image/png' });
}

/** Downloads the chosen charts, or else the default ones. */
export async function saveCharts(format: 'svg' | 'png', chosen?: readonly Chart[]): Promise<void> {
  const file = await chartsFile(format, chosen);
  saveFile(file.name, file);
}

/** Size of a slide in the units of the drawing. Pictures are shown at twice this size or more. */
const SLIDE = { width: 720, height: 405, edge: 28 } as const;
const GAP = 20;

/**
 * Draws charts for a slide: the finding as the title, the scenario below it, and a light background.
 *
 * @param runs one, or two to be shown side by side on the same axes
 * @returns an SVG document that needs nothing from the page
 */
function chartsPicture(charts: readonly Chart[], runs: readonly JudgedRun[]): string {
  const newest = runs.at(-1)!;
  const inner = SLIDE.width - 2 * SLIDE.edge;
  const panelWidth = (inner - GAP * (runs.length - 1)) / runs.length;
  const endSec = stableAxisLimit(undefined, Math.max(...runs.map(({ recording }) => lengthSec(recording))));
  const parts: string[] = [];
  let y = 0;

  // Above each run's column: its result as the title, then its scenario, or how it differs from the other run.
  runs.forEach((run, i) => {
    const position = { x: SLIDE.edge + i * (panelWidth + GAP), y: SLIDE.edge + 14 };
    const words = runs.length > 1 ? captionOf(run.settings, runs[1 - i]!.settings) : '';
    const lines = [
      ...wrapText(verdictOf(run).answer, { width: panelWidth, size: 20 }).map((line) => ({ line, ...TITLE })),
      ...wrapText(words || plainText(sentenceOf(run.settings)), { width: panelWidth, size: 12 }).map((line) => ({
        line,
        ...NOTE,
      })),
    ];
    for (const { line, size, lineHeight, attributes } of lines) {
      parts.push(textAt(escapeXml(line), { ...position, size, attributes }));
      position.y += lineHeight;
    }
    y = Math.max(y, position.y);
  });

  // One row per chart: a heading, then a panel for each run.
  charts.forEach((chart, index) => {
    y += 18;
    parts.push(textAt(headingOf(chart, newest), { x: SLIDE.edge, y, size: 12, attributes: 'font-weight="600"' }));
    y += 6;
    const limit = stableAxisLimit(undefined, Math.max(...runs.map((run) => chart.axisMax(run, endSec) ?? 1)));
    const isLast = index === charts.length - 1;
    // A single chart fills the slide.
    const room = SLIDE.height - SLIDE.edge - y - MARGIN.top - MARGIN.time;
    const height = charts.length === 1 && chart.axisMax(newest, endSec) !== undefined ? room : chart.height;
    runs.forEach((run, i) => {
      const width = panelWidth - MARGIN.left - MARGIN.right;
      const drawing = drawChart(chart, { run, before: undefined, width, height, endSec, limit }, { hasTime: isLast });
      drawing.setAttribute('x', px(SLIDE.edge + i * (panelWidth + GAP)));
      drawing.setAttribute('y', px(y));
      // Plot's style sheet is meant for HTML pages.
      drawing.querySelector('style')?.remove();
      parts.push(new XMLSerializer().serializeToString(drawing));
    });
    y += height + MARGIN.top + (isLast ? MARGIN.time : MARGIN.bottom);
  });
  const height = Math.max(charts.length === 1 ? 0 : SLIDE.height, y + SLIDE.edge - 8);
  const size = `width="${SLIDE.width * 2}" height="${px(height * 2)}" viewBox="0 0 ${SLIDE.width} ${px(height)}"`;
  const font =
    'font-family="\'Inter Variable\', Inter, Helvetica, Arial, sans-serif" style="font-feature-settings: \'tnum\'"';
  return withLightColors(
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${font} fill="var(--ink)" color="var(--ink)">` +
      `<rect width="100%" height="100%" fill="var(--card)"/>${parts.join('')}</svg>`,
  );
}

const TITLE = { size: 20, lineHeight: 22, attributes: 'font-weight="600" letter-spacing="-0.4"' } as const;
const NOTE = { size: 12, lineHeight: 17, attributes: 'fill="var(--soft)"' } as const;

interface TextPlacement {
  readonly x: number;
  readonly y: number;
  readonly size: number;
  readonly attributes: string;
}

/** @param markup escaped text, or `<tspan>` elements */
function textAt(markup: string, { x, y, size, attributes }: TextPlacement): string {
  return `<text x="${px(x)}" y="${px(y)}" font-size="${size}" ${attributes}>${markup}</text>`;
}

/** Title, unit and the members' names in their colours. */
function headingOf(chart: Chart, { recording }: JudgedRun): string {
  const unit =
    chart.unit === '' ? '' : `<tspan dx="8" font-weight="400" fill="var(--soft)">${escapeXml(chart.unit)}</tspan>`;
  const names = recording.members.map(
    (name, i) => `<tspan dx="${i === 0 ? 8 : 5}" fill="${memberColor(i)}">${escapeXml(name)}</tspan>`,
  );
  return `${escapeXml(chart.title(session.run.value!))}${unit}${chart.name === 'leader' ? '' : names.join('')}`;
}

/** Replaces the page's CSS variables, which other programs do not know, with the colours of the light theme. */
function withLightColors(svg: string): string {
  return svg.replace(/var\(--([\w-]+)\)/g, (_, name: keyof typeof COLORS) => COLORS[name].light);
}

/** An SVG as a PNG of the same size. Text is drawn in the page's font. */
async function rasterize(svg: string): Promise<Blob> {
  const font = pageRules((rule) => rule instanceof CSSFontFaceRule);
  const image = await imageOf(svg.replace('>', `><style>${font}</style>`));
  const canvas = document.createElement('canvas');
  canvas.width = image.naturalWidth;
  canvas.height = image.naturalHeight;
  canvas.getContext('2d')!.drawImage(image, 0, 0);
  return pngOf(canvas);
}
