/*
 * What clients saw of each revision of the store, apart from the linearizable responses at that revision.
 *
 * A *sighting* is a serializable read, a read of a past revision, a key with its mod revision, or what a watch got or did not get. It has
 * no place in the order of the operations, but it restricts that order. Example: `delete a` and `delete b` got no response, and made the
 * revisions 4 and 5. A read that shows `a` at revision 4 is right, and says that `b` went first. So etcd-model.ts asks for *objections*
 * whenever the search makes a revision, and nothing is judged against the one order that a search happens to find.
 *
 * A *witness* is the response or watch notification that contains a sighting. It is cited if the check fails. *Hidden* keys
 * were in the store before the history began. A state's `events` are the changes of the write that made it; the first state has none.
 */
import { ETCD_ERRORS, isMutation, type KeyValue } from '../../model/api/index.ts';
import { type Compactions, compactionsAgainst } from './compactions.ts';
import {
  coversKey,
  isKeyRequest,
  isSerializableRead,
  partsOf,
  responseOf,
  shownKeys,
  type TimedEtcdOperation,
  type Witness,
} from './etcd-operation.ts';
import type { EtcdState, RevisionMode } from './etcd-state.ts';
import { describeKeys, describeRange, describeRecord } from './etcd-words.ts';
import { executeAnswered, keyMismatch } from './execute.ts';
import { addTo, countWhile } from './lists.ts';
import { type RecordedOperation, UNKNOWN } from './recorded-operation.ts';
import {
  describeEvent,
  nextRevisionOf,
  type RecordedEvent,
  type RecordedWatch,
  type WatchObservation,
} from './watch-guarantees.ts';

const SERIALIZABLE_READS = 'Serializable Reads';

/** Why a sighting cannot be true. */
export interface Objection {
  readonly witness: Witness;
  readonly reason: string;
}

/** A key as a response or an event shows it. Nothing else changed it after its mod revision, up to `revision`. */
export interface ShownKey {
  readonly kv: KeyValue;
  readonly revision: number;
  readonly witness: Witness;
}

interface Sighting {
  readonly witness: Witness;
  /** How the state differs from what was seen; undefined if they agree. */
  mismatch(state: EtcdState): string | undefined;
}

/** A watch got no event from revision `first` to `last`, and has moved on. */
interface Silence {
  readonly watch: RecordedWatch;
  readonly witness: Witness;
  readonly first: number;
  readonly last: number;
}

export class Sightings {
  /** The objections that hold in every order. */
  readonly certain: Objection[] = [];
  /** Every key that was seen, for pruning the search. */
  readonly shown: ShownKey[] = [];
  /** The writes for which there is a sighting, by mod revision, key and value. */
  private readonly writes = new Set<string>();
  private readonly byRevision = new Map<number, Sighting[]>();
  /** For each watch, in ascending order. */
  private readonly silences: Silence[][] = [];
  /** The revisions that members showed outside linearizable key operations, and when. */
  private readonly headers: { readonly revision: number; readonly atUs: number; readonly witness: Witness }[] = [];
  private readonly mode: RevisionMode;
  private readonly compactions: Compactions;

  constructor(mode: RevisionMode, compactions: Compactions) {
    this.mode = mode;
    this.compactions = compactions;
  }

  /** The sightings that contradict this state, or the write that made it. */
  objectionsTo(state: EtcdState): Objection[] {
    const { revision, events = [] } = state;
    const objections: Objection[] = [];
    for (const { witness, mismatch } of this.byRevision.get(revision) ?? []) {
      const reason = mismatch(state);
      if (reason !== undefined) objections.push({ witness, reason });
    }
    for (const silences of this.silences) {
      const silence = silences[countWhile(silences, ({ last }) => last < revision)];
      if (silence === undefined || silence.first > revision) continue;
      const missed = events.find(({ kv }) => coversKey(kv.key, silence.watch));
      if (missed) objections.push({ witness: silence.witness, reason: `${describeEvent(missed)} is left out` });
    }
    return objections;
  }

  /**
   * Pseudo-operations that require the store to have reached each revision when it was first seen: members show only committed
   * data.
   */
  reachedOperations(): TimedEtcdOperation[] {
    const operations: TimedEtcdOperation[] = [];
    let newest = 0;
    for (const { revision, atUs, witness } of this.headers.sort((a, b) => a.atUs - b.atUs)) {
      if (revision <= newest) continue;
      newest = revision;
      operations.push({ op: { kind: 'reached', revision, witness }, invoked: atUs, returned: atUs });
    }
    return operations;
  }

  addResponse(record: RecordedOperation): void {
    const { request, returnedUs: atUs = Number.MAX_SAFE_INTEGER } = record;
    const isSerializable = isSerializableRead(request);
    const property = isSerializable ? SERIALIZABLE_READS : 'Linearizability';
    const witness = { property, describe: () => describeRecord(record) };
    const reason = isSerializable ? this.compactionMismatch(record, atUs) : undefined;
    if (reason !== undefined) this.certain.push({ witness, reason });

    const response = responseOf(record);
    if (response === undefined) return;
    const { revision } = response.header;
    if (isSerializable || !isKeyRequest(request)) this.headers.push({ revision, atUs, witness });
    if (isSerializable) this.addRead(revision, { request, response }, witness);
    for (const part of partsOf(request, response)) {
      const { operation, answer } = part;
      if (operation.kind === 'range' && operation.revision && answer !== undefined) {
        this.addRead(operation.revision, { request: operation, response: answer }, witness);
      }
      const shownAt =
        (operation.kind === 'range' && operation.revision) || (isMutation(request) ? revision - 1 : revision);
      for (const kv of shownKeys(part)) this.addKey({ kv, revision: shownAt, witness });
    }
  }

  /** @param watch one that `judgeWatches` accepts, so that its events ascend */
  addWatch(watch: RecordedWatch): void {
    const silences: Silence[] = [];
    /** The first revision that the watch has not passed. Undefined until that is known. */
    let next = watch.startRevision || undefined;
    for (const observation of watch.observations) {
      if (observation.kind === 'resumed') continue;
      const witness = watchWitness(watch, observation);
      // An observation without a time has 0, and may have happened arbitrarily late.
      const atUs = observation.atUs || Number.MAX_SAFE_INTEGER;
      const addSilenceUpTo = (last: number): void => {
        if (next !== undefined && next <= last) silences.push({ watch, witness, first: next, last });
        next = Math.max(next ?? 0, last + 1);
      };
      if (observation.kind === 'canceled') {
        const reason = this.cancellationMismatch(watch, observation.compactRevision, atUs);
        if (reason !== undefined) this.certain.push({ witness, reason });
        break;
      }
      this.headers.push({ revision: observation.revision, atUs, witness });
      if (observation.kind === 'created') next ??= observation.revision + 1;
      if (observation.kind === 'progress') addSilenceUpTo(observation.revision);
      if (observation.kind !== 'events') continue;
      for (const [revision, events] of Map.groupBy(observation.events, ({ kv }) => kv.modRevision)) {
        addSilenceUpTo(revision - 1);
        next = revision + 1;
        this.headers.push({ revision, atUs, witness });
        addTo(this.byRevision, revision, {
          witness,
          mismatch: (state) => this.eventsMismatch({ watch, events, atUs }, state),
        });
        for (const { type, kv, previous } of events) {
          if (type === 'put') this.addKey({ kv, revision: revision - 1, witness });
          if (previous !== undefined) this.addKey({ kv: previous, revision: revision - 1, witness });
        }
      }
    }
    if (silences.length > 0) this.silences.push(silences);
  }

  private addRead(revision: number, read: Parameters<typeof executeAnswered>[1], witness: Witness): void {
    const mismatch = (state: EtcdState): string | undefined => {
      const result = executeAnswered(state, read, this.mode);
      return typeof result === 'string' ? result : undefined;
    };
    addTo(this.byRevision, revision, { witness, mismatch });
  }

  /**
   * Requires the write at a key's mod revision to have put that key. This only prunes the search; the response is checked
   * elsewhere.
   */
  private addKey(shown: ShownKey): void {
    const { kv, witness } = shown;
    this.shown.push(shown);
    const id = `${kv.modRevision} ${kv.key} ${kv.value.text}`;
    if (this.writes.has(id)) return;
    this.writes.add(id);
    const mismatch = ({ events }: EtcdState): string | undefined =>
      events && keyMismatch(kv, events.find((event) => event.type === 'put' && event.kv.key === kv.key)?.kv);
    addTo(this.byRevision, kv.modRevision, { witness, mismatch });
  }

  /** What is wrong if a serializable read fails without a compaction, or succeeds although its member must have applied one. */
  private compactionMismatch(record: RecordedOperation, atUs: number): string | undefined {
    const { request, outcome } = record;
    if (outcome === undefined) return undefined;
    // For each revision that a request reads, `compactionsAgainst` gives the lowest compaction that removes it.
    if (outcome.kind === 'error') {
      if (outcome.text !== ETCD_ERRORS.compacted.text) return undefined;
      const isExplained = compactionsAgainst(request).some((lowest) =>
        this.compactions.mayHaveHappened(atUs, { lowest }),
      );
      return isExplained ? undefined : 'no compaction of the history has removed this revision';
    }
    const fatal = partsOf(request, outcome).flatMap(({ operation }) => compactionsAgainst(operation));
    const compacted = fatal.length > 0 ? this.compactions.certainAt(outcome.header.revision) : 0;
    return fatal.some((lowest) => lowest <= compacted)
      ? `its member had applied the compaction of revision ${compacted}`
      : undefined;
  }

  /** @param compactRevision 0 if the watch ended for another reason than a compaction */
  private cancellationMismatch(watch: RecordedWatch, compactRevision: number, atUs: number): string | undefined {
    if (compactRevision === 0) return undefined;
    const next = nextRevisionOf(watch);
    if (next >= compactRevision) return `a compaction of revision ${compactRevision} does not remove revision ${next}`;
    if (this.compactions.mayHaveHappened(atUs, { lowest: compactRevision, highest: compactRevision })) return undefined;
    return `the history has no compaction of revision ${compactRevision} by then`;
  }

  /** How the events that a watch got for one revision differ from what the write of that revision changed. */
  private eventsMismatch(
    { watch, events, atUs }: { watch: RecordedWatch; events: readonly RecordedEvent[]; atUs: number },
    state: EtcdState,
  ): string | undefined {
    const { revision, events: changes } = state;
    if (changes === undefined) return this.mode.hidden ? undefined : 'an empty store has no events';
    const unmatched = new Map(
      changes.filter(({ kv }) => coversKey(kv.key, watch)).map((expected) => [describeEvent(expected), expected]),
    );
    for (const event of events) {
      const name = describeEvent(event);
      const expected = unmatched.get(name);
      unmatched.delete(name);
      if (expected === undefined) {
        // The write may have deleted a key that is older than the history, and so is unknown to the model.
        const mayBeHidden = !state.before?.keys.get(event.kv.key) && this.mode.hidden?.mayBeIn(event.kv, revision - 1);
        if (event.type === 'delete' && state.mayHaveDeletedMore && mayBeHidden) continue;
        return `${name} did not happen`;
      }
      const mismatch = event.type === 'put' ? keyMismatch(event.kv, expected.kv) : undefined;
      if (mismatch !== undefined) return mismatch;
      if (expected.kv.version !== UNKNOWN && event.isCreate === (expected.kv.version !== 1))
        return `${name} ${event.isCreate ? 'does not create' : 'creates'} its key`;

      const wrongPrevious = keyMismatch(event.previous, watch.previousKv ? expected.previous : undefined);
      if (wrongPrevious === undefined) continue;
      // etcd reads the previous value when it sends the event, and leaves it out if it was compacted by then.
      if (event.previous === undefined && this.compactions.mayHaveHappened(atUs, { lowest: revision })) continue;
      return `${name} has the wrong previous value: ${wrongPrevious}`;
    }
    const [missed] = unmatched.keys();
    return missed && `${missed} is left out`;
  }
}

const WATCH_PROPERTIES = {
  created: 'Watch Reliable',
  events: 'Watch Reliable',
  progress: 'Watch Bookmarkable',
  canceled: 'Watch Resumable',
};

function watchWitness(watch: RecordedWatch, observation: Exclude<WatchObservation, { kind: 'resumed' }>): Witness {
  const { kind, atUs } = observation;
  const answer = (): string => {
    if (kind === 'canceled') return `canceled, compacted at ${observation.compactRevision}`;
    const [first, ...others] = kind === 'events' ? observation.events : [];
    if (first === undefined) return `${kind} at revision ${observation.revision}`;
    const event = first.type === 'put' ? `put ${describeKeys([first.kv])}` : describeEvent(first);
    return others.length === 0 ? event : `${event}, and ${others.length} more`;
  };
  const asked = `watch ${watch.name} on ${describeRange(watch)}`;
  return {
    property: WATCH_PROPERTIES[kind],
    describe: () => ({ client: watch.client, asked, answer: answer(), invoked: atUs, returned: atUs }),
  };
}
