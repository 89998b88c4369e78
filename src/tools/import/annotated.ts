/*
 * Values that carry a note on where they come from, and a YAML writer that turns the notes into comments. A *source* is a file
 * or an address that the user imports. Example: `{ disk: assumed('ssd', 'no metrics') }` is written as `disk: ssd # assumed: no
 * metrics`.
 */

import { Document, isMap, isScalar, isSeq, type Node, Pair, Scalar, type YAMLMap } from 'yaml';

/** How a value is known: a source has it, it follows from what sources have, or no source has it. */
export type Basis = 'read' | 'derived' | 'assumed';

/** A value with a comment that says where it comes from. Without a value, the scenario's default is meant, and no line is written. */
export class Annotated {
  readonly value: unknown;
  readonly basis: Basis;
  readonly note: string;
  /** For an assumption: a sentence that tells the user how to supply the real value. */
  readonly advice: string | undefined;
  /** Members that get this value although no source is about them. */
  readonly unseen: readonly string[];

  constructor(value: unknown, basis: Basis, note: string, more: Partial<Pick<Annotated, 'advice' | 'unseen'>> = {}) {
    this.value = value;
    this.basis = basis;
    this.note = note;
    this.advice = more.advice;
    this.unseen = more.unseen ?? [];
  }

  assumedFor(unseen: readonly string[]): Annotated {
    return new Annotated(this.value, this.basis, this.note, { advice: this.advice, unseen });
  }
}

/** A value that a source states. */
export const read = (value: unknown, note: string): Annotated => new Annotated(value, 'read', note);

/** A value that is computed or concluded from what sources state. */
export const derived = (value: unknown, note: string): Annotated => new Annotated(value, 'derived', note);

/** A value that no source has. */
export const assumed = (value: unknown, why: string, advice?: string): Annotated =>
  new Annotated(value, 'assumed', why, { advice });

/** A value without its annotation. */
export const plain = (value: unknown): unknown => (value instanceof Annotated ? value.value : value);

/** A map with at most this many keys is written on one line (YAML's flow style), if all its values fit inline. */
const MAX_INLINE_KEYS = 3;

/**
 * Formats a scenario as YAML. The note of an `Annotated` becomes a comment beside the value, or above it if either takes
 * several lines. A note is written only once, unless it marks an assumption.
 *
 * @param heading comment at the top
 */
export function scenarioText(content: Readonly<Record<string, unknown>>, heading: string): string {
  const document = new Document();
  const contents = new Writer(document).map(content);
  for (const { key } of contents.items.slice(1)) (key as Scalar).spaceBefore = true;
  document.contents = contents as never;
  const text = document.toString({ lineWidth: 130, flowCollectionPadding: true });
  return `${heading.replace(/^/gm, '# ').replace(/ +$/gm, '')}\n${text}`;
}

class Writer {
  private readonly document: Document;
  private readonly writtenNotes = new Set<string>();

  constructor(document: Document) {
    this.document = document;
  }

  map(content: Readonly<Record<string, unknown>>): YAMLMap<unknown, unknown> {
    const map = this.document.createNode({}) as unknown as YAMLMap<unknown, unknown>;
    for (const [name, value] of Object.entries(content)) {
      if (plain(value) === undefined) continue;
      const key = new Scalar(name);
      const note = value instanceof Annotated ? this.newNote(value) : undefined;
      const node = this.node(plain(value));
      if (isMap(node) && node.items.length === 0) continue;
      if (note !== undefined) {
        if ((isScalar(node) || isFlow(node)) && !note.includes('\n')) node.comment = ` ${note}`;
        else key.commentBefore = note.replace(/^/gm, ' ');
      }
      map.items.push(new Pair(key, node));
    }
    return map;
  }

  private newNote({ basis, note: own }: Annotated): string | undefined {
    const note = basis === 'assumed' ? `assumed: ${own}` : own;
    if (this.writtenNotes.has(note) && basis !== 'assumed') return undefined;
    this.writtenNotes.add(note);
    return note;
  }

  private node(value: unknown): Node {
    if (value instanceof Annotated) return this.node(value.value);
    if (Array.isArray(value)) {
      const list = this.document.createNode([]);
      list.items = value.map((each) => {
        const item = this.node(each);
        const note = each instanceof Annotated ? this.newNote(each) : undefined;
        if (note !== undefined) item.commentBefore = ` ${note}`;
        return item;
      }) as never;
      list.flow = value.every((each) => typeof each !== 'object');
      return list as Node;
    }
    if (typeof value !== 'object' || value === null) return this.document.createNode(value) as Node;
    const map = this.map(value as Readonly<Record<string, unknown>>);
    map.flow = map.items.length <= MAX_INLINE_KEYS && map.items.every((each) => fitsInline(each.value));
    return map as Node;
  }
}

const isFlow = (node: unknown): boolean => (isMap(node) || isSeq(node)) && node.flow === true;

/** Whether a node can be a value in a one-line map. */
const fitsInline = (node: unknown): boolean =>
  (isScalar(node) && !node.comment) || (isFlow(node) && !(node as Node).comment);
