/*
 * Chooses the column of a pair list that holds the RTTs. It may stand beside others, such as the maximum or the number of packets.
 *
 * The *candidates* are the columns that have a number in the first row. A column whose first cell is empty is a candidate too if
 * its heading names a delay and no other candidate's heading may do so. A column that is headed as the RTT wins in any case.
 *
 * Example: `rtt_ms` wins over `sent`, and `latency_ms` over `jitter_ms`. With `min` and `max`, the table is refused.
 */

import type { Row } from '../../../cli/table.js';
import { listed } from '../../../words/list.js';
import { isRankHeading } from './percentiles.js';
import { TableError } from './table-rows.js';
import { headingWords, isMissing, isTime, namesDeviation, otherUnitIn, unitOfCell } from './times.js';

/** The column that is read. */
export interface TimeColumn {
  readonly index: number;
  /** What messages call it, such as `column "rtt_ms"`; undefined if there was no choice. */
  readonly name: string | undefined;
  /** Whether its heading or the unit in its cells says that it holds delays. */
  readonly isDelay: boolean;
  /** Whether nothing but the first row speaks for it, while another column may be meant. */
  readonly isDoubtful: boolean;
}

/** A column after the two with the members' names. */
interface Column {
  readonly index: number;
  readonly heading: string;
  readonly cells: readonly string[];
  readonly hasTimes: boolean;
}

/**
 * @param pairs the rows with two members and a number
 * @param header the row above them, which may also be a title
 * @throws TableError if several columns may hold the RTTs
 */
export function timeColumn(pairs: readonly Row[], header: Row | undefined, isSpaceSeparated: boolean): TimeColumn {
  const headings = header?.cells ?? [];
  const width = pairs.reduce((max, { cells }) => Math.max(max, cells.length), 0);
  const columns = Array.from({ length: width }, (_, index): Column => {
    const cells = pairs.map((row) => row.cells[index] ?? '');
    return { index, heading: headings[index] ?? '', cells, hasTimes: cells.some(isTime) };
  }).slice(2);
  const numeric = columns.filter(({ hasTimes }) => hasTimes);
  // A decimal comma shifts the later cells, and a heading of several words shifts the later headings.
  const isHeaded = numeric.at(-1)!.index < headings.length && !(isSpaceSeparated && headings.length > width);

  // Choose among the candidates.
  const inFirstRow = columns.filter(({ cells }) => isTime(cells[0]));
  const isDelayInFirstRow =
    inFirstRow.some(namesDelay) || MAY_NAME_DELAY.test(headingWords(onlyOne(inFirstRow)?.heading ?? ''));
  const isBlank = ({ cells }: Column): boolean => cells.every(isMissing);
  const isLateCandidate = (column: Column): boolean =>
    isHeaded && !isDelayInFirstRow && namesDelay(column) && (column.hasTimes || isBlank(column));
  const candidates = inFirstRow.every(({ heading }) => namesDeviation(heading))
    ? numeric
    : columns.filter((column) => inFirstRow.includes(column) || isLateCandidate(column));
  // Between spaces, the word RTT above a column of words may be the end of the previous heading.
  const mayHoldRtts = (column: Column): boolean =>
    column.hasTimes || (!isDelayInFirstRow && (!isSpaceSeparated || isBlank(column)));
  const headedAsRtt = isHeaded ? columns.filter((column) => namesRtt(column) && mayHoldRtts(column)) : [];
  const chosen = onlyOne(headedAsRtt) ?? onlyOne(candidates) ?? chosenByHeading(candidates, isHeaded);
  if (chosen === undefined) throw undecided(candidates, isHeaded ? header : undefined, pairs[0]!);

  // Describe the choice.
  const others = numeric.filter((column) => column !== chosen);
  const isRival = (other: Column): boolean => namesDelay(other) || !(inFirstRow.includes(other) || isRuledOut(other));
  const name =
    isHeaded && chosen.heading !== '' ? `column "${chosen.heading}"` : `the column that begins with ${chosen.cells[0]}`;
  return {
    index: chosen.index,
    name: others.length > 0 ? name : undefined,
    isDelay:
      namesDelay(chosen) ||
      /^time\b/i.test(chosen.heading) ||
      chosen.cells.some((cell) => unitOfCell(cell) !== undefined),
    isDoubtful: !namesDelay(chosen) && !isRuledOut(chosen) && others.some(isRival),
  };
}

const onlyOne = (columns: readonly Column[]): Column | undefined => (columns.length === 1 ? columns[0] : undefined);

/** @param isHeaded whether each heading is known to stand above its own column */
function chosenByHeading(candidates: readonly Column[], isHeaded: boolean): Column | undefined {
  const possible = candidates.filter((column) => !isRuledOut(column));
  const named = possible.filter(({ heading }) => /^(?:rtt|round.?trip|avg|average|mean|median)/i.test(heading));
  if (!isHeaded || named.length === 1) return onlyOne(named);
  if (named.length > 1) return onlyOne(named.filter(namesDelay));
  const remaining = possible.filter((column) => !namesOtherStatistic(column));
  const latencies = remaining.filter(
    ({ heading }) => /latency/i.test(heading) && ONLY_RTT_WORDS.test(headingWords(heading)),
  );
  return remaining.every(namesDelay) ? onlyOne(remaining) : onlyOne(latencies);
}

/** The error for a table without a clear choice. It names the candidates by their headings, or else by their first values. */
function undecided(candidates: readonly Column[], header: Row | undefined, firstPair: Row): TableError {
  if (header !== undefined && candidates.every(({ heading }) => !isMissing(heading))) {
    return new TableError(
      header,
      `expected one column of RTTs, found ${listed(candidates.map(({ heading }) => `"${heading}"`))}`,
      'give exactly one of them the heading RTT, or remove the others',
    );
  }
  return new TableError(
    firstPair,
    `expected one time for two members, found ${candidates.map(({ cells }) => cells.find(isTime)).join(' and ')}`,
    'keep one column of times; a decimal comma needs quotes, or semicolons between the columns',
  );
}

const RTT = 'rtts?|round ?trips?';
const AVERAGE = 'avg|average|mean|median|p50';
const UNIT = '(?:[nmuµμ]|nano|micro|milli)? ?(?:s|secs?|seconds)';
/** All words of a heading such as "Average round-trip time in ms". */
const ONLY_RTT_WORDS = new RegExp(`^(?:(?:${RTT}|${AVERAGE}|${UNIT}|times?|latency|ping|in)(?: |$))+$`);
const RTT_WORD = new RegExp(`(?:^| )(?:${RTT})(?: |$)`);
/** A word for a delay or its average, or a heading that is only a unit or the word "value". */
const DELAY_WORD = new RegExp(
  `(?:^| )(?:${RTT}|${AVERAGE}|latency|delay|ping|one ?way)(?: |$)|^(?:value|(?:value |time )?${UNIT})$`,
);
/** Headings that often, but not always, stand above delays. */
const MAY_NAME_DELAY = /\b(?:time|result|measured|min)\b/;
/** What else people note about a delay. */
const OTHER_STATISTIC = /\b(?:min(?:imum)?|max(?:imum)?|best|worst|p(?!50\b)\d+|\d\d(?<!50)th|count|sent|seq)\b/;

/** Whether the heading says that a column holds something else, such as the jitter or the packet loss. */
function isRuledOut({ heading }: Column): boolean {
  return namesDeviation(heading) || isRankHeading(heading) || otherUnitIn([heading]) !== undefined;
}

/** Whether the heading names the RTT and nothing else, as `rtt_ms` does and `rtt_max` does not. */
function namesRtt({ heading }: Column): boolean {
  const words = headingWords(heading);
  return RTT_WORD.test(words) && ONLY_RTT_WORDS.test(words);
}

const namesOtherStatistic = ({ heading }: Column): boolean => OTHER_STATISTIC.test(headingWords(heading));

/** Whether the heading names a typical delay, as `latency_ms` and `avg` do, and `rtt_max` and `ping_count` do not. */
function namesDelay(column: Column): boolean {
  return DELAY_WORD.test(headingWords(column.heading)) && !namesOtherStatistic(column) && !isRuledOut(column);
}
