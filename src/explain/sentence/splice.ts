/*
 * Sets and removes values in a scenario's YAML by splicing its text, so that comments and layout are kept. The parser only
 * locates nodes: `range[0]` is the offset at which a node starts, and `range[1]` is where its value ends.
 */

import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseDocument,
  stringify,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { type KeyPath, withValueAt } from '../../scenario/path.ts';

/** Sections in the order in which scenarios have them. */
const SECTIONS = ['name', 'description', 'seed', 'cluster', 'network', 'client', 'workload', 'faults', 'stop', 'sweep'];

type MapNode = YAMLMap<Node, Node | null>;
type ListNode = YAMLSeq<Node>;
type Entry = Pair<Node, Node | null>;

/** Writes a value into the text of a scenario. Everything else stays as it is, character by character. */
export function withWritten(text: string, path: KeyPath, value: unknown): string {
  const document = parseDocument(text);
  let node = document.contents as Node | null;
  let parentEntry: Entry | undefined;
  for (const [depth, segment] of path.entries()) {
    const rest = path.slice(depth + 1);
    if (isMap(node)) {
      const pair = entryOf(node as MapNode, segment);
      if (pair === undefined) return insertEntry(text, node as MapNode, String(segment), nested(rest, value));
      parentEntry = pair;
      node = pair.value;
    } else if (isSeq(node)) {
      const item = (node as ListNode).items[Number(segment)];
      if (item === undefined) return appendItem(text, node as ListNode, nested(rest, value));
      parentEntry = undefined;
      node = item;
    } else {
      // The path continues below a leaf. A scalar, as in `balancer: pick-leader`, becomes a map, and an alias becomes a copy.
      const before: unknown = isAlias(node) ? node.toJS(document) : {};
      const changed = withValueAt(before, path.slice(depth), value);
      return replace(text, node, 'data' in changed ? changed.data : value, parentEntry);
    }
  }
  return replace(text, node, value, parentEntry);
}

/** Takes a value out of the text of a scenario, and the maps that are empty without it. */
export function withoutValue(text: string, path: KeyPath): string {
  const document = parseDocument(text);
  const parent = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  const grandparent = path.length < 3 ? document.contents : document.getIn(path.slice(0, -2), true);
  if (isMap(parent)) {
    const { items } = parent as MapNode;
    const i = items.indexOf(entryOf(parent as MapNode, path.at(-1)!)!);
    if (i < 0) return text;
    if (items.length === 1 && path.length > 1) {
      return isSeq(grandparent) ? replace(text, parent as MapNode, {}) : withoutValue(text, path.slice(0, -1));
    }
    const spans = items.map(({ key, value }): Span => [key.range![0], (value ?? key).range![1]]);
    return removeItem(text, spans, i, parent.flow === true);
  }
  if (!isSeq(parent) || parent.items[Number(path.at(-1))] === undefined) return text;
  const { items } = parent as ListNode;
  if (items.length === 1) {
    const entry = isMap(grandparent) ? entryOf(grandparent as MapNode, path.at(-2)!) : undefined;
    return replace(text, parent as ListNode, [], entry);
  }
  const spans = items.map(({ range }): Span => [range![0], range![1]]);
  return removeItem(text, spans, Number(path.at(-1)), parent.flow === true);
}

type Span = readonly [from: number, to: number];

function splice(text: string, [from, to]: Span, by: string): string {
  return text.slice(0, from) + by + text.slice(to);
}

function entryOf(map: MapNode, segment: string | number): Entry | undefined {
  return map.items.find(({ key }) => isScalar(key) && String(key.value) === String(segment));
}

function lineStart(text: string, offset: number): number {
  return text.lastIndexOf('\n', offset - 1) + 1;
}

/** The start of the line after a value that ends at `end`. The value may include its final newline. */
function nextLine(text: string, end: number): number {
  if (text[end - 1] === '\n') return end;
  const at = text.indexOf('\n', end);
  return at < 0 ? text.length : at + 1;
}

/** Takes out one of several entries or elements. */
function removeItem(text: string, spans: readonly Span[], i: number, isFlow: boolean): string {
  const [from, to] = spans[i]!;
  const next = spans[i + 1];
  if (isFlow) return splice(text, next === undefined ? [spans[i - 1]![1], to] : [from, next[0]], '');
  const start = lineStart(text, from);
  // The first entry of a map in a list shares its line with the dash.
  if (
    /^\s*-\s/.test(text.slice(start, from)) &&
    next !== undefined &&
    text.slice(lineStart(text, next[0]), next[0]).trim() === ''
  ) {
    return splice(text, [from, next[0]], '');
  }
  const end = nextLine(text, to);
  const leavesTwoBlankLines = text.slice(0, start).endsWith('\n\n') && text[end] === '\n';
  return splice(text, [start, leavesTwoBlankLines ? end + 1 : end], '');
}

function insertEntry(text: string, map: MapNode, key: string, value: unknown): string {
  const { items, flow } = map;
  const last = items.at(-1);
  if (last === undefined) return splice(text, [map.range![0], map.range![1]], flowText({ [key]: value }));
  if (flow) {
    const end = (last.value ?? last.key).range![1];
    return splice(text, [end, end], `, ${flowText({ [key]: value }).replace(/^\{ | \}$/g, '')}`);
  }

  // In a block map, a top-level section is inserted in the order of `SECTIONS`, and any other key at the end.
  const indent = ' '.repeat(map.range![0] - lineStart(text, map.range![0]));
  const isSection = indent === '' && SECTIONS.includes(key);
  const sectionIndex = SECTIONS.indexOf(key);
  const predecessor = isSection
    ? (items.findLast(
        (item) => SECTIONS.indexOf(String(item.key)) < sectionIndex && SECTIONS.includes(String(item.key)),
      ) ?? last)
    : last;
  const at = nextLine(text, (predecessor.value ?? predecessor.key).range![1]);
  const gap = isSection && /\n\n\S/.test(text) ? '\n' : '';
  const newline = text[at - 1] === '\n' ? '' : '\n';
  return splice(text, [at, at], `${newline}${gap}${indent}${key}:${blockText(value, indent)}\n`);
}

function appendItem(text: string, list: ListNode, value: unknown): string {
  const last = list.items.at(-1);
  if (last === undefined) return splice(text, [list.range![0], list.range![1]], flowText([value]));
  const end = last.range![1];
  if (list.flow) return splice(text, [end, end], `, ${flowText(value)}`);
  const indent = ' '.repeat(list.range![0] - lineStart(text, list.range![0]));
  const at = nextLine(text, end);
  return splice(text, [at, at], `${text[at - 1] === '\n' ? '' : '\n'}${indent}- ${flowText(value)}\n`);
}

/** Replaces a node's text with `value` in flow style. @param parentEntry the map entry whose value the node is */
function replace(text: string, node: Node | null, value: unknown, parentEntry?: Entry): string {
  const written = flowText(value);
  const [from, to] = node?.range ?? [parentEntry!.key.range![1] + 1, parentEntry!.key.range![1] + 1];
  if (from === to) return splice(text, [from, to], ` ${written}`);
  if (text[to - 1] !== '\n') return splice(text, [from, to], written);
  if (parentEntry === undefined) return splice(text, [from, to], `${written}\n`);
  // A block begins below its key, and a comment may stand between them.
  const colon = text.indexOf(':', parentEntry.key.range![1]) + 1;
  const comment = /^[ \t]+#.*/.exec(text.slice(colon))?.[0] ?? '';
  return splice(text, [colon, to], ` ${written}${comment}\n`);
}

/** Wraps a value in the maps and lists of a path: `['a', 0]` gives `{ a: [value] }`. */
function nested(path: KeyPath, value: unknown): unknown {
  return path.reduceRight<unknown>((inner, key) => (typeof key === 'number' ? [inner] : { [key]: inner }), value);
}

/** A value in one line: `{ delay: 30ms }`. */
function flowText(value: unknown): string {
  const list = stringify([value], { collectionStyle: 'flow', lineWidth: 0 }).trim();
  return list.slice(1, -1).trim();
}

/** What follows a key and its colon: maps of maps and lists get lines of their own. */
function blockText(value: unknown, indent: string): string {
  const deeper = `${indent}  `;
  if (Array.isArray(value) && value.length > 0) return value.map((item) => `\n${deeper}- ${flowText(item)}`).join('');
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const hasOnlyCollections =
    entries.length > 0 && entries.every(([, inner]) => typeof inner === 'object' && inner !== null);
  if (!hasOnlyCollections) return ` ${flowText(value)}`;
  return entries.map(([key, inner]) => `\n${deeper}${key}:${blockText(inner, deeper)}`).join('');
}
