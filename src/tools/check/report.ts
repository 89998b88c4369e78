/*
 * The content of the HTML reports of `etcdsim check --report`. A report can embed runs (`RunList`), which the reader replays in
 * the browser.
 */

import type { ReportOfCommand } from '../../explain/report/document.ts';
import { RunList } from '../../explain/report/run-list.ts';
import { violationSection } from '../../explain/report/violation-section.ts';
import { SAME_AS_LIBRARY } from '../../search/core/comparison/compare.ts';
import { capital, listed } from '../../words/list.ts';
import { coverageTable, type Pass, searchedText } from './check-text.ts';
import type { Counterexample, ReplayedRun } from './index.ts';
import { spaceTimeSvg } from './space-time.ts';

/** The report of a violation. If the browser cannot replay it, the report has the sequence diagram of `run` instead. */
export function violationReport(counterexample: Counterexample, run: ReplayedRun): ReportOfCommand {
  const { scenarios, runs } = new RunList();
  const section = violationSection(counterexample);
  const needed = [...(counterexample.plugIns ?? [])];
  if (counterexample.isDrivenByLibrary || counterexample.violation.property === SAME_AS_LIBRARY)
    needed.push('the real etcd-io/raft');
  if (needed.length === 0) {
    runs.push({ counterexample });
    return { title: section.answer, sections: [section], content: { scenarios, runs, isOneRun: true } };
  }
  const note = `This run needs ${listed(needed)}, so only the command line can replay it. Its sequence diagram is below.`;
  return {
    title: section.answer,
    sections: [{ ...section, notes: [...section.notes, note], diagramSvg: spaceTimeSvg(run) }],
    content: { scenarios, runs },
  };
}

/** The report of a search that found no violation: what it explored, and which properties it checked. */
export function noViolationReport({ explored, properties, notes }: Pass, subject: string): ReportOfCommand {
  const searched = searchedText(explored);
  const answer = searched === '' ? 'Nothing was checked.' : 'No property was violated.';
  const { head, rows } = coverageTable(explored);
  return {
    title: answer,
    sections: [
      {
        question: [`Random schedules of requests and faults were used to search for bugs in ${subject}.`],
        answer,
        reason: searched === '' ? '' : `The search covered ${searched}.`,
        table: { head, rows: rows.map((cells) => ({ cells })) },
        notes: [
          ...notes.map((note) => withFullStop(capital(note))),
          ...Object.entries(properties).map(([about, names]) => `Checked, ${about}: ${names.join(', ')}.`),
        ],
      },
    ],
    content: new RunList(),
  };
}

/** The report of `--mutant`: which built-in bugs the search has found. Each links to a run up to its violation. */
export function mutantReport(
  found: readonly { readonly name: string; readonly counterexample: Counterexample | undefined }[],
  notes: readonly string[],
): ReportOfCommand {
  const content = new RunList();
  const count = found.filter(({ counterexample }) => counterexample !== undefined).length;
  const answer = `${count} of ${found.length} were found.`;
  const rows = found.map(({ name, counterexample }) => ({
    cells: [
      name,
      counterexample === undefined
        ? 'nothing found'
        : { text: counterexample.violation.property, run: content.addCounterexample(counterexample) },
    ],
  }));
  return {
    title: answer,
    sections: [
      {
        question: ['Known Raft and etcd bugs were injected one at a time. Does a check find them?'],
        answer,
        reason: '',
        table: { head: ['bug', 'violates'], rows },
        notes: notes.map(withFullStop),
      },
    ],
    content,
  };
}

/** A command gets no full stop, since the reader would copy it too. Neither does the line that introduces the command. */
function withFullStop(note: string): string {
  return note.endsWith(':') || note.startsWith('  etcdsim ') ? note : `${note}.`;
}
