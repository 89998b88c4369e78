import { groupBy } from '../../engine/index.js';
import { metricWords } from '../../explain/report/metric-words.js';
import type { SweptScenario } from '../../explain/report/swept-scenario.js';
import { readableLabels, shortNames, valuesOf } from '../../report/cells.js';
import { hasMissedFault } from '../../report/incomparable.js';
import { columnDecimals } from '../../report/numbers.js';
import type { Focus } from '../../report/sweep-focus.js';
import { type Colors, renderTable } from '../../report/table.js';
import { isIncomparable } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import { isSignificant, readTogether } from '../../run/sweep/many-comparisons.js';
import { pairedDifferences } from '../../run/sweep/paired-differences.js';
import { readableUnit } from '../../words/number.js';

/** More differences than these are summed up. */
const MAX_LINES = 20;

/**
 * Says in words how the cells of a sweep differ from those with the best value of one axis. All cells have the same random numbers,
 * so differences are taken pair by pair.
 *
 * @returns an empty text where there is nothing to compare, or only one run of each cell
 */
export function differencesText({ name, cells }: SweptScenario, { metric, ranked }: Focus, color: Colors): string {
  if (ranked === undefined) return '';
  const { axis, best: baseline } = ranked;
  const rows = readTogether(pairedDifferences(name, cells, { axis, baseline, metrics: [metric] }));
  if (rows.every(({ n }) => n < 2) || rows.every(isIncomparable)) return '';
  const otherAxes = Object.keys(rows[0]!.cell).filter((path) => path !== axis);
  const labelOf = labelsOf(cells);
  const title = `${metric} compared with ${labelOf(axis, baseline)}${rows.every(hasMissedFault) ? '' : ', the best'}`;
  const [axisName, ...names] = shortNames([axis, ...otherAxes]);
  const table =
    rows.length > MAX_LINES
      ? {
          head: [axisName!, title],
          rows: [...groupBy(rows, ({ value }) => value)].map(([value, all]) => [labelOf(axis, value), tallyText(all)]),
        }
      : {
          head: [axisName!, ...names, title],
          rows: rows.map((row) => [
            labelOf(axis, row.value),
            ...otherAxes.map((path) => labelOf(path, row.cell[path]!)),
            differenceWords(row, rows) + (hasMissedFault(row) ? '*' : ''),
          ]),
        };
  return `${renderTable({ ...table, right: [] }, color)}\n\n${color.dim(noteFor(rows))}\n`;
}

function labelsOf(cells: SweptScenario['cells']): (axis: string, value: string) => string {
  return (axis, value) => {
    const values = valuesOf(cells, axis);
    return readableLabels(values)[values.indexOf(value)]!;
  };
}

function noteFor({ length }: readonly DifferenceRow[]): string {
  const pairs = 'differences are between runs with the same random numbers; ± is the 95 % confidence interval';
  return length === 1
    ? pairs
    : `${pairs},\nadjusted for making ${length} comparisons at once (false discovery rate: 5 %)`;
}

/** `15 ms slower (± 1)` @param column the rows that share its unit and its precision */
export function differenceWords(row: DifferenceRow, column: readonly DifferenceRow[] = [row]): string {
  if (isIncomparable(row)) return 'cannot be compared';
  if (!isSignificant(row)) return 'no significant difference';
  const { lower, higher } = metricWords(row.metric, row.unit);
  const significant = column.filter(isSignificant);
  const { unit: name, size } = readableUnit(
    row.unit,
    Math.max(...significant.map(({ difference }) => Math.abs(difference))),
  );
  const decimals = columnDecimals(
    significant.map(({ difference, ciLow, ciHigh, n }) => ({
      mean: difference / size,
      ciLow: ciLow / size,
      ciHigh: ciHigh / size,
      n,
    })),
  );
  const halfWidth = (row.ciHigh - row.ciLow) / 2 / size;
  const unit = name === 'count' || name === 'ratio' ? '' : name === '1/s' ? '/s' : ` ${name}`;
  const word = row.difference < 0 ? lower : higher;
  const amount = Math.abs(row.difference) / size;
  if (row.isLowerBound || row.isBaselineLowerBound) return `over ${amount.toFixed(decimals)}${unit} ${word}`;
  // Equal differences may differ by rounding errors.
  if (halfWidth <= 1e-9 * amount) return `${amount.toFixed(decimals)}${unit} ${word}`;
  return `${amount.toFixed(decimals)}${unit} ${word} (± ${halfWidth.toFixed(decimals)})`;
}

/** `faster in 45 cells, no significant difference in 5` */
function tallyText(rows: readonly DifferenceRow[]): string {
  const { lower, higher } = metricWords(rows[0]!.metric, rows[0]!.unit);
  const comparable = rows.filter((row) => !isIncomparable(row));
  const significant = comparable.filter(isSignificant);
  const less = significant.filter(({ difference }) => difference < 0).length;
  const parts = [
    [lower, less],
    [higher, significant.length - less],
    ['no significant difference', comparable.length - significant.length],
    ['cannot be compared', rows.length - comparable.length],
  ] as const;
  return parts
    .flatMap(([word, count]) => (count === 0 ? [] : [`${word} in ${count} ${count === 1 ? 'cell' : 'cells'}`]))
    .join(', ');
}
