/* Finds where the winner of a sweep's comparison changes along a numeric axis. A *line* is the cells that differ only in that axis. */

import { pairs, sort } from 'd3-array';
import type { AxisComparison } from '../../analysis/judging/comparison.ts';
import { DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import { describeCell, labelOf, nameInSentence, settingOf } from './axis-words.ts';
import { isNumeric } from './figure-layout.ts';
import { numberOf } from './scatter.ts';
import { type SweepComparison, winnerOf } from './sweep-comparison.ts';

/**
 * `with members = 5, the winner changes between load = 1 and 2`; empty if it changes in no line. Only the first line with a
 * change is described, and cells without a clear winner lie inside the range.
 *
 * @param first the row whose lines are tried first
 */
export function crossoverClause({ rows, axis, otherAxes, reference }: SweepComparison, first: AxisComparison): string {
  for (const along of otherAxes.filter(isNumeric)) {
    const fixed = otherAxes.filter((each) => each !== along);
    // A row compares only two values, and a third may beat both.
    const pairOf = (value: string): string =>
      axis.values.length > 2 ? `for ${settingOf(axis, value)} versus ${nameInSentence(axis, reference)}` : '';
    const lines = Map.groupBy(rows.filter(winnerOf), ({ cell, value }) =>
      [describeCell(fixed, cell), pairOf(value)].filter(Boolean).join(', '),
    );
    const valueIn = ({ cell }: AxisComparison) => cell[along.path];
    // The axis is named once: `between 0 ms and 15 ms one-way delay`, `between load = 1 and 2`.
    const [lowText, highText] = along.path === DELAY_AXIS ? [labelOf, settingOf] : [settingOf, labelOf];
    for (const [where, line] of sort(lines, ([, own]) => !own.includes(first))) {
      const neighbours = pairs(sort(line, (row) => numberOf(along, valueIn(row))));
      const changes = neighbours.filter(([low, high]) => winnerOf(low) !== winnerOf(high));
      const ranges = changes.map(
        ([low, high]) => `between ${lowText(along, valueIn(low))} and ${highText(along, valueIn(high))}`,
      );
      if (ranges.length > 0) return `${where && `${where}, `}the winner changes ${ranges.join(', and ')}`;
    }
  }
  return '';
}
