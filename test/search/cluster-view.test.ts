// The view that invariants read is rebuilt from events. These tests compare it with the members themselves.
import { afterEach, expect, test, vi } from 'vitest';
import { ClusterView } from '../../src/checking/invariants/cluster-view.ts';
import type { Invariant, InvariantEvent } from '../../src/checking/invariants/invariant.ts';
import { Stream } from '../../src/engine/index.ts';
import { PlugInUse, recognise } from '../../src/host/plug-ins/index.ts';
import { Member } from '../../src/model/etcd/member.ts';
import type { MemoryStorage } from '../../src/model/raft/memory-storage.ts';
import { CoreNode } from '../../src/search/core/node.ts';
import { drawPlan, runPlan } from '../../src/search/run-plan.ts';

afterEach(() => vi.restoreAllMocks());

type RealMember = Member | CoreNode;

/** Runs random schedules with an invariant. Its hooks can read the members of the current run, by name. */
function runWith(
  level: 'core' | 'members',
  runs: number,
  start: (view: ClusterView, members: ReadonlyMap<string, RealMember>) => ReturnType<Invariant['start']>,
): void {
  const members = new Map<string, RealMember>();
  const prototype: { start(isRestart: boolean): void } = level === 'core' ? CoreNode.prototype : Member.prototype;
  const startMember = prototype.start;
  vi.spyOn(prototype, 'start').mockImplementation(function (this: RealMember, isRestart) {
    members.set(this.name, this);
    startMember.call(this, isRestart);
  });
  const invariant: Invariant = {
    property: 'Mine',
    meaning: 'a test',
    levels: [level],
    start: (view) => start(view, members),
  };
  const plugIn = recognise('mine', invariant);
  for (let run = 1; run <= runs; run++) {
    members.clear();
    const plan = drawPlan(new Stream(`view/${run}`), level, {});
    expect(runPlan(plan, { plugIns: () => new PlugInUse([plugIn]) }).violation, `run ${run}`).toBeUndefined();
  }
}

/** What a member's disk holds. A member does not expose that, so this reads its private fields. */
function diskOf(member: RealMember): MemoryStorage {
  type Unsynced = { readonly durable: MemoryStorage | undefined; readonly storage: MemoryStorage };
  const wal: unknown = member instanceof CoreNode ? member['wal'] : member.process!.parts.wal['unsynced'];
  const { durable, storage } = wal as Unsynced;
  return durable ?? storage;
}

function realState(member: RealMember): object {
  const { term, role, commitIndex, appliedIndex } = member;
  const storage = diskOf(member);
  const lastIndex = storage.lastIndex();
  const durableTerm = storage.initialState().hardState.term;
  const leads = role === 'leader' ? term : undefined;
  return { term, durableTerm, leads, commitIndex, appliedIndex, lastIndex, lastTerm: storage.term(lastIndex) };
}

function viewedState(view: ClusterView, name: string): object {
  const { term, durableTerm, leads, commitIndex, appliedIndex, log } = view.member(name);
  const { lastIndex } = log;
  return { term, durableTerm, leads, commitIndex, appliedIndex, lastIndex, lastTerm: log.termAt(lastIndex) };
}

/** A complete member learns that CheckQuorum has ended its leadership only with the next Ready, as in etcd. */
function awaitsReady(member: RealMember): boolean {
  return member instanceof Member && member.process!.parts.leadership.leads !== (member.role === 'leader');
}

/** One step or write may cause several events, between which the view is only partly updated. These events stand alone. */
const WHOLE_EVENTS: readonly InvariantEvent['kind'][] = ['started', 'message-received', 'message-sent', 'applied'];

const LEVELS = [
  { level: 'core', runs: 60 },
  { level: 'members', runs: 12 },
] as const;

test.each(LEVELS)(
  "the cluster view matches each member's actual state at level $level",
  { tags: 'long' },
  ({ level, runs }) => {
    let restartsWithCommit = 0;
    runWith(level, runs, (view, members) => ({
      after({ kind, member: name }) {
        const member = members.get(name);
        if (member === undefined || member.role === 'down' || !WHOLE_EVENTS.includes(kind) || awaitsReady(member))
          return undefined;
        if (kind === 'started' && member.term > 1 && member.commitIndex > member.appliedIndex) restartsWithCommit++;
        const [viewed, real] = [viewedState(view, name), realState(member)].map((state) => JSON.stringify(state));
        return viewed === real && view.names.includes(name)
          ? undefined
          : `${name} at ${kind}: ${viewed}, but really ${real}`;
      },
    }));
    expect(restartsWithCommit).toBeGreaterThan(3);
  },
);

test.each(LEVELS)(
  'textbook Raft invariants hold in the cluster view after every event at level $level',
  { tags: 'long' },
  ({ level, runs }) => {
    runWith(level, runs, (view) => {
      // An invariant may also track its own state, using only the events.
      const commits = new Map<string, number>();
      return {
        before(event) {
          const { member } = event;
          if (event.kind === 'started') commits.set(member, 0);
          if (event.kind === 'committed') commits.set(member, event.index);
          if (event.kind === 'applied' && event.entry.index > commits.get(member)!)
            return 'applies beyond the last commit event';
          if (event.kind === 'committed' && event.index <= view.member(member).commitIndex)
            return 'commits an index again';
          return undefined;
        },
        after({ member }) {
          const { appliedIndex, commitIndex, leads, term } = view.member(member);
          if (appliedIndex > commitIndex) return `${member} has applied ${appliedIndex}, but committed ${commitIndex}`;
          return leads === undefined || leads === term ? undefined : `${member} leads term ${leads} in term ${term}`;
        },
      };
    });
  },
);

test('the cluster view shows an empty log for a member whose machine was replaced', () => {
  const view = new ClusterView([]);
  const started = { kind: 'started', atUs: 0, member: 'm1', appliedIndex: 0 } as const;
  view.takeIn({ ...started, isRestart: false, term: 1, commitIndex: 3 });
  expect(viewedState(view, 'm1')).toMatchObject({ commitIndex: 3, lastIndex: 3, lastTerm: 1 });
  view.takeIn({ ...started, isRestart: true, term: 0, commitIndex: 0 });
  expect(viewedState(view, 'm1')).toMatchObject({ durableTerm: 0, commitIndex: 0, lastIndex: 0 });
});
