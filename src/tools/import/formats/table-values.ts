/* Turns the cells of a table of delays into RTTs, by the unit and the direction that its captions state (captions.ts). */

import { bisectLeft } from 'd3-array';
import { median } from '../../../run/statistics/statistics.ts';
import { durationText } from '../../../words/duration.ts';
import { countedInDigits } from '../../../words/number.ts';
import type { ParsedInput, RoundTrip, RttTable } from '../parsed-input.ts';
import {
  type Caption,
  directionStatedIn,
  type LineWarning,
  quoted,
  type StatedUnit,
  unitStatedIn,
} from './captions.ts';
import { timeUs, US_PER_UNIT, unitOfCell } from './times.ts';

/** One cell of a matrix, or one row of a list of pairs. */
export interface Pair extends Pick<RoundTrip, 'from' | 'to'> {
  /** As it is written; undefined if the table has no time for this pair. */
  readonly time: string | undefined;
  readonly line: number;
  /** What sets it apart from other values of its pair: a text in its row, such as `max` or `backup`, or a repeated column. */
  readonly label?: string | undefined;
  /** Which percentile it is, as the table writes it: `p95` or `0.95`. */
  readonly rank?: string | undefined;
}

/** A table whose layout is known. */
export interface TableCells extends Pick<RttTable, 'choices' | 'secondTable'> {
  readonly pairs: readonly Pair[];
  readonly captions: readonly Caption[];
  readonly warnings: readonly LineWarning[];
}

/** The RTTs, how they were read, and a warning (a `gap`) about the pairs that have no time in either direction. */
export function tableInputs(
  { pairs, captions, choices, secondTable, warnings: layoutWarnings }: TableCells,
  source: string,
): readonly ParsedInput[] {
  // A long series may have a comment above each round of measurements.
  const searched = captions
    .filter(({ kind }, i) => kind === 'heading' || i < MAX_CAPTIONS)
    .map((each) => ({ ...each, text: each.text.slice(0, MAX_CAPTION_LENGTH) }));
  const unit = unitStatedIn(searched);
  const direction = directionStatedIn(searched);
  const bareUnit = unit.value ?? 'ms';

  // A remark between two rows begins another list, unless it is a row that was commented out.
  const names = [...new Set(pairs.flatMap(({ from, to }) => [from, to]))].map(spacedWords);
  const dividers = captions.filter(({ kind, text }) => kind === 'remark' && !isCommentedOutRow(text, names));
  const dividerLines = dividers.map(({ line }) => line).sort((a, b) => a - b);
  const timed = pairs.filter(({ time }) => time !== undefined);
  const trips = timed.map(({ from, to, time, line, label = '' }): RoundTrip => {
    const us = timeUs(time, US_PER_UNIT[bareUnit])! * (direction.value === 'one-way' ? 2 : 1);
    return { kind: 'round-trip', source, from, to, us, line, list: `${bisectLeft(dividerLines, line)} ${label}` };
  });

  // The captions' unit only matters to numbers that have none of their own.
  const ownUnits = new Set(timed.map(({ time }) => unitOfCell(time!)));
  const hasBareNumbers = ownUnits.has(undefined);
  const units = [...new Set([...ownUnits].map((own) => own ?? bareUnit))].map((each) => ({
    unit: each,
    isAssumed: hasBareNumbers && each === bareUnit && unit.value === undefined,
  }));
  const warnings = [...(hasBareNumbers ? unit.warnings : []), ...direction.warnings, ...layoutWarnings].map(
    ({ line, text }) => `${source}:${line}: ${text}`,
  );
  if (hasBareNumbers && unit.warnings.length === 0) warnings.push(...unlikelyUnitWarning(trips, unit));

  const reading = { count: trips.length, units, direction: direction.value, choices, secondTable, warnings };
  if (pairs.length === 0) return [];
  return [...trips, { kind: 'rtt-table', source, ...reading }, ...gapsIn(pairs, source)];
}

const MAX_CAPTIONS = 200;
const MAX_CAPTION_LENGTH = 500;

/** `#East-US,m1` becomes ` East US m1 `, so that whole words can be searched for. */
const spacedWords = (text: string): string => ` ${text} `.replace(/[^\p{L}\d]+/gu, ' ');

/** Whether a text is a comment with two of the table's names and a number. @param names as `spacedWords` writes them */
function isCommentedOutRow(text: string, names: readonly string[]): boolean {
  if (!/^#.*[,; ]\d/.test(text)) return false;
  const words = spacedWords(text);
  return names.filter((name) => words.includes(name)).length === 2;
}

/** Real networks have RTTs within these bounds, so a median outside them suggests the wrong unit. */
const LIKELY_RTT_US = { min: 100, max: 2e6 };

/** Within one rack, RTTs can be this short. They are believed if the table names its unit. */
const MIN_RACK_RTT_US = 20;

function unlikelyUnitWarning(
  trips: readonly RoundTrip[],
  { value: unit = 'ms', caption }: StatedUnit,
): readonly string[] {
  const us = median(trips.map((trip) => trip.us));
  const minUs = caption === undefined ? LIKELY_RTT_US.min : MIN_RACK_RTT_US;
  if (us >= minUs && us <= LIKELY_RTT_US.max) return [];
  const { source } = trips[0]!;
  const rtt = `the median RTT is ${us < minUs ? `${us} µs` : durationText(us)}`;
  if (caption === undefined)
    return [`${source}: ${rtt}; if the numbers are not in ${unit}, name their unit in the heading, as in rtt_us`];
  return [`${source}:${caption.line}: ${rtt}; check that the numbers are in ${unit}, as ${quoted(caption)} says`];
}

function gapsIn(pairs: readonly Pair[], source: string): readonly ParsedInput[] {
  const key = ({ from, to }: Pick<Pair, 'from' | 'to'>): string => [from, to].join(' ').toLowerCase();
  // A time counts in both directions.
  const known = pairs.filter(({ time }) => time !== undefined);
  const seen = new Set(known.flatMap(({ from, to }) => [key({ from, to }), key({ from: to, to: from })]));
  const missing = pairs.filter((pair) => {
    if (seen.has(key(pair))) return false;
    seen.add(key({ from: pair.to, to: pair.from }));
    return true;
  });
  if (missing.length === 0) return [];
  const shown = missing.slice(0, 5).map(({ from, to, line }) => `between ${from} and ${to} (line ${line})`);
  const more = missing.length > 5 ? [`for ${countedInDigits(missing.length - 5, 'more pair')}`] : [];
  return [{ kind: 'gap', source, warning: `${source}: has no time ${[...shown, ...more].join(', nor ')}` }];
}
