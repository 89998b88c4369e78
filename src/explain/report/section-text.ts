/* Renders the sections of a report (each a question with its answer, table and notes) for a terminal or as Markdown. */

import { markdownTable, markdownText } from '../../report/markdown.ts';
import { answerLines, type Colors, renderTable, terminalLines } from '../../report/table.ts';
import { sentences } from '../../words/list.ts';
import type { ComparisonTable } from '../sweep/comparison-table.ts';
import type { ReportSection, SectionCell, SectionTable } from './section.ts';

/** Sections for a terminal, without their figures. The first one has the conclusion, so it comes last, and ends with its answer. */
export function sectionsText([first, ...others]: readonly ReportSection[], color: Colors): string {
  const parts = [
    ...others.flatMap((section) => [answerOf(section, color), ...detailsOf(section, color)]),
    ...(first === undefined ? [] : [...detailsOf(first, color), answerOf(first, color)]),
  ];
  return paragraphs(parts);
}

/**
 * Sections in their order, for output of several screens that is read from the top. If other sections follow the first, the last line
 * repeats its answer, since that is what a terminal shows when the command ends.
 */
export function sectionsInOrderText(sections: readonly ReportSection[], color: Colors): string {
  const parts = sections.flatMap((section) => [answerOf(section, color), ...detailsOf(section, color)]);
  if (sections.length > 1) parts.push(answerLines({ answer: `In short: ${sections[0]!.answer}`, reason: '' }, color));
  return paragraphs(parts);
}

/** Sections as Markdown, without their figures and commands. */
export function sectionsMarkdown(sections: readonly ReportSection[]): string {
  const parts = sections.flatMap(({ question, answer, reason, table, notes }) => {
    const heading = question.map((part) => (typeof part === 'string' ? part : part.setting)).join('');
    const line = (cells: readonly SectionCell[]) => table!.head.map((_, i) => markdownText(textOf(cells[i] ?? '')));
    return [
      `## ${markdownText(heading)}`,
      markdownText(sentences(answer, reason)),
      table?.rows.length
        ? markdownTable(
            line(table.head),
            table.rows.map(({ cells }) => line(cells)),
          ).join('\n')
        : '',
      ...notes.map(markdownText),
    ];
  });
  return paragraphs(parts);
}

const textOf = (cell: SectionCell): string => (typeof cell === 'string' ? cell : cell.text);

function answerOf({ answer, reason, cause }: ReportSection, color: Colors): string {
  return answer === '' ? '' : answerLines({ answer, reason: sentences(reason, cause) }, color);
}

function paragraphs(parts: readonly string[]): string {
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function detailsOf({ table, commands = [], notes }: ReportSection, color: Colors): readonly string[] {
  return [
    table === undefined || table.rows.length === 0 ? '' : tableText(table, color),
    color.script(commands.join('\n')),
    notes.map((note) => color.dim(terminalLines(note, color))).join('\n'),
  ];
}

function tableText({ head, rows }: SectionTable, color: Colors): string {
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

/** Each table below its title, and then their notes. */
export function comparisonTablesText(tables: readonly ComparisonTable[], color: Colors): string {
  const texts = tables.map(
    ({ title, head, rows, right }) => `${color.bold(title)}\n${renderTable({ head, rows, right }, color)}\n`,
  );
  const notes = [...new Set(tables.flatMap(({ notes }) => notes))];
  return [...texts, ...(notes.length === 0 ? [] : [`${color.dim(terminalLines(sentences(...notes), color))}\n`])].join(
    '\n',
  );
}
