import { describe, expect, it } from 'vitest';
import { invariants, SafetyMonitor, type Violation, ViolationError } from '../../../src/checking/index.ts';
import type { MemberEvent, RoleChange, SafetyChange } from '../../../src/model/etcd/index.ts';
import type { Entry } from '../../../src/model/raft/types.ts';

type Event = SafetyChange | RoleChange;

/** A member, such as `m1`, and an event on that member. Events are one millisecond apart. */
type TraceEvent = readonly [member: string, event: Event];

const contents = Array.from({ length: 100 }, (_, i) => ({ content: i }));
/** @param content 0 for the empty entry of a new leader */
const entry = (index: number, term: number, content = index): Entry => ({
  index,
  term,
  type: 'EntryNormal',
  dataBytes: 0,
  data: content === 0 ? undefined : contents[content],
});
const append = (...entries: Entry[]): Event => ({ kind: 'entries-stored', entries });
const vote = (term: number, candidate?: string): Event => ({ kind: 'vote-stored', term, candidate });
const leads = (term: number): Event => ({ kind: 'became-leader', term });
const commit = (index: number, entryTerm: number): Event => ({ kind: 'committed', index, entryTerm });
const apply = (entry: Entry): Event => ({ kind: 'applied', entry });
const voters = (index: number, voters: string[], votersOutgoing: string[] = []): Event => {
  return { kind: 'configured', index, config: { voters, votersOutgoing } };
};
const term = (term: number): Event => ({ kind: 'term-changed', term });
const hash = (revision: number, hash: number): Event => ({ kind: 'hashed', revision, hash });
const acknowledge = (index: number, term: number): Event => ({ kind: 'acknowledged', index, term });
const restart = (term: number, appliedIndex = 0): Event => ({ kind: 'started', isRestart: true, term, appliedIndex });
const snapshot = (index: number, term: number): Event => ({ kind: 'snapshot-stored', index, term });
const crash: Event = { kind: 'crashed' };

/** The first violation of each property. */
function watch(events: readonly TraceEvent[]): Violation[] {
  const found = new Map<string, Violation>();
  const monitor = new SafetyMonitor(invariants, [], (violation) => {
    if (!found.has(violation.property)) found.set(violation.property, violation);
  });
  events.forEach(([member, event], i) => {
    monitor.observe({ atUs: i * 1000, member, ...event } as MemberEvent);
  });
  return [...found.values()];
}

/** Two terms: m1 leads, replicates and crashes. Then m2 takes over and overwrites m1's unreplicated entry, and m1 restarts. */
const goodTrace: readonly TraceEvent[] = [
  ...['m1', 'm2', 'm3'].map((member): TraceEvent => [member, voters(0, ['m1', 'm2', 'm3'])]),
  ['m1', term(1)],
  ['m1', vote(1, 'm1')],
  ['m2', term(1)],
  ['m2', vote(1, 'm1')],
  ['m1', leads(1)],
  ['m1', append(entry(1, 1, 0))],
  ['m2', append(entry(1, 1, 0))],
  ['m1', commit(1, 1)],
  ['m1', apply(entry(1, 1, 0))],
  ['m1', append(entry(2, 1), entry(3, 1))],
  ['m2', append(entry(2, 1))],
  ['m1', commit(2, 1)],
  ['m1', apply(entry(2, 1))],
  ['m1', acknowledge(2, 1)],
  ['m1', hash(2, 42)],
  ['m1', crash],
  ['m2', term(2)],
  ['m2', vote(2, 'm2')],
  ['m3', term(2)],
  ['m3', vote(2, 'm2')],
  ['m2', leads(2)],
  ['m2', append(entry(3, 2, 0))],
  ['m3', append(entry(1, 1, 0), entry(2, 1), entry(3, 2, 0))],
  ['m2', commit(3, 2)],
  ['m2', apply(entry(1, 1, 0))],
  ['m2', apply(entry(2, 1))],
  ['m2', hash(2, 42)],
  ['m2', apply(entry(3, 2, 0))],
  ['m1', restart(1)],
  ['m1', term(2)],
  ['m1', vote(2)],
  ['m1', append(entry(3, 2, 0))],
  ['m1', commit(3, 2)],
  ['m1', apply(entry(1, 1, 0))],
  ['m2', voters(4, ['m1', 'm2', 'm3', 'm4'])],
  ['m4', snapshot(3, 2)],
  ['m4', commit(3, 2)],
  ['m2', append(entry(4, 2))],
  ['m3', append(entry(4, 2))],
  ['m4', append(entry(4, 2))],
  ['m2', commit(4, 2)],
  ['m2', apply(entry(4, 2))],
  ['m2', acknowledge(4, 2)],
];

/** Events that violate a property when they follow the good trace, with the expected message. */
const wrong: readonly [property: string, events: readonly TraceEvent[], text: string][] = [
  ['Election Safety', [['m3', leads(2)]], 'term 2 has two leaders: m2 since 23.000 ms, m3 since 46.000 ms'],
  ['One Vote per Term', [['m3', vote(2, 'm1')]], 'm3 voted for m2 in term 2 and votes for m1 too'],
  ['One Vote per Term', [['m3', vote(2)]], 'm3 voted for m2 in term 2 and takes its vote back'],
  [
    'One Vote per Term',
    [
      ['m3', crash],
      ['m3', restart(2)],
      ['m3', vote(2, 'm3')],
    ],
    'm3 voted for m2 in term 2 and votes for m3 too',
  ],
  ['Monotone Term', [['m3', term(1)]], 'm3 goes from term 2 back to 1'],
  [
    'Monotone Term',
    [
      ['m3', crash],
      ['m3', restart(1)],
    ],
    'm3 restarts with term 1, but had 2 on disk',
  ],
  [
    'Leader Append-Only',
    [['m2', append(entry(4, 2, 99))]],
    'm2, leader of term 2, overwrites index 4 of its log, which ends at 4',
  ],
  [
    'Log Matching',
    [['m1', append(entry(4, 2, 99))]],
    'm1 and m2 both had index 4 of term 2, but not the same log up to it',
  ],
  ['Log Matching', [['m1', append(entry(9, 2))]], 'm1 has a gap: its log ends at 3, and index 9 follows'],
  [
    'Leader Completeness',
    [['m1', leads(3)]],
    'm1 leads term 3 without index 4 of term 2, which is committed: its log ends at 3',
  ],
  [
    'Election Quorum',
    [
      ['m2', vote(3, 'm2')],
      ['m3', vote(3, 'm2')],
      ['m2', leads(3)],
    ],
    'm2 leads term 3 with the durable votes of m2 m3; its voters are m1 m2 m3 m4',
  ],
  [
    'Election Quorum',
    [
      ['m2', voters(5, ['m1', 'm3', 'm4'])],
      ['m3', vote(3, 'm2')],
      ['m4', vote(3, 'm2')],
      ['m2', leads(3)],
    ],
    'm2 leads term 3, but is not a voter; its voters are m1 m3 m4',
  ],
  ['Monotone Commit', [['m2', commit(3, 2)]], 'm2 goes from commit index 4 back to 3'],
  [
    'Monotone Commit',
    [
      ['m2', append(entry(5, 2))],
      ['m2', apply(entry(5, 2))],
    ],
    'm2 applies index 5, but its commit index is 4',
  ],
  [
    'Monotone Commit',
    [
      ['m1', append(entry(4, 3))],
      ['m1', commit(4, 3)],
    ],
    'm1 commits index 4 with term 3; it was committed with term 2',
  ],
  [
    'State Machine Safety',
    [['m1', apply(entry(2, 1, 99))]],
    'm1 applies at index 2 an entry of term 1, other content; m1 applied one of term 1',
  ],
  ['State Machine Safety', [['m1', apply(entry(3, 2, 0))]], 'm1 applies index 3 after 1'],
  [
    'Durable Acknowledgement',
    [
      ['m2', append(entry(5, 2))],
      ['m2', commit(5, 2)],
      ['m2', acknowledge(5, 2)],
    ],
    'm2 acknowledges index 5 of term 2, durable on m2 of m1 m2 m3 m4',
  ],
  [
    'Configuration Intersection',
    [['m3', voters(4, ['m1', 'm2'])]],
    'at index 4, m3 has the voters m1 m2; m2 has m1 m2 m3 m4',
  ],
  ['Equal Hash', [['m1', hash(2, 43)]], 'at revision 2, m1 has hash 43; m1 had 42'],
  [
    'Lease Keeps Its Checkpoint',
    [
      ['m2', { kind: 'lease-checkpointed', leaseId: 7, remainingSec: 5 }],
      ['m2', { kind: 'lease-started', leaseId: 7, ttlSec: 60, givenSec: 60 }],
    ],
    'm2 gives lease 7 60 s; its last checkpoint left 5 s',
  ],
];

describe('the safety monitor', () => {
  it('accepts a valid trace that contains every kind of event', () => {
    const events: TraceEvent[] = [
      ...goodTrace,
      ['m2', { kind: 'stepped-down', term: 2, cause: { kind: 'no-quorum' } }],
      ['m1', { kind: 'campaigned', term: 3, preVote: false, cause: { kind: 'requested' } }],
      ['m1', { kind: 'leader-changed', term: 3, leader: 'm2' }],
      ['m4', { kind: 'snapshot-applied', index: 3 }],
      ['m4', commit(4, 2)],
      ['m4', apply(entry(4, 2))],
      ['m1', { kind: 'lease-checkpointed', leaseId: 7, remainingSec: 5 }],
      ['m1', { kind: 'lease-started', leaseId: 7, ttlSec: 60, givenSec: 5 }],
    ];
    expect(watch(events)).toEqual([]);
    expect(new Set(events.map(([, { kind }]) => kind)).size).toBe(18);
  });

  it.each(wrong)('reports a violation of %s (case %#)', (property, events, text) => {
    const violations = watch([...goodTrace, ...events]);
    expect(violations.map((violation) => violation.property)).toContain(property);
    expect(violations.find((violation) => violation.property === property)?.text).toBe(text);
  });

  it('is tested with a violating trace for every invariant', () => {
    expect([...new Set(wrong.map(([property]) => property))].sort()).toEqual(
      invariants.map(({ property }) => property).sort(),
    );
  });

  it('requires a member to apply a snapshot before the entries that follow it', () => {
    const stored: TraceEvent[] = [
      ['m3', snapshot(3, 2)],
      ['m3', commit(4, 2)],
    ];
    const goesOn: TraceEvent = ['m3', apply(entry(4, 2))];
    const applied: TraceEvent = ['m3', { kind: 'snapshot-applied', index: 3 }];
    expect(watch([...goodTrace, ...stored, applied, goesOn])).toEqual([]);
    expect(watch([...goodTrace, ...stored, goesOn]).map(({ text }) => text)).toEqual(['m3 applies index 4 after 0']);
    // A newer snapshot may be stored while the entries after the previous snapshot are still being applied.
    const newer: TraceEvent = ['m3', snapshot(4, 2)];
    expect(watch([...goodTrace, ...stored, applied, newer, goesOn])).toEqual([]);
  });

  it('accepts an acknowledgement that is backed by a quorum of the previous configuration', () => {
    const events: TraceEvent[] = [
      ['m2', append(entry(5, 2))],
      ['m3', append(entry(5, 2))],
      ['m2', commit(5, 2)],
      ['m2', acknowledge(5, 2)],
    ];
    expect(watch([...goodTrace, ...events])).toEqual([]);
  });

  it('requires the quorums of consecutive configurations to intersect', () => {
    const found = (...configs: Event[]): string[] =>
      watch(configs.map((config): TraceEvent => ['m1', config])).map(({ text }) => text);
    expect(found(voters(0, ['a', 'b', 'c']), voters(1, ['a', 'b', 'c', 'd']))).toEqual([]);
    expect(found(voters(0, ['a', 'b', 'c']), voters(1, ['a', 'b', 'c', 'd', 'e']))).toEqual([
      'a b can decide for the voters a b c without any that the next voters need: a b c d e',
    ]);
    const joint = voters(1, ['c', 'd', 'e'], ['a', 'b', 'c']);
    expect(found(voters(0, ['a', 'b', 'c']), joint, voters(2, ['c', 'd', 'e']))).toEqual([]);
    expect(found(voters(0, ['a', 'b', 'c']), voters(2, ['d', 'e', 'f']))).toHaveLength(1);
  });

  it('throws an error that names the property, the time and the members', () => {
    const monitor = new SafetyMonitor(invariants, []);
    monitor.observe({ atUs: 12_398_020, member: 'm1', kind: 'became-leader', term: 7 });
    const second = (): void => monitor.observe({ atUs: 12_403_517, member: 'm3', kind: 'became-leader', term: 7 });
    expect(second).toThrow(
      new ViolationError({
        property: 'Election Safety',
        atUs: 12_403_517,
        member: 'm3',
        text: 'term 7 has two leaders: m1 since 12398.020 ms, m3 since 12403.517 ms',
      }),
    );
    expect(() => new SafetyMonitor(invariants, []).observe({ atUs: 1, member: 'm1', ...append(entry(2, 1)) })).toThrow(
      'violated: Log Matching at 0.001 ms\n  m1 has a gap: its log ends at 0, and index 2 follows',
    );
  });
});
