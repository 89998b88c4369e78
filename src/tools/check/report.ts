import type { Properties } from '../../checking/properties.js';
import type { ReportOfCommand } from '../../explain/report/document.js';
import { RunList } from '../../explain/report/run-list.js';
import { violationArticle } from '../../explain/report/violation-article.js';
import type { Counterexample, CoverageSummary } from './index.js';

/** A counterexample to read about and to play. */
export function violationReport(counterexample: Counterexample): ReportOfCommand {
  const { scenarios, runs } = new RunList();
  runs.push({ counterexample });
  const article = violationArticle(counterexample);
  return {
    title: article.answer,
    articles: [article],
    content: { scenarios, runs, isOneRun: true },
    missing: counterexample.plugIns ?? [],
  };
}

/** What a check without a violation has looked at. */
export function noViolationReport(
  { runs, states, reached, faults }: CoverageSummary,
  properties: Properties,
  subject: string,
): ReportOfCommand {
  const answer = runs === 0 ? 'Nothing was checked.' : 'No property was violated.';
  const rows = [...reached, ...faults].map((each) => ({ cells: [each.name, String(each.runs)] }));
  return {
    title: answer,
    articles: [
      {
        question: [`${runs} random schedules of requests and faults looked for a bug in ${subject}.`],
        answer,
        reason: `They reached ${states} distinct states of the cluster.`,
        table: { head: ['event or fault', 'runs affected'], rows },
        notes: Object.entries(properties).map(([about, names]) => `Checked, ${about}: ${names.join(', ')}.`),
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
    articles: [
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
