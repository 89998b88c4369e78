/* An HTML report is the playground's page with two more elements: its data as JSON, and its text as static HTML. */
import { CONTENT_ID, REPORT_ID, type ReportContent } from '../../explain/report/content.ts';
import type { SharedRun } from '../share/link.ts';

/** A report that the page saves has all that a link would have, and the finished runs of its sweep. */
export interface SavedContent extends ReportContent {
  readonly shared?: SharedRun | undefined;
  /** `SavedResults`, encoded by `packData`. */
  readonly sweepResults?: string | undefined;
}

/** The report's data; undefined if this page is the playground. */
export const content = contentIn(document.getElementById(CONTENT_ID));

/** The report's static HTML, which is readable without JavaScript; null in the playground. */
export const section = document.getElementById(REPORT_ID);

function contentIn(element: HTMLElement | null): SavedContent | undefined {
  return element === null ? undefined : (JSON.parse(element.textContent) as SavedContent);
}
