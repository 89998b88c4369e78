import { significantDigitsText } from '../../../report/numbers.ts';
import { type Colors, renderTable } from '../../../report/table.ts';
import type { ComparedMetric, ComparedValue } from './comparison.ts';

const UNCHECKED =
  'The twin is unchecked: the sources have no request latencies to compare it with. To check it, start the members with --metrics extensive and import two scrapes of each, or compare `etcdsim run` with what your clients measure.';

/** The real cluster's metrics beside those of its twin (its simulation), and whether the twin predicts the latencies. */
export function comparisonText(metrics: readonly ComparedMetric[], color: Colors): string {
  if (metrics.length === 0) return `${UNCHECKED}\n`;
  const members = metrics[0]!.values.map(({ member }) => member);
  const table = renderTable(
    {
      head: ['', ...members.flatMap((member) => [member, 'twin']), '', ''],
      rows: metrics.map(({ name, role, unit, values }) => [
        name,
        ...values.flatMap(({ own, twin, isAlike }) => [
          shown(own),
          isAlike === false ? color.yellow(shown(twin)) : shown(twin),
        ]),
        unit,
        role,
      ]),
      right: members.flatMap((_, i) => [2 * i + 1, 2 * i + 2]),
    },
    color,
  );
  return `${table}\n\n${verdict(metrics)}\n`;
}

function shown(value: number | undefined): string {
  return value === undefined ? '-' : significantDigitsText(Number(value.toPrecision(2)), 2);
}

/**
 * Says whether the twin predicts the real (`own`) latencies. Only `predicted` metrics count, not those that it was built from.
 */
export function verdict(metrics: readonly ComparedMetric[]): string {
  const compared = metrics
    .filter(({ role }) => role === 'predicted')
    .flatMap(({ name, unit, values }) => values.map((value) => ({ name, unit, ...value })))
    .filter(({ isAlike }) => isAlike !== undefined);
  if (compared.length === 0) return UNCHECKED;
  const misses = compared.filter(({ isAlike }) => !isAlike);
  const share = `${compared.length - misses.length} of ${compared.length} predicted latencies are within 25 % or 0.3 ms`;
  if (misses.length === 0) return `The twin looks like the original: ${share}.`;
  const worst = misses.reduce((a, b) => (ratio(b) > ratio(a) ? b : a));
  const worstText = `The largest difference is in ${worst.name.replace(', mean', '')} at ${worst.member}: ${shown(worst.twin)} instead of ${shown(worst.own)} ${worst.unit}.`;
  return `The twin differs from the original: ${share}.\n${worstText}`;
}

/** The larger value divided by the smaller, at most 1000. */
function ratio({ own = 0, twin = 0 }: ComparedValue): number {
  const [low, high] = own < twin ? [own, twin] : [twin, own];
  return high / Math.max(low, high / 1000);
}
