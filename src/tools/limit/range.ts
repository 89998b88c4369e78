/*
 * The range in which `etcdsim limit` searches for the value of a setting at which an assertion begins to fail, as given by
 * `--vary workload.nodes=100..20000`.
 *
 * The search first *scans* a coarse grid, and then tries values between a passing and a failing neighbour. All values are
 * rounded to few digits, since users read them. The *own* value is the one that the scenario itself sets.
 */

import { UsageError } from '../../cli/failure.ts';
import type { ValidScenario } from '../../cli/scenario-file.ts';
import { exp, log, meanUs } from '../../engine/index.ts';
import type { SweepAxis } from '../../scenario/index.ts';
import { optionAt } from '../../scenario/option-at.ts';
import { parsePath } from '../../scenario/path.ts';
import { QuantityWriter, readQuantities } from '../../scenario/sweep/quantity.ts';
import { readRange, writtenRange } from '../../scenario/sweep/range.ts';
import { isWholeAt } from '../../scenario/sweep/values.ts';
import { exactDuration } from '../../words/duration.ts';

/** A value of the setting. */
export interface Point {
  /** As a scenario writes it: `15ms`. */
  readonly text: string;
  /** The number in its base unit, such as µs or bytes. */
  readonly value: number;
}

interface RangeParts {
  readonly path: string;
  /** The ends, as written. */
  readonly from: string;
  readonly to: string;
  /** Whether the setting takes only integers. */
  readonly isWhole: boolean;
  /** The scenario's own value, as written. */
  readonly own?: string | undefined;
}

/** Neighbours on a logarithmic grid differ by at most about this factor, unless that takes more than `GRID_STEPS.max` steps. */
const MAX_STEP_FACTOR = 3;
const GRID_STEPS = { min: 4, max: 10 };
/** A range is searched on a logarithmic scale if its ends differ by more than this factor. */
const MAX_LINEAR_FACTOR = 4;
/** A gap that starts at 0 has no relative precision. It is narrowed to this fraction of the range's upper end. */
const MIN_GAP_RATIO = 1e-3;

/** The values that a search may try. */
export class SearchRange {
  readonly path: string;
  readonly low: Point;
  readonly high: Point;
  /** The scenario's own value; undefined if the scenario has no number for this setting. */
  readonly own: Point | undefined;
  readonly isLogarithmic: boolean;
  private readonly isWhole: boolean;
  private readonly writer: QuantityWriter;

  constructor({ path, from, to, isWhole, own }: RangeParts) {
    this.path = path;
    this.isWhole = isWhole;
    const ends = readQuantities([from, to])!;
    this.writer = new QuantityWriter(ends);
    this.low = { text: from, value: ends[0]!.value };
    this.high = { text: to, value: ends[1]!.value };
    this.own = own === undefined ? undefined : this.pointOf(own);
    this.isLogarithmic = this.low.value > 0 && this.high.value > MAX_LINEAR_FACTOR * this.low.value;
  }

  /** The values of the first scan, ascending: both ends, the scenario's own value, and even steps. */
  grid(): readonly Point[] {
    const { low, high, own } = this;
    const wanted = this.isLogarithmic ? Math.ceil(log(high.value / low.value) / log(MAX_STEP_FACTOR)) : 0;
    const steps = Math.min(GRID_STEPS.max, Math.max(GRID_STEPS.min, wanted));
    const inner = Array.from({ length: steps - 1 }, (_, i) => {
      const [before, value] = [i, i + 1].map((step) => this.interpolate(low, high, step / steps)) as [number, number];
      return { point: this.rounded(value, value - before), minDistance: (value - before) / 3 };
    });
    // The scenario's own value replaces any grid value within a third of a step.
    const apartFromOwn = inner.filter(
      ({ point, minDistance }) => own === undefined || Math.abs(point.value - own.value) > minDistance,
    );
    const inside = [...apartFromOwn.map(({ point }) => point), ...(own ? [own] : [])].filter(
      ({ value }) => value > low.value && value < high.value,
    );
    const distinct = new Map([low, ...inside, high].map((point) => [point.value, point]));
    return [...distinct.values()].sort((a, b) => a.value - b.value);
  }

  /**
   * The next value to try between two values: just beside the expected limit if there is one, or else near their middle.
   *
   * @param precision the gap at which the search ends, as a fraction of the lower value
   * @param expected an estimate of the limit
   * @returns undefined if the gap is small enough, or if no rounded value lies inside it
   */
  between([lower, upper]: readonly [Point, Point], precision: number, expected?: number): Point | undefined {
    const gap = upper.value - lower.value;
    if (gap <= precision * lower.value * (1 + 1e-9)) return undefined;
    if (lower.value === 0 && gap <= MIN_GAP_RATIO * this.high.value) return undefined;
    const candidates = [this.rounded(this.interpolate(lower, upper, 0.5), gap)];
    if (expected !== undefined && expected > 0) {
      // Step from the estimate towards the farther end, to cut off the larger part of the gap. A step of a third of the
      // precision leaves room for rounding, and for an error in the estimate.
      const step = (expected * precision) / 3;
      const sign = expected - lower.value < upper.value - expected ? 1 : -1;
      candidates.unshift(this.rounded(expected + sign * step, 3 * step));
    }
    return candidates.find(({ value }) => value > lower.value && value < upper.value);
  }

  /** Twice a value, capped at the range's upper end. For 0, it is the upper end. */
  twice({ value }: Point): Point {
    return 2 * value < this.high.value && value > 0 ? this.rounded(2 * value, value) : this.high;
  }

  private interpolate(from: Point, to: Point, fraction: number): number {
    if (this.isLogarithmic) return from.value * exp(fraction * log(to.value / from.value));
    return from.value + fraction * (to.value - from.value);
  }

  /** Rounds a value at the second significant digit of `gap`, the distance to its neighbours. */
  private rounded(value: number, gap: number): Point {
    return this.pointOf(this.writer.write(this.isWhole ? Math.round(value) : value, 10 * gap))!;
  }

  /** Parses a value; undefined unless it is the same kind of quantity as the range's ends. */
  private pointOf(text: string): Point | undefined {
    const [quantity, high] = readQuantities([text, this.high.text]) ?? [];
    // A rate may be written in bits while the range is in bytes, so the upper end gives the scale.
    return quantity && { text, value: quantity.value * (this.high.value / high!.value) };
  }
}

const EXAMPLE = 'as in --vary workload.nodes=100..20000 or --vary network.members.egress.delay=0ms..200ms';

/** @throws UsageError unless `--vary` names one setting and two ends */
export function searchRange(
  axes: readonly SweepAxis[],
  valid: ValidScenario,
  { hasOwnValue = true } = {},
): SearchRange {
  const [axis, second] = axes;
  if (axis === undefined) throw new UsageError('expected --vary PATH=LOW..HIGH, the setting to search', EXAMPLE);
  if (second !== undefined) {
    const hint = 'fix the other with --set; etcdsim sweep varies several';
    throw new UsageError(`--vary ${second.path}: expected only one setting to search`, hint);
  }
  const { path, values } = axis;
  const written = values.length === 1 ? writtenRange(values) : undefined;
  if (written === undefined || 'problem' in written) {
    const hint = `${EXAMPLE}; the search chooses its own steps`;
    throw new UsageError(`--vary ${path}: expected a range LOW..HIGH, found ${values.join(',')}`, hint);
  }
  const isWhole = isWholeAt(path, valid.document, valid.choices);
  const read = readRange(written, { isWhole });
  if ('problem' in read) throw new UsageError(`--vary ${path}: ${read.problem}`, read.hint?.replace(/,step=.*\w/, ''));
  return new SearchRange({
    path,
    from: written.from,
    to: written.to,
    isWhole,
    own: hasOwnValue ? ownValue(path, valid) : undefined,
  });
}

/** The setting's value in the scenario, or its default, as text. */
function ownValue(path: string, { document, choices, scenario }: ValidScenario): string | undefined {
  // A preset or a distribution has no single value, but a mean.
  if (path === 'cluster.disk.fsync') {
    return exactDuration(Number(Math.round(meanUs(scenario.cluster.members[0]!.disk.fsync)).toPrecision(3)));
  }
  const option = optionAt(document, parsePath(path) ?? [], choices);
  const written = 'missing' in option ? undefined : (option.written ?? option.optional);
  return typeof written === 'string' || typeof written === 'number' ? String(written) : undefined;
}
