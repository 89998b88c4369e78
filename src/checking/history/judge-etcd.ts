/*
 * Judges whether one order of the operations explains everything in a history of etcd: responses, errors about revisions and leases,
 * serializable reads, and the events of watches.
 *
 * A history does not say under which *premises* it was recorded. The strictest are tried first: the store was empty, and every lease
 * lived its time. If no order fits, the excuses of lease-lives.ts are allowed, and then a store with earlier content (earlier-store.ts).
 * The history is rejected only if the most lenient premises fail too, and a pass says which it needed.
 *
 * An *excuse* lets a lease expire early around a leader change, as it can in real etcd. An *outside* write or compaction is one
 * that no recorded client requested.
 */
import { blame, blameSighting } from './blame.ts';
import { Compactions } from './compactions.ts';
import { findContradiction } from './contradictions.ts';
import { EarlierStore } from './earlier-store.ts';
import { EtcdModel, type EtcdModelInput } from './etcd-model.ts';
import { isSerializableRead, possibleFrom, responseOf, revisionOf } from './etcd-operation.ts';
import { type EtcdState, WITH_REVISIONS } from './etcd-state.ts';
import { describeRecord } from './etcd-words.ts';
import { LeaseLives } from './lease-lives.ts';
import { LookAhead } from './look-ahead.ts';
import { LostWrites } from './lost-writes.ts';
import { orderedOperations } from './ordered-operations.ts';
import { partitionByKey } from './partition.ts';
import { PersistentMap } from './persistent-map.ts';
import { type RecordedOperation, UNKNOWN } from './recorded-operation.ts';
import { DEFAULT_SEARCH_LIMIT, search } from './search.ts';
import { Sightings } from './sightings.ts';
import type { Contradiction, HistoryVerdict } from './verdict.ts';
import type { RecordedWatch } from './watch-guarantees.ts';

export interface HistoryOptions {
  /** The number of search states to try before giving up. */
  readonly limit?: number;
  /** Whether the store is known to have been empty at first. By default, the responses tell. */
  readonly startsEmpty?: boolean;
  /** Whether the store may have been compacted besides the compactions in the history, as by auto-compaction. */
  readonly hasOtherCompactions?: boolean;
  /** Whether a store that was empty had no leases either. The responses cannot tell, since a grant makes no revision. */
  readonly hasAllGrants?: boolean;
}

/**
 * Judges whether a history of etcd operations is linearizable, with its compactions and leases, and whether each serializable read
 * shows a state that the store really had.
 *
 * Revisions in the responses make the whole store one object with a known order, so that the search hardly ever branches.
 * Without revisions (all headers 0), keys are judged separately unless a range, a transaction or a lease connects them.
 */
export function judgeEtcdHistory(records: readonly RecordedOperation[], options: HistoryOptions = {}): HistoryVerdict {
  return judgeWithWatches(records, [], options);
}

/** Like `judgeEtcdHistory`, but the order also has to give the events of these watches, which `judgeWatches` has accepted. */
export function judgeWithWatches(
  records: readonly RecordedOperation[],
  watches: readonly RecordedWatch[],
  options: HistoryOptions,
): HistoryVerdict {
  return new EtcdJudge(records, watches, options).judge();
}

type Finding = 'linearizable' | 'undecided' | Contradiction;

/** The search takes a step for each revision, so a history is undecided if it needs more outside writes than this. */
const MAX_OUTSIDE_WRITES = 200_000;

/**
 * The default limit of search states for a history with revisions is BASE_LIMIT + LIMIT_PER_OPERATION * operations. Such a state
 * is slow to try, and most operations need only one. BASE_LIMIT states take about ten seconds.
 */
const BASE_LIMIT = 100_000;
const LIMIT_PER_OPERATION = 20;

class EtcdJudge {
  private readonly records: readonly RecordedOperation[];
  private readonly watches: readonly RecordedWatch[];
  private readonly options: HistoryOptions;
  private readonly leases: LeaseLives;
  private partitions = 1;
  /** `notJudged` and `excused` are notes for the verdict, about the premises that were tried last. */
  private notJudged: string[] = [];
  private excused: string[] = [];

  constructor(records: readonly RecordedOperation[], watches: readonly RecordedWatch[], options: HistoryOptions) {
    this.records = records;
    this.watches = watches;
    this.options = options;
    this.leases = new LeaseLives(records, options);
  }

  judge(): HistoryVerdict {
    const { records, leases } = this;
    const lacksRevisions = records.some(responseOf) && records.every(({ outcome }) => revisionOf(outcome) === 0);
    const finding =
      leases.findWrongResponse() ??
      (lacksRevisions ? this.strictlyFirst((withExcuses) => this.judgeKeyByKey(withExcuses)) : this.judgeByRevisions());

    const { partitions, notJudged, excused } = this;
    const counts = { operations: records.length, partitions };
    if (typeof finding !== 'string') return { verdict: 'not-linearizable', ...counts, explanation: finding };
    if (leases.ungrantedCount > 0)
      notJudged.push(`the TTL of leases without an acknowledged grant (${leases.ungrantedCount})`);
    const localReads = records.filter((record) => isSerializableRead(record.request) && responseOf(record)).length;
    if (localReads > 0) notJudged.push(`whether serializable reads are stale (${localReads}), since etcd allows that`);
    return { verdict: finding, ...counts, explanation: undefined, notJudged, excused };
  }

  private judgeByRevisions(): Finding {
    // The revisions of two responses show most violations without a search.
    const operations = orderedOperations(this.records, WITH_REVISIONS);
    const contradiction = findContradiction(operations);
    if (contradiction !== undefined) {
      const rows = contradiction.operations.map(({ op }) => describeRecord(op.record));
      return { property: 'Linearizability', reason: contradiction.reason, operations: rows };
    }

    // Assume an empty store first, and then a store with earlier content.
    const fromEmpty = this.strictlyFirst((withExcuses) => this.judgeWholeStore(withExcuses, undefined));
    if (fromEmpty === 'linearizable' || this.options.startsEmpty) return fromEmpty;
    const earlier = new EarlierStore(this.records, this.watches, operations);
    if (earlier.revision <= 1) return fromEmpty;
    if (Number.isFinite(earlier.revision))
      return this.strictlyFirst((withExcuses) => this.judgeWholeStore(withExcuses, earlier));
    this.notJudged = ['the content of the store, since no linearizable operation has a response'];
    return 'linearizable';
  }

  /** Judges without excuses, and again with them if that does not pass. */
  private strictlyFirst(judge: (withExcuses: boolean) => Finding): Finding {
    this.excused = [];
    const strict = judge(false);
    if (strict === 'linearizable' || !this.leases.hasExcuses) return strict;
    const lenient = judge(true);
    if (lenient !== 'linearizable') return lenient;
    const what = strict !== 'undecided' ? 'a lease expired early' : 'a lease may have expired early';
    this.excused = [`${what}, as it can in etcd if the leader changes`];
    return lenient;
  }

  /** @param earlier undefined for a store that was empty */
  private judgeWholeStore(withExcuses: boolean, earlier: EarlierStore | undefined): Finding {
    const { records, watches, options } = this;
    const mode = { hasRevisions: true, hidden: earlier };
    const store = earlier?.state ?? emptyStore(1);
    const leaseIds = earlier?.leaseIds;
    this.notJudged = earlier
      ? [`revisions up to ${store.revision}, and keys that no response shows: the store is taken as not empty at first`]
      : [];

    // What clients saw of each revision.
    const compactions = new Compactions(
      records,
      options.hasOtherCompactions ? Number.POSITIVE_INFINITY : (earlier?.revision ?? 0),
    );
    const sightings = new Sightings(mode, compactions);
    for (const record of records) sightings.addResponse(record);
    for (const watch of watches) sightings.addWatch(watch);
    const [objection] = [...sightings.certain, ...sightings.objectionsTo(store)];
    if (objection !== undefined) return blameSighting(objection);

    // What clients requested, and what may have happened without them.
    const requested = orderedOperations(records, mode, earlier?.reachedUs);
    const operations = [
      ...requested,
      ...sightings.reachedOperations(),
      ...this.leases.unrequestedOperations(withExcuses, leaseIds),
      ...compactions.outsideOperations(requested),
    ];
    const known = { records, operations, watches, shown: sightings.shown, firstRevision: store.revision };
    const lostWrites = new LostWrites(known);
    const outsideWrites = earlier === undefined ? 0 : lostWrites.missingCount;
    if (outsideWrites > MAX_OUTSIDE_WRITES)
      return this.undecided(`${outsideWrites} revisions were made outside the history`);
    const outsideWrite = possibleFrom(Number.MIN_SAFE_INTEGER, { kind: 'outside-write' });
    for (let i = 0; i < outsideWrites; i++) operations.push(outsideWrite);

    // Search for an order. A failure proves nothing if too little is known about the store's earlier keys.
    const finding = this.searchOrder({
      operations,
      mode,
      store,
      leaseIds,
      lostWrites,
      sightings,
      lookAhead: new LookAhead(known),
    });
    if (compactions.hasAssumedOutside)
      this.notJudged.push('whether revisions were compacted rightly: the history lacks these compactions');
    if (typeof finding === 'string') return finding;
    if (earlier?.hasUndatedKeys)
      return this.undecided('no order fits, but keys without a revision may be older than the history');
    if (leaseIds?.has(UNKNOWN) && outsideWrites > 0)
      return this.undecided('no order fits, but keys with an unknown lease may have expired');
    return finding;
  }

  private judgeKeyByKey(withExcuses: boolean): Finding {
    const mode = { hasRevisions: false };
    const partitions = partitionByKey([
      ...orderedOperations(this.records, mode),
      ...this.leases.unrequestedOperations(withExcuses, undefined),
    ]);
    this.partitions = partitions.length;
    this.notJudged = [
      'compactions, past and serializable reads, and the content of events: the responses have no revisions',
    ];
    let result: Finding = 'linearizable';
    for (const operations of partitions) {
      const finding = this.searchOrder({ operations, mode, store: emptyStore(0) });
      if (typeof finding !== 'string') return finding;
      if (finding === 'undecided') result = finding;
    }
    return result;
  }

  private searchOrder(input: EtcdModelInput): Finding {
    const model = new EtcdModel(input);
    const defaultLimit = input.mode.hasRevisions
      ? BASE_LIMIT + LIMIT_PER_OPERATION * input.operations.length
      : DEFAULT_SEARCH_LIMIT;
    const result = search(input.operations, model, this.options.limit ?? defaultLimit);
    if (result.kind === 'undecided') return this.undecided('the search reached its limit');
    return result.kind === 'linearizable' ? result.kind : blame(model, input.operations[result.stuckAt]!, this.leases);
  }

  private undecided(why: string): Finding {
    this.notJudged = [`the order of the operations: ${why}`];
    return 'undecided';
  }
}

function emptyStore(revision: number): EtcdState {
  return { revision, keys: new PersistentMap(), before: undefined };
}
