import { answerLines, type Colors, renderTable, terminalLines } from '../../report/table.js';
import { sentences } from '../../words/list.js';
import type { RatioView } from './ratios.js';
import type { ReportSection, SectionCell, SectionTable } from './section.js';

/** Sections for a terminal, without their figures. The first one has the conclusion, so it comes last, and ends with its answer. */
export function sectionsText([first, ...others]: readonly ReportSection[], color: Colors): string {
  const answerOf = ({ answer, reason, cause }: ReportSection): string =>
    answer === '' ? '' : answerLines({ answer, reason: sentences(reason, cause) }, color);
  const parts = [
    ...others.flatMap((section) => [answerOf(section), ...detailsOf(section, color)]),
    ...(first === undefined ? [] : [...detailsOf(first, color), answerOf(first)]),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function detailsOf({ table, commands = [], notes }: ReportSection, color: Colors): readonly string[] {
  return [
    table === undefined || table.rows.length === 0 ? '' : tableText(table, color),
    commands.join('\n'),
    notes.map((note) => color.dim(terminalLines(note))).join('\n'),
  ];
}

function tableText({ head, rows }: SectionTable, color: Colors): string {
  const textOf = (cell: SectionCell): string => (typeof cell === 'string' ? cell : cell.text);
  const isText = (cell: SectionCell | undefined): boolean => typeof cell === 'object' && cell.look === 'text';
  const right = [...head.keys()].filter(
    (i) => i > 0 && ![head, ...rows.map(({ cells }) => cells)].some((row) => isText(row[i])),
  );
  // A row of one cell is the heading of the rows below it.
  const body = rows.map(({ cells }) =>
    cells.map((cell) => (cells.length === 1 ? color.bold(textOf(cell)) : textOf(cell))),
  );
  return renderTable({ head: head.map(textOf), rows: body, right }, color);
}

export function ratioText({ title, note, ...table }: RatioView, color: Colors): string {
  return `${color.bold(title)}\n${renderTable(table, color)}\n\n${color.dim(note)}\n`;
}
