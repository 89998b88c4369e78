import type { ParsedInput } from '../parsed-input.js';

/** A kind of text that `import` understands. */
export interface InputFormat {
  /** What it is, as an error message and docs/guides/import.md list it. */
  readonly summary: string;
  /** How people get it: commands, or where the file is. */
  readonly get: string;
  /** The information that this format provides. */
  readonly tells: string;
  /** Number of characters. Longer texts, such as logs, are skipped, since parsing them could take minutes. */
  readonly longest?: number;
  /**
   * @returns undefined if the text is of another kind
   * @throws UsageError if it is of this kind, but damaged
   */
  read(text: string, source: string): readonly ParsedInput[] | undefined;
}
