/*
 * Parses the log of a Jepsen register test into operations. Each operation is a pair of lines with the same process number, such
 * as `3 :invoke :cas [1 2]` and, later, `3 :ok :cas [1 2]`.
 */
import { HistoryError, type HistoryProblem } from './history-error.ts';
import type { RegisterOperation } from './register-model.ts';
import type { TimedOperation } from './sequential-model.ts';

/** One operation of a Jepsen log. Times are line numbers; `client` is Jepsen's process. */
export interface RegisterRecord extends TimedOperation<RegisterOperation> {
  readonly client: string;
  /** The name of the register; empty in a log of a single register. */
  readonly key: string;
}

export const USE_HISTORY_TXT = 'use history.txt from the same folder';

const EVENT = /(?:^|\s)(\d+)\s+:(invoke|ok|fail|info)\s+:(read|write|cas)(?:\s+(.*))?$/;
/** Blank lines, comments and what the nemesis does. */
const IGNORED = /^\s*$|:nemesis\b|^\s*[#;]/;
/** A line from any of Jepsen's loggers but those that print events. It marks a whole `jepsen.log`. */
const OTHER_LOGGER = /^.{0,40}\b(?:INFO|WARN)\b.*\sjepsen\.(?!util\b|print\b)/m;
/** In a whole `jepsen.log`, the lines that are meant as events of a client, even if they are malformed. */
const EVENT_START = /(?:^|\sjepsen\.\S+\s+(?:- )?)\d+\s+:|\s\d+\s+:(?:invoke|ok|fail|info)\s/;

/** The value field of an event: one value, or the old and new value of a cas. `key` is empty for a single register. */
interface Value {
  readonly key: string;
  readonly values: readonly string[];
}

interface Invocation extends Value {
  readonly line: number;
  readonly kind: RegisterOperation['kind'];
}

/**
 * Reads a Jepsen log: one event per line, with process, type, function and value separated by blanks. That is Jepsen's
 * `history.txt`. Its `jepsen.log` has the same events among other messages, which are skipped.
 *
 * An operation that ends with `:fail` did not happen. One that ends with `:info`, or not at all, may have happened at any
 * later time or never; a read of this kind says nothing and is left out. A value `[key value]` (cas: `[key [old new]]`)
 * names one of several registers. The response `nil` to a read means that the register was never written.
 *
 * @throws HistoryError with every line that is not an event, ends an operation that is not open, or has a wrong value
 */
export function readJepsenLog(text: string, file = 'history'): RegisterRecord[] {
  const problems: HistoryProblem[] = [];
  const records: RegisterRecord[] = [];
  const pending = new Map<string, Invocation>();
  const addRecord = (client: string, invocation: Invocation, returned: number, answer?: readonly string[]): void => {
    const op = operationOf(invocation, answer);
    if (op !== undefined) records.push({ client, key: invocation.key, op, invoked: invocation.line, returned });
  };
  /** @returns what is wrong with the event, if anything */
  const readEvent = (content: string, line: number): string | undefined => {
    const [, client, type, name, rest = ''] = EVENT.exec(content) ?? [];
    if (client === undefined) {
      return `expected "process :type :read|:write|:cas value", found "${content.slice(0, 80)}"`;
    }
    const kind = name as Invocation['kind'];
    const openCall = pending.get(client);
    if (type === 'invoke') {
      if (openCall !== undefined)
        return `process ${client} invokes again; its operation of line ${openCall.line} is open`;
      const value = parseValue(kind, rest);
      pending.set(client, { line, kind, key: '', values: [], ...value });
      return value === undefined ? `:${kind} cannot have the value "${rest}"` : undefined;
    }
    if (openCall?.kind !== kind) {
      const open = openCall === undefined ? 'nothing' : `a :${openCall.kind}`;
      return `:${type} :${kind} of process ${client}, which has ${open} open`;
    }
    pending.delete(client);
    if (type === 'info') addRecord(client, openCall, Number.POSITIVE_INFINITY);
    if (type !== 'ok') return undefined;
    const answer = parseValue(kind, rest);
    if (answer === undefined) return `:${kind} cannot have the value "${rest}"`;
    addRecord(client, openCall, line, answer.values);
    return undefined;
  };

  // Read every line. Operations that are still open at the end have an unknown outcome.
  const hasOtherMessages = OTHER_LOGGER.test(text);
  text.split('\n').forEach((raw, i) => {
    const content = raw.trimEnd();
    if (IGNORED.test(content) || (hasOtherMessages && !EVENT_START.test(content))) return;
    const problem = readEvent(content, i + 1);
    if (problem !== undefined) problems.push({ line: i + 1, text: problem });
  });
  for (const [client, invocation] of pending) addRecord(client, invocation, Number.POSITIVE_INFINITY);
  if (hasOtherMessages && (problems.length > 0 || records.length === 0))
    problems.unshift({ line: 1, text: `expected a log with every event of a register test; ${USE_HISTORY_TXT}` });
  if (problems.length > 0) throw new HistoryError(file, problems);
  return records.sort((a, b) => a.invoked - b.invoked);
}

const ATOM = String.raw`(-?[\w.:+-]+|"(?:[^"\\]|\\.)*")`;
const ONE = new RegExp(`^${ATOM}$`);
const PAIR = new RegExp(String.raw`^\[${ATOM}[\s,]+${ATOM}\]$`);
const KEYED_PAIR = new RegExp(String.raw`^\[${ATOM}[\s,]+\[${ATOM}[\s,]+${ATOM}\]\]$`);

/** Parses `3`, or `[1 2]` for a cas; with a key, `[k 3]` or `[k [1 2]]`. */
function parseValue(kind: string, text: string): Value | undefined {
  const value = text.trim();
  const [, key, ...keyed] = (kind === 'cas' ? KEYED_PAIR : PAIR).exec(value) ?? [];
  if (key !== undefined) return { key, values: keyed };
  const [, ...values] = (kind === 'cas' ? PAIR : ONE).exec(value) ?? [];
  return values.length === 0 ? undefined : { key: '', values };
}

/** Undefined for a read without a response, which says nothing. */
function operationOf({ kind, values }: Invocation, answer?: readonly string[]): RegisterOperation | undefined {
  const [first, second] = values;
  switch (kind) {
    case 'read':
      return answer?.[0] === undefined ? undefined : { kind, value: answer[0] };
    case 'write':
      return first === undefined ? undefined : { kind, value: first };
    case 'cas':
      return first === undefined || second === undefined ? undefined : { kind, expected: first, value: second };
  }
}
