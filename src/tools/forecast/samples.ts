/*
 * Reads the CSV data sets for classifiers of the leader's state: 0 idle, 1 delayed, 2 overloaded, 3 both.
 *
 * Each row is a *window*: the rates of the leader's counters over a few seconds of a training episode.
 */

import { isErrorValue, type Row, tablesIn } from '../../cli/table.ts';
import { readTextFile } from '../../host/files/text-file.ts';
import { COUNTERS, type Features, type LeaderCondition } from '../../model/forecast/features.ts';

/** One window, with the leader's true state. */
export interface LabelledWindow {
  readonly episode: number;
  readonly timeS: number;
  readonly state: LeaderCondition;
  readonly features: Features;
  /** The leader was in this state over the whole window. */
  readonly clean: boolean;
  /** Whether the window belongs to a subset in which no two windows overlap. */
  readonly apart: boolean;
}

/** A data set is wrong. The message says where, and what was expected. */
export class BadDataSet extends Error {
  override readonly name = 'BadDataSet';
}

/** The column with a counter's rates over windows of this length: `etcd_..._rate_per_s_5s`. */
export function columnOf(counter: string, windowSec: number | string): string {
  return `${counter.replace(/_total$/, '')}_rate_per_s_${windowSec}s`;
}

/** @throws BadDataSet with file and line, or UnreadableFile */
export function readDataSet(path: string): readonly LabelledWindow[] {
  return samplesOf(readTextFile(path, { expected: 'a data set' }), path);
}

/**
 * Reads a data set with the columns of `forecast dataset`, in any order; other columns are ignored. A spreadsheet may have saved it, with
 * semicolons or tabs, decimal commas and a title.
 *
 * Skips rows without rates (a scrape at either end of the window failed) and rows of members that do not lead.
 *
 * @throws BadDataSet with name and line
 */
export function samplesOf(text: string, name: string): readonly LabelledWindow[] {
  if (text.trim() === '') throw new BadDataSet(`${name}: is empty, expected a header and rows`);
  const { header, line, rows, separator } = tableIn(text, name);

  // The names of the rate columns contain the length of the windows.
  const rate = new RegExp(`^${columnOf(COUNTERS[0], '(\\d+)')}$`);
  const windowSec = header.map((column) => rate.exec(column)?.[1]).find((found) => found !== undefined) ?? '5';
  const rates = COUNTERS.map((counter) => columnOf(counter, windowSec));
  const missing = [...rates, 'episode', 'state', 't_s'].find((column) => !header.includes(column));
  if (missing !== undefined) throw new BadDataSet(`${name}:${line}: missing column ${missing}`);

  // The first number seen with each decimal separator. A file that mixes points and commas is ambiguous.
  const decimalSeparators = new Map<string, string>();
  const samples = rows.flatMap(({ line, cells: record }): LabelledWindow[] => {
    const where = `${name}:${line}`;
    if (record.length !== header.length) {
      throw new BadDataSet(`${where}: expected ${header.length} columns as in the header, found ${record.length}`);
    }
    const cell = (column: string): string | undefined => record[header.indexOf(column)];
    const number = (column: string): number => {
      const found = cell(column)!;
      const sign = /[.,]/.exec(found)?.[0];
      if (sign !== undefined && !decimalSeparators.has(sign)) decimalSeparators.set(sign, found);
      if (decimalSeparators.size > 1) {
        throw new BadDataSet(
          `${where}: expected one decimal sign, found ${[...decimalSeparators.values()].join(' and ')}`,
        );
      }
      const value = Number(separator === ',' ? found : found.replace(',', '.'));
      if (found !== '' && Number.isFinite(value)) return value;
      throw new BadDataSet(`${where}: ${column}: expected a number, found "${found}"`);
    };
    if (rates.some((column) => cell(column) === '') || cell('is_leader') === '0') return [];
    const brokenMark = MARKS.find((column) => isErrorValue(cell(column)));
    if (brokenMark !== undefined) {
      throw new BadDataSet(`${where}: ${brokenMark}: expected 0 or 1, found "${cell(brokenMark)}"`);
    }
    if (!/^[0-3](?:[.,]0+)?$/.test(cell('state')!)) {
      throw new BadDataSet(`${where}: state: expected 0, 1, 2 or 3, found "${cell('state')}"`);
    }
    return [
      {
        episode: number('episode'),
        timeS: number('t_s'),
        state: number('state') as LeaderCondition,
        features: rates.map(number),
        clean: isMarked(cell('window_clean')),
        apart: isMarked(cell('window_nonoverlap')),
      },
    ];
  });
  if (samples.length === 0) throw new BadDataSet(`${name}: has no window with rates`);
  return samples;
}

/** The optional 0/1 columns, which decide whether a row is used. */
const MARKS = ['is_leader', 'window_clean', 'window_nonoverlap'];

/** Reads a 0/1 column. If the column is missing, every window counts as marked. */
const isMarked = (cell = '1'): boolean => cell !== '' && Number(cell.replace(',', '.')) === 1;

interface DataTable {
  readonly header: readonly string[];
  /** The line number of the header. */
  readonly line: number;
  readonly rows: readonly Row[];
  readonly separator: string;
}

/** The header is searched for in this many rows, since titles may precede it. */
const TITLE_ROWS = 20;

/** Tries each way to split the text into cells until one has the expected header. Falls back to the first, for error messages. */
function tableIn(text: string, name: string): DataTable {
  let first: DataTable | undefined;
  for (const { rows, separator } of tablesIn(text)) {
    const headers = rows.slice(0, TITLE_ROWS).map(({ cells }) => cells.map(columnName));
    const top = headers.findIndex((header) => header.includes('state') && header.includes('episode'));
    const table = (at: number) => ({
      header: headers[at]!,
      line: rows[at]!.line,
      rows: rows.slice(at + 1),
      separator,
    });
    if (top >= 0) return table(top);
    first ??= table(0);
  }
  if (first === undefined) throw new BadDataSet(`${name}: expected a table with a header, found none`);
  return first;
}

const columnName = (heading: string): string => heading.toLowerCase().replace(/[\s-]+/g, '_');

/** The windows over which the state stayed the same, those of them that do not overlap, or all. */
type WindowChoice = 'clean' | 'apart' | 'all';

export function chosenWindows(samples: readonly LabelledWindow[], which: WindowChoice): readonly LabelledWindow[] {
  return which === 'all' ? samples : samples.filter((sample) => sample[which]);
}

/**
 * Reads the windows of a data set that a model can be trained or judged on.
 *
 * @throws BadDataSet if there are none, or, for training, fewer than two states with two episodes each
 */
export function usableWindows(path: string, purpose: 'training' | 'judging', which: WindowChoice = 'clean') {
  const samples = chosenWindows(readDataSet(path), which);
  if (samples.length === 0) throw new BadDataSet(`${path}: expected ${which} windows, found none`);
  if (purpose === 'judging') return samples;
  const episodes = [0, 1, 2, 3].map((state) => episodesOf(samples.filter((sample) => sample.state === state)).length);
  if (episodes.filter((count) => count > 1).length < 2) {
    const found = episodes.map((count, state) => `${count} of state ${state}`).join(', ');
    throw new BadDataSet(`${path}: expected two episodes or more of at least two states, found ${found}`);
  }
  return samples;
}

/** The numbers of the episodes, ascending. */
export function episodesOf(samples: readonly LabelledWindow[]): number[] {
  return [...new Set(samples.map(({ episode }) => episode))].sort((a, b) => a - b);
}
