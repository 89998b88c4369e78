/*
 * Finds the key path at the cursor in YAML text, for autocompletion.
 * Example: at the end of `faults: [{ action: cr`, the path is ['faults', 0, 'action'], and a value is expected.
 */
import type { KeyPath, PathSegment } from '../../scenario/path.ts';

/** Where in a scenario the cursor is, found without a parser, since a text that is being written is seldom valid. */
export interface CursorPlace {
  /** The map or list around the cursor, or the key whose value it is in. Elements of lists all count as 0. */
  readonly path: KeyPath;
  readonly expects: 'key' | 'value';
  /** Where the word at the cursor begins. */
  readonly from: number;
}

/** Captures a line's indentation, its list dashes, and its key if it has one. */
const LINE = /^(\s*)((?:- +)*)(?:([\w.[\]-]+):(?=\s|$))?/;

export function cursorPlace(text: string, offset: number): CursorPlace {
  const before = text.slice(0, offset);
  const flow = openBrackets(before);
  if (flow !== undefined) {
    const outside = cursorPlace(text, flow.from);
    return { path: [...outside.path, ...flow.path], expects: flow.expects, from: flow.wordFrom };
  }
  const lines = before.split('\n');
  const line = lines.pop()!;
  const [head, indent = '', dashes = '', key] = LINE.exec(line)!;
  const own: PathSegment[] = key === undefined ? [] : [key];
  const above = pathAbove(lines, { indent: indent.length, dashes });
  const rest = line.slice(head.length);
  const from = offset - rest.trimStart().length;
  // A dash alone may be followed by a value as well as by a key.
  return { path: [...above, ...own], expects: key === undefined ? 'key' : 'value', from };
}

/** The keys and lists that a line belongs to, from its indentation. */
function pathAbove(lines: readonly string[], { indent, dashes }: { readonly indent: number; readonly dashes: string }) {
  const path: PathSegment[] = [];
  let column = indent + dashes.length;
  /** Whether a list has just been left, whose key may be in the same column as its dashes. */
  let isBelowDash = false;
  if (dashes !== '') {
    path.unshift(0);
    column = indent;
    isBelowDash = true;
  }

  // Walk upwards. Each key or dash that is further left than the last one is an ancestor.
  for (const line of lines.toReversed()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, itsIndent = '', itsDashes = '', key] = LINE.exec(line)!;
    const keyColumn = itsIndent.length + itsDashes.length;
    if (key !== undefined && (keyColumn < column || (isBelowDash && keyColumn === column && itsDashes === ''))) {
      path.unshift(key);
      column = keyColumn;
      isBelowDash = false;
    }
    if (itsDashes !== '' && itsIndent.length < column) {
      path.unshift(0);
      column = itsIndent.length;
      isBelowDash = true;
    }
  }
  return path;
}

/** An unclosed `{` or `[` at offset `from`, with the key of its current entry and the offset of the current word. */
interface Bracket {
  readonly from: number;
  readonly isMap: boolean;
  key: string | undefined;
  wordFrom: number;
}

/** The cursor's path within flow-style YAML, from the outermost unclosed bracket on; undefined if there is none. */
function openBrackets(before: string) {
  const open: Bracket[] = [];
  let quote = '';

  // Keep a stack of open brackets, skipping quotes and comments. A comma starts an entry, and a colon ends its key.
  for (let i = 0; i < before.length; i++) {
    const char = before[i]!;
    const inner = open.at(-1);
    if (quote !== '') {
      if (char === quote || (char === '\n' && inner === undefined)) quote = '';
    } else if (char === '#' && /\s/.test(before[i - 1] ?? ' ')) {
      const end = before.indexOf('\n', i);
      i = end < 0 ? before.length : end;
    } else if ((char === '"' || char === "'") && /[\s[{,]/.test(before[i - 1] ?? ' ')) quote = char;
    else if ((char === '{' || char === '[') && /[\s[{,]/.test(before[i - 1] ?? ' ')) {
      open.push({ from: i, isMap: char === '{', key: undefined, wordFrom: i + 1 });
    } else if (inner !== undefined && (char === '}' || char === ']')) open.pop();
    else if (inner !== undefined && char === ',') Object.assign(inner, { key: undefined, wordFrom: i + 1 });
    else if (inner?.isMap && char === ':' && /\s/.test(before[i + 1] ?? ' ')) {
      Object.assign(inner, { key: before.slice(inner.wordFrom, i).trim(), wordFrom: i + 1 });
    }
  }
  const outer = open[0];
  const inner = open.at(-1);
  if (outer === undefined || inner === undefined) return undefined;
  const path = open.flatMap(({ isMap, key }): PathSegment[] => (isMap ? (key === undefined ? [] : [key]) : [0]));
  const spaces = /^\s*/.exec(before.slice(inner.wordFrom))![0].length;
  const expects: CursorPlace['expects'] = inner.isMap && inner.key === undefined ? 'key' : 'value';
  return { from: outer.from, path, expects, wordFrom: inner.wordFrom + spaces };
}
