/*
 * Finds what is wrong with a scenario file as YAML, and words it for users: bad characters, syntax errors, duplicate keys, bad
 * aliases and deep nesting. `placeAt` converts an offset in the text to a line and column.
 */

import { type Document, isMap, isScalar, isSeq, type Node, visit, type YAMLError, type YAMLMap } from 'yaml';
import type { ErrorPlace, ScenarioError } from './error.ts';
import { formatPath, type KeyPath, type PathSegment } from './path.ts';

const MAX_PROBLEMS = 20;

/** Converts the parser's errors, without duplicates. If the file is nested too deeply, that is the only error. */
export function yamlProblems(
  all: readonly YAMLError[],
  document: Document.Parsed,
  placeAt: (offset: number) => ErrorPlace,
) {
  // Garbage can have one problem per character.
  const problems = all.slice(0, 5 * MAX_PROBLEMS);
  const deep = problems.find((problem) => pathAt(document, problem.pos[0]).length > MAX_DEPTH);
  if (deep) return [tooDeep(document, deep.pos[0], placeAt)];
  const seen = new Set<string>();
  return problems
    .map((problem) => yamlProblem(problem, document, placeAt))
    .filter((error) => {
      const key = JSON.stringify([error.place, error.message]);
      return !seen.has(key) && seen.add(key);
    })
    .slice(0, MAX_PROBLEMS);
}

function tooDeep(document: Document.Parsed, offset: number, placeAt: (offset: number) => ErrorPlace): ScenarioError {
  return { place: placeAt(offset), path: formatPath(pathAt(document, offset).slice(0, 3)), ...TOO_DEEP };
}

function yamlProblem(
  problem: YAMLError,
  document: Document.Parsed,
  placeAt: (offset: number) => ErrorPlace,
): ScenarioError {
  const openedAt = unclosedAt(problem, document);
  const offset = openedAt ?? problem.pos[0];
  const words = (openedAt === undefined ? YAML_WORDS[problem.code] : UNCLOSED) ?? [
    `expected YAML, found something else: ${lowerFirst(problem.message)}`,
  ];
  return {
    place: placeAt(offset),
    path: problem.code === 'MULTIPLE_DOCS' ? '' : formatPath(pathAt(document, offset)),
    message: words[0],
    hint: words[1] ?? 'compare the lines above and below: indentation, quotes, brackets, a space after each colon',
  };
}

/** The parser notices a missing quote, bracket or brace only where it has to end the value. @returns where that value begins */
function unclosedAt({ code, pos }: YAMLError, document: Document.Parsed): number | undefined {
  if (code !== 'MISSING_CHAR' && code !== 'BAD_INDENT') return undefined;
  let innermost: number | undefined;
  visit(document, {
    Value(_, node) {
      const hasOpening = isScalar(node) ? node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE' : node.flow;
      if (hasOpening && node.range?.[1] === pos[0]) innermost = node.range[0];
    },
  });
  return innermost;
}

const UNCLOSED = [
  'expected a closing quote, bracket or brace for this one, found none',
  'close it, or indent the lines that continue it',
] as const;

/** Path of the innermost value around an offset, as far as the text could be read. */
export function pathAt(document: Document.Parsed, offset: number): KeyPath {
  const path: PathSegment[] = [];
  let node: unknown = document.contents;
  for (;;) {
    let next: unknown;
    if (isMap(node)) {
      const pair = node.items.findLast((item) => (rangeOf(item.key)?.[0] ?? Number.POSITIVE_INFINITY) <= offset);
      // If the key is not a name, it is part of a broken line.
      if (pair === undefined || !isScalar(pair.key) || !/^[\w<.-]+$/.test(String(pair.key.value))) return path;
      path.push(String(pair.key.value));
      next = pair.value;
    } else if (isSeq(node)) {
      const index = node.items.findLastIndex((item) => (rangeOf(item)?.[0] ?? Number.POSITIVE_INFINITY) <= offset);
      if (index < 0) return path;
      path.push(index);
      next = node.items[index];
    } else {
      return path;
    }
    const range = rangeOf(next);
    if (range === undefined || offset < range[0] || offset > range[2]) return path;
    node = next;
  }
}

/** The parser's error codes in plain words. */
const YAML_WORDS: Readonly<Record<string, readonly [string, string?]>> = {
  MISSING_CHAR: ['expected a closing quote, bracket or brace, found none', 'close what is open'],
  MULTIPLE_DOCS: ['expected one document, found a second one', 'one file, one scenario: remove what follows ---'],
  TAB_AS_INDENT: ['expected spaces, found a tab', 'indent with spaces'],
  TAG_RESOLVE_FAILED: ['expected plain YAML, found a tag', 'remove the tag (!...)'],
};

export function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** Valid YAML that no scenario may have: repeated keys, keys that are not names, dangling aliases, deep nesting. */
export function structuralProblems(
  document: Document.Parsed,
  placeAt: (offset: number) => ErrorPlace,
): ScenarioError[] {
  const errors: ScenarioError[] = [];
  const anchors = new Map<string, unknown>();
  const add = (node: unknown, message: string, hint: string) => {
    const offset = rangeOf(node)?.[0] ?? 0;
    if (errors.length < MAX_PROBLEMS) {
      errors.push({ place: placeAt(offset), path: formatPath(pathAt(document, offset)), message, hint });
    }
  };
  visit(document, {
    Scalar(_, node) {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
    Collection(_, node, path) {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      if (isMap(node)) for (const { key, message, hint } of badKeys(node)) add(key, message, hint);
      if (path.length / 2 <= MAX_DEPTH) return undefined;
      errors.push(tooDeep(document, rangeOf(node)?.[0] ?? 0, placeAt));
      return visit.BREAK;
    },
    Alias(_, { source, range }, path) {
      const anchor = anchors.get(source);
      const hint = 'write the value out';
      if (anchor === undefined) {
        add({ range }, `expected an anchor &${source} before its alias, found none`, hint);
      } else if (path.includes(anchor as never)) {
        add({ range }, `expected an alias of something else, found *${source} within itself`, hint);
      }
    },
  });
  return errors;
}

interface BadKey {
  readonly key: unknown;
  readonly message: string;
  readonly hint: string;
}

/** Duplicate keys, and keys that are not names. The parser's own check is not used, since it takes quadratic time. */
function badKeys(map: YAMLMap): readonly BadKey[] {
  const seen = new Set<string>();
  const bad: BadKey[] = [];
  for (const { key } of map.items) {
    const name = isScalar(key) ? String(key.value) : undefined;
    if (name === undefined || name === '<<') {
      const found = name ?? 'a list, a map or an alias';
      bad.push({ key, message: `expected a name as key, found ${found}`, hint: 'write the keys out' });
    } else if (seen.has(name)) {
      bad.push({ key, message: 'expected each key once, found it a second time', hint: 'remove one of the two' });
    } else {
      seen.add(name);
    }
  }
  return bad;
}

export function firstAliasOffset(document: Document.Parsed): number {
  let offset = 0;
  visit(document, {
    Alias(_, node) {
      offset = rangeOf(node)?.[0] ?? 0;
      return visit.BREAK;
    },
  });
  return offset;
}

/** Offsets at which a node begins, its value ends, and the node ends. */
export function rangeOf(node: unknown): readonly [number, number, number] | undefined {
  return (node as Node | null | undefined)?.range ?? undefined;
}

/** More levels than any scenario needs. */
const MAX_DEPTH = 24;
/** The nesting limit before parsing. It is generous, since brackets in strings and comments are counted too. */
const MAX_UNPARSED_DEPTH = 200;
export const TOO_DEEP = {
  message: `expected at most ${MAX_DEPTH} levels, found lists or maps nested too deeply`,
  hint: 'no scenario needs more than a few',
};

interface TextPlace {
  /** 1-based. */
  readonly line: number;
  readonly column: number;
  readonly source: string;
}

const BLANKS = /[ \t\u00a0\u2007\u202f]+/g;
const NO_BREAK_SPACES = /[\u00a0\u2007\u202f]/g;

/** Cleans up pasted text without changing any offset: Markdown fences become comments, and a lone CR becomes a newline. */
export function cleanPastedText(text: string): string {
  return withPlainBlanks(text.replace(/\r(?!\n)/g, '\n').replace(/`(?=``\w*\r?\n)(?<=^\s*`)|`(?=``\s*$)/g, '#'));
}

/**
 * Replaces no-break spaces by plain ones where YAML expects these: before a line, and beside its punctuation. Text from a web page has
 * them, and nobody sees them. Those within a text stay, and no offset changes.
 */
function withPlainBlanks(text: string): string {
  return text.replace(BLANKS, (blanks, offset: number) => {
    const isSyntactic =
      /[\s:,[{-]/.test(text[offset - 1] ?? '\n') || /[\s\]},#]/.test(text[offset + blanks.length] ?? '\n');
    return isSyntactic ? blanks.replace(NO_BREAK_SPACES, ' ') : blanks;
  });
}

/** The first control character, or the first bytes that are not UTF-8. */
export function firstInvalidCharacter(lines: readonly string[]): (TextPlace & { readonly what: string }) | undefined {
  for (const [i, source] of lines.entries()) {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is looked for
    const column = source.search(/[\u0000-\u0008\u000b-\u001f\u007f\ufffd]/);
    if (column < 0) continue;
    const bad = source.charCodeAt(column);
    const what =
      bad === 0xfffd ? 'bytes that are not UTF-8' : `control character 0x${bad.toString(16).padStart(2, '0')}`;
    return { line: i + 1, column: column + 1, what, source };
  }
  return undefined;
}

/** Finds nesting that would exhaust the parser's stack: open brackets, and dashes in one line. */
export function firstTooDeep(lines: readonly string[]): TextPlace | undefined {
  let depth = 0;
  for (const [i, source] of lines.entries()) {
    const dashes = /^\s*(?:[-?:]\s+)*/.exec(source)![0];
    const marks = dashes.replace(/\s/g, '').length;
    if (marks > MAX_UNPARSED_DEPTH) return { line: i + 1, column: dashes.trimEnd().length, source };
    for (let column = 0; column < source.length; column++) {
      const char = source[column]!;
      if (char === '[' || char === '{') depth++;
      else if ((char === ']' || char === '}') && depth > 0) depth--;
      if (depth > MAX_UNPARSED_DEPTH) return { line: i + 1, column: column + 1, source };
    }
  }
  return undefined;
}

/** The section that a line seems to belong to. */
export function sectionAbove(lines: readonly string[], line: number): string {
  const key = /^([A-Za-z][\w-]*):/;
  const above = lines.slice(0, line).findLast((text) => key.test(text));
  return above === undefined ? '' : key.exec(above)![1]!;
}
