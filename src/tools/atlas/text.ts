/*
 * The tables and figures of `etcdsim atlas`, which tests whether Raft finds a stable leader under each partial network
 * partition.
 *
 * A row has the runs of one *graph* (the links that still work) with one *setting* (PreVote and CheckQuorum on or off). A
 * member is *able* to lead if it exchanges messages with a majority. A run has *settled* if it ends with a stable leader.
 */

import { manifestJson } from '../../cli/output/manifest.ts';
import { csvOf } from '../../report/csv.ts';
import { figureSvg } from '../../report/figures/figure.ts';
import { type Colors, colors, renderTable } from '../../report/table.ts';
import type { BarFigureSpec, FigureSpec } from '../../run/result.ts';
import { mean } from '../../run/statistics/statistics.ts';
import type { AtlasRow } from './atlas.ts';

/** `PreVote`, `CheckQuorum`, `both` or `neither`. */
function settingName({ preVote, checkQuorum }: AtlasRow): string {
  if (preVote === checkQuorum) return preVote ? 'both' : 'neither';
  return preVote ? 'PreVote' : 'CheckQuorum';
}

type Summary = ReturnType<typeof summaryOf>;

/** One line per size and setting. */
function atlasSummary(rows: readonly AtlasRow[]): Summary[] {
  return [...Map.groupBy(rows, (row) => `${sizeName(row)}|${settingName(row)}`).values()].map(summaryOf);
}

/** The number of members for an enumerated graph such as `3-7`. A special graph such as `5-partial` keeps its name. */
function sizeName({ graph, members }: AtlasRow): string {
  return /^\d+-\d+$/.test(graph) ? String(members) : graph;
}

/** Counts the graphs whose runs always, sometimes or never settle. Graphs without a possible leader count only in `graphs`. */
function summaryOf(rows: readonly AtlasRow[]) {
  const able = rows.filter((row) => row.ableToLead.length > 0);
  const settled = able.filter((row) => row.settledMeanSec !== undefined);
  const always = able.filter((row) => row.stableRuns === row.runs).length;
  return {
    members: sizeName(rows[0]!),
    setting: settingName(rows[0]!),
    graphs: rows.length,
    able: able.length,
    always,
    sometimes: settled.length - always,
    never: able.length - settled.length,
    settledMeanSec: settled.length === 0 ? undefined : mean(settled.map((row) => row.settledMeanSec!)),
    settledMaxSec: settled.length === 0 ? undefined : Math.max(...settled.map((row) => row.settledMaxSec!)),
    availability: able.length === 0 ? 0 : mean(able.map((row) => row.availability)),
  };
}

const COLUMNS: Readonly<Record<string, (line: Summary) => string | number>> = {
  members: ({ members }) => members,
  with: ({ setting }) => setting,
  graphs: ({ graphs }) => graphs,
  'with a possible leader': ({ able }) => able,
  always: ({ always }) => always,
  sometimes: ({ sometimes }) => sometimes,
  never: ({ never }) => never,
  after: ({ settledMeanSec }) => seconds(settledMeanSec),
  'at most': ({ settledMaxSec }) => seconds(settledMaxSec),
  available: ({ availability }) => `${(100 * availability).toFixed(1)} %`,
};

export function atlasText(rows: readonly AtlasRow[], color: Colors): string {
  const head = Object.keys(COLUMNS);
  const lines = atlasSummary(rows).map((line) => Object.values(COLUMNS).map((of) => String(of(line))));
  return `${renderTable({ head, rows: lines, right: head.map((_, i) => i).slice(2) }, color)}

with a possible leader: some member exchanges messages with a majority; all further columns are about these graphs
always, sometimes, never: whether the runs end with a stable leader, whoever led before the links broke
after, at most: time until that leader was elected, mean and longest
available: writes that succeed within 1 s for a client that tries every member
`;
}

/** One line per graph and setting. */
export function atlasCsv(rows: readonly AtlasRow[]): string {
  return csvOf(rows, {
    graph: ({ graph }) => graph,
    members: ({ members }) => members,
    edges: ({ edges }) => edges,
    able_to_lead: (row) => row.ableToLead.join(' '),
    pre_vote: ({ preVote }) => preVote,
    check_quorum: ({ checkQuorum }) => checkQuorum,
    runs: ({ runs }) => runs,
    stable_runs: ({ stableRuns }) => stableRuns,
    stable_from: ({ stableFrom }) => stableFrom.join(' '),
    settled_mean_s: ({ settledMeanSec }) => rounded(settledMeanSec),
    settled_max_s: ({ settledMaxSec }) => rounded(settledMaxSec),
    availability: ({ availability }) => rounded(availability),
    share: ({ share }) => rounded(share),
    terms_per_min: ({ termsPerMin }) => rounded(termsPerMin),
  });
}

/** The share of graphs with a possible leader that always end up with a stable one. */
export function stabilityFigure(rows: readonly AtlasRow[]): BarFigureSpec {
  const lines = atlasSummary(rows);
  const groups = [...new Set(lines.map(({ members }) => members))];
  const settings = [...new Set(lines.map(({ setting }) => setting))];
  return {
    title: 'Graphs with a possible leader that always end up with a stable one',
    yLabel: 'share of graphs, %',
    groups: groups.map((members) => (/^\d+$/.test(members) ? `${members} members` : members)),
    series: settings.map((setting) => ({
      name: setting,
      values: groups.map((members) => {
        const line = lines.find((each) => each.members === members && each.setting === setting);
        return line === undefined || line.able === 0 ? 0 : (100 * line.always) / line.able;
      }),
    })),
  };
}

/** Availability of every graph with a possible leader, worst first. */
export function availabilityFigure(rows: readonly AtlasRow[], members: number): FigureSpec {
  const own = rows.filter((row) => row.members === members && row.ableToLead.length > 0);
  const settings = [...new Set(own.map(settingName))];
  return {
    title: `Availability in each graph of ${members} members with a possible leader`,
    xLabel: 'graphs, worst first',
    xUnit: '',
    yLabel: 'successful writes within 1 s, %',
    series: settings.map((setting) => ({
      name: setting,
      points: own
        .filter((row) => settingName(row) === setting)
        .map((row) => 100 * row.availability)
        .sort((a, b) => a - b)
        .map((value, i) => [i + 1, value] as const),
    })),
  };
}

/** The files of an atlas, by name. */
export function atlasFiles(
  rows: readonly AtlasRow[],
  manifest: { readonly sizes: readonly number[]; readonly [more: string]: unknown },
): Record<string, string> {
  const figures = manifest.sizes.map((size) => [`availability-${size}.svg`, figureSvg(availabilityFigure(rows, size))]);
  return {
    'atlas.csv': atlasCsv(rows),
    'atlas.txt': atlasText(rows, colors(false)),
    'stability.svg': figureSvg(stabilityFigure(rows)),
    ...Object.fromEntries(figures),
    'manifest.json': manifestJson('atlas', manifest),
  };
}

function rounded(value: number | undefined): string {
  return value === undefined ? '' : String(Math.round(value * 1000) / 1000);
}

function seconds(value: number | undefined): string {
  return value === undefined ? '' : `${value.toFixed(1)} s`;
}
