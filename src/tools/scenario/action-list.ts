import { mutants } from '../../checking/mutants/index.js';
import type { OptionsOf } from '../../cli/command.js';
import { printResults } from '../../cli/results.js';
import { loadScenario, readScenario, shippedScenarios } from '../../cli/scenario-file.js';
import type { Session } from '../../cli/session.js';
import { describeOptions, type OptionDescription } from '../../engine/index.js';
import { renderTable } from '../../report/table.js';
import { memberMetrics } from '../../run/measuring/member-metrics.js';
import { RUN_METRICS, STATISTICS } from '../../run/measuring/metrics.js';
import { SHIPPED_CHOICES } from '../../scenario/index.js';
import type { Listable, listCommand } from './command-list.js';

interface Listed {
  readonly name: string;
  readonly summary: string;
  readonly unit?: string;
  readonly options?: readonly OptionDescription[];
}

const FAULT_SYNTAX = `In a scenario, \`target\` is the member that a fault hits, and \`for\` its duration:
  faults: [{ at: 10s, action: crash, target: leader, for: 30s }]`;

/** @param suites those of `etcdsim reproduce`, which are loaded on demand */
export function listWith(suites: () => Promise<readonly Listed[]>) {
  return async (_session: Session, what: Listable, { format }: OptionsOf<typeof listCommand>): Promise<void> => {
    const listed =
      what === 'suites' ? (await suites()).map(({ name, summary }) => ({ name, summary })) : await list(what);
    const note = what === 'faults' ? `\n${FAULT_SYNTAX}\n` : '';
    await printResults(format, { data: listed, text: (color) => `${renderTable(tableOf(listed), color)}\n${note}` });
  };
}

async function list(what: Exclude<Listable, 'suites'>): Promise<readonly Listed[]> {
  if (what === 'scenarios') return Promise.all(shippedScenarios().map(describeScenario));
  if (what === 'mutants') {
    return mutants.map(({ name, source, property }) => ({ name, summary: `${property}. ${source}` }));
  }
  if (what === 'metrics') {
    const ofRuns = RUN_METRICS.map(({ name, unit, help, sampled }) => {
      return { name, unit, summary: sampled ? `${help} (${STATISTICS.join(', ')})` : help };
    });
    return [...ofRuns, ...memberMetrics().map(({ name, unit, help }) => ({ name, unit, summary: help }))];
  }
  return SHIPPED_CHOICES[what].map(({ name, summary, options }) => ({
    name,
    summary,
    ...(options ? { options: describeOptions(options) } : {}),
  }));
}

async function describeScenario(name: string): Promise<Listed> {
  const { scenario } = await loadScenario(readScenario(name), { sweep: 'ignored' });
  // The first sentence is the question.
  const summary = /^.*?[.?!](?=\s|$)/s.exec(scenario.description)?.[0] ?? scenario.description;
  return { name, summary: summary.replace(/\s+/g, ' ') };
}

/** The options of an entry follow it, indented. */
function tableOf(listed: readonly Listed[]) {
  const hasUnits = listed.some(({ unit }) => unit !== undefined);
  const rows = listed.flatMap(({ name, summary, unit = '', options = [] }) => [
    [name, ...(hasUnits ? [unit] : []), summary],
    ...options.map((option) => [`  ${option.name}`, `  ${option.help} (${option.type}; ${option.default})`]),
  ]);
  return { head: ['name', ...(hasUnits ? ['unit'] : []), 'what'], rows, right: [] };
}
