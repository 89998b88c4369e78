/*
 * Reads and validates a history in etcdsim's JSON format: the etcd calls and watches that clients recorded.
 *
 * The constants below are validators (engine/shape.ts), which return a list of problems. `count` accepts a non-negative integer, `words`
 * one of the given strings, and `oneOf` an object selected by its `kind`. A field whose name ends in `?` is optional.
 */

import { count, flag, isObject, list, number, object, oneOf, type Shaped, text, words } from '../../engine/shape.ts';
import { jsonProblem } from '../../words/json-problem.ts';
import { HistoryError, type HistoryProblem } from './history-error.ts';
import { LeaseIds } from './lease-ids.ts';
import { completeOperation, completeWatch } from './optional-fields.ts';
import { type RecordedOperation, UNKNOWN } from './recorded-operation.ts';
import { requestShape } from './request-shape.ts';
import type { RecordedWatch } from './watch-guarantees.ts';

/** The content of a JSON history. */
export interface OperationHistory {
  readonly operations: readonly RecordedOperation[];
  readonly watches: readonly RecordedWatch[];
  /** Lease ids too long for a JavaScript number are replaced by aliases; this maps them back. */
  readonly leaseIds?: LeaseIds;
  /** Whether the recorder is known to have seen every lease grant. */
  readonly hasAllGrants?: boolean;
}

const countIfKnown: typeof count = (value, path) => (value === UNKNOWN ? [] : count(value, path));
const header = object({ member: text, revision: count, raftTerm: count });
const kv = object({
  key: text,
  value: object({ text, sizeBytes: count }),
  createRevision: countIfKnown,
  modRevision: countIfKnown,
  version: countIfKnown,
  leaseId: countIfKnown,
});
const eventKv: typeof kv = (value, path) =>
  isObject(value) && value['modRevision'] === UNKNOWN ? [`${path}.modRevision: missing`] : kv(value, path);

const range = object({ header, kvs: list(kv), count: countIfKnown, more: flag });
const put = object({ header, 'previous?': kv });
const deleteRange = object({ header, deleted: count, previous: list(kv) });
const responses = list(oneOf({ range, put, 'delete-range': deleteRange }));
const outcome = oneOf({
  range,
  put,
  'delete-range': deleteRange,
  txn: object({ header, succeeded: flag, responses }),
  compact: object({ header }),
  lease: object({ header, leaseId: count, ttlSec: number }),
  status: object({ header, 'leader?': text, raftIndex: count, raftAppliedIndex: count }),
  'move-leader': object({ header }),
  error: object({ code: text, text }),
});
const operation = object({
  client: text,
  request: requestShape,
  invokedUs: count,
  'returnedUs?': count,
  'outcome?': outcome,
});

const atUs = count;
const events = list(object({ type: words(['put', 'delete']), kv: eventKv, 'previous?': kv }));
const observation = oneOf({
  created: object({ atUs, revision: count }),
  events: object({ atUs, revision: count, events }),
  progress: object({ atUs, revision: count }),
  resumed: object({ atUs, fromRevision: count }),
  canceled: object({ atUs, compactRevision: count }),
});
const watch = object({
  client: text,
  name: text,
  key: text,
  'rangeEnd?': text,
  'startRevision?': count,
  'previousKv?': flag,
  observations: list(observation),
});

/**
 * Reads a history of etcd operations: JSON lines, or one JSON list. An element with `observations` is a watch, every other
 * one an operation. Unknown fields are ignored, except in requests. optional-fields.ts says which fields may be left out.
 *
 * @throws HistoryError with every problem and its line (for a list, its position)
 */
export function readJsonHistory(content: string, file = 'history'): OperationHistory {
  const problems: HistoryProblem[] = [];
  const operations: RecordedOperation[] = [];
  const watches: RecordedWatch[] = [];
  const leaseIds = new LeaseIds([content]);
  const addElement = (element: unknown, line: number, path: string): void => {
    const isWatch = isObject(element) && 'observations' in element;
    if (isWatch) completeWatch(element, `w${watches.length + 1}`);
    else if (isObject(element)) completeOperation(element);
    const messages = (isWatch ? watch : operation)(element, path);
    if (!isWatch && messages.length === 0) {
      messages.push(...disagreements(element as Shaped<typeof operation>).map((text) => `${path}: ${text}`));
    }
    for (const text of messages) problems.push({ line, text });
    if (isWatch) watches.push(element as unknown as RecordedWatch);
    else operations.push(element as RecordedOperation);
  };
  /** Returns the parsed value as a list of one; after a syntax error, records it and returns an empty list. */
  const parse = (json: string, line: number): unknown[] => {
    try {
      return [leaseIds.parse(json)];
    } catch {
      problems.push(syntaxProblem(json, line));
      return [];
    }
  };
  if (content.trimStart().startsWith('[')) {
    for (const [i, element] of parse(content, 1).flat().entries()) addElement(element, 1, `[${i}]`);
  } else {
    content.split('\n').forEach((json, i) => {
      if (json.trim() !== '') for (const element of parse(json, i + 1)) addElement(element, i + 1, 'operation');
    });
  }
  if (problems.length > 0) throw new HistoryError(file, problems);
  return { operations, watches, leaseIds };
}

/** Locates the syntax error in `json`, an invalid text that begins at `line` of its file. */
export function syntaxProblem(json: string, line: number): HistoryProblem {
  const problem = jsonProblem(json);
  const hint = /[}\]]$/.test(json.trimEnd()) ? '' : '; is the file cut off?';
  return { line: line + problem.line - 1, text: `not JSON: column ${problem.column}: ${problem.text}${hint}` };
}

/** Why the fields of an operation do not fit together, though each is valid on its own. */
function disagreements({ request, outcome, invokedUs, returnedUs }: Shaped<typeof operation>): string[] {
  const messages: string[] = [];
  if (returnedUs !== undefined && returnedUs < invokedUs) {
    messages.push(`returnedUs ${returnedUs} is before invokedUs ${invokedUs}`);
  }
  if (outcome === undefined || outcome.kind === 'error') return messages;
  if (returnedUs === undefined) messages.push('returnedUs is missing, though there is an answer');
  const expected = request.kind.startsWith('lease-') ? 'lease' : request.kind;
  if (outcome.kind !== expected) messages.push(`${outcome.kind} does not answer ${request.kind}`);
  if (request.kind === 'txn' && outcome.kind === 'txn') {
    const branch = outcome.succeeded ? request.success : request.failure;
    const [asked, answered] = [branch, outcome.responses].map((each) => each.map(({ kind }) => kind).join(', '));
    if (asked !== answered) messages.push(`the answers are ${answered || 'none'}, expected ${asked || 'none'}`);
  }
  return messages;
}
