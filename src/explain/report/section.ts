/* The *sections* of which a report consists, and their rendering as static HTML. */

import { type Figure, figureSvg } from '../../report/figures/figure.ts';
import { escapeXml } from '../../report/figures/figure-frame.ts';
import { NARROW } from '../../report/figures/plot-frame.ts';
import { unbroken } from '../../words/number.ts';
import { REPORT_ID, type ReportContent } from './content.ts';

/** A result in words. */
export interface Headline {
  /** Short enough for the largest font on the page. */
  readonly answer: string;
  /** Details and caveats; may be empty. */
  readonly reason: string;
}

/** The part of a report that is readable without JavaScript: a question, the answer, a figure and a table. */
export interface ReportSection extends Headline {
  readonly question: readonly QuestionPart[];
  /** Which fault caused the result, as shown by rerunning the scenario with subsets of its faults. */
  readonly cause?: string | undefined;
  /** Harms and caveats that qualify the answer. They get a paragraph below it. */
  readonly remarks?: string;
  /** Lines that support the answer, such as the requests that contradict each other. They are listed below it. */
  readonly evidence?: readonly string[];
  readonly figure?: Figure | undefined;
  readonly table?: SectionTable | undefined;
  /** A wide picture below everything else, as the markup of an SVG element. */
  readonly diagramSvg?: string;
  /** Lines to copy into a terminal or a file, below the table. */
  readonly commands?: readonly string[];
  /** Whether its answer says that an assertion has failed. */
  readonly statesFailure?: boolean;
  /** Whether a page shows only its question until the reader opens it. */
  readonly isFolded?: boolean;
  /** Paragraphs below the table and the commands. */
  readonly notes: readonly string[];
}

/** Plain words, or a setting that has several values. */
export type QuestionPart = string | { readonly setting: string };

export interface SectionTable {
  readonly head: readonly SectionCell[];
  readonly rows: readonly SectionRow[];
}

export interface SectionRow {
  /** A single cell is the heading of the rows below it. */
  readonly cells: readonly SectionCell[];
}

export type SectionCell = string | StyledCell;

interface StyledCell {
  readonly text: string;
  /** The CSS class: `soft` is dimmed, `strong` is emphasised, and `text` is left-aligned, unlike numbers. */
  readonly look?: 'soft' | 'strong' | 'text';
  /** The run that a click on the cell opens, as an index into `ReportContent.runs`. */
  readonly run?: number;
}

/** Sections as HTML, one below the other. All their text is escaped. */
export function sectionsHtml(sections: readonly ReportSection[], content: ReportContent): string {
  const { version, otherBuild, runs } = content;
  // If the report embeds no runs, values are plain text instead of links.
  const canOpenRuns = runs.length > 0;
  const source = otherBuild === undefined ? '' : `, from the results of etcdsim ${otherBuild}`;
  const signature = `Made by etcdsim ${version}${source}.`;
  return [
    `<article id="${REPORT_ID}">`,
    ...(otherBuild === undefined ? [] : [`<p class="other-build">${escapeXml(otherBuildText(content))}</p>`]),
    ...sections.map((section, i) => sectionHtml(section, i === 0 ? 'h1' : 'h2', canOpenRuns)),
    `<p class="note">${escapeXml(signature)}</p>`,
    '</article>',
  ].join('\n');
}

/** The notice at the top of a report whose values another build has simulated. */
function otherBuildText({ version, otherBuild, runs }: ReportContent): string {
  const origin = `These results were simulated by etcdsim ${otherBuild}.`;
  if (runs.length === 0) return origin;
  return `${origin} A run that you open is simulated by another build, etcdsim ${version}, and may differ.`;
}

const HOW_TO_OPEN = 'Click a blue value to open its run in the playground.';

function opensRun({ cells }: SectionRow): boolean {
  return cells.some((cell) => typeof cell === 'object' && cell.run !== undefined);
}

function sectionHtml(section: ReportSection, heading: 'h1' | 'h2', canOpenRuns: boolean): string {
  const { question, answer, reason, cause, remarks, figure, table, commands = [], notes, diagramSvg } = section;
  const words = question.map((part) =>
    typeof part === 'string' ? escapeXml(part) : `<b>${escapeXml(part.setting)}</b>`,
  );
  const cardParts = [
    ...(table === undefined ? [] : [tableHtml(table, canOpenRuns)]),
    ...commands.map((line) => `<p class="command"><code>${escapeXml(line)}</code></p>`),
    ...[...notes, ...(canOpenRuns && table?.rows.some(opensRun) ? [HOW_TO_OPEN] : [])].map(
      (note) => `<p class="note">${escapeXml(unbroken(note))}</p>`,
    ),
  ];
  const body = [
    ...(answer === ''
      ? []
      : [
          `<p class="answer"><strong>${escapeXml(unbroken(answer))}</strong> <span>${escapeXml(unbroken(reason))}</span></p>`,
        ]),
    ...[cause, remarks].flatMap((text) =>
      text ? `<p class="answer"><span>${escapeXml(unbroken(text)).replaceAll('\n', '<br>')}</span></p>` : [],
    ),
    ...(section.evidence?.length ? [evidenceHtml(section.evidence)] : []),
    '<div class="beside">',
    ...(figure === undefined ? [] : [figureHtml(figure)]),
    `<section class="card">${cardParts.join('\n')}</section>`,
    '</div>',
    ...(diagramSvg === undefined ? [] : [`<div class="card diagram" tabindex="0">${diagramSvg}</div>`]),
  ].join('\n');
  if (section.isFolded) return `<details><summary>${words.join('')}</summary>\n${body}\n</details>`;
  return `<${heading}>${words.join('')}</${heading}>\n${body}`;
}

function evidenceHtml(lines: readonly string[]): string {
  return `<ul class="evidence">${lines.map((line) => `<li>${escapeXml(line)}</li>`).join('\n')}</ul>`;
}

/** Renders the figure at normal width and at phone width. Without CSS, only the normal one is visible. */
function figureHtml(figure: Figure): string {
  const narrow = figureSvg(figure, NARROW).replace('<svg ', '<svg display="none" ');
  return `<figure class="card">${figureSvg(figure)}${narrow}</figure>`;
}

/** A table with this many columns stands below its figure. On a phone, each of its rows becomes a block. */
const WIDE_COLUMNS = 5;
/** A longer cell is more than a number with its interval, and may take several lines. */
const MAX_UNBROKEN_LENGTH = 30;

function tableHtml({ head, rows }: SectionTable, canOpenRuns: boolean): string {
  const columns = head.map(styled);
  const heads = columns.map(({ text, look }) => `<th scope="col"${classes(look, look)}>${escapeXml(text)}</th>`);
  const cellHtml = ({ text, look, run }: StyledCell, i: number): string => {
    const content =
      run === undefined || !canOpenRuns ? escapeXml(text) : `<a href="#run=${run}">${escapeXml(text)}</a>`;
    const label = `data-label="${escapeXml(columns[i]?.text ?? '')}"`;
    if (i === 0) return `<th scope="row"${classes(look)} ${label}>${content}</th>`;
    const wraps = text.length > MAX_UNBROKEN_LENGTH ? ' data-wraps' : '';
    return `<td${classes(look, columns[i]?.look)} ${label}${wraps}>${content}</td>`;
  };
  const body = rows.map(({ cells }) =>
    cells.length === 1 && typeof cells[0] === 'string'
      ? `<tr><th scope="rowgroup" class="strong" colspan="${head.length}">${escapeXml(cells[0])}</th></tr>`
      : `<tr>${cells.map(styled).map(cellHtml).join('')}</tr>`,
  );
  const isWide = columns.filter(({ look }) => look !== 'soft').length >= WIDE_COLUMNS;
  return `<table${isWide ? ' class="wide"' : ''}><thead><tr>${heads.join('')}</tr></thead><tbody>${body.join('\n')}</tbody></table>`;
}

function styled(cell: SectionCell): StyledCell {
  return typeof cell === 'string' ? { text: cell } : cell;
}

/** A column with a soft heading is optional: small screens leave it out. */
function classes(look: StyledCell['look'], columnLook?: StyledCell['look']): string {
  const names = [look ?? [], columnLook === 'soft' ? 'optional' : []].flat();
  return names.length === 0 ? '' : ` class="${names.join(' ')}"`;
}
