/*
 * A quick check before the linearizability search: finds responses that contradict each other by their revisions alone, such as
 * two writes with the same revision, or a read of a value that its mod revision did not write.
 *
 * An *answered* operation has a successful response. A write *makes* the revision in its response header.
 */
import type { KeyValue } from '../../model/api/index.ts';
import {
  type AnsweredOperation,
  makesRevision,
  partsOf,
  shownKeys,
  type TimedEtcdOperation,
} from './etcd-operation.ts';
import { quote } from './etcd-words.ts';
import { keyMismatch } from './execute.ts';
import { addTo, countWhile } from './lists.ts';
import { UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';
import type { TimedOperation } from './sequential-model.ts';

type Answered = TimedOperation<AnsweredOperation>;

/** Operations whose answers cannot all be true, and why. */
interface Contradiction {
  readonly reason: string;
  readonly operations: readonly Answered[];
}

/**
 * One or two operations whose answers contradict each other by their revisions alone, if there are any.
 *
 * Finding none proves nothing: longer contradictions are left to the search. O(n log n).
 *
 * @param operations of one history whose answers have revisions
 */
export function findContradiction(operations: readonly TimedEtcdOperation[]): Contradiction | undefined {
  const answered = operations.filter((each): each is Answered => each.op.kind === 'answered' && each.op.revision > 0);
  answered.sort((a, b) => a.invoked - b.invoked || a.returned - b.returned);
  return findRevisionGoingBack(answered) ?? new Writers(answered).findContradiction(answered);
}

/** An operation that began after another had returned, but whose revision is not a later one. */
function findRevisionGoingBack(answered: readonly Answered[]): Contradiction | undefined {
  const byReturn = [...answered].sort((a, b) => a.returned - b.returned);
  let newest: Answered | undefined;
  let cursor = 0;
  for (const operation of answered) {
    for (; byReturn[cursor] !== undefined && byReturn[cursor]!.returned < operation.invoked; cursor++) {
      const before = byReturn[cursor]!;
      if (newest === undefined || headerRevision(before) > headerRevision(newest)) newest = before;
    }
    if (newest === undefined) continue;
    const seen = headerRevision(newest);
    const own = headerRevision(operation);
    const operations = [newest, operation];
    if (own < seen) {
      return { reason: `an operation that began after revision ${seen} had been seen got revision ${own}`, operations };
    }
    if (own === seen && makesRevision(operation.op)) {
      return { reason: `revision ${own} was seen before the operation that made it began`, operations };
    }
  }
  return undefined;
}

/** Checks each key in a response against the write that made its revision, against later writes, and against other responses. */
class Writers {
  /** By revision: the write that made it. */
  private readonly writeByRevision = new Map<number, Answered>();
  /** By key: operations that certainly put it, sorted by revision. */
  private readonly putsByKey = new Map<string, Answered[]>();
  /** By mod revision and key: the first operation whose response showed that version. */
  private readonly firstShown = new Map<string, { readonly kv: KeyValue; readonly by: Answered }>();
  private duplicateRevision: Contradiction | undefined;

  constructor(answered: readonly Answered[]) {
    for (const write of answered
      .filter(({ op }) => makesRevision(op))
      .sort((a, b) => headerRevision(a) - headerRevision(b))) {
      const revision = headerRevision(write);
      const other = this.writeByRevision.get(revision);
      if (other !== undefined) {
        this.duplicateRevision ??= { reason: `both made revision ${revision}`, operations: [other, write] };
      }
      this.writeByRevision.set(revision, write);
      for (const { operation } of partsOf(write.op.request, write.op.response)) {
        if (operation.kind === 'put') addTo(this.putsByKey, operation.key, write);
      }
    }
  }

  findContradiction(answered: readonly Answered[]): Contradiction | undefined {
    if (this.duplicateRevision !== undefined) return this.duplicateRevision;
    for (const operation of answered) {
      for (const kv of partsOf(operation.op.request, operation.op.response).flatMap(shownKeys)) {
        if (kv.modRevision === UNKNOWN) continue;
        const found =
          this.checkAgainstWrite(operation, kv) ??
          this.checkAgainstNewerPut(operation, kv) ??
          this.checkAgainstOtherResponse(operation, kv);
        if (found !== undefined) return found;
      }
    }
    return undefined;
  }

  private checkAgainstWrite(operation: Answered, kv: KeyValue): Contradiction | undefined {
    const { key, modRevision, value } = kv;
    if (modRevision > headerRevision(operation)) {
      const reason = `${key} has revision ${modRevision} in an answer of revision ${headerRevision(operation)}`;
      return { reason, operations: [operation] };
    }
    const write = this.writeByRevision.get(modRevision);
    if (write === undefined) return undefined;
    const operations = write === operation ? [operation] : [write, operation];
    const put = partsOf(write.op.request, write.op.response).find(
      (part) => part.operation.kind === 'put' && part.operation.key === key,
    )?.operation;
    if (put?.kind !== 'put') return { reason: `revision ${modRevision} did not write ${key}`, operations };
    if (put.value.text === value.text || value === UNKNOWN_VALUE) return undefined;
    const reason = `revision ${modRevision} wrote ${key} = ${quote(put.value.text)}, read as ${quote(value.text)}`;
    return { reason, operations };
  }

  /** A newer value that the response should have shown. */
  private checkAgainstNewerPut(operation: Answered, kv: KeyValue): Contradiction | undefined {
    const { request } = operation.op;
    // A range with a revision reads an older state, and a transaction may read a key before it writes the key.
    if (request.kind === 'txn' || (request.kind === 'range' && request.revision)) return undefined;
    const upTo = headerRevision(operation) - (makesRevision(operation.op) ? 1 : 0);
    const puts = this.putsByKey.get(kv.key) ?? [];
    const newest = puts[countWhile(puts, (put) => headerRevision(put) <= upTo) - 1];
    if (newest === undefined || headerRevision(newest) <= kv.modRevision) return undefined;
    const shown = `an answer of revision ${headerRevision(operation)} shows ${kv.key} of revision ${kv.modRevision}`;
    return { reason: `${shown}, but revision ${headerRevision(newest)} wrote it`, operations: [newest, operation] };
  }

  private checkAgainstOtherResponse(operation: Answered, kv: KeyValue): Contradiction | undefined {
    const id = `${kv.modRevision} ${kv.key}`;
    const seen = this.firstShown.get(id);
    if (seen === undefined) {
      this.firstShown.set(id, { kv, by: operation });
      return undefined;
    }
    const mismatch = keyMismatch(kv, seen.kv);
    if (mismatch === undefined) return undefined;
    const reason = `two answers show ${kv.key} of revision ${kv.modRevision} differently: ${mismatch}`;
    return { reason, operations: [seen.by, operation] };
  }
}

function headerRevision(operation: Answered): number {
  return operation.op.revision;
}
