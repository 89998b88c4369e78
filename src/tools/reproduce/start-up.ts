import { amountText } from '../../explain/report/metric-words.js';
import type { Headline } from '../../explain/report/section.js';
import { percentText } from '../../report/accuracy.js';
import { type Colors, terminalLines } from '../../report/table.js';
import type { Ratio, ReproduceRow } from '../../run/result.js';
import type { CellResult } from '../../run/sweep/cell.js';
import { compareRuns } from '../../run/sweep/paired-runs.js';
import { capital, listed, sentences } from '../../words/list.js';
import { countWord } from '../../words/number.js';
import { BALANCER, DELAY } from './runs.js';
import type { StartUp } from './suite.js';

/* The question that the project began with: does a control plane start faster with round robin, or with pick leader? */

/** The start-up times of one release with one delay. */
export interface StartUpTimes {
  readonly delayMs: number;
  readonly roundRobin: ReproduceRow;
  readonly pickLeader: ReproduceRow;
  /** Of pick leader, as simulated; undefined without the single runs. */
  readonly speedup?: Ratio | undefined;
}

export interface StartUpTable extends StartUp {
  /** By ascending delay. */
  readonly times: readonly StartUpTimes[];
}

export function startUpTable(
  startUp: StartUp,
  rows: readonly ReproduceRow[],
  runs: readonly CellResult[] = [],
): StartUpTable {
  const own = rows.filter(({ name }) => name === startUp.rows);
  const times = own
    .filter(({ cell }) => cell[BALANCER] === startUp.pickLeader)
    .map((pickLeader) => ({
      delayMs: Number.parseFloat(pickLeader.cell[DELAY]!),
      roundRobin: own.find((row) => row !== pickLeader && row.cell[DELAY] === pickLeader.cell[DELAY])!,
      pickLeader,
      speedup: speedupOf(pickLeader, runs),
    }));
  return { ...startUp, times: times.sort((a, b) => a.delayMs - b.delayMs) };
}

function speedupOf({ cell: own }: ReproduceRow, runs: readonly CellResult[]): Ratio | undefined {
  const runsWith = (balancer: string | undefined) =>
    runs.filter(({ cell }) => cell[DELAY] === own[DELAY] && cell[BALANCER] === balancer);
  return compareRuns(runsWith(own[BALANCER]), runsWith('round-robin'), { metric: 'total', unit: 's' })?.speedup;
}

/** Sorts by Kubernetes release, descending. */
export function newestFirst(a: { readonly release: string } | undefined, b: typeof a): number {
  return Number((a?.release ?? '') < (b?.release ?? '')) - Number((a?.release ?? '') > (b?.release ?? ''));
}

const SIDES = ['measured', 'simulated'] as const;
type Side = (typeof SIDES)[number];

/** The share of round robin's time that pick leader saves, in whole percent. */
function savedPercent({ roundRobin, pickLeader }: StartUpTimes, side: Side): number {
  return Math.round(100 * (1 - pickLeader[side] / roundRobin[side]));
}

/** Round robin, pick leader and the speed-up, each measured and simulated. */
export function startUpCells(times: StartUpTimes): readonly string[] {
  const seconds = (row: ReproduceRow): readonly string[] => SIDES.map((side) => `${row[side].toFixed(1)} s`);
  const [measured, simulated] = SIDES.map((side) => (times.roundRobin[side] / times.pickLeader[side]).toFixed(2));
  return [...seconds(times.roundRobin), ...seconds(times.pickLeader), measured!, simulated!];
}

const [FIRST_WIDTH, COLUMN_WIDTH, INTERVAL_WIDTH, GAP] = [13, 10, 11, ' '];

function intervalText({ speedup }: StartUpTimes): string {
  return speedup && !Number.isNaN(speedup.ciLow) ? `${speedup.ciLow.toFixed(2)}–${speedup.ciHigh.toFixed(2)}` : '-';
}

/** The times of all releases in one table. Ends without a newline. */
export function startUpText(tables: readonly StartUpTable[], color: Colors): string {
  const line = (first: string, cells: readonly string[], last = ''): string => {
    const columns = cells.map((cell, i) => (i % 2 === 0 ? GAP : '') + cell.padStart(COLUMN_WIDTH));
    return `${first.padStart(FIRST_WIDTH)}${columns.join('')}  ${last}`.trimEnd();
  };
  const groups = ['round robin', 'pick leader', 'times as fast'].map((name) => GAP + name.padStart(2 * COLUMN_WIDTH));
  return [
    color.bold('How long does a Kubernetes control plane take to start if each etcd member delays what it sends?'),
    '',
    color.bold(' '.repeat(FIRST_WIDTH) + groups.join('')),
    color.bold(line('one-way delay', [...SIDES, ...SIDES, ...SIDES], `${'95 % CI'.padEnd(INTERVAL_WIDTH)}role`)),
    ...tables.flatMap(({ release, source, times }) => [
      `${release} (${source})`,
      ...times.map((each) =>
        line(
          `${each.delayMs} ms`,
          startUpCells(each),
          intervalText(each).padEnd(INTERVAL_WIDTH) + each.pickLeader.role,
        ),
      ),
    ]),
  ].join('\n');
}

/** The times at which pick leader saves most, if pick leader wins wherever there is a delay, both measured and simulated. */
function largestWin({ times }: StartUpTable): StartUpTimes | undefined {
  const delayed = times.filter(({ delayMs }) => delayMs > 0);
  if (!delayed.every((each) => SIDES.every((side) => savedPercent(each, side) > 0))) return undefined;
  return delayed.sort((a, b) => savedPercent(a, 'simulated') - savedPercent(b, 'simulated')).at(-1);
}

const NO_WIN = 'Pick leader does not win at every delay: see the table.';

/** Which balancer wins and by how much, as measured and as simulated. */
export function conclusion(tables: readonly StartUpTable[]): string {
  const wins = tables.map(largestWin);
  if (!wins.every((win) => win !== undefined)) return NO_WIN;
  const saved = wins.map((win, i) => {
    const [measured, simulated] = SIDES.map((side) => savedPercent(win, side));
    return `${simulated} % less time for ${tables[i]!.release} (measured: ${measured} %)`;
  });
  const delays = listed([...new Set(wins.map(({ delayMs }) => `${delayMs} ms`))]);
  return `At ${delays} one-way delay, pick leader takes ${listed(saved)}.`;
}

/** The headline of one release's report. */
export function startUpAnswer(table: StartUpTable): Headline {
  const win = largestWin(table);
  if (win === undefined) return { answer: NO_WIN, reason: '' };
  const [roundRobin, pickLeader] = [win.roundRobin, win.pickLeader].map(({ simulated }) => amountText(simulated, 's'));
  return {
    answer: `With pick leader, a start takes up to ${savedPercent(win, 'simulated')} % less time.`,
    reason: sentences(
      `With a one-way delay of ${win.delayMs} ms, it takes ${pickLeader} instead of ${roundRobin}.`,
      `A real control plane took ${savedPercent(win, 'measured')} % less.`,
      heldOutText([table]),
    ),
  };
}

/** How close the held-out times are; empty if there are none. */
export function heldOutText(tables: readonly StartUpTable[]): string {
  const rows = tables.flatMap(({ times }) => times.flatMap(({ roundRobin, pickLeader }) => [roundRobin, pickLeader]));
  const errors = rows.filter(({ role }) => role === 'validation').map(({ error }) => Math.abs(error));
  if (errors.length === 0) return '';
  const releases = tables.filter(({ times }) => times.some(({ roundRobin }) => roundRobin.role === 'validation'));
  const ofReleases =
    releases.length < tables.length ? ` of ${releases.map(({ release }) => release).join(' and ')}` : '';
  return `${capital(countWord(errors.length))} of the measured times${ofReleases} were held out while the model was built, and it predicts them within ${percentText(Math.max(...errors))}.`;
}

/** The conclusion, and how far it can be trusted. */
export function conclusionText(tables: readonly StartUpTable[], color: Colors): string {
  const heldOut = heldOutText(tables);
  return color.bold(terminalLines(conclusion(tables))) + (heldOut === '' ? '' : `\n${terminalLines(heldOut)}`);
}

export const NEXT_STEPS = `Try next:
  npx etcdsim run leader-crash                  run a scenario, and explain what happened
  npx etcdsim sweep hello --vary delay=0ms,15ms,45ms --vary balancer=round-robin,pick-leader
  npx etcdsim check                             property-test Raft's safety
  npx etcdsim playground --open                 change a scenario in the browser`;
