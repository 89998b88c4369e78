/*
 * Downloads from the page. A saved *report* is a copy of this single-file page with the scenario embedded as JSON.
 * `content` is that JSON if the running page is itself a report.
 */

import { packData } from '../../explain/recording/packed.ts';
import { CONTENT_ID, REPORT_ID } from '../../explain/report/content.ts';
import { reportDocument } from '../../explain/report/document.ts';
import { runSection } from '../../explain/report/run-section.ts';
import type { ReportSection, SectionCell } from '../../explain/report/section.ts';
import { sweepReport } from '../../explain/sweep/sweep-report.ts';
import { verdictOf } from '../../explain/verdict/verdict.ts';
import { withoutScenarioSecrets } from '../../scenario/secrets.ts';
import { sentences } from '../../words/list.ts';
import { content, type SavedContent } from '../report/content.ts';
import { openedFailures } from '../report/opened.ts';
import { type PlayedRun, session } from '../session.ts';
import { currentVerdict, differencesSentence, plainVerdict } from '../shown-run.ts';
import { toSweptScenario } from '../sweep/plan.ts';
import { runningSweepOf, savedResultsOf } from '../sweep/running-sweep.ts';
import { plan } from '../sweep/shown-sweep.ts';
import { findings } from '../verdict/experiments.ts';
import { headlineOf } from '../verdict/headline.ts';
import { meanAnswer } from '../verdict/more-runs.ts';
import { withoutSecrets } from './link.ts';
import { askedQuestion, shownRun } from './question.ts';

/** Hands a file to the reader, as a download. */
export function saveFile(name: string, content: Blob | string, type = 'text/plain'): void {
  const blob = typeof content === 'string' ? new Blob([content], { type }) : content;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  // The browser reads the file after the click.
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

/** The scenario's name as the start of a file's name. */
export function fileNameOf(scenarioName: string): string {
  return scenarioName.replace(/[^\w-]+/g, '-').replace(/^-+|-+$/g, '') || 'scenario';
}

/** Saves a run as a report: this page with the scenario in it, which plays the run again wherever it is opened. */
export async function saveReport(run: PlayedRun): Promise<void> {
  const shared = shownRun();
  // The scenario may be newer than the run.
  const isOfThisRun = shared !== undefined && !session.isStale.value;
  const failures = isOfThisRun && !shared.hidesAnswer ? openedFailures.value : [];
  // The static text is visible before the app starts, so it is left out if the answer is to be hidden.
  const sections = shared?.hidesAnswer ? [] : staticSections(isOfThisRun ? run : undefined, failures);
  const own: SavedContent = {
    shared: shared && withoutSecrets(shared),
    version: __BUILD__,
    scenarios: [withoutScenarioSecrets(shared?.text ?? run.text)],
    runs: [
      {
        scenario: 0,
        set: [],
        replication: session.replication.value,
        failures,
        findings: isOfThisRun ? findings.value : undefined,
      },
    ],
    files: content?.files ?? {},
    plugIns: content?.plugIns ?? [],
    isOneRun: true,
    sweepResults: plan.value && !shared?.hidesAnswer ? await packData(savedResultsOf(plan.value)) : undefined,
  };
  const { name } = shared?.text ? session.valid.value!.settings : run.settings;
  const title = `${shared?.question ?? name}: etcdsim`;
  const html = reportDocument(emptyPage(), { title, sections, content: own });
  saveFile(`${fileNameOf(name)}.html`, html, 'text/html');
}

/** What the file shows without scripts: the sweep if one is open, and otherwise the run, or both runs of a comparison. */
function staticSections(run: PlayedRun | undefined, failures: readonly string[]): readonly ReportSection[] {
  if (plan.value === undefined) {
    if (run === undefined) return [];
    const own = { ...runSection(run, headlineOf(run, plainVerdict.value!)), evidence: failures };
    const pinned = session.pinned.value;
    if (pinned === undefined || pinned.text === run.text) return [own];
    return [comparisonSection(), own, runSection(pinned, headlineOf(pinned, verdictOf(pinned)))];
  }
  const cells = runningSweepOf(plan.value).cells.value;
  const { runs, metric } = plan.value;
  if (cells.length < runs.length || (metric !== undefined && !cells.some(({ metrics }) => metric in metrics))) {
    const reason = 'It had no result yet when it was saved. Open this file in a browser that runs scripts.';
    return [{ question: ['A sweep of this scenario'], answer: 'This file holds a sweep.', reason, notes: [] }];
  }
  // The file does not hold the single runs, so its values cannot open them.
  const unlinked = (cell: SectionCell): SectionCell => (typeof cell === 'string' ? cell : cell.text);
  return sweepReport(toSweptScenario(plan.value, cells)).sections.map(({ table, ...section }) => ({
    ...section,
    table: table && { ...table, rows: table.rows.map((row) => ({ cells: row.cells.map(unlinked) })) },
  }));
}

/** The result of a comparison: that of all pairs of runs if they have finished, and otherwise that of the pair on the page. */
function comparisonSection(): ReportSection {
  const question = [askedQuestion.value || 'A comparison of the two scenarios below'];
  const verdict = currentVerdict.value!;
  if (!verdict.isDifference || meanAnswer.value === undefined) {
    return { question, answer: verdict.answer, reason: verdict.reason, notes: ['This is one run of each scenario.'] };
  }
  const { answer, range, means } = meanAnswer.value;
  return {
    question,
    answer,
    reason: sentences(range.replace(/\.?$/, '.'), means, differencesSentence.value),
    notes: [],
  };
}

/** The page as it was before it showed anything. */
function emptyPage(): string {
  const page = document.documentElement.cloneNode(true) as HTMLElement;
  const app = document.createElement('div');
  app.id = 'app';
  page.querySelector('#app')!.replaceWith(app);
  // A report that is saved again contains only the newest run.
  for (const id of [CONTENT_ID, REPORT_ID]) page.querySelector(`#${id}`)?.remove();
  page.querySelector('title')!.textContent = 'etcdsim';
  return `<!doctype html>\n${page.outerHTML}`;
}
