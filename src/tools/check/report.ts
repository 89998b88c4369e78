import type { ReportOfCommand } from '../../explain/report/document.js';
import { RunList } from '../../explain/report/run-list.js';
import { violationSection } from '../../explain/report/violation-section.js';
import { SAME_AS_LIBRARY } from '../../run/check/core/comparison/compare.js';
import { capital } from '../../words/list.js';
import { coverageTable, type Pass, searchedText } from './check-text.js';
import type { Counterexample } from './index.js';

/** A counterexample to read about and to play. */
export function violationReport(counterexample: Counterexample): ReportOfCommand {
  const { scenarios, runs } = new RunList();
  runs.push({ counterexample });
  const section = violationSection(counterexample);
  const missing = [...(counterexample.plugIns ?? [])];
  if (counterexample.isDrivenByLibrary || counterexample.violation.property === SAME_AS_LIBRARY)
    missing.push('the real etcd-io/raft');
  return {
    title: section.answer,
    sections: [section],
    content: { scenarios, runs, isOneRun: true },
    missing,
  };
}

/** What a check without a violation has looked at. */
export function noViolationReport({ explored, properties, notes }: Pass, subject: string): ReportOfCommand {
  const searched = searchedText(explored);
  const answer = searched === '' ? 'Nothing was checked.' : 'No property was violated.';
  const { head, rows } = coverageTable(explored);
  return {
    title: answer,
    sections: [
      {
        question: [`Random schedules of requests and faults looked for a bug in ${subject}.`],
        answer,
        reason: searched === '' ? '' : `The search took ${searched}.`,
        table: { head, rows: rows.map((cells) => ({ cells })) },
        notes: [
          ...notes.map((note) => `${capital(note)}.`),
          ...Object.entries(properties).map(([about, names]) => `Checked, ${about}: ${names.join(', ')}.`),
        ],
      },
    ],
    content: new RunList(),
  };
}

/** Which known bugs a check has found. Each opens as a run up to the violation. */
export function mutantReport(
  found: readonly { readonly name: string; readonly counterexample: Counterexample | undefined }[],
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
        question: ['Known bugs of Raft and etcd were injected one at a time. Does a check find them?'],
        answer,
        reason: '',
        table: { head: ['bug', 'violates'], rows },
        notes: [],
      },
    ],
    content,
  };
}
