/*
 * Chooses the column of a pair list that holds the RTTs. It may stand beside others, such as the maximum or the number of packets.
 *
 * The *candidates* are the columns that have a number in the first row. A column whose first cell is empty may join them if its
 * heading names a delay and theirs do not (`isLateCandidate`). The first of `RULES` that leaves exactly one column decides.
 *
 * Example: `rtt_ms` wins over `sent`, and `latency_ms` over `jitter_ms`. With `min` and `max`, the table is refused.
 */

import type { Row } from '../../../cli/table.ts';
import { listed } from '../../../words/list.ts';
import { isRankHeading } from './percentiles.ts';
import { TableError } from './table-rows.ts';
import {
  headingWords,
  isMissing,
  isTime,
  mentionsDeviation,
  namesDeviation,
  otherUnitIn,
  unitOfCell,
} from './times.ts';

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
  const isHeaded =
    numeric.at(-1)!.index < headings.length && (!isSpaceSeparated || hasHeadingPerCell(pairs, headings, columns));

  const candidates = candidatesAmong(columns, isHeaded);
  const choice: Choice = { columns, candidates, isHeaded, isSpaceSeparated };
  const chosen = RULES.map((rule) => rule(choice)).find(({ length }) => length === 1)?.[0];
  const isOtherDelay = ({ heading }: Column): boolean =>
    [DELAY_WORD, MAY_NAME_DELAY].some((word) => word.test(headingWords(heading))) && !mentionsDeviation(heading);
  if (chosen === undefined || (mentionsDeviation(chosen.heading) && candidates.some(isOtherDelay))) {
    throw undecided(candidates, isHeaded ? header : undefined, pairs[0]!);
  }

  // Describe the choice.
  const others = columns.filter((column) => column !== chosen);
  const isRival = (other: Column): boolean =>
    other.hasTimes ? namesDelay(other) || !(startsWithTime(other) || isRuledOut(other)) : isHeaded && namesRtt(other);
  const isDoubtful = !namesDelay(chosen) && !isRuledOut(chosen) && others.some(isRival);
  const name =
    isHeaded && chosen.heading !== ''
      ? `column "${chosen.heading}"`
      : `the column whose first value is ${chosen.cells.find(isTime)}`;
  return {
    index: chosen.index,
    name: isDoubtful || others.some(({ hasTimes }) => hasTimes) ? name : undefined,
    isDelay:
      namesDelay(chosen) ||
      /^time\b/i.test(chosen.heading) ||
      chosen.cells.some((cell) => unitOfCell(cell) !== undefined),
    isDoubtful,
  };
}

const startsWithTime = ({ cells }: Column): boolean => isTime(cells[0]);

/** Whether each of the headings between spaces has a column of its own. Notes can make a row as wide as "Average RTT" does. */
function hasHeadingPerCell(pairs: readonly Row[], headings: readonly string[], columns: readonly Column[]): boolean {
  if (headings.some((heading, i) => ONLY_AVERAGE.test(heading) && RTT_WORD.test(headingWords(headings[i + 1] ?? ''))))
    return false;
  // A host's time to itself is often blank.
  const rows = pairs.filter(({ cells: [from, to] }) => from !== to);
  const first = rows[0]?.cells ?? [];
  // If the first row cannot have an RTT, short rows end in blank cells.
  if (columns.filter(({ index }) => isTime(first[index])).every(cannotHoldRtts))
    return columns.length + 2 >= headings.length;
  const fitting = rows.filter(({ cells }) => cells.length === headings.length);
  return first.length >= headings.length && fitting.length > rows.length / 2;
}

function candidatesAmong(columns: readonly Column[], isHeaded: boolean): readonly Column[] {
  const inFirstRow = columns.filter(startsWithTime);
  if (inFirstRow.every(({ heading }) => namesDeviation(heading))) return columns.filter(({ hasTimes }) => hasTimes);
  return columns.filter((column) => startsWithTime(column) || (isHeaded && isLateCandidate(column, inFirstRow)));
}

/** The less the first row's numbers look like RTTs, the less it takes to compete with them. */
function isLateCandidate(column: Column, inFirstRow: readonly Column[]): boolean {
  if (inFirstRow.every(cannotHoldRtts))
    return namesRtt(column) || (namesDelay(column) && (column.hasTimes || column.cells.every(isMissing)));
  return !inFirstRow.some(mayNameDelay) && column.hasTimes && PLAIN_DELAY.test(headingWords(column.heading));
}

interface Choice {
  /** Whether each heading is known to stand above its own column. */
  readonly isHeaded: boolean;
  readonly columns: readonly Column[];
  readonly candidates: readonly Column[];
  readonly isSpaceSeparated: boolean;
}

const RULES: readonly ((choice: Choice) => readonly Column[])[] = [
  // Headed as the RTT, with at least one time.
  ({ columns, isHeaded }) => (isHeaded ? columns.filter((column) => namesRtt(column) && column.hasTimes) : []),
  // The only candidate.
  ({ candidates }) => candidates,
  // Headed as the RTT, and without times.
  ({ candidates, isHeaded }) => (isHeaded ? candidates.filter(namesRtt) : []),
  // The heading begins with RTT or an average.
  ({ candidates }) => candidates.filter(beginsLikeRtt),
  // Of several such headings, the one that names no other statistic.
  ({ candidates, isHeaded }) => (isHeaded ? candidates.filter(beginsLikeRtt).filter(namesDelay) : []),
  // The only delay, after the other statistics are set aside.
  (choice) => (remainingIn(choice).every(namesDelay) ? remainingIn(choice) : []),
  // Headed as the latency. Between spaces, a word before it may be part of its heading, as in "Network latency".
  (choice) =>
    remainingIn(choice)
      .filter(({ heading }, i) => i === 0 || !choice.isSpaceSeparated || heading.includes('_'))
      .filter(({ heading }) => /latency/i.test(heading) && ONLY_RTT_WORDS.test(headingWords(heading))),
];

const beginsLikeRtt = (column: Column): boolean =>
  /^(?:rtt|round.?trip|avg|average|mean|median)/i.test(column.heading) && !isRuledOut(column);

/** The candidates that may hold a typical delay. Empty if the headings cannot be trusted, or if some begin like an RTT's. */
function remainingIn({ candidates, isHeaded }: Choice): readonly Column[] {
  if (!isHeaded || candidates.some(beginsLikeRtt)) return [];
  return candidates.filter((column) => !isRuledOut(column) && !namesOtherStatistic(column));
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
/** Only the singular, since `round_trips` may be a count. */
const RTT_WORD = /(?:^| )(?:rtt|round ?trip)(?: |$)/;
const ONLY_AVERAGE = new RegExp(`^(?:${AVERAGE})$`, 'i');
/** A word for a delay or its average, or a heading that is only a unit or the word "value". */
const DELAY_WORD = new RegExp(
  `(?:^| )(?:${RTT}|${AVERAGE}|latency|delay|ping|one ?way)(?: |$)|^(?:value|(?:value |time )?${UNIT})$`,
);
/** A heading such as `latency_ms` or `avg`, with no word that could make it a target or an earlier value. */
const PLAIN_DELAY = new RegExp(`^(?:(?:${AVERAGE}|${UNIT}|latency|delay|ping|value|in)(?: |$))+$`);
/** Headings that often, but not always, stand above delays. */
const MAY_NAME_DELAY = /\b(?:time|duration|result|measured|min)\b/;
/** The heading of a count or a high percentile, such as `sent`, `ping_count` or `p99`. */
const COUNT_OR_TAIL = /^p9\d+$|(?:^| )(?:count|sent|seq)$|^(?:(?:n|num) )?(?:n|packets|pings|probes|samples|received)$/;
/** What else people note about a delay. */
const OTHER_STATISTIC = /\b(?:min(?:imum)?|max(?:imum)?|best|worst|p(?!50\b)\d+|\d\d(?<!50)th|count|sent|seq)\b/;

/** Whether the heading says that a column holds something else, such as the jitter or the packet loss. */
function isRuledOut({ heading }: Column): boolean {
  return namesDeviation(heading) || isRankHeading(heading) || otherUnitIn([heading]) !== undefined;
}

const mayNameDelay = (column: Column): boolean =>
  namesDelay(column) || MAY_NAME_DELAY.test(headingWords(column.heading));

const cannotHoldRtts = (column: Column): boolean =>
  isRuledOut(column) || COUNT_OR_TAIL.test(headingWords(column.heading));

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
