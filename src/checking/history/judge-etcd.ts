import { findContradiction } from './contradictions.js';
import { etcdModel } from './etcd-model.js';
import {
  coversKey,
  type EtcdOperation,
  type KeyRange,
  keyOperations,
  partsOf,
  revisionOf,
  type TimedEtcdOperation,
} from './etcd-operation.js';
import type { RevisionMode } from './etcd-state.js';
import { describeOutcome, describeRequest } from './etcd-words.js';
import { addTo } from './lists.js';
import type { RecordedOperation } from './recorded-operation.js';
import { DEFAULT_SEARCH_LIMIT, search } from './search.js';
import { blameInventedRead, searchWithReads, serializableReadsOf } from './serializable-reads.js';
import { type Judge, shrink } from './shrink.js';
import type { Contradiction, HistoryVerdict } from './verdict.js';

/** Longer histories are not shrunk: only the operation at which the search got stuck is shown. */
const MAX_TO_SHRINK = 2000;

/**
 * Judges whether a history of etcd operations is linearizable (Range, Put, DeleteRange, Txn, lease revocation), and
 * whether each serializable read shows a state that the store really had.
 *
 * Revisions in the responses make the whole store one object with a known order, so that the search hardly ever branches.
 * Without revisions (all headers 0), keys are judged separately unless a range or a transaction connects them.
 *
 * @param limit the number of search states to try before giving up
 */
export function judgeEtcdHistory(
  records: readonly RecordedOperation[],
  { limit = DEFAULT_SEARCH_LIMIT }: { readonly limit?: number } = {},
): HistoryVerdict {
  const mode: RevisionMode = { hasRevisions: records.some(({ outcome }) => revisionOf(outcome) > 0) };
  const all = keyOperations(records, mode);
  const partitions = mode.hasRevisions ? [all] : partitionByKey(all);
  const counts = { operations: records.length, partitions: partitions.length };
  let verdict: HistoryVerdict['verdict'] = 'linearizable';
  for (const partition of partitions) {
    const explanation = judgePartition(partition);
    if (explanation === 'undecided') verdict = 'undecided';
    else if (explanation !== undefined) return { verdict: 'not-linearizable', ...counts, explanation };
  }
  return { verdict, ...counts, explanation: undefined };

  function judgePartition(partition: readonly TimedEtcdOperation[]): Contradiction | 'undecided' | undefined {
    // The revisions of two answers show most violations without a search.
    const contradiction = mode.hasRevisions ? findContradiction(partition) : undefined;
    if (contradiction !== undefined) return explain(contradiction.reason, contradiction.operations);
    const problem = { operations: partition, model: etcdModel(records, partition, mode), limit };
    const reads = mode.hasRevisions ? serializableReadsOf(records) : [];
    if (reads.length > 0) {
      const withReads = searchWithReads(problem, reads);
      if (withReads !== 'not-linearizable') return withReads === 'undecided' ? 'undecided' : undefined;
    }

    // If there are serializable reads, no order fits them. This search tells whether they are to blame.
    const result = search(partition, problem.model, limit);
    if (result.kind === 'undecided') return 'undecided';
    if (result.kind === 'not-linearizable') return explainStuck(partition, result.stuckAt, result.time, mode);
    if (reads.length === 0) return undefined;
    const blamed = blameInventedRead(problem, reads, result.order);
    return { ...explain(INVENTED_READ_REASON, blamed), property: 'Serializable Reads' };
  }
}

const INVENTED_READ_REASON = 'this read shows a state that the store did not have at that revision';

function explainStuck(
  partition: readonly TimedEtcdOperation[],
  stuckAt: number,
  time: number,
  mode: RevisionMode,
): Contradiction {
  const begunCount = partition.filter(({ invoked }) => invoked <= time).length;
  if (begunCount > MAX_TO_SHRINK) {
    return explain(`no order of the ${begunCount} operations that had begun by then explains this answer`, [
      partition[stuckAt]!,
    ]);
  }
  const judge: Judge<EtcdOperation> = {
    model: (operations) => etcdModel(answeredRecords(operations), operations, mode),
    withoutAnswer: (op) => (op.isReadOnly ? undefined : { ...op, response: undefined }),
  };
  const kept = shrink(partition, judge, time);
  const reason =
    kept.length === 1
      ? 'nothing that began before it returned explains this answer'
      : `no order of these ${kept.length} operations gives these answers, whatever the others did`;
  return explain(reason, kept);
}

function answeredRecords(operations: readonly TimedEtcdOperation[]): RecordedOperation[] {
  return operations.flatMap(({ op }) => (op.response === undefined || op.record === undefined ? [] : [op.record]));
}

function explain(reason: string, operations: readonly { readonly op: EtcdOperation }[]): Contradiction {
  const records = operations.flatMap(({ op }) => op.record ?? []);
  return {
    property: 'Linearizability',
    reason,
    operations: records.map(({ client, request, invokedUs, returnedUs = invokedUs, outcome }) => ({
      client,
      asked: describeRequest(request),
      answer: describeOutcome(outcome),
      invoked: invokedUs,
      returned: returnedUs,
    })),
  };
}

/**
 * Splits operations into groups that have no key in common, so that each can be judged on its own.
 *
 * A range connects all keys that it covers, a transaction all that it names. Source: locality, Herlihy & Wing 1990.
 */
function partitionByKey(operations: readonly TimedEtcdOperation[]): TimedEtcdOperation[][] {
  const leased = keysOfLeases(operations);
  const keysOf = operations.map(({ op: { request } }) => {
    // The end of a lease may delete every key that was ever put with it.
    if (request.kind === 'lease-revoke') return leased.get(request.leaseId) ?? [];
    const compared = request.kind === 'txn' ? request.compares.map(({ key }) => key) : [];
    return [...compared, ...partsOf(request, undefined).map(({ operation }) => operation.key)];
  });
  const groups = new KeyGroups([...new Set(keysOf.flat())].sort());
  operations.forEach(({ op }, i) => {
    for (const key of keysOf[i]!) groups.join(keysOf[i]![0]!, key);
    for (const { operation } of partsOf(op.request, undefined)) {
      if (operation.kind !== 'put' && operation.rangeEnd) groups.joinRange(operation);
    }
  });
  const partitions = new Map<string, TimedEtcdOperation[]>();
  operations.forEach((operation, i) => {
    const [first] = keysOf[i]!;
    // An empty transaction and the end of a lease without keys touch nothing.
    if (first !== undefined) addTo(partitions, groups.rootOf(first), operation);
  });
  return [...partitions.values()];
}

/** By lease: the keys that were put with it. */
function keysOfLeases(operations: readonly TimedEtcdOperation[]): ReadonlyMap<number, string[]> {
  const keys = new Map<number, string[]>();
  for (const { op } of operations) {
    for (const { operation } of partsOf(op.request, undefined)) {
      if (operation.kind === 'put' && operation.leaseId) addTo(keys, operation.leaseId, operation.key);
    }
  }
  return keys;
}

/** Union-find over keys. */
class KeyGroups {
  private readonly parent: Map<string, string>;
  private readonly joinedRanges = new Set<string>();

  constructor(keys: readonly string[]) {
    this.parent = new Map(keys.map((key) => [key, key]));
  }

  rootOf(key: string): string {
    let root = key;
    while (this.parent.get(root) !== root) root = this.parent.get(root)!;
    this.parent.set(key, root);
    return root;
  }

  join(a: string, b: string): void {
    this.parent.set(this.rootOf(a), this.rootOf(b));
  }

  joinRange(range: KeyRange): void {
    const id = `${range.key}\u0000${range.rangeEnd}`;
    if (this.joinedRanges.has(id)) return;
    this.joinedRanges.add(id);
    for (const key of this.parent.keys()) if (coversKey(key, range)) this.join(range.key, key);
  }
}
