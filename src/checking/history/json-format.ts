import { jsonProblem } from '../../words/json-problem.js';
import { HistoryError, type HistoryProblem } from './history-error.js';
import type { RecordedOperation } from './recorded-operation.js';
import { requestShape } from './request-shape.js';
import { count, flag, isObject, list, number, object, oneOf, type Shaped, text, words } from './shape.js';
import type { RecordedWatch } from './watch-guarantees.js';

/** The content of a JSON history. */
export interface OperationHistory {
  readonly operations: readonly RecordedOperation[];
  readonly watches: readonly RecordedWatch[];
}

const header = object({ member: text, revision: count, raftTerm: count });
const kv = object({
  key: text,
  value: object({ text, sizeBytes: count }),
  createRevision: count,
  modRevision: count,
  version: count,
  leaseId: count,
});

const range = object({ header, kvs: list(kv), count, more: flag });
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
const events = list(object({ type: words(['put', 'delete']), kv, 'previous?': kv }));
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
  observations: list(observation),
});

/**
 * Reads a history of etcd operations: JSON lines, or one JSON list. An element with `observations` is a watch, every other
 * one an operation. Unknown fields are ignored, except in requests.
 *
 * @throws HistoryError with every problem and its line (for a list, its position)
 */
export function readJsonHistory(content: string, file = 'history'): OperationHistory {
  const problems: HistoryProblem[] = [];
  const operations: RecordedOperation[] = [];
  const watches: RecordedWatch[] = [];
  const addElement = (element: unknown, line: number, path: string): void => {
    const isWatch = isObject(element) && 'observations' in element;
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
      return [JSON.parse(json)];
    } catch {
      const problem = jsonProblem(json);
      problems.push({ line: line + problem.line - 1, text: `not JSON: column ${problem.column}: ${problem.text}` });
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
  return { operations, watches };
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
