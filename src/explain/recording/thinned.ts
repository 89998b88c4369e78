/*
 * Downsamples the recording of a long run, so that it fits into a report.
 *
 * A recording stores requests, messages and disk writes as tables of numeric columns, and each member's state as `ChangeSeries` (a
 * step function of time). Its `moments` are notable events, such as elections and faults.
 */

import { slowestRequest } from '../../run/recording/counted.ts';
import type { ChangeSeries, MemberStates, Recording } from '../../run/recording/recording.ts';
import type { Columns } from '../../run/recording/table.ts';

/** With a factor of 1, messages are kept for this long before and after each moment. */
const AROUND_US = 3_000_000;
/** Log indexes and CPU usage are downsampled to about this many points. */
const MAX_STEPS = 10_000;
const DOWNSAMPLED_FIELDS = ['stored', 'committed', 'applied', 'cpu'] as const;

/**
 * Keeps all moments. Keeps messages, disk writes, election timers and every change of a log index only around the moments, the start
 * and the slowest request.
 *
 * @param factor one in this many successful requests is kept; failed requests are all kept
 */
export function thinnedRecording(recording: Recording, factor: number): Recording {
  const { startUs, endUs, states, requests, messages, moments, disks } = recording;
  const slowest = slowestRequest(recording) ?? -1;
  const { issuedUs, endedUs, error } = requests.columns;
  const aroundUs = AROUND_US / factor;
  const spans: Span[] = moments.map(({ atUs }) => [atUs - aroundUs, atUs + aroundUs]);
  spans.push([startUs, startUs + aroundUs]);
  if (slowest >= 0) spans.push([issuedUs[slowest]!, Math.min(endedUs[slowest]!, issuedUs[slowest]! + AROUND_US)]);
  const isEventful = inSpans(spans);
  const stepUs = ((endUs - startUs) * factor) / MAX_STEPS;
  const keptRequests = keptRows(issuedUs, (row) => isSampled(row, factor) || error[row] !== -1 || row === slowest);
  const keptMessages = keptRows(messages.columns.sentUs, (row) => isEventful(messages.columns.sentUs[row]!));
  const otherAttempts = filterRows(requests.otherAttempts, (i) => keptRequests.has(requests.otherAttempts.request[i]!));
  return {
    ...recording,
    isThinned: true,
    states: states.map((state): MemberStates => {
      const downsampled = DOWNSAMPLED_FIELDS.map(
        (field) => [field, thinnedSeries(state[field], stepUs, isEventful)] as const,
      );
      return { ...state, ...Object.fromEntries(downsampled), timerEnd: timerDuring(state.timerEnd, isEventful) };
    }),
    requests: {
      ...requests,
      eachStandsFor: factor,
      columns: renumbered(
        filterRows(requests.columns, (row) => keptRequests.has(row)),
        'proposal',
        keptMessages,
      ),
      otherAttempts: renumbered(renumbered(otherAttempts, 'proposal', keptMessages), 'request', keptRequests),
    },
    messages: {
      ...messages,
      columns: renumbered(
        filterRows(messages.columns, (row) => keptMessages.has(row)),
        'cause',
        keptMessages,
      ),
    },
    disks: filterRows(disks, (row) => isEventful(disks.endedUs[row]!)),
  };
}

/** Maps each row that is kept to its new number. */
function keptRows(column: Float64Array, isKept: (row: number) => boolean): ReadonlyMap<number, number> {
  return new Map(
    column
      .keys()
      .filter(isKept)
      .map((row, i) => [row, i]),
  );
}

/** Updates a column that refers to the rows of a thinned table. A reference to a dropped row becomes NaN. */
function renumbered<Name extends string>(
  table: Columns<Name>,
  name: NoInfer<Name>,
  kept: ReadonlyMap<number, number>,
): Columns<Name> {
  return { ...table, [name]: table[name].map((row) => kept.get(row) ?? Number.NaN) };
}

const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/**
 * Whether a row is in the sample.
 *
 * Taking every nth request could always hit the same member under round robin. The fractional parts of multiples of the golden
 * ratio are spread evenly for any period.
 */
function isSampled(row: number, factor: number): boolean {
  return (row * GOLDEN_RATIO) % 1 < 1 / factor;
}

type Span = readonly [fromUs: number, toUs: number];

/** Whether a time is in one of the spans. */
function inSpans(spans: readonly Span[]): (atUs: number) => boolean {
  const joined: [number, number][] = [];
  for (const [fromUs, toUs] of [...spans].sort((a, b) => a[0] - b[0])) {
    const last = joined.at(-1);
    if (last !== undefined && fromUs <= last[1]) last[1] = Math.max(last[1], toUs);
    else joined.push([fromUs, toUs]);
  }
  return (atUs) => joined.some(([fromUs, toUs]) => fromUs <= atUs && atUs <= toUs);
}

/** Drops uneventful changes that follow the previous kept change by less than `minGapUs`. The final change is always kept. */
function thinnedSeries(series: ChangeSeries, minGapUs: number, isEventful: (atUs: number) => boolean): ChangeSeries {
  let lastUs = Number.NEGATIVE_INFINITY;
  return filterRows(series, (row) => {
    const atUs = series.atUs[row]!;
    if (atUs - lastUs < minGapUs && row < series.atUs.length - 1 && !isEventful(atUs)) return false;
    lastUs = atUs;
    return true;
  });
}

/** Election deadlines within the eventful spans. Elsewhere they are 0 (no timer), since a stale one would seem to expire. */
function timerDuring({ atUs, values }: ChangeSeries, isEventful: (atUs: number) => boolean): ChangeSeries {
  const kept = values.map((value, row) => (isEventful(atUs[row]!) ? value : 0));
  return filterRows({ atUs, values: kept }, (row) => kept[row] !== kept[row - 1]);
}

function filterRows<Name extends string>(table: Columns<Name>, isKept: (row: number) => boolean): Columns<Name> {
  const entries = Object.entries<Float64Array>(table);
  const rows = Uint32Array.from(entries[0]![1].keys()).filter(isKept);
  return Object.fromEntries(
    entries.map(([name, column]) => [name, Float64Array.from(rows, (row) => column[row]!)]),
  ) as Columns<Name>;
}
