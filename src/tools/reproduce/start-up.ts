/*
 * The table and the conclusion for one question: does a Kubernetes control plane start faster with round robin, or with *pick
 * leader*, a balancer that sends all requests to etcd's leader?
 *
 * A `ReproduceRow` has a measured and a simulated start-up time, and its `cell` names the balancer and the members' one-way
 * delay. A measurement is *held out* if it was not used to fit the model.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { compareRuns } from '../../analysis/judging/paired-runs.ts';
import type { ReportSection } from '../../explain/report/section.ts';
import { percentText } from '../../report/accuracy.ts';
import { type Colors, terminalLines } from '../../report/table.ts';
import type { Ratio, ReproduceRow } from '../../run/result.ts';
import { COLUMNS } from '../../words/lines.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { BALANCER, DELAY } from './runs.ts';
import type { StartUp } from './suite.ts';

/** The start-up times of one release with one delay. */
export interface StartUpTimes {
  readonly delayMs: number;
  readonly roundRobin: ReproduceRow;
  readonly pickLeader: ReproduceRow;
  /** The simulated speedup of pick leader, with its confidence interval; undefined if the individual runs are not available. */
  readonly speedup?: Ratio | undefined;
}

export interface StartUpTable extends Required<StartUp> {
  /** By ascending delay. */
  readonly times: readonly StartUpTimes[];
}

/** Pairs the rows of the two balancers by delay. `startUp` names the rows and the balancer to look for. */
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
  return { measuredBy: 'we', method: '', ...startUp, times: times.sort((a, b) => a.delayMs - b.delayMs) };
}

function speedupOf({ cell: own }: ReproduceRow, runs: readonly CellResult[]): Ratio | undefined {
  const runsWith = (balancer: string | undefined) =>
    runs.filter(({ cell }) => cell[DELAY] === own[DELAY] && cell[BALANCER] === balancer);
  return compareRuns(runsWith(own[BALANCER]), runsWith('round-robin'), { metric: 'total', unit: 's' })?.speedup;
}

const isHeldOut = ({ pickLeader }: StartUpTimes): boolean => pickLeader.role === 'validation';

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

const [INTERVAL_WIDTH, GAP] = [11, ' '];

/** The table's headings and column width: the standard ones, and shorter ones that fit 80 columns. */
const WIDE_LAYOUT = { delayHeads: ['', 'one-way delay'], sides: SIDES, columnWidth: 10 } as const;
const NARROW_LAYOUT = { delayHeads: ['one-way', '  delay'], sides: ['real', 'model'], columnWidth: 8 } as const;

function intervalText({ speedup }: StartUpTimes): string {
  return speedup && !Number.isNaN(speedup.ciLow) ? `${speedup.ciLow.toFixed(2)}–${speedup.ciHigh.toFixed(2)}` : '-';
}

/** The times of all releases in one table. Ends without a newline. */
export function startUpText(tables: readonly StartUpTable[], color: Colors): string {
  const { delayHeads, sides, columnWidth } = color.columns < COLUMNS ? NARROW_LAYOUT : WIDE_LAYOUT;
  const firstWidth = delayHeads[1].length;
  const line = (first: string, cells: readonly string[], last = ''): string => {
    const columns = cells.map((cell, i) => (i % 2 === 0 ? GAP : '') + cell.padStart(columnWidth));
    return `${first.padStart(firstWidth)}${columns.join('')}  ${last}`.trimEnd();
  };
  const groups = ['round robin', 'pick leader', 'times as fast'].map((name) => GAP + name.padStart(2 * columnWidth));
  return [
    color.bold('How long does a Kubernetes control plane take to start if each etcd member delays what it sends?'),
    '',
    color.bold(delayHeads[0].padStart(firstWidth) + groups.join('')),
    color.bold(line(delayHeads[1], [...sides, ...sides, ...sides], '95 % CI')),
    ...tables.flatMap(({ release, source, times }) => [
      `${release} (${source})`,
      ...times.map((each) =>
        line(
          `${each.delayMs} ms`,
          startUpCells(each),
          intervalText(each).padEnd(INTERVAL_WIDTH) + (isHeldOut(each) ? 'held out' : 'fitted'),
        ),
      ),
    ]),
  ].join('\n');
}

/**
 * The times at the delay where pick leader saves most; undefined unless it wins at every delay above 0, measured and simulated.
 */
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
    const { release, measuredBy } = tables[i]!;
    return `of ${release} by ${simulated} % (${measuredBy} measured ${measured} %)`;
  });
  const delays = listed([...new Set(wins.map(({ delayMs }) => `${delayMs} ms`))]);
  return `With a one-way delay of ${delays}, pick leader cuts the start-up time ${listed(saved)}.`;
}

/** The heading and the headline of one release's section in a report. */
export function startUpAnswer(table: StartUpTable): Pick<ReportSection, 'question' | 'answer' | 'reason'> {
  const question = [
    'Does ',
    { setting: table.release },
    ` start sooner with pick leader than with round robin (${table.source})?`,
  ];
  const win = largestWin(table);
  if (win === undefined) return { question, answer: NO_WIN, reason: evidenceText(table) };
  const [roundRobin, pickLeader] = [win.roundRobin, win.pickLeader].map(({ simulated }) => simulated.toFixed(1));
  return {
    question,
    answer: `With pick leader, a simulated start takes up to ${savedPercent(win, 'simulated')} % less time.`,
    reason: sentences(
      `With a one-way delay of ${win.delayMs} ms, it takes ${pickLeader} s instead of ${roundRobin} s.`,
      `${capital(table.measuredBy)} measured ${savedPercent(win, 'measured')} % less.`,
      evidenceText(table),
    ),
  };
}

/** Who measured the times and how, and how well the simulation matches those that were held out. */
export function methodText({ method, times }: StartUpTable): string {
  const heldOut = times.filter(isHeldOut);
  if (heldOut.length === 0) return method;
  const delays = listed(heldOut.map(({ delayMs }) => String(delayMs)));
  const errors = heldOut.flatMap(({ roundRobin, pickLeader }) => [roundRobin.error, pickLeader.error].map(Math.abs));
  return `${method} The times at ${delays} ms were held out from calibration, and the model predicts them to within ${percentText(Math.max(...errors))}.`;
}

/** The method, and the delays at which round robin won in reality but not in the simulation. */
function evidenceText(table: StartUpTable): string {
  const reversed = table.times
    .filter((each) => savedPercent(each, 'measured') < 0 && savedPercent(each, 'simulated') >= 0)
    .map(({ delayMs, roundRobin, pickLeader }) => {
      const gapSec = (pickLeader.measured - roundRobin.measured).toFixed(1);
      return `At ${delayMs} ms, round robin was ${gapSec} s faster in reality, which the simulation does not show.`;
    });
  return sentences(methodText(table), ...reversed);
}

export const ACCURACY_LINK = 'docs/reference/accuracy.md lists the predictions, including the misses.';

/** How far the table can be trusted, and then the conclusion. */
export function conclusionText(tables: readonly StartUpTable[], color: Colors): string {
  const notes = [...tables.map(evidenceText), ACCURACY_LINK].map((note) => terminalLines(note, color));
  return `${notes.join('\n')}\n\n${color.bold(terminalLines(conclusion(tables), color))}`;
}

export const NEXT_STEPS = `Try next:
  npx etcdsim run leader-crash                  run a scenario, and explain what happened
  npx etcdsim sweep hello --vary "delay=0ms,15ms,45ms" --vary "balancer=round-robin,pick-leader"
  npx etcdsim check                             property-test Raft's safety
  npx etcdsim playground --open                 change a scenario in the browser`;
