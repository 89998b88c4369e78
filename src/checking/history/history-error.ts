export interface HistoryProblem {
  /** The first line is 1. */
  readonly line: number;
  readonly text: string;
}

/** Maximum number of errors to report, since every line of the wrong kind of file has one. */
const MAX_PROBLEMS = 20;

/** A history that cannot be read, with what is wrong with it, one `file:line: text` per line. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';

  constructor(file: string, problems: readonly HistoryProblem[]) {
    const lines = problems.slice(0, MAX_PROBLEMS).map(({ line, text }) => `${file}:${line}: ${text}`);
    const more = problems.length - lines.length;
    super([...lines, ...(more > 0 ? [`and ${more} more`] : [])].join('\n'));
  }
}
