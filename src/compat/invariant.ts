import type { ClusterView } from '../checking/invariants/cluster-view.js';
import type { Invariant, InvariantCheck, InvariantEvent } from '../checking/invariants/invariant.js';
import type { Entry } from '../model/raft/types.js';

/** What 123462c4 called its events, by today's names. Events without a name here were called the same, or did not exist. */
const EARLIER_NAMES = {
  started: 'restart',
  crashed: 'crash',
  'vote-stored': 'vote-persisted',
  'entries-stored': 'log-append',
  committed: 'commit-advanced',
  configured: 'config-applied',
  hashed: 'kv-hash',
  'snapshot-stored': 'snapshot-installed',
} as const satisfies Readonly<Partial<Record<InvariantEvent['kind'], string>>>;

/** Events that did not exist. */
const NEW: readonly InvariantEvent['kind'][] = [
  'campaigned',
  'leader-changed',
  'database-full',
  'out-of-memory',
  'snapshot-applied',
  'message-sent',
  'message-received',
  'message-dropped',
  'lease-renewed',
  'leases-expired-in-pause',
  'expired-leases-restarted',
];

/**
 * Lets an invariant of 123462c4 hear the events under their names of that time.
 *
 * @param code in which more earlier names stand than today's
 */
export function withCurrentEvents(invariant: Invariant, code: string): Invariant {
  const count = (names: readonly string[]): number =>
    names.filter((name) => new RegExp(`['"\`]${name}['"\`]`).test(code)).length;
  const earlier = count(Object.values(EARLIER_NAMES)) + Number(/\bdigest\b/.test(code));
  if (earlier <= count([...Object.keys(EARLIER_NAMES), ...NEW])) return invariant;
  return {
    ...invariant,
    start(view) {
      const members = new EarlierMembers(view);
      const check = invariant.start(members.view);
      if (typeof check !== 'object' || check === null) return check;
      return {
        before: (event) => heard(check, 'before', event, view),
        after(event) {
          members.takeIn(event);
          return heard(check, 'after', event, view);
        },
      };
    },
  };
}

function heard(check: InvariantCheck, moment: keyof InvariantCheck, event: InvariantEvent, view: ClusterView) {
  const earlier = earlierEvent(event, view);
  return earlier && check[moment]?.(earlier as InvariantEvent);
}

/** @returns undefined if there was no such event */
function earlierEvent(event: InvariantEvent, view: ClusterView): object | undefined {
  const mark = (entry: Entry) => ({ index: entry.index, term: entry.term, digest: view.digestOf(entry) });
  if (NEW.includes(event.kind) || (event.kind === 'started' && !event.isRestart)) return undefined;
  const kind = (EARLIER_NAMES as Readonly<Record<string, string>>)[event.kind] ?? event.kind;
  if (event.kind === 'applied') return { ...event, kind, entry: mark(event.entry) };
  if (event.kind === 'entries-stored') return { ...event, kind, entries: event.entries.map(mark) };
  return { ...event, kind };
}

/** What the view of 123462c4 said about members, and today's does not. */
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

  takeIn(event: InvariantEvent): void {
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
