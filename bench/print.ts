// Prints benchmark results as a table.

import { colors, renderTable } from '../src/report/table.ts';
import type { Row } from './measure.ts';

const color = colors(process.stdout.isTTY === true && !process.env.NO_COLOR);
const HEAD = ['benchmark', 'figure', 'value', 'unit', 'in kernel steps'];

export function print(rows: readonly Row[], { isComparison }: { isComparison: boolean }): void {
  const head = isComparison ? [...HEAD, 'other build', 'ratio'] : HEAD;
  const body = rows.map(({ benchmark, figure, value, unit, kernelSteps, against, ratio }) => [
    benchmark,
    figure,
    number(value),
    unit,
    kernelSteps === undefined ? '' : number(kernelSteps),
    ...(isComparison ? [number(against), ratio === undefined ? '' : ratio.toFixed(3)] : []),
  ]);
  console.log(`${renderTable({ head, rows: body, right: [2, 4, 5, 6] }, color)}\n`);
}

/** Formats a number with three significant digits, but keeps all digits before the decimal point. */
function number(value: number | undefined): string {
  if (value === undefined || Number.isNaN(value)) return '';
  const digits = Math.max(0, 2 - Math.floor(Math.log10(Math.abs(value) || 1)));
  return value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}
