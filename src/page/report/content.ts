import { CONTENT_ID, REPORT_ID, type ReportContent } from '../../explain/report/content.js';

/** What this file reports; undefined if it is the playground. */
export const content = contentIn(document.getElementById(CONTENT_ID));

/** The part of the report that reads without scripts. */
export const section = document.getElementById(REPORT_ID);

function contentIn(element: HTMLElement | null): ReportContent | undefined {
  return element === null ? undefined : (JSON.parse(element.textContent) as ReportContent);
}
