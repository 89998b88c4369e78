/* by-length.svg of `forecast value`: how the gain of each forecaster depends on the duration of a fault. value.ts defines the terms. */

import { parse } from 'yaml';
import { groupBy } from '../../engine/index.js';
import { readDuration } from '../../engine/options/units.js';
import { readableLabel } from '../../report/cells.js';
import { hidesDifference } from '../../report/comparison-words.js';
import { outcomeOf } from '../../run/judging/comparison.js';
import type { DifferenceRow, FigureSpec } from '../../run/result.js';
import type { PolicyComparison } from './value.js';

const MIN_DURATIONS = 3;

interface TimedRow extends DifferenceRow {
  readonly durationS: number;
  /** The same for all cases that differ only in the timing of their faults. */
  readonly family: string;
}

/** The difference in mean write latency, for the first fault that has three durations or more; undefined if none has. */
export function durationFigure({ baselineLabel, policies, differences }: PolicyComparison): FigureSpec | undefined {
  const timed = differences
    .filter((row) => row.metric === 'put_latency_mean' && !hidesDifference(outcomeOf(row)))
    .flatMap((row) => withDuration(row) ?? []);
  const rows = [...groupBy(timed, ({ family }) => family).values()]
    .find((family) => new Set(family.map(({ durationS }) => durationS)).size >= MIN_DURATIONS)
    ?.toSorted((a, b) => a.durationS - b.durationS);
  if (rows === undefined) return undefined;

  const forecasters = policies.filter(({ isForecaster }) => isForecaster);
  return {
    title: `Mean write latency, difference from ${baselineLabel}: ${readableLabel(rows[0]!.cell['faults']!)}`,
    xLabel: 'fault duration',
    xUnit: 's',
    yLabel: 'difference (ms)',
    series: (forecasters.length > 0 ? forecasters : policies).map(({ value, label }) => ({
      name: label,
      points: rows
        .filter((row) => row.value === value)
        .map((row) => [row.durationS, row.difference, row.ciLow, row.ciHigh] as const),
    })),
  };
}

/** @returns undefined unless the faults of the row's case have exactly one duration */
function withDuration(row: DifferenceRow): TimedRow | undefined {
  const text = row.cell['faults'];
  if (!text?.startsWith('[')) return undefined;
  const faults: readonly Readonly<Record<string, unknown>>[] = parse(text);
  const [first, ...others] = new Set(faults.flatMap((fault) => fault['for'] ?? []));
  const durationUs = readDuration(String(first));
  if (!durationUs.ok || others.length > 0) return undefined;
  const untimed = faults.map((fault) => ({ ...fault, at: undefined, every: undefined, for: undefined }));
  return { ...row, durationS: durationUs.value / 1e6, family: JSON.stringify({ ...row.cell, faults: untimed }) };
}
