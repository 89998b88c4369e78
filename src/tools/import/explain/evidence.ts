/*
 * The evidence that `import --explain` shows beside its diagnosis: a timeline that cites log lines, groups of unexplained
 * lines, and a list of what the logs cannot tell. The `cast` is the cluster's members, each with its logs.
 */

import { greatest } from 'd3-array';
import { spanText } from '../../../words/duration.ts';
import { listed } from '../../../words/list.ts';
import { counted, countText } from '../../../words/number.ts';
import type { ImportedSources } from '../imported.ts';
import { possibleVoters } from '../log/cast.ts';
import type { LeaderChange, Logged } from '../log/events.ts';
import { DATED_SEC, type Incident } from '../log/incident.ts';
import { anomalyText, KINDS, quoted, secondsText, shapeOf, timeText } from '../log/words.ts';
import { inputsOfKind } from '../parsed-input.ts';
import type { Diagnosis } from './diagnosis.ts';

/** A statement, and the lines that show it. */
export interface EvidenceRow {
  /** A time, a count, or a name. */
  readonly label: string;
  readonly text: string;
  readonly lines?: readonly string[];
  readonly commands?: readonly string[];
}

/** A longer timeline keeps only the entries with the highest weight. */
const MAX_ENTRIES = 15;
const MAX_GROUPS = 8;

/** `2026-03-02`, or `03-02` for a syslog time, which has no year. */
const dateText = (atSec: number): string => new Date(atSec * 1000).toISOString().slice(atSec < DATED_SEC ? 5 : 0, 10);

/** Such as `18 s from 2026-03-02 10:00:00.0`. */
export function spanOf({ span }: Incident): string {
  if (span === undefined) return 'without times';
  const { fromSec, toSec } = span;
  return `${toSec - fromSec < 1 ? 'at' : `${spanText(toSec - fromSec)} from`} ${dateText(fromSec)} ${timeText(fromSec)} UTC`;
}

const locationOf = ({ source, line }: Logged): string => `${source}:${line}`;

/** `file:line: message (duration)`, without the quotation marks. */
const citation = (line: Logged): string =>
  `${locationOf(line)}: ${quoted(line)
    .slice(1, -1)
    .replace(/; took too long.*/, '')}${line.tookSec ? ` (${secondsText(line.tookSec)})` : ''}`;

/** The anomalies (such as stalls and outages), the leader changes and the slowest request, in chronological order. */
export function timelineOf({ anomalies, changes, events, span }: Incident): readonly EvidenceRow[] {
  const slowest = greatest(events.of('slow'), ({ tookSec = 0 }) => tookSec);
  // An anomaly weighs its length in seconds. An unmeasured one may be long, so it weighs most; one that blames no member weighs
  // little.
  const all = [
    ...anomalies.map((each) => ({
      atSec: each.fromSec,
      text: () => anomalyText(each),
      evidence: each.evidence,
      weight: KINDS[each.kind].isOpen ? 1 : each.isMeasured ? each.toSec - each.fromSec : Number.MAX_VALUE,
    })),
    ...changes.map((each) => ({
      atSec: each.atSec,
      text: () => changeText(each),
      evidence: [each.evidence],
      weight: 2,
    })),
    ...(slowest
      ? [{ atSec: slowest.atSec, text: () => 'the slowest request', evidence: [slowest], weight: Number.MAX_VALUE }]
      : []),
  ];
  const shown = all.toSorted((a, b) => b.weight - a.weight).slice(0, MAX_ENTRIES);
  const isOneDay = span === undefined || dateText(span.fromSec) === dateText(span.toSec);
  const rows = shown
    .sort((a, b) => a.atSec - b.atSec)
    .map(({ atSec, text, evidence }) => ({
      label: evidence[0]!.hasTime ? `${isOneDay ? '' : `${dateText(atSec)} `}${timeText(atSec)}` : 'no time',
      text: text(),
      lines: evidence.map(citation),
    }));
  return all.length > shown.length
    ? [...rows, { label: '', text: `and ${countText(all.length - shown.length)} shorter or further events` }]
    : rows;
}

function changeText({ from, to, term, isTransfer }: LeaderChange): string {
  if (isTransfer) return `${from} hands the leadership over to ${to} (term ${term})`;
  return from === to
    ? `${to} is elected again (term ${term})`
    : `the leader changes from ${from} to ${to} (term ${term})`;
}

/**
 * One row per group of lines that differ only in numbers and ids: the count and the first line. Fatal, then frequent groups
 * first.
 */
export function grouped(lines: readonly Logged[]): readonly EvidenceRow[] {
  const keyOf = ({ message, damage }: Logged): string => damage ?? shapeOf(message.slice(0, 120));
  const groups = [...Map.groupBy(lines, keyOf).values()].sort(
    (a, b) => Number(b[0]!.isFatal) - Number(a[0]!.isFatal) || b.length - a.length,
  );
  const rows = groups.slice(0, MAX_GROUPS).map(({ 0: first, length }) => ({
    label: `${countText(length)} ×`,
    text: `${first!.damage ? `${DAMAGES[first!.damage]}, such as ` : ''}${locationOf(first!)}: ${quoted(first!)}`,
  }));
  const omitted = groups.slice(MAX_GROUPS);
  const text = `and ${counted(omitted.flat().length, 'line')} of ${counted(omitted.length, 'other kind')}`;
  return omitted.length === 0 ? rows : [...rows, { label: '', text }];
}

const DAMAGES = { cut: 'cut off and read in part', wrapped: 'wrapped and joined again' } as const;

/** What the logs leave unknown. */
export function limitsOf(
  { cast, parsedInputs }: ImportedSources,
  { findings, canSeeAlarms, state }: Diagnosis,
): readonly string[] {
  const missing = possibleVoters(cast)
    .filter(({ logs }) => logs.length === 0)
    .map(({ name }) => name);
  // `unsigned` counts the lines that could not be attributed to a member.
  const mixed = inputsOfKind(parsedInputs, 'log-lines').filter(({ unsigned }) => unsigned > 0);
  const isBlamed = (name: string): boolean => findings.some(({ member, peer }) => member === name || peer === name);
  const assumed = cast.flatMap(({ name, logs }) =>
    logs
      .filter((log) => isBlamed(name) && !log.isPrefixed && log.name === undefined && log.memberId)
      .map(({ source }) => `${name} wrote the lines without an id in ${source}`),
  );
  return [
    ...(missing.length > 0 ? [`What happened at ${listed(missing)}: no log is known to be from there.`] : []),
    ...mixed.map(
      ({ source, unsigned }) =>
        `Who wrote ${counted(unsigned, 'line')} of ${source}: it has several members' lines, and these have neither a prefix nor an id.`,
    ),
    ...(assumed.length > 0
      ? [`Whether ${listed([...new Set(assumed)])}. That is assumed, since these lines contain no other member's id.`]
      : []),
    ...(canSeeAlarms || state.alarms.size > 0
      ? []
      : ['Whether the database is full: from 3.6 on, etcd can raise that alarm without logging it.']),
    'Fsyncs under 1 s, the load, the RTTs, and a follower that pauses for some seconds.',
  ];
}
