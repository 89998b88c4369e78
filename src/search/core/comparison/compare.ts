/*
 * Differential testing for `check --raft`: compares the answers of our TypeScript *port* of Raft with those of the real
 * etcd-io/raft (the *library*), which runs in a child process. Calls and answers are sequences of 32-bit words (protocol.ts).
 */

import type { Violation } from '../../../checking/index.ts';
import type { Message } from '../../../model/raft/types.ts';
import type { CallLog } from './call-log.ts';
import { MalformedAnswer, string, WordReader } from './codec.ts';
import { CALLS, type CallName, callName, PANICKED, status } from './protocol.ts';

/** The property that a difference violates. */
export const SAME_AS_LIBRARY = 'Same as etcd-io/raft';

export interface LibraryComparison {
  readonly difference?: Violation;
  /** The library's panic message, if both the port and the library panicked in the last call. */
  readonly panic?: string;
}

/** The real etcd-io/raft. */
export interface RaftLibrary {
  /** Whether the child process has identified itself as an implementation other than etcd-io/raft. */
  readonly isOtherRaft: boolean;
  /** Makes the calls of a run, and compares the answers. */
  compare(log: CallLog): Promise<LibraryComparison>;
  /** Makes some calls, and blocks until their answers have come. The answers are valid until the next exchange. */
  exchange(calls: Int32Array): Int32Array;
}

/** Finds the first call to which our port of Raft and the Go library gave different answers. @throws MalformedAnswer */
export function compareAnswers(
  { calls, answers, timesUs, cluster }: CallLog,
  libraryAnswers: Int32Array,
): LibraryComparison {
  if (areEqual(answers.written, libraryAnswers)) return {};
  const [requests, ours, theirs] = [
    new WordReader(calls.written),
    new WordReader(answers.written),
    new WordReader(libraryAnswers),
  ];
  for (const atUs of timesUs) {
    const name = callName.read(requests) as CallName;
    const member = cluster.names[requests.next() - 1]!;
    const argument = CALLS[name][0].read(requests);
    const [port, library] = [readAnswer(ours, name), readAnswer(theirs, name)];
    if (port.panic !== undefined && library.panic !== undefined) return { panic: library.panic };
    const mismatch = firstDifference(port, library, '');
    if (mismatch === undefined) continue;
    const text = `${member}, ${name}(${name === 'Step' ? (argument as Message).type : ''}): ${mismatch}`;
    return { difference: { property: SAME_AS_LIBRARY, atUs, member, text } };
  }
  // There are more answers than calls.
  throw new MalformedAnswer();
}

function areEqual(a: Int32Array, b: Int32Array): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return a.length === b.length;
}

function readAnswer(
  words: WordReader,
  name: CallName,
): { panic: string | undefined; result?: unknown; status?: unknown } {
  if (words.next(2) === PANICKED) return { panic: string.read(words) as string };
  return { panic: undefined, result: CALLS[name][1].read(words), status: status.read(words) };
}

/** Such as `result.messages[0].commit is 2 in etcdsim, but 3 in the library`. */
function firstDifference(port: unknown, library: unknown, path: string): string | undefined {
  if (port === library) return undefined;
  if (typeof port !== 'object' || typeof library !== 'object')
    return `${path} is ${valueText(port)} in etcdsim, but ${valueText(library)} in the library`;
  for (const key of Object.keys({ ...port, ...library })) {
    const inner = Array.isArray(port) ? `${path}[${key}]` : `${path}${path && '.'}${key}`;
    const difference = firstDifference(Object(port)[key], Object(library)[key], inner);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/** Leaves out the empty fields of an object. */
function valueText(value: unknown): string {
  const isEmpty = (field: unknown): boolean => !field || (Array.isArray(field) && field.length === 0);
  return JSON.stringify(value, (key, field) => (key !== '' && isEmpty(field) ? undefined : field)) ?? 'absent';
}
