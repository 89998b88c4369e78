/*
 * Points out the start conditions of runs (run/start-conditions.ts) on which a headline depends. `sweep`, `compare`, `limit`,
 * their reports, the playground and the library share these words.
 *
 * Members of one *kind* are interchangeable.
 *
 * Example: "Warning: the members differ, and m1 never began as leader. The initial leader was m2 in two runs and m3 in four runs.
 * Set cluster.leader, or vary it."
 */

import { extent, least } from 'd3-array';
import type { CellResult } from '../../analysis/judging/cell.ts';
import type { FirstElection } from '../../run/start-conditions.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { describeCells, type WordedAxis } from './axis-words.ts';

export interface CellRuns {
  readonly runs: readonly Pick<CellResult, 'conditions'>[];
}

/** The cells that a headline is about. */
export interface NamedCells<Cell extends CellRuns> {
  readonly cells: readonly Cell[];
  /** Names some of the cells: `with members = 5`. It may return an empty text for all of them. */
  readonly where: (some: readonly Cell[]) => string;
  /** What to do about a member that never led, for a command that cannot vary the leader. */
  readonly remedy?: (member: string) => string;
}

/** Groups the runs of a sweep into its cells. */
export function namedCellsOf(
  runs: readonly CellResult[],
  axes: readonly WordedAxis[],
): NamedCells<CellRuns & Pick<CellResult, 'cell'>> {
  const byCell = Map.groupBy(runs, ({ cell }) => JSON.stringify(cell));
  const cells = [...byCell.values()].map((own) => ({ cell: own[0]!.cell, runs: own }));
  const varied = axes.filter(({ values }) => values.length > 1);
  return { cells, where: (some) => describeCells(varied, some, cells) };
}

const REMEDY = 'Set cluster.leader, or vary it.';

/** Says who led at the start, as a warning if that may have decided the result. Empty if it cannot matter. */
export function leaderNote<Cell extends CellRuns>(named: NamedCells<Cell>): string {
  const warning = leaderWarning(named);
  if (warning !== '') return `Warning: ${warning}`;
  const elected = named.cells.filter((cell) => electionsIn(cell).length > 0);
  if (elected.length === 0) return '';
  return `${sentences('The members differ', named.where(elected))}, and the initial leader was ${leadersText(elected)}.`;
}

/** Empty unless different kinds of member led the cells, or some kind never led. */
export function leaderWarning<Cell extends CellRuns>({ cells, where, remedy }: NamedCells<Cell>): string {
  const elected = cells.filter((cell) => electionsIn(cell).length > 0);
  const byKinds = [...Map.groupBy(elected, (cell) => JSON.stringify(electionsIn(cell)[0]!.kinds)).values()];

  // Unequal leaders come first, since they can pass for the effect of a setting.
  const unequal = byKinds.map(unequallyLed).find((pair) => pair !== undefined);
  if (unequal !== undefined) {
    const details = unequal.map((cell) => `${capital(where([cell]))}, the initial leader was ${leadersText([cell])}.`);
    return sentences('the members differ, and the compared runs began with different leaders.', ...details, REMEDY);
  }

  // Otherwise name the first members that never led, with the cells in which they did not.
  const absent = elected.map(membersThatNeverLed).find((names) => names.length > 0);
  if (absent === undefined) return '';
  const affected = elected.filter((cell) => membersThatNeverLed(cell).join() === absent.join());
  return sentences(
    `${sentences(`the members differ, and ${listed(absent)} never began as leader`, where(affected))}.`,
    `The initial leader was ${leadersText(affected)}.`,
    remedy?.(absent[0]!) ?? REMEDY,
  );
}

function electionsIn({ runs }: CellRuns): readonly FirstElection[] {
  return runs.flatMap(({ conditions }) => conditions?.election ?? []);
}

/** The members of the kinds that led no run of the cell. */
function membersThatNeverLed(cell: CellRuns): readonly string[] {
  const elections = electionsIn(cell);
  const absent = elections[0]!.kinds.filter((kind) => !elections.some(({ leader }) => kind.includes(leader)));
  return absent.flat();
}

/** Cells count as equally led while the numbers of runs that a kind led differ by at most this share of their runs. */
const MAX_IMBALANCE_RATIO = 0.1;

/** Two cells in which some kind led unequally often; undefined if there are none. @param cells with the same kinds */
function unequallyLed<Cell extends CellRuns>(cells: readonly Cell[]): readonly Cell[] | undefined {
  const elections = cells.map(electionsIn);
  // With `--until`, cells have different numbers of runs, and only those that all cells have are paired.
  const { length: paired } = least(elections, ({ length }) => length)!;
  for (const kind of elections[0]![0]!.kinds) {
    const counts = elections.map((own) => own.slice(0, paired).filter(({ leader }) => kind.includes(leader)).length);
    const [fewest, most] = extent(counts) as [number, number];
    if (most - fewest <= MAX_IMBALANCE_RATIO * paired) continue;
    return [counts.indexOf(fewest), counts.indexOf(most)].sort((a, b) => a - b).map((i) => cells[i]!);
  }
  return undefined;
}

/** `m2 in one run and m3 in two runs`, or only `m3` if that member led every run. */
function leadersText(cells: readonly CellRuns[]): string {
  const byLeader = Map.groupBy(cells.flatMap(electionsIn), ({ leader }) => leader);
  const names = [...byLeader.keys()].sort();
  if (names.length === 1) return names[0]!;
  return listed(names.map((name) => `${name} in ${counted(byLeader.get(name)!.length, 'run')}`));
}

/** For a comparison of balancers: names the cells in which they had nothing to choose from. Empty if there are none. */
export function oneEndpointNote<Cell extends CellRuns>({ cells, where }: NamedCells<Cell>): string {
  const affected = cells.filter(({ runs }) => runs.every(({ conditions }) => conditions?.hasOneEndpoint));
  if (affected.length === 0) return '';
  return `${sentences('Each client had only one endpoint', where(affected))}, so its balancer had no choice; client.endpoints can list more.`;
}

/** For results of a single replication: says that the faults met periodic timers at only one phase. Empty otherwise. */
export function phaseNote(runs: readonly Pick<CellResult, 'replication' | 'conditions'>[]): string {
  const isSingle = runs.every(({ replication }) => replication === runs[0]!.replication);
  if (!isSingle || !runs.some(({ conditions }) => conditions?.hasPhasedTimers)) return '';
  return 'Replications vary the time between a fault and the last poll or lease renewal; seeds do not.';
}
