// The parts of Jupyter's notebook format that the scripts and tests use.

export interface CellOutput {
  readonly output_type: string;
  /** The lines that were written to a stream. */
  readonly text?: readonly string[];
  /** A displayed value, by MIME type. */
  readonly data?: Readonly<Record<string, unknown>> | undefined;
}

export interface NotebookCell {
  readonly cell_type: string;
  /** The lines, each with its line break. */
  source: string[];
}

export interface CodeCell extends NotebookCell {
  readonly cell_type: 'code';
  readonly outputs: CellOutput[];
}

export interface Notebook {
  readonly cells: readonly NotebookCell[];
  readonly metadata: { readonly kernelspec: { readonly language: string } };
}

export function codeCells({ cells }: Notebook): CodeCell[] {
  return cells.filter((cell): cell is CodeCell => cell.cell_type === 'code');
}
