import { type Document, isAlias, isMap, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import type { ErrorPlace, ScenarioError } from './error.js';
import { formatPath, type KeyPath, type PathSegment } from './path.js';
import { decodeText, LARGEST_SCENARIO } from './text-encoding.js';
import {
  firstAliasOffset,
  firstRubbish,
  firstTooDeep,
  lowerFirst,
  pathAt,
  rangeOf,
  sectionAbove,
  structuralProblems,
  TOO_DEEP,
  withoutWrapping,
  yamlProblems,
} from './yaml-problems.js';

/** A scenario file as plain data, with the place of every key and value. */
export interface ScenarioDocument {
  readonly data: unknown;
  /** The place of the value at a path or of its key; if there is none, that of the nearest value above it. */
  place(path: KeyPath, what?: 'value' | 'key'): ErrorPlace;
  /** Whether the file itself has something at this path. */
  has(path: KeyPath): boolean;
  /** The value's text as written, or undefined where there is none. */
  textOf(path: KeyPath): string | undefined;
}

type DocumentReading =
  | { readonly ok: true; readonly document: ScenarioDocument }
  | { readonly ok: false; readonly errors: readonly ScenarioError[] };

/** Each use of an anchor counts with everything that it expands to. */
const MAX_ALIASES = 100;

let cached:
  | { readonly input: string | Uint8Array; readonly file: string; readonly reading: DocumentReading }
  | undefined;

/**
 * Reads YAML, or says with line and column why it is not YAML.
 *
 * Caches the parsed YAML, since a sweep reads the same scenario once per cell.
 */
export function readDocument(input: string | Uint8Array, file: string): DocumentReading {
  if (cached?.input !== input || cached.file !== file) cached = { input, file, reading: read(input, file) };
  return cached.reading;
}

function read(input: string | Uint8Array, file: string): DocumentReading {
  const fileError = (message: string, hint?: string, line = 1, column = 1, source?: string): DocumentReading => ({
    ok: false,
    errors: [{ place: { kind: 'file', file, line, column, source }, path: '', message, hint }],
  });
  if (input.length > LARGEST_SCENARIO) {
    return fileError(`expected a scenario file of at most 256 KiB, found ${input.length} bytes`, 'is it a scenario?');
  }
  // `firstRubbish` finds the U+FFFD of bytes that are no text.
  const text = withoutWrapping(typeof input === 'string' ? input : decodeText(input));
  const lines = text.split(/\r\n|\r|\n/);
  const rubbish = firstRubbish(lines);
  if (rubbish) {
    const hint = 'a scenario is a YAML file in UTF-8';
    return fileError(`expected text, found ${rubbish.what}`, hint, rubbish.line, rubbish.column, rubbish.source);
  }
  if (text.replace(/^\s*#.*$/gm, '').trim() === '') {
    return fileError('expected a scenario, found an empty file', 'start from a copy of the shipped scenario hello');
  }
  const deep = firstTooDeep(lines);
  if (deep) {
    const place: ErrorPlace = { kind: 'file', file, ...deep };
    return { ok: false, errors: [{ place, path: sectionAbove(lines, deep.line), ...TOO_DEEP }] };
  }
  const lineCounter = new LineCounter();
  let document: Document.Parsed;
  try {
    document = parseDocument(text, {
      lineCounter,
      uniqueKeys: false,
      strict: true,
      version: '1.2',
      prettyErrors: false,
    });
  } catch (error) {
    if (error instanceof RangeError)
      return fileError('expected a scenario, found lists or maps nested too deeply', 'no scenario needs many levels');
    throw error;
  }
  const at = (offset: number): ErrorPlace => {
    const { line, col } = lineCounter.linePos(Math.min(offset, text.length));
    const start = lineCounter.lineStarts[line - 1] ?? 0;
    const source = text.slice(start).split(/\r\n|\r|\n/, 1)[0] ?? '';
    return { kind: 'file', file, line: Math.max(1, line), column: Math.max(1, col), source };
  };
  const problems = [...document.errors, ...document.warnings];
  if (problems.length > 0) return { ok: false, errors: yamlProblems(problems, document, at) };
  const structural = structuralProblems(document, at);
  if (structural.length > 0) return { ok: false, errors: structural };
  let data: unknown;
  try {
    data = document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
    const offset = firstAliasOffset(document);
    const message = 'expected aliases that expand to a small size, found aliases that expand without bound';
    const path = formatPath(pathAt(document, offset));
    return { ok: false, errors: [{ place: at(offset), path, message, hint: 'write the values out' }] };
  }
  return { ok: true, document: new PlacedDocument(document, data, text, at) };
}

interface ChildNode {
  readonly key: unknown;
  readonly value: unknown;
}

class PlacedDocument implements ScenarioDocument {
  readonly data: unknown;
  private readonly document: Document.Parsed;
  private readonly text: string;
  private readonly at: (offset: number) => ErrorPlace;

  constructor(document: Document.Parsed, data: unknown, text: string, at: (offset: number) => ErrorPlace) {
    this.document = document;
    this.data = data;
    this.text = text;
    this.at = at;
  }

  place(path: KeyPath, what: 'value' | 'key' = 'value'): ErrorPlace {
    let node: unknown = this.document.contents;
    let offset = rangeOf(node)?.[0] ?? 0;
    for (let i = 0; i < path.length; i++) {
      const step = this.step(node, path[i]!);
      if (!step) return this.at(offset);
      node = step.value;
      const keyOffset = rangeOf(step.key)?.[0];
      const isLast = i === path.length - 1;
      offset = (isLast && what === 'key' ? keyOffset : rangeOf(node)?.[0]) ?? keyOffset ?? offset;
      // A block map or list begins on the next line: its key is the better place.
      if (isLast && keyOffset !== undefined && isBlock(node)) offset = keyOffset;
    }
    return this.at(offset);
  }

  has(path: KeyPath): boolean {
    return this.find(path) !== undefined;
  }

  textOf(path: KeyPath): string | undefined {
    const node = this.find(path)?.value;
    const range = rangeOf(node);
    if (!range) return undefined;
    if (isScalar(node)) return String(node.source ?? node.value);
    return this.text.slice(range[0], range[1]).trim();
  }

  private find(path: KeyPath): ChildNode | undefined {
    const root: ChildNode = { key: undefined, value: this.document.contents };
    return path.reduce<ChildNode | undefined>((at, segment) => at && this.step(at.value, segment), root);
  }

  private step(node: unknown, segment: PathSegment): ChildNode | undefined {
    const here = isAlias(node) ? node.resolve(this.document) : node;
    if (isMap(here)) {
      const pair = here.items.find((item) => isScalar(item.key) && String(item.key.value) === String(segment));
      return pair && { key: pair.key, value: pair.value };
    }
    if (isSeq(here)) {
      const index = Number(segment);
      return Number.isInteger(index) && index < here.items.length
        ? { key: undefined, value: here.items[index] }
        : undefined;
    }
    return undefined;
  }
}

function isBlock(node: unknown): boolean {
  return (isMap(node) || isSeq(node)) && !node.flow;
}

/** The value of a `--set`, read as YAML: `15ms`, `true`, `[a, b]`, `{name: fixed}`. */
export function readYamlValue(text: string, path: KeyPath): { value: unknown } | { problem: string } {
  if (text.length > LARGEST_SCENARIO) return { problem: `the value for ${formatPath(path)} is too long` };
  try {
    const document = parseDocument(text, { prettyErrors: false });
    const problem = [...document.errors, ...document.warnings][0];
    if (problem) return { problem: lowerFirst(problem.message) };
    const value: unknown = document.toJS({ maxAliasCount: 0 });
    return { value: value === null && !/^(null|~)$/i.test(text.trim()) ? '' : value };
  } catch (error) {
    if (error instanceof RangeError) return { problem: 'too deeply nested' };
    if (error instanceof ReferenceError) return { problem: 'no aliases here' };
    throw error;
  }
}
