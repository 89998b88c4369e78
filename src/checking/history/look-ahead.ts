/*
 * Rules out a write without a response by what later responses show of its keys. The search would find the same when it got to those
 * responses, but only after it had tried every order of the writes in between.
 *
 * Example: a read at revision 30 shows `a` with creation revision 5, mod revision 20 and version 4. So nothing deleted `a` from revision
 * 5 to 30, nothing wrote it from 21 to 30, and exactly three puts wrote it from 6 to 20.
 */
import { makesRevision, partsOf } from './etcd-operation.ts';
import type { EtcdState } from './etcd-state.ts';
import { describeKeys } from './etcd-words.ts';
import { addTo, countWhile } from './lists.ts';
import type { LostWritesInput } from './lost-writes.ts';
import { UNKNOWN } from './recorded-operation.ts';
import type { Objection, ShownKey } from './sightings.ts';

/** If responses show more keys than this, only the keys that a write changes are checked after it. */
const FEW_KEYS = 32;

export class LookAhead {
  /** By key: what responses show of it, sorted by the revision at which it was shown. */
  private readonly shown: ReadonlyMap<string, readonly ShownKey[]>;
  /** The revisions of all acknowledged writes, and by key those of the puts; ascending. */
  private readonly writes: number[] = [];
  private readonly puts = new Map<string, number[]>();
  private readonly firstRevision: number;

  constructor({ operations, shown, firstRevision }: LostWritesInput) {
    this.firstRevision = firstRevision;
    const dated = shown.filter(({ kv }) => kv.modRevision !== UNKNOWN).sort((a, b) => a.revision - b.revision);
    this.shown = Map.groupBy(dated, ({ kv }) => kv.key);
    const writes = operations.flatMap(({ op }) => (op.kind === 'answered' && makesRevision(op) ? op : []));
    for (const { request, response, revision } of writes.sort((a, b) => a.revision - b.revision)) {
      this.writes.push(revision);
      for (const { operation } of partsOf(request, response))
        if (operation.kind === 'put') addTo(this.puts, operation.key, revision);
    }
  }

  /** A later response (the `witness`) that no sequence of writes from this state can produce, if there is one. */
  objectionTo(state: EtcdState): Objection | undefined {
    const keys = this.shown.size <= FEW_KEYS ? this.shown.keys() : (state.events ?? []).map(({ kv }) => kv.key);
    for (const key of keys) {
      const shown = this.shown.get(key) ?? [];
      const next = shown[countWhile(shown, ({ revision }) => revision < state.revision)];
      if (next === undefined || this.canLeadTo(state, next)) continue;
      return { witness: next.witness, reason: `the writes do not lead to ${describeKeys([next.kv])} as it is shown` };
    }
    return undefined;
  }

  /** Whether further writes can turn the key in this state into the key that a later response shows. */
  private canLeadTo({ revision, keys }: EtcdState, { kv }: ShownKey): boolean {
    const current = keys.get(kv.key)?.kv;
    if (kv.modRevision <= revision) return current?.modRevision === kv.modRevision;
    if (kv.createRevision === UNKNOWN || kv.createRevision > revision) return true;
    // A key that is older than the history may be hidden.
    if (current === undefined) return kv.createRevision <= this.firstRevision;
    if ([current.createRevision, current.version, kv.version].includes(UNKNOWN)) return true;

    // Each version that no acknowledged put accounts for needs a revision that no acknowledged write has taken.
    const countUpcoming = (revisions: readonly number[]): number =>
      countWhile(revisions, (each) => each <= kv.modRevision) - countWhile(revisions, (each) => each <= revision);
    const missingPuts = kv.version - current.version - countUpcoming(this.puts.get(kv.key) ?? []);
    const freeRevisions = kv.modRevision - revision - countUpcoming(this.writes);
    return current.createRevision === kv.createRevision && missingPuts >= 0 && missingPuts <= freeRevisions;
  }
}
