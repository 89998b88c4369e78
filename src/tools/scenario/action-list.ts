/*
 * `etcdsim list [KIND] [WORDS...]`: prints the built-in scenarios, settings, faults and so on, optionally filtered by a search.
 */
import { mutants } from '../../checking/mutants/index.ts';
import type { OptionsOf } from '../../cli/command.ts';
import { printStderr } from '../../cli/output/output.ts';
import { printResults } from '../../cli/output/results.ts';
import { loadScenario, readScenario, shippedScenarios } from '../../cli/scenario-file.ts';
import type { Session } from '../../cli/session.ts';
import { describeOptions, type OptionDeclaration, type OptionDescription } from '../../engine/index.ts';
import { renderTable } from '../../report/table.ts';
import { memberMetrics } from '../../run/measuring/member-metrics.ts';
import { RUN_METRICS, STATISTICS } from '../../run/measuring/metrics.ts';
import { exampleAt, yamlLine } from '../../scenario/examples.ts';
import { SHIPPED_CHOICES } from '../../scenario/index.ts';
import { allOptions } from '../../scenario/option-at.ts';
import { formatPath } from '../../scenario/path.ts';
import { eitherOf } from '../../words/list.ts';
import { search } from '../../words/search.ts';
import type { Listable, listCommand } from './command-list.ts';

interface ListEntry {
  readonly name: string;
  readonly summary: string;
  readonly unit?: string;
  readonly options?: readonly OptionDescription[];
}

const FAULT_SYNTAX = `In a scenario, \`target\` is the member that a fault hits, and \`for\` its duration:
  faults: [{ at: 10s, action: crash, target: leader, for: 30s }]`;

/** What `list` shows without arguments. */
const KINDS: Readonly<Record<Listable, string>> = {
  scenarios: 'built-in scenarios, to run or to copy',
  settings: 'the keys of a scenario, for --set and --vary',
  workloads: 'what the clients send',
  faults: 'what can fail, and what an operator can do',
  balancers: 'how a client chooses a member',
  metrics: 'what a run measures, for --metrics and --expect',
  mutants: 'seeded bugs, for etcdsim check --mutant',
  suites: 'measurements of real clusters, for etcdsim reproduce',
};

const FIRST_SCENARIOS = ['hello', 'leader-crash', 'control-plane-start', 'latency-open-loop', 'kubernetes-restart'];

const NOTES: Readonly<Partial<Record<Listable, string>>> = {
  faults: FAULT_SYNTAX,
  scenarios: `Start with ${eitherOf(FIRST_SCENARIOS)}:\n  etcdsim run hello`,
  settings: `Use a name with --set NAME=VALUE or --vary "NAME=A,B". In a scenario file, each dot opens a map.
Workloads, faults and balancers have further options: see etcdsim list workloads, and so on.`,
};

/** Creates the command's action. @param suites loads the suites of `etcdsim reproduce`, on demand */
export function createListAction(suites: () => Promise<readonly ListEntry[]>) {
  return async (
    _session: Session,
    what: Listable | undefined,
    words: readonly string[],
    { format }: OptionsOf<typeof listCommand>,
  ): Promise<void> => {
    if (what === undefined) {
      const kinds = Object.entries(KINDS).map(([name, summary]) => ({ name, summary }));
      const hint = 'etcdsim list NAME shows one kind. Further words search it: etcdsim list settings quota';
      return printResults(format, {
        data: kinds,
        text: (color) => `${renderTable(tableOf(kinds), color)}\n\n${hint}\n`,
      });
    }
    const all = what === 'suites' ? (await suites()).map(({ name, summary }) => ({ name, summary })) : await list(what);
    const query = words.join(' ');
    const listed = query === '' ? all : matching(all, query);
    if (listed.length === 0) printStderr(`no ${what} match "${query}"\nhint: ${await noMatchHint(query, what)}`);
    if (listed.length === 0 && format === 'table') return;
    const note = what in NOTES ? `\n${NOTES[what]}\n` : '';
    await printResults(format, { data: listed, text: (color) => `${renderTable(tableOf(listed), color)}\n${note}` });
  };
}

/** The entry with exactly this name, or else those that match. An entry that only matches by some of its options keeps only those. */
function matching(all: readonly ListEntry[], query: string): readonly ListEntry[] {
  const named = all.filter(({ name, options }) => name === query && options);
  if (named.length > 0) return named;
  const found = search(query, all, ({ name, summary }) => ({ name, help: summary }));
  const byOptions = all
    .filter((entry) => !found.includes(entry))
    .map((entry) => ({ ...entry, options: search(query, entry.options ?? [], (option) => option) }));
  return [...found, ...byOptions.filter(({ options }) => options.length > 0)];
}

async function noMatchHint(query: string, searched: Listable): Promise<string> {
  const others: string[] = [];
  for (const what of ['settings', 'faults', 'workloads', 'balancers', 'metrics'] as const) {
    if (matching(await list(what), query).length > 0) others.push(`etcdsim list ${what} ${query}`);
  }
  return others.length > 0 ? `try ${eitherOf(others)}` : `etcdsim list ${searched} shows all`;
}

/** Every setting that does not depend on the workload, a fault or the balancer. */
function settings(): readonly ListEntry[] {
  return allOptions({}, SHIPPED_CHOICES).map(({ path, type }) => {
    const described = describeOptions({ setting: type as OptionDeclaration })[0]!;
    const example = yamlLine(exampleAt(path, type).value);
    const values =
      described.default === `default ${example}` ? described.default : `${described.default}; example: ${example}`;
    return { name: formatPath(path), summary: `${described.help} (${values})` };
  });
}

async function list(what: Exclude<Listable, 'suites'>): Promise<readonly ListEntry[]> {
  if (what === 'settings') return settings();
  if (what === 'scenarios')
    return Promise.all([...new Set([...FIRST_SCENARIOS, ...shippedScenarios()])].map(describeScenario));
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

async function describeScenario(name: string): Promise<ListEntry> {
  const { scenario } = await loadScenario(readScenario(name), { sweep: 'ignored', isOnlyRead: true });
  // A description begins with the question that the scenario answers.
  const summary = /^.*?[.?!](?=\s|$)/s.exec(scenario.description)?.[0] ?? scenario.description;
  return { name, summary: summary.replace(/\s+/g, ' ') };
}

/** The options of an entry follow it, indented. */
function tableOf(listed: readonly ListEntry[]) {
  const hasUnits = listed.some(({ unit }) => unit !== undefined);
  const rows = listed.flatMap(({ name, summary, unit = '', options = [] }) => [
    [name, ...(hasUnits ? [unit] : []), summary],
    ...options.map((option) => [`  ${option.name}`, `  ${option.help} (${option.type}; ${option.default})`]),
  ]);
  return { head: ['name', ...(hasUnits ? ['unit'] : []), 'what'], rows, right: [] };
}
