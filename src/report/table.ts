import Table from 'cli-table3';
import { createColors } from 'picocolors';
import { cleanText } from './clean-text.js';
import { wrapText } from './figure-frame.js';

interface TableData {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Positions of the columns that are aligned to the right, as numbers are. */
  readonly right: readonly number[];
}

/** Functions that colour a text, or leave it as it is if colours are disabled. */
export type Colors = ReturnType<typeof createColors>;

/** @param enabled from NO_COLOR and whether the output is a terminal */
export function colors(enabled: boolean): Colors {
  return createColors(enabled);
}

const NO_RULES = Object.fromEntries(
  ['top', 'bottom', 'left', 'mid', 'right'].flatMap((side) =>
    ['', '-mid', '-left', '-right'].map((part) => [side + part, '']),
  ),
);

/** A table in plain columns, without rules. Ends without a newline. */
export function renderTable({ head, rows, right }: TableData, color: Colors): string {
  const table = new Table({
    head: head.map((cell) => color.bold(cell)),
    chars: { ...NO_RULES, middle: '  ' },
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
    colAligns: head.map((_, column) => (right.includes(column) ? 'right' : 'left')),
  });
  const clean = (cell: string): string => cleanText(cell, { keepColors: color.isColorSupported });
  for (const row of rows) table.push(row.map(clean));
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .join('\n');
}

/** Columns of the terminal that everybody has. */
const TERMINAL = 80;

/** A paragraph in lines that fit every terminal. */
export function terminalLines(text: string): string {
  return wrapText(cleanText(text), { width: TERMINAL, size: 1 / 0.56 }).join('\n');
}

/** An answer in bold, and below it the reason. */
export function answerLines(
  { answer, reason }: { readonly answer: string; readonly reason: string },
  color: Colors,
): string {
  return color.bold(terminalLines(answer)) + (reason === '' ? '' : `\n${terminalLines(reason)}`);
}
