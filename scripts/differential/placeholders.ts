/*
 * Fills in the placeholders of a sequence, such as `$lease`, from the responses so far (src/search/members/call.ts lists them).
 * A sequence keeps its placeholders, so it still makes sense when the shrinker has taken steps out of it.
 */

import { type CallTemplate, fillIn, type PlaceholderName } from '../../src/search/members/call.ts';
import { VALUE_BYTES } from '../../src/search/members/grammar.ts';
import { FIRST_MEMBERS, type FilledStep, type Observation, type SequenceStep } from './step.ts';

/** Far from the ids that a simulated member chooses. */
const FIRST_LEASE_ID = 1_000_001;

export class Placeholders {
  private readonly known = {
    current: 1,
    compacted: 0,
    deleted: 0,
    written: 0,
    lease: 0,
    // Calls are made one at a time, so no entry is pending.
    pendingLease: 0,
    olderLease: 0,
    leasedKey: 'k0',
    value: '',
  };
  private readonly counts = { leases: 0, values: 0, watches: 0, followers: 0 };
  /** The member of each open watch, by the watch's id, oldest first. */
  private readonly openWatches = new Map<number, string>();

  /** The store's current revision and its last compacted revision. */
  get revisions(): { readonly current: number; readonly compacted: number } {
    return { current: this.known.current, compacted: this.known.compacted };
  }

  fill({ member, action: template }: SequenceStep): FilledStep {
    const action = fillIn(template as CallTemplate, (name) => this.lookUp(name));
    if (action.kind === 'watch-create') {
      const { kind, requiresLeader: _requiresLeader, ...options } = action;
      return { member, action: { kind, create: { ...options, watchId: ++this.counts.watches } } };
    }
    if (action.kind === 'watch-cancel') {
      // If no watch is open, cancel an unknown watch id.
      const [watchId, watched] = [...this.openWatches][0] ?? [this.counts.watches + 1, member];
      return { member: watched, action: { kind: 'watch-cancel', watchId } };
    }
    return { member, action } as FilledStep;
  }

  learn({ member, action }: FilledStep, { outcome, watches }: Observation): void {
    const { known } = this;
    for (const response of watches) {
      if (response.kind === 'watch-created') this.openWatches.set(response.watchId, member);
      if (response.kind === 'watch-canceled') this.openWatches.delete(response.watchId);
    }
    if (action.kind === 'stop') {
      for (const [watchId, watched] of this.openWatches) if (watched === member) this.openWatches.delete(watchId);
    }
    if (outcome === undefined || !('header' in outcome)) return;

    known.current = Math.max(known.current, outcome.header.revision);
    if (action.kind === 'compact') known.compacted = action.revision;
    if (outcome.kind === 'delete-range' && outcome.deleted > 0) known.deleted = known.current;
    if (action.kind === 'lease-grant' && action.leaseId)
      [known.olderLease, known.lease] = [known.lease, action.leaseId];
    if (action.kind === 'put') {
      known.written = known.current;
      if (action.leaseId) known.leasedKey = action.key;
      // A large value is its text with padding, which a comparison would have to repeat.
      if (action.value.sizeBytes === VALUE_BYTES) known.value = action.value.text;
    }
  }

  private lookUp(name: PlaceholderName): number | string {
    const { counts } = this;
    switch (name) {
      case 'newLease':
        return FIRST_LEASE_ID + counts.leases++;
      case 'newValue':
        return `v${String(++counts.values).padStart(VALUE_BYTES - 1, '0')}`;
      case 'follower':
        // Every third time this is the leader itself, which is worth comparing too.
        return FIRST_MEMBERS[++counts.followers % FIRST_MEMBERS.length]!;
      default:
        return this.known[name];
    }
  }
}
