/*
 * The chart of `etcdsim forecast value`: how the gain of each forecaster depends on the duration of a fault.
 *
 * A *policy* is a client balancer, and a *forecaster* is a policy that detects a degraded leader and moves the leadership. Each
 * row is the difference between one policy (`value`) and the baseline policy in one *case*, whose settings are in `cell`.
 */

import { parse } from 'yaml';
import { outcomeOf } from '../../analysis/judging/comparison.ts';
import { readDuration } from '../../engine/options/units.ts';
import { hidesDifference } from '../../explain/sweep/comparison-words.ts';
import { readableLabel } from '../../report/cells.ts';
import type { DifferenceRow, FigureSpec } from '../../run/result.ts';
import type { PolicyComparison } from './value.ts';

const MIN_DURATIONS = 3;

interface TimedRow extends DifferenceRow {
  readonly durationSec: number;
  /** A key that is shared by all cases that differ only in the timing of their faults. */
  readonly family: string;
}

/** The difference in mean write latency, for the first fault that has three durations or more; undefined if none has. */
export function durationFigure({ baselineLabel, policies, differences }: PolicyComparison): FigureSpec | undefined {
  const timed = differences
    .filter((row) => row.metric === 'put_latency_mean' && !hidesDifference(outcomeOf(row)))
    .flatMap((row) => withDuration(row) ?? []);
  const rows = [...Map.groupBy(timed, ({ family }) => family).values()]
    .find((family) => new Set(family.map(({ durationSec }) => durationSec)).size >= MIN_DURATIONS)
    ?.toSorted((a, b) => a.durationSec - b.durationSec);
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
        .map((row) => [row.durationSec, row.difference, row.ciLow, row.ciHigh] as const),
    })),
  };
}

/**
 * Adds the duration (`for`) from the case's YAML list of faults; undefined unless the faults have exactly one distinct
 * duration.
 */
function withDuration(row: DifferenceRow): TimedRow | undefined {
  const text = row.cell['faults'];
  if (!text?.startsWith('[')) return undefined;
  const faults: readonly Readonly<Record<string, unknown>>[] = parse(text);
  const [first, ...others] = new Set(faults.flatMap((fault) => fault['for'] ?? []));
  const durationUs = readDuration(String(first));
  if (!durationUs.ok || others.length > 0) return undefined;
  const untimed = faults.map((fault) => ({ ...fault, at: undefined, every: undefined, for: undefined }));
  return { ...row, durationSec: durationUs.value / 1e6, family: JSON.stringify({ ...row.cell, faults: untimed }) };
}
