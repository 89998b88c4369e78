/*
 * Turns the values in the user's tables into RTTs between members, and says how each table was read.
 *
 * A *list* is a run of rows with one pair each. Rows that repeat a pair within one list are a *series*, and give their median.
 */

import { extent, mean } from 'd3-array';
import { UsageError } from '../../cli/failure.ts';
import { median } from '../../run/statistics/statistics.ts';
import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { measuredRange } from './facts/links.ts';
import { unusedProse } from './formats/prose.ts';
import type { MeasuredMember } from './members.ts';
import { inputsOfKind, type ParsedInput, type RoundTrip, type RttTable } from './parsed-input.ts';
import { memberCalled, membersByTableName, type TableNames } from './table-names.ts';

interface Cluster {
  readonly members: readonly MeasuredMember[];
  readonly parsedInputs: readonly ParsedInput[];
}

interface NamedTables {
  /** The inputs, with each RTT's ends renamed to the members' names. RTTs to other hosts are dropped. */
  readonly parsedInputs: readonly ParsedInput[];
  readonly warnings: readonly string[];
}

/** @throws UsageError if a table has no RTT between two members, or if some of their RTTs are in a matrix that is not read */
export function withMemberNames(parsedInputs: readonly ParsedInput[], members: readonly MeasuredMember[]): NamedTables {
  const tables = new Map(inputsOfKind(parsedInputs, 'rtt-table').map((table) => [table.source, table]));
  const trips: RoundTrip[] = [];
  const warnings: string[] = [];
  for (const table of tables.values()) {
    const { names, pairs } = matchToMembers(table, { members, parsedInputs });
    warnings.push(...table.warnings, ...secondTableWarnings(table, pairs, members));
    warnings.push(...nameWarnings(table, { names, pairs }, members));
    const [firstIgnored] = pairs.flatMap(({ ignored }) => ignored).sort((a, b) => a.line! - b.line!);
    if (firstIgnored !== undefined)
      warnings.push(
        `${table.source}:${firstIgnored.line}: another list of the same pairs begins here; the first counts`,
      );
    warnings.push(...pairs.flatMap((pair) => spreadWarning(pair, table)));
    trips.push(...pairs.flatMap((pair) => rttsOf(pair, table)));
  }
  return { parsedInputs: [...parsedInputs.filter(({ kind }) => kind !== 'round-trip'), ...trips], warnings };
}

/** Replaces the tables that are only prose, such as "Saved on 12 December", by a warning. They have no RTT between two members. */
export function withoutProse(
  parsedInputs: readonly ParsedInput[],
  members: readonly MeasuredMember[],
): readonly ParsedInput[] {
  const causes = new Map<string, readonly ParsedInput[]>();
  for (const table of inputsOfKind(parsedInputs, 'rtt-table').filter(({ mayBeProse }) => mayBeProse)) {
    const { source } = table;
    const { names, pairs } = matchToMembers(table, { members, parsedInputs });
    const first = inputsOfKind(parsedInputs, 'round-trip').find((trip) => trip.source === source);
    if (pairs.length > 0 || first === undefined) continue;
    causes.set(source, unusedProse(source, first.line!, `it ${noMemberText(names, members)}`));
  }
  return parsedInputs.flatMap((each) => {
    if (!causes.has(each.source) || !TABLE_KINDS.has(each.kind)) return [each];
    return each.kind === 'rtt-table' ? causes.get(each.source)! : [];
  });
}

const TABLE_KINDS: ReadonlySet<ParsedInput['kind']> = new Set(['rtt-table', 'round-trip', 'gap']);

const memberNames = (members: readonly MeasuredMember[]): string => members.map(({ name }) => name).join(', ');

const noMemberText = ({ all }: TableNames, members: readonly MeasuredMember[]): string =>
  `names ${listOf(all)}; the members are ${memberNames(members)}`;

/** What a table has about two members. */
interface MemberPair {
  /** The values that count, under the members' names: one array for each direction that the table has. */
  readonly directions: readonly (readonly RoundTrip[])[];
  /** Differing values in later lists. */
  readonly ignored: readonly RoundTrip[];
}

interface MatchedTable {
  readonly names: TableNames;
  readonly pairs: readonly MemberPair[];
}

function matchToMembers({ source }: RttTable, { members, parsedInputs }: Cluster): MatchedTable {
  // A file that was given twice counts once.
  const all = inputsOfKind(parsedInputs, 'round-trip').filter((trip) => trip.source === source);
  const trips = [...new Map(all.map((trip) => [`${trip.line} ${trip.to} ${trip.list}`, trip])).values()];
  const names = membersByTableName(trips, members);
  const memberOf = (name: string): string => names.members.get(name)!.name;

  const byPair = Map.groupBy(names.trips, ({ from, to }) => [memberOf(from), memberOf(to)].sort().join(' '));
  const pairs = [...byPair.values()].map((values): MemberPair => {
    const first = values[0]!;
    // Names that fit a member equally well may be different hosts, so their values are not mixed.
    const isRival = (name: string): boolean =>
      name !== first.from && name !== first.to && names.rivals.some((rivals) => rivals.includes(name));
    const own = values.filter(({ from, to }) => !isRival(from) && !isRival(to));
    // Each direction counts from the first list that has it.
    const byDirection = [...Map.groupBy(own, ({ from }) => memberOf(from)).values()];
    const directions = byDirection.map((some) =>
      some
        .filter(({ list }) => list === some[0]!.list)
        .map((trip) => ({ ...trip, from: memberOf(trip.from), to: memberOf(trip.to) })),
    );
    const ignored = byDirection.flatMap((some) =>
      some.filter(({ list, us }) => list !== some[0]!.list && us !== some[0]!.us),
    );
    return { directions, ignored };
  });
  return { names, pairs };
}

const isSeries = ({ directions }: MemberPair): boolean => directions.some(({ length }) => length > 1);

const medianUs = (trips: readonly RoundTrip[]): number => median(trips.map(({ us }) => us));

/** The RTT of a pair. If it was measured once from each end, both RTTs are kept, so that `import` can compare them. */
function rttsOf(pair: MemberPair, { direction }: RttTable): readonly RoundTrip[] {
  const all = pair.directions.flat();
  // One-way delays have been doubled, so the mean of both directions is their sum.
  if (direction === 'one-way') return [{ ...all[0]!, us: mean(pair.directions, medianUs)! }];
  return isSeries(pair) ? [{ ...all[0]!, us: medianUs(all) }] : all;
}

/** Warns of a series whose lowest and highest value would disagree if they came from two sources. */
function spreadWarning(pair: MemberPair, { direction }: RttTable): readonly string[] {
  if (!isSeries(pair)) return [];
  for (const series of direction === 'one-way' ? pair.directions : [pair.directions.flat()]) {
    const [lowUs, highUs] = extent(series, ({ us }) => us) as [number, number];
    if (measuredRange(lowUs).highUs >= measuredRange(highUs).lowUs) continue;
    const { source, from, to } = series[0]!;
    return [
      `${source}: the RTTs between ${from} and ${to} range from ${durationText(lowUs)} to ${durationText(highUs)}; their median counts`,
    ];
  }
  return [];
}

/** @throws UsageError if the second matrix may have an RTT between voters that the first lacks */
function secondTableWarnings(
  { source, secondTable }: RttTable,
  pairs: readonly MemberPair[],
  members: readonly MeasuredMember[],
): readonly string[] {
  if (secondTable === undefined) return [];
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
  const known = pairs.map(({ directions }) => [directions[0]![0]!.from, directions[0]![0]!.to]);
  const missing = voters
    .flatMap((a, i) => voters.slice(i + 1).map((b) => [a, b]))
    .find((ends) => !known.some((other) => ends.every((end) => other.includes(end))));
  const place = `${source}:${secondTable.line}`;
  if (missing === undefined || secondTable.names.every((name) => memberCalled(name, members) === undefined))
    return [`${place}: left out a second table, which has other columns`];
  throw new UsageError(
    `${place}: a second table with other columns begins here, and the first has no RTT between ${listed(missing)}`,
    'save each table in a file of its own, or make one matrix of them',
  );
}

/** @throws UsageError if the table has values, but none between two members */
function nameWarnings(
  { source }: RttTable,
  { names, pairs }: MatchedTable,
  members: readonly MeasuredMember[],
): readonly string[] {
  if (pairs.length === 0 && names.all.length > 0) {
    throw new UsageError(
      `${source} ${noMemberText(names, members)}`,
      'use their names, hosts or addresses, or add `etcdctl member list -w json`, which has all of them',
    );
  }
  const warnings = names.rivals.map(
    (rivals) =>
      `${source}: ${listOf(rivals)} fit ${names.members.get(rivals[0]!)!.name} equally well; for each pair, the first counts`,
  );
  for (const name of names.standIns)
    warnings.push(
      `${source}: ${name} counts as ${names.members.get(name)!.name} for the pairs that have no closer name`,
    );
  const unknown = names.all.filter((name) => !names.members.has(name));
  if (unknown.length > 0)
    warnings.push(`left out ${listOf(unknown)} of ${source}; the members are ${memberNames(members)}`);
  return warnings;
}

/** Joins names, and shortens a long list: a table may have hundreds. */
function listOf(names: readonly string[]): string {
  return names.length > 8 ? `${names.slice(0, 7).join(', ')} and ${names.length - 7} more` : names.join(', ');
}

/** Says how a table was read, such as "three values in ms (assumed), read as one-way delays and doubled; row cp1 for m1". */
export function tableAccount(table: RttTable, cluster: Cluster): string {
  const { names, pairs } = matchToMembers(table, cluster);
  const units = table.units.map(({ unit, isAssumed }) => (isAssumed ? `${unit} (assumed)` : unit));
  const values = `${counted(table.count, 'value')}${units.length === 0 ? '' : ` in ${listed(units)}`}`;
  const parts = [`${values}, ${directionText(table, pairs)}`, ...table.choices];
  if (pairs.some(isSeries)) parts.push('the median of repeated rows');

  const otherNames = [...names.members].filter(([name, member]) => name.toLowerCase() !== member.name.toLowerCase());
  const rows = [...Map.groupBy(otherNames, ([, member]) => member.name)].map(
    ([member, own]) => `row ${own.map(([name]) => name).join(' or ')} for ${member}`,
  );
  if (rows.length > 0) parts.push(rows.join(', '));
  return parts.join('; ');
}

function directionText({ direction }: RttTable, pairs: readonly MemberPair[]): string {
  if (direction !== 'one-way') return `read as RTTs${direction === undefined ? ' (assumed)' : ''} and not doubled`;
  const complete = pairs.filter(({ directions }) => directions.length > 1).length;
  if (complete === 0) return 'read as one-way delays and doubled';
  const added = 'read as one-way delays and added for both directions';
  return complete === pairs.length ? added : `${added}, or doubled if only one is given`;
}
