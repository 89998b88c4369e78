/*
 * Adapts *invariants*, users' plug-ins that check the events of a run, that were written for the first release. That release had
 * other names for eight events, a `digest` in each entry, and `isUp` and `snapshotIndex` in the view of a member.
 * event-names.ts tells which of these an invariant expects.
 *
 * The old fields are added to today's, and never replace them.
 */

import type { ClusterView } from '../checking/invariants/cluster-view.js';
import type { Invariant, InvariantCheck, InvariantEvent } from '../checking/invariants/invariant.js';
import type { Entry } from '../model/raft/types.js';
import { type Expectation, expectationOf, LATER_EVENTS, ORIGINAL_NAMES } from './event-names.js';

/**
 * Returns an invariant that takes today's events. One that was written for them is returned as it is.
 *
 * @param source the text of its module, or of its functions
 */
export function withCurrentEvents(invariant: Invariant, source: string): Invariant {
  const expectation = expectationOf(invariant, source);
  if (!expectation.readsOriginalFields && expectation.alsoAs.length === 0) return invariant;
  return {
    ...invariant,
    start(view) {
      const members = new EarlierMembers(view);
      const check = invariant.start(members.view);
      // A check without hooks is invalid. Pass it on unchanged, so that it is reported as the plug-in's error.
      if (check?.before === undefined && check?.after === undefined) return check;

      const pass = (hook: keyof InvariantCheck, event: InvariantEvent): string | undefined => {
        for (const kind of namesOf(event, expectation)) {
          const violation = check[hook]?.({ ...withDigests(event, view), kind } as InvariantEvent);
          if (violation !== undefined) return violation;
        }
        return undefined;
      };
      return {
        before: (event) => pass('before', event),
        after(event) {
          members.observe(event);
          return pass('after', event);
        },
      };
    },
  };
}

/** The names under which the invariant gets this event: none, one or two. */
function namesOf(event: InvariantEvent, { names, alsoAs }: Expectation): readonly string[] {
  const existed = !LATER_EVENTS.includes(event.kind) && (event.kind !== 'started' || event.isRestart);
  const originalName = ORIGINAL_NAMES[event.kind] ?? event.kind;
  if (names === 'original') return existed ? [originalName] : [];
  return existed && alsoAs.includes(originalName) ? [event.kind, originalName] : [event.kind];
}

function withDigests(event: InvariantEvent, view: ClusterView): object {
  const withDigest = (entry: Entry): object => ({ ...entry, digest: view.digestOf(entry) });
  if (event.kind === 'applied') return { ...event, entry: withDigest(event.entry) };
  if (event.kind === 'entries-stored') return { ...event, entries: event.entries.map(withDigest) };
  return event;
}

/** Tracks each member's `isUp` and `snapshotIndex` from events, and offers a `view` of the cluster that has these fields. */
class EarlierMembers {
  readonly view: ClusterView;
  private readonly states = new Map<string, { isUp: boolean; snapshotIndex: number }>();

  constructor(view: ClusterView) {
    const member = (name: string) =>
      Object.create(view.member(name), {
        name: { value: name },
        isUp: { get: () => this.stateOf(name).isUp },
        snapshotIndex: { get: () => this.stateOf(name).snapshotIndex },
      });
    this.view = Object.create(view, { member: { value: member } });
  }

  observe(event: InvariantEvent): void {
    const state = this.stateOf(event.member);
    if (event.kind === 'crashed') state.isUp = false;
    if (event.kind === 'started') state.isUp = true;
    if (event.kind === 'snapshot-stored') state.snapshotIndex = event.index;
  }

  private stateOf(name: string) {
    const state = this.states.get(name) ?? { isUp: true, snapshotIndex: 0 };
    this.states.set(name, state);
    return state;
  }
}
