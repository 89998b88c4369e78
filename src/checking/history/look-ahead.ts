/*
 * Rules out a write without a response by what later responses show of its keys. The search would find the same when it got to those
 * responses, but only after it had tried every order of the writes in between.
 *
 * Example: a read at revision 30 shows `a` with creation revision 5, mod revision 20 and version 4. So nothing deleted `a` from revision
 * 5 to 30, nothing wrote it from 21 to 30, and exactly three puts wrote it from 6 to 20.
 */
import { groupBy } from '../../engine/index.js';
import { makesRevision, partsOf } from './etcd-operation.js';
import type { EtcdState } from './etcd-state.js';
import { describeKeys } from './etcd-words.js';
import { addTo, countWhile } from './lists.js';
import type { LostWritesInput } from './lost-writes.js';
import { UNKNOWN } from './recorded-operation.js';
import type { Objection, ShownKey } from './sightings.js';

/** With more keys than this, only those that a write changes are looked at. */
const FEW_KEYS = 32;

export class LookAhead {
  /** By key, in the order of the revisions at which it was shown. */
  private readonly shown: ReadonlyMap<string, readonly ShownKey[]>;
  /** The revisions of all acknowledged writes, and by key those of the puts; ascending. */
  private readonly writes: number[] = [];
  private readonly puts = new Map<string, number[]>();
  private readonly firstRevision: number;

  constructor({ operations, shown, firstRevision }: LostWritesInput) {
    this.firstRevision = firstRevision;
    const dated = shown.filter(({ kv }) => kv.modRevision !== UNKNOWN).sort((a, b) => a.revision - b.revision);
    this.shown = groupBy(dated, ({ kv }) => kv.key);
    const writes = operations.flatMap(({ op }) => (op.kind === 'answered' && makesRevision(op) ? op : []));
    for (const { request, response, revision } of writes.sort((a, b) => a.revision - b.revision)) {
      this.writes.push(revision);
      for (const { operation } of partsOf(request, response))
        if (operation.kind === 'put') addTo(this.puts, operation.key, revision);
    }
  }

  /** A later response that no way on from this state can give. */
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

  private canLeadTo({ revision, keys }: EtcdState, { kv }: ShownKey): boolean {
    const own = keys.get(kv.key)?.kv;
    if (kv.modRevision <= revision) return own?.modRevision === kv.modRevision;
    if (kv.createRevision === UNKNOWN || kv.createRevision > revision) return true;
    // A key that is older than the history may be hidden.
    if (own === undefined) return kv.createRevision <= this.firstRevision;
    if ([own.createRevision, own.version, kv.version].includes(UNKNOWN)) return true;

    const countToCome = (revisions: readonly number[]): number =>
      countWhile(revisions, (each) => each <= kv.modRevision) - countWhile(revisions, (each) => each <= revision);
    const lackingPuts = kv.version - own.version - countToCome(this.puts.get(kv.key) ?? []);
    const freeRevisions = kv.modRevision - revision - countToCome(this.writes);
    return own.createRevision === kv.createRevision && lackingPuts >= 0 && lackingPuts <= freeRevisions;
  }
}
