import { durationRange, durationText } from '../../words/duration.ts';
import { counted, countText, countWord } from '../../words/number.ts';
import type { VerdictMetric } from './answer.ts';

/**
 * The range of a metric over several runs of one scenario: `1.1 to 2.0 s in twenty runs`.
 *
 * @param values one per run; undefined if the run has no value, for example because its start-up did not finish
 */
export function rangeText(values: readonly (number | undefined)[], headline: VerdictMetric): string {
  const known = values.filter((value) => value !== undefined);
  const runs = counted(values.length, 'run');
  if (known.length === 0)
    return `There is no exact value for ${values.length === 1 ? 'the only run' : `any of ${runs}`}.`;
  if (known.length < values.length) {
    return `There is no exact value for ${countWord(values.length - known.length)} of ${runs}.`;
  }
  return `${spreadText(known, headline) ?? 'the same'} in ${runs}`;
}

/** From the lowest value to the highest: `1.1 to 2.0 s`. Undefined if both round to the same number. */
export function spreadText(values: readonly number[], { metric, unit }: VerdictMetric): string | undefined {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  if (unit === 'time') {
    // `total`, the start-up time, is in seconds; the other times are in milliseconds.
    const usPerUnit = metric === 'total' ? 1e6 : 1000;
    const [lowUs, highUs] = [low * usPerUnit, high * usPerUnit];
    return durationText(lowUs) === durationText(highUs) ? undefined : durationRange(lowUs, highUs);
  }
  const [from, to] = [low, high].map((value) => countText(value < 100 ? value : Number(value.toPrecision(3))));
  return from === to ? undefined : `${from} to ${to}`;
}
