/*
 * This folder has the parts of which reports are made. This file writes a report as one HTML file, with the playground inside it, so
 * that its runs can be opened and replayed.
 *
 * A report is a list of *sections* (section.ts), each with a question, its answer, a figure and a table. section-text.ts prints the
 * same sections in a terminal. The files in explain/sweep/ build the sections of a sweep: sweep-report.ts assembles them,
 * sweep-answer.ts words the answer, and grid-figure.ts chooses the figure.
 */

import { escapeXml } from '../../report/figures/figure-frame.ts';
import { CONTENT_ID, type ReportContent } from './content.ts';
import { type ReportSection, sectionsHtml } from './section.ts';

export interface Report {
  /** The title of the window. */
  readonly title: string;
  readonly sections: readonly ReportSection[];
  readonly content: ReportContent;
}

/** A report as a command makes it. The version is added when it is written. */
export interface ReportOfCommand extends Omit<Report, 'content'> {
  readonly content: Pick<ReportContent, 'scenarios' | 'runs'> & Partial<Pick<ReportContent, 'isOneRun'>>;
  readonly files?: ReportContent['files'];
  readonly plugIns?: ReportContent['plugIns'];
  readonly otherBuild?: ReportContent['otherBuild'];
  /** The plug-ins that cannot be embedded in the report. The page then only shows the results. */
  readonly missing?: readonly string[];
}

const APP_ELEMENT = '<div id="app"></div>';

/** A report as one HTML file. @param page the playground's HTML, in which it is embedded */
export function reportDocument(page: string, { title, sections, content }: Report): string {
  const [beforeTitle, afterTitle] = cutAt(page, '<title>etcdsim</title>', page.indexOf('<title>'));
  const [before, after] = cutAt(afterTitle, APP_ELEMENT, afterTitle.lastIndexOf(APP_ELEMENT));
  return [
    `${beforeTitle}<title>${escapeXml(title)}</title>${before}`,
    sectionsHtml(sections, content),
    `<script type="application/json" id="${CONTENT_ID}">${scriptJson(content)}</script>`,
    `${APP_ELEMENT}${after}`,
  ].join('\n');
}

/** JSON that is escaped for use inside a script element. */
function scriptJson(data: unknown): string {
  return JSON.stringify(data).replace(/</g, '\\u003c');
}

/** The text before and after `mark`, which has to start at `offset`. */
function cutAt(text: string, mark: string, offset: number): readonly [string, string] {
  if (offset < 0 || !text.startsWith(mark, offset)) throw new Error(`the built page lacks ${mark}`);
  return [text.slice(0, offset), text.slice(offset + mark.length)];
}
