/*
 * Formats tables and paragraphs for a terminal or a text file. A table that is too wide even with wrapped text
 * is split into *blocks* of columns, printed one below the other.
 */
import Table from 'cli-table3';
import { greatest, max, sum } from 'd3-array';
import { createColors } from 'picocolors';
import { COLUMNS, linesOf, widthOf } from '../words/lines.ts';
import { cleanText } from './clean-text.ts';

interface TableData {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Positions of the columns that are aligned to the right, as numbers are. */
  readonly right: readonly number[];
}

/** How text is styled: functions that colour it, or leave it as it is if colours are disabled, and the width that it must fit. */
export type Colors = ReturnType<typeof createColors> & {
  readonly columns: number;
  /** Keeps lines of shell code from being wrapped. */
  script(text: string): string;
};

/** A style with the standard width, as for a file. For printed text, use `styleOf` in cli/output/output.ts. */
export function colors(enabled: boolean): Colors {
  return { ...createColors(enabled), columns: COLUMNS, script: (text) => text };
}

const NO_BORDERS = Object.fromEntries(
  ['top', 'bottom', 'left', 'mid', 'right'].flatMap((side) =>
    ['', '-mid', '-left', '-right'].map((part) => [side + part, '']),
  ),
);

const GAP = '  ';
/** Texts are never wrapped to fewer characters than this. */
const MIN_TEXT_WIDTH = 16;

/**
 * A table in plain columns, without rules. Ends without a newline.
 *
 * It fits a terminal. Long texts are wrapped for that, and if this is not enough, further columns stand in a table of their own below.
 */
export function renderTable({ head, rows, right }: TableData, color: Colors): string {
  const clean = (cell: string): string => cleanText(cell, { keepColors: color.isColorSupported });
  const columns = head.map((name, i) =>
    columnOf([name, ...rows.map((row) => row[i] ?? '')].map(clean), right.includes(i)),
  );
  if (right.length === 0 && totalOf(columns, 'minWidth') > color.columns) return drawAsList(columns, color);
  return blocksOf(columns, color.columns)
    .map((block) => drawBlock(narrowed(block, color.columns), color))
    .join('\n\n');
}

interface Column {
  /** The heading first. */
  readonly cells: readonly string[];
  readonly isRight: boolean;
  readonly width: number;
  /** Its width when wrapped as far as possible. In a numeric column, only the heading wraps. */
  readonly minWidth: number;
}

function columnOf(cells: readonly string[], isRight: boolean): Column {
  const widest = (texts: readonly string[]): number => max(texts, widthOf) ?? 0;
  const width = widest(cells.flatMap((cell) => cell.split('\n')));
  const unbreakable = cells.flatMap((cell, row) => cell.split(isRight && row > 0 ? '\n' : /\s/));
  // A heading may wrap down to the width of the texts below it.
  const textWidth = isRight ? 0 : Math.min(MIN_TEXT_WIDTH, widest(cells.slice(1)));
  return { cells, isRight, width, minWidth: Math.min(width, Math.max(widest(unbreakable), textWidth)) };
}

/** The width of the columns and of the gaps between them. */
function totalOf(columns: readonly Column[], of: 'width' | 'minWidth'): number {
  return sum(columns, (column) => column[of] + GAP.length) - GAP.length;
}

/** Splits columns into blocks that fit. The text columns at the left identify a row, so each block repeats them. */
function blocksOf(columns: readonly Column[], maxWidth: number): readonly (readonly Column[])[] {
  const firstNumber = columns.findIndex(({ isRight }) => isRight);
  const keyColumns = columns.slice(0, Math.max(1, firstNumber));
  const blocks = [keyColumns];
  for (const column of columns.slice(keyColumns.length)) {
    const last = blocks.at(-1)!;
    const fits = last.length === keyColumns.length || totalOf([...last, column], 'minWidth') <= maxWidth;
    if (fits) blocks[blocks.length - 1] = [...last, column];
    else blocks.push([...keyColumns, column]);
  }
  return blocks;
}

/** Narrows the widest columns until the table fits. */
function narrowed(block: readonly Column[], maxWidth: number): readonly Column[] {
  const columns = block.map((column) => ({ ...column }));
  for (let overflow = totalOf(block, 'width') - maxWidth; overflow > 0; overflow--) {
    const widest = greatest(
      columns.filter(({ width, minWidth }) => width > minWidth),
      ({ width }) => width,
    );
    if (widest === undefined) break;
    widest.width--;
  }
  return columns;
}

/** For a table of texts that have no room side by side: the last cell of each row stands indented below the others. */
function drawAsList(columns: readonly Column[], color: Colors): string {
  const indent = GAP.repeat(2);
  const items = columns.at(-1)!.cells.map((text, row) => {
    const title = columns
      .slice(0, -1)
      .map(({ cells }) => cells[row])
      .join(GAP);
    const lines = text.split('\n').flatMap((line) => linesOf(line, color.columns - indent.length));
    return [title, ...lines.map((line) => indent + line)]
      .map((line) => line.trimEnd())
      .filter(Boolean)
      .join('\n');
  });
  return [color.bold(items[0]), ...items.slice(1)].join('\n');
}

function drawBlock(columns: readonly Column[], color: Colors): string {
  const [head = [], ...rows] = (columns[0]?.cells ?? []).map((_, row) =>
    columns.map(({ cells, width }) => cells[row]!.split('\n').flatMap((line) => linesOf(line, width))),
  );
  const table = new Table({
    head: head.map((lines) => lines.map((line) => color.bold(line)).join('\n')),
    chars: { ...NO_BORDERS, middle: GAP },
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
    colAligns: columns.map(({ isRight }) => (isRight ? 'right' : 'left')),
  });
  for (const row of rows) table.push(row.map((lines) => lines.join('\n')));
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .join('\n');
}

/** Prose is easier to read in shorter lines than tables have. */
const PROSE_COLUMNS = 80;

/** A paragraph in lines that fit the terminal. */
export function terminalLines(text: string, { columns } = { columns: COLUMNS }): string {
  return linesOf(cleanText(text).replace(/\s+/g, ' '), Math.min(columns, PROSE_COLUMNS)).join('\n');
}

/** An answer in bold, and below it the reason. */
export function answerLines(
  { answer, reason }: { readonly answer: string; readonly reason: string },
  color: Colors,
): string {
  return color.bold(terminalLines(answer, color)) + (reason === '' ? '' : `\n${terminalLines(reason, color)}`);
}
