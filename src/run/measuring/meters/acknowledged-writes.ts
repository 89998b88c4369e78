import type { Operation } from '../../../model/client/index.ts';
import type { Member } from '../../../model/etcd/index.ts';
import type { MvccStore } from '../../../model/etcd/storage/index.ts';
import type { MeasuredRun, Meter } from './meter.ts';

interface Acknowledged {
  readonly key: string;
  readonly revision: number;
}

/** Minimum number of keys before compacted ones are pruned. */
const MIN_KEYS_TO_PRUNE = 16_384;

/**
 * Remembers the last acknowledged write of each key, and finds those that the members have lost at the end.
 *
 * A write is lost if a member that has reached its revision does not know it, or if a majority runs, and no
 * member's log can reach it. Source: State Machine Safety and Leader Completeness, Raft paper §5.4.
 */
export class AcknowledgedWrites {
  count = 0;
  private readonly members: () => readonly Member[];
  private readonly revisionByKey = new Map<string, number>();
  private pruneAtSize = MIN_KEYS_TO_PRUNE;

  constructor(members: () => readonly Member[]) {
    this.members = members;
  }

  /** The number of keys whose last write is remembered. */
  get keys(): number {
    return this.revisionByKey.size;
  }

  /** Must be called for every operation that ends. */
  readonly finished = ({ request, outcome }: Operation): void => {
    if (request.kind === 'put' && outcome.kind === 'put') {
      this.count++;
      this.remember(request.key, outcome.header.revision);
    } else if (request.kind === 'txn' && outcome.kind === 'txn') {
      let hasPut = false;
      for (const operation of outcome.succeeded ? request.success : request.failure) {
        // A delete leaves nothing that could be lost.
        if (operation.kind !== 'put') continue;
        hasPut = true;
        this.remember(operation.key, outcome.header.revision);
      }
      if (hasPut) this.count++;
    }
  };

  private remember(key: string, revision: number): void {
    if (revision > (this.revisionByKey.get(key) ?? 0)) this.revisionByKey.set(key, revision);
    if (this.revisionByKey.size >= this.pruneAtSize) this.forgetCompacted();
  }

  /** Once all members have compacted a revision, nobody can tell any more what was written there. */
  private forgetCompacted(): void {
    const members = this.members();
    const compacted = Math.min(...members.map(({ store }) => store?.compactRevision ?? 0));
    for (const [key, revision] of this.revisionByKey) if (revision < compacted) this.revisionByKey.delete(key);
    this.pruneAtSize = Math.max(2 * this.revisionByKey.size, MIN_KEYS_TO_PRUNE);
  }

  lost(): Acknowledged[] {
    const members = this.members();
    const stores = members.flatMap(({ store }) => store ?? []);
    // A member that has just restarted may still have the write in its log. Each entry adds at most one revision.
    const reachable = members.map(({ up, store, appliedIndex, lastEntry }) =>
      up && store ? store.revision + lastEntry.index - appliedIndex : 0,
    );
    const reachableRevision = Math.max(...reachable);
    const majorityIsUp = stores.length * 2 > members.length;
    const lost: Acknowledged[] = [];
    for (const [key, revision] of this.revisionByKey) {
      let reached = false;
      let forgotten = false;
      for (const store of stores) {
        if (store.revision < revision) continue;
        reached = true;
        if (!knows(store, key, revision)) forgotten = true;
      }
      if (forgotten || (!reached && majorityIsUp && revision > reachableRevision)) lost.push({ key, revision });
    }
    return lost.sort((a, b) => (a.key < b.key ? -1 : 1));
  }
}

/** Whether a store changed that key at that revision, or has compacted that revision. */
function knows(store: MvccStore, key: string, revision: number): boolean {
  return store.compactRevision > revision || store.changedAt(key, revision);
}

/** How many writes were acknowledged, and which of them were lost. */
export function acknowledgedWrites(run: MeasuredRun): Meter {
  const writes = new AcknowledgedWrites(() => run.cluster.members);
  run.observations.subscribe('clients', (event) => {
    if (event.kind === 'operation-ended') writes.finished(event.operation);
  });
  const restart = (): void => {
    writes.count = 0;
  };
  return {
    start: restart,
    restart,
    report({ record, note }) {
      const lost = writes.lost();
      record('acknowledged_writes', 'count', writes.count);
      record('acknowledged_writes_lost', 'count', lost.length);
      for (const { key, revision } of lost) note(`lost: the acknowledged write of ${key} at revision ${revision}`);
    },
  };
}
