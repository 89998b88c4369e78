import type { Properties } from '../../checking/properties.js';
import { type Colors, renderTable } from '../../report/table.js';
import type { CoverageSummary, MutantVerdict } from './index.js';

/** The states, events and faults that a check has reached, as two tables. */
export function coverageText({ runs, states, highestTerm, reached, faults }: CoverageSummary, color: Colors): string {
  const share = (count: number): string => `${((100 * count) / Math.max(1, runs)).toFixed(1)} %`;
  const tables = [
    {
      head: ['event', 'total', 'runs affected', ''],
      rows: reached.map(({ name, total, runs }) => [WORDS[name] ?? name, String(total), String(runs), share(runs)]),
      right: [1, 2, 3],
    },
    {
      head: ['fault', 'runs affected', ''],
      rows: faults.map(({ name, runs }) => [name, String(runs), share(runs)]),
      right: [1, 2],
    },
  ];
  const facts = `${runsText(runs)}, which reached ${states} distinct states of the cluster and term ${highestTerm}`;
  return `${[facts, ...tables.map((table) => renderTable(table, color))].join('\n\n')}\n`;
}

const runsText = (runs: number): string => `${runs} ${runs === 1 ? 'run' : 'runs'}`;

/** The conclusion of a check that has found nothing. @param properties by what they are about */
export function noViolationText(runs: number, properties: Properties, color: Colors): string {
  if (runs === 0) return 'no run, so nothing was checked\n';
  const rows = Object.entries(properties).map(([about, names]) => [about, names.join(', ')]);
  const table = renderTable({ head: ['checked', 'properties'], rows, right: [] }, color);
  return `${table}\n\n${color.bold(`no violation in ${runsText(runs)}`)}\n`;
}

const WORDS: Readonly<Record<string, string>> = {
  leaders: 'elections won',
  configurations: 'membership changes',
  splitVotes: 'split votes',
  staleLeaders: 'stale leaders',
  snapshots: 'snapshots installed',
};

/** A table with one row per mutant. */
export function killTable(verdicts: readonly (MutantVerdict & { readonly seconds: number })[], color: Colors): string {
  const rows = verdicts.map(({ name, equivalent, killed, runs, seconds, events, violation, property }) => [
    name,
    equivalent ? (killed ? 'FALSE ALARM' : 'equivalent') : killed ? 'killed' : 'ALIVE',
    String(runs),
    seconds.toFixed(2),
    events === 0 ? '' : String(events),
    violation?.property ?? property,
  ]);
  return `${renderTable({ head: ['mutant', 'result', 'runs', 'seconds', 'events', 'property'], rows, right: [2, 3, 4] }, color)}\n`;
}
