import { significant } from '../../../report/numbers.js';
import { type Colors, renderTable } from '../../../report/table.js';
import type { ComparedMetric, ComparedValue } from './comparison.js';

/** A twin of which this share of the metrics is alike is a good one. */
const GOOD = 0.8;

/** The metrics of the cluster beside those of its twin, and whether they look alike. */
export function comparisonText(figures: readonly ComparedMetric[], color: Colors): string {
  const members = figures[0]?.values.map(({ member }) => member) ?? [];
  const table = renderTable(
    {
      head: ['', ...members.flatMap((member) => [member, 'twin']), ''],
      rows: figures.map(({ name, unit, values }) => [
        name,
        ...values.flatMap(({ own, twin, isAlike }) => [
          shown(own),
          isAlike === false ? color.yellow(shown(twin)) : shown(twin),
        ]),
        unit,
      ]),
      right: members.flatMap((_, i) => [2 * i + 1, 2 * i + 2]),
    },
    color,
  );
  return `${table}\n\n${verdict(figures)}\n`;
}

function shown(value: number | undefined): string {
  return value === undefined ? '-' : significant(Number(value.toPrecision(2)), 2);
}

/** Whether the twin looks like the original, in words. */
export function verdict(figures: readonly ComparedMetric[]): string {
  const all = figures.flatMap(({ name, unit, values }) => values.map((value) => ({ name, unit, ...value })));
  const compared = all.filter(({ isAlike }) => isAlike !== undefined);
  if (compared.length === 0) return 'Nothing that was measured can be compared with the twin.';
  const alike = compared.filter(({ isAlike }) => isAlike);
  const share = `${alike.length} of ${compared.length} figures differ by less than 25 %, or by next to nothing`;
  if (alike.length === compared.length) return 'The twin looks like the original: no figure differs by more than 25 %.';
  const worst = compared.filter(({ isAlike }) => !isAlike).reduce((a, b) => (ratio(b) > ratio(a) ? b : a));
  const most = `What differs most is ${worst.name.replace(', mean', '')} of ${worst.member}: ${shown(worst.twin)} instead of ${shown(worst.own)} ${worst.unit}.`;
  if (alike.length >= GOOD * compared.length) return `The twin looks like the original: ${share}.\n${most}`;
  return `The twin does not look much like the original: only ${share}.\n${most}`;
}

/** How many times one is the other. */
function ratio({ own = 0, twin = 0 }: ComparedValue): number {
  const [low, high] = own < twin ? [own, twin] : [twin, own];
  return high / Math.max(low, high / 1000);
}
