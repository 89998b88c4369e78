/** The standard width of text, which files always have. Printed text may be narrower: see cli/output/output.ts. */
export const COLUMNS = 100;

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes begin with one
const COLOR_CODE = /\u001b\[\d+m/g;

/** The columns that a text takes in a terminal. */
export function widthOf(text: string): number {
  return text.replace(COLOR_CODE, '').length;
}

/**
 * A space, unless it is between a number and its unit, or within the quoted value of a flag.
 * Two literal hyphens in the lookbehind would look like the start of an HTML comment, which the playground's build escapes.
 */
const BREAK = /(?:(?<!\d) | (?!(?:[mµu]?s|min|h|[kMGT]B|[KMGT]iB)\b|%))(?<!-{2}[a-z-]{1,20} "[^"]{0,80})/;

/** The pieces of a text between which a line may end. */
export const unbreakablePieces = (text: string): readonly string[] => text.split(BREAK);

/** Breaks a text at its spaces. A word that is longer than a line stays whole. */
export function linesOf(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  for (const word of unbreakablePieces(text)) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && widthOf(longer) <= columns) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

/** Lines that users paste into a shell. Shells have no common way to continue a line, so these are never wrapped. */
const LINES_TO_PASTE: readonly RegExp[] = [
  // A command with a flag, perhaps after a label such as `hint:`.
  /^\s*(?:\w+: )?(?:etcdsim|etcdctl|npx) (?:.* )?--?\w/,
  // A command without flags differs from a sentence about etcdsim only by its indentation or its label.
  /(?:^\s+|\b(?:replay|next): )(?:etcdsim|cp|curl) /,
  // A pipeline that begins with another program.
  /^\s.* \| etcdsim /,
  // Flags to add to a command.
  /^\s+--(?:set|vary) ["'\w]/,
];
/** A word, a number and its unit, or a flag and its quoted value, with the spaces before it. */
const WORD = new RegExp(` *(?:--[a-z-]{1,20} "[^"]*"|(?!${BREAK.source}).)+`, 'gs');
const INDENT = '  ';

/** An invisible character that marks a line as part of a script. */
const SCRIPT_MARK = '\u2060';

/** Marks shell code, which may have any form, so that `wrapLongLines` leaves it whole. That function removes the marks. */
export function markedAsScript(script: string): string {
  return script.replace(/^(?=.)/gm, SCRIPT_MARK);
}

/** Continues each line that is too long on further, indented lines. A command stays on one line. */
export function wrapLongLines(text: string, columns = COLUMNS): string {
  return text
    .split('\n')
    .map((line) => (widthOf(line) <= columns || isLineToPaste(line) ? line : wrapLine(line, columns)))
    .map((line) => (line.startsWith(SCRIPT_MARK) ? line.slice(1) : line))
    .join('\n');
}

function isLineToPaste(line: string): boolean {
  const plain = line.replace(COLOR_CODE, '');
  return line.startsWith(SCRIPT_MARK) || LINES_TO_PASTE.some((pattern) => pattern.test(plain));
}

function wrapLine(line: string, columns: number): string {
  const indent = /^ */.exec(line)![0] + INDENT;
  const [first = '', ...words] = line.match(WORD) ?? [];
  const lines = [first];
  for (const word of words) {
    const next = indent + word.trimStart();
    // A second word that fits no line, such as a long path, stays beside its label, where scripts look for it.
    const isPathOfLabel = lines.at(-1) === first && widthOf(next) > columns;
    if (isPathOfLabel || widthOf(lines.at(-1) + word) <= columns) lines[lines.length - 1] += word;
    else lines.push(next);
  }
  return lines.join('\n');
}
