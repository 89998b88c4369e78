/*
 * The section of `advise`'s report about a cluster that is unhealthy without any injected fault.
 *
 * It presents a `Diagnosis`: the health `before` and `after` the changes that fix the cluster (`cure`). If no fix was found,
 * `together` has the changes that were tried in combination. `relief` has longer timeouts that only keep the leader.
 */

import type { ReportSection } from '../../explain/report/section.ts';
import { mean } from '../../run/index.ts';
import { asSettings, type Document } from '../../scenario/change.ts';
import { durationText, millisecondsText } from '../../words/duration.ts';
import { listed, sentences } from '../../words/list.ts';
import { countText, percentText } from '../../words/number.ts';
import { shellWord } from '../../words/shell.ts';
import type { Advice } from './advice.ts';
import { adjusted, type Diagnosis } from './diagnose.ts';
import type { Health, Symptom } from './health.ts';
import { calmDocument } from './variant.ts';

const SYMPTOMS: Readonly<Record<Symptom, string>> = {
  'no-leader': 'it has no leader',
  'loses-leader': 'it does not keep a leader',
  'no-requests': 'the workload never gets started',
  failed: 'requests fail',
  unanswered: 'requests stay unanswered',
  'falls-behind': 'it does not keep up with the load',
};

export function symptomsText({ symptoms }: Health): string {
  return listed(symptoms.map((each) => SYMPTOMS[each]));
}

/** `3 runs of 20 s` */
export function runsText({ runs, runSec }: Health): string {
  return `${runs} ${runs === 1 ? 'run' : 'runs'} of ${durationText(runSec * 1e6)}`;
}

/** What is wrong with an unhealthy cluster, and what fixes it. @param open adds a run to the report */
export function healthSection(
  { scenario, health, fixRollout }: Advice,
  document: Document,
  open: (document: Document) => number,
): ReportSection {
  const { head, rows } = healthTable(health);
  const runs = [[], [...health.cure, ...health.together]].map((changes) => calmDocument(adjusted(document, changes)));
  // The cells of the first row link to the runs without and with the changes.
  const linked = (text: string, column: number) => (column === 0 ? text : { text, run: open(runs[column - 1]!) });
  const settings = settingsOfFix(health);
  return {
    question: ['Is ', { setting: scenario }, ' healthy while nothing fails?'],
    answer: `The cluster is unhealthy without any fault: ${symptomsText(health.before)}.`,
    reason: sentences(
      fixText(health),
      fixRollout?.isSafe === false ? 'It is not recommended, since no safe rollout was found.' : '',
      ...health.cure.map(({ caveat }) => caveat),
    ),
    table: { head, rows: rows.map((cells, i) => ({ cells: i === 0 ? cells.map(linked) : cells })) },
    commands: settings.length === 0 ? [] : [['# The fix in the scenario:', ...settings].join('\n')],
    notes: remarks(health),
  };
}

export function fixText({ status, cure, tried }: Diagnosis): string {
  if (status === 'cured') return `The fix, shown by a run: ${cure.map(({ name }) => name).join('; and ')}.`;
  return tried.length === 0 ? 'No setting was found to try.' : `Nothing that was tried fixes it: ${tried.join('; ')}.`;
}

/** The notes below the table. */
function remarks({ status, before, tried, relief }: Diagnosis): readonly string[] {
  const [error] = before.errors;
  return [
    ...(error === undefined ? [] : [`The most frequent error is "${error}".`]),
    ...(relief ? [`With ${relief.dose.flags} alone, it keeps a leader, but ${symptomsText(relief.health)}.`] : []),
    ...(status === 'cured' && tried.length > 0 ? [`Also tried: ${tried.join('; ')}.`] : []),
  ];
}

/** The cluster as it is, beside the cluster with the changes. */
function healthTable({ status, before, after }: Diagnosis): { head: string[]; rows: string[][] } {
  const both = after === undefined ? [before] : [before, after];
  const row = (name: string, text: (health: Health) => string): string[] => [name, ...both.map(text)];
  const ofRequests = (count: number, { requests }: Health): string =>
    requests === 0 ? 'no requests' : `${countText(count)} of ${countText(requests)}`;
  const growthText = ({ growth }: Health): string =>
    growth ? `${millisecondsText(growth.fromMs)} to ${millisecondsText(growth.toMs)}` : 'no';
  return {
    head: ['', 'as it is', status === 'cured' ? 'with the fix' : 'with changes combined'].slice(0, both.length + 1),
    rows: [
      row('observed in', runsText),
      row('leaders lost', ({ leadersLost }) => countText(leadersLost)),
      ...(both.some(({ lostQuorum }) => lostQuorum > 0)
        ? [row('of these, for lack of a quorum', ({ lostQuorum }) => countText(lostQuorum))]
        : []),
      row('time without a leader', ({ leaderlessRatios }) => percentText(mean(leaderlessRatios))),
      row('failed requests', (health) => ofRequests(health.failed, health)),
      row('unanswered requests', (health) => ofRequests(health.unanswered, health)),
      ...(both.some(({ symptoms }) => symptoms.includes('falls-behind'))
        ? [row('waiting for 1 s or more at the end', ({ waiting }) => countText(waiting))]
        : []),
      ...(both.some(({ growth }) => growth) ? [row('median latency grows', growthText)] : []),
    ],
  };
}

/** The fix as options of etcdsim, one for each value. */
function settingsOfFix({ cure }: Diagnosis): readonly string[] {
  return cure.flatMap(({ set }) => asSettings(set).map(({ path, value }) => `--set ${shellWord(`${path}=${value}`)}`));
}
