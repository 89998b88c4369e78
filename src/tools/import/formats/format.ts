import type { ParsedInput } from '../parsed-input.ts';

/** Why a text that was meant to be in some format cannot be read. */
export interface NearMiss {
  readonly line?: number;
  readonly why: string;
  readonly hint: string;
}

/** A kind of text that `import` understands. */
export interface InputFormat {
  /** What the format is, for the list in an error message and in docs/guides/import.md. */
  readonly summary: string;
  /** How people get it: commands, or where the file is. */
  readonly get: string;
  /** The information that this format provides. */
  readonly tells: string;
  /** The maximum length of a text in this format, in characters. Longer texts are not tried, since that could take minutes. */
  readonly longest?: number;
  /**
   * @returns undefined if the text is of another kind
   * @throws UsageError if it is of this kind, but damaged
   */
  read(text: string, source: string): readonly ParsedInput[] | undefined;
  /** Called for a text that no format has read. Returns undefined unless the text is evidently meant to be of this kind. */
  nearMiss?(text: string): NearMiss | undefined;
}
