import { describe, expect, test } from 'vitest';
import { withMethod } from '../../src/checking/mutants/mutant.ts';
import type { EarlyEnd } from '../../src/checking/replay/leases.ts';
import type { MemberEvent } from '../../src/model/etcd/index.ts';
import { mutantNamed, replaySchedule } from '../../src/search/counterexample.ts';
import { KNOWN_CAUSES, KnownCauses } from '../../src/search/members/known-behaviour.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule } from '../../src/search/members/schedule.ts';
import { withSeedThat } from './seed-search.ts';
import { storedCases } from './stored-cases.ts';

/** A written schedule, as a regression test: a leader is paused while a lease is renewed elsewhere. The seeds decide its races. */
function outcomes(release: { release?: '3.6' }, mutant?: string): Set<string> {
  const settings = { ...PLAIN_SETTINGS, electionTicks: 3, ...release };
  const steps = [
    { kind: 'client', atMs: 0, client: 0, ask: 'session', key: 0 },
    { kind: 'fault', atMs: 300, action: 'pause', target: 'leader', forMs: 1500, options: {} },
  ] as const;
  const runs = Array.from({ length: 20 }, (_, seed) =>
    runSchedule({ seed, settings, runMs: 3000, steps }, { mutant: mutantNamed(mutant) }),
  );
  return new Set(runs.flatMap(({ violation, known }) => violation?.property ?? (known ? 'known' : [])));
}

test("a resumed leader that revokes a healthy lease counts as known behaviour only with etcd's guard in place", {
  tags: 'long',
}, () => {
  expect(outcomes({})).toEqual(new Set());
  expect(outcomes({ release: '3.6' })).toEqual(new Set(['known']));
  expect(outcomes({ release: '3.6' }, 'stale-leader-revokes-leases')).toEqual(new Set(['Lease Lives Its Time']));
});

const CASES = storedCases<{ cause: keyof typeof KNOWN_CAUSES; mutant: string; schedule: Schedule }>(
  'known-behaviour.jsonl',
);

test.each(CASES)(
  'the known behaviour $cause is excused, but the mutant $mutant with the same symptom is reported',
  ({ cause, mutant, schedule }) => {
    const reached = withSeedThat(schedule, (each) => runSchedule(each).known?.cause === KNOWN_CAUSES[cause]);
    const { violation, known } = runSchedule(reached);
    expect(violation).toBeUndefined();
    const withBug = (each: Schedule) => runSchedule(each, { mutant: mutantNamed(mutant) }).violation;
    expect(withBug(withSeedThat(reached, (each) => withBug(each) !== undefined))?.property).toBe(known!.property);
  },
);

const CLUSTER = { names: ['m1', 'm2'], maxPendingRevokes: 2, maxBatchBytes: 1_048_576, expiredLeasesAt: () => [] };

test('a revocation by a former leader is excused only if it had more expired leases than it revokes at once', () => {
  const causeOf = (expired: number[], { member = 1, term = 4 } = {}) => {
    const causes = new KnownCauses({ ...CLUSTER, maxBatchBytes: 1_048_576, expiredLeasesAt: () => expired });
    for (const kind of ['became-leader', 'stepped-down'])
      causes.observe({ kind, member: 'm1', term: 3, atUs: 1 } as MemberEvent);
    const operation = { request: { kind: 'lease-keep-alive' }, invokedUs: 2, returnedUs: 3 };
    return causes.causeOfEarlyEnd({ leaseId: 7, operation, revocation: { member, term, atUs: 4 } } as EarlyEnd);
  };
  expect(causeOf([5, 6, 7])).toBe(KNOWN_CAUSES.queuedRevocation);
  expect(causeOf([6, 7])).toBeUndefined();
  expect(causeOf([4, 5, 6])).toBeUndefined();
  for (const other of [{ member: 2 }, { term: 3 }]) expect(causeOf([5, 6, 7], other)).toBeUndefined();
});

test('a leader that restarts an expired lease is excused only in mid-term, and only for the matching revocation', () => {
  const causeOf = (appliedTerms: number[], { leaseId = 7, member = 1, term = 3 } = {}) => {
    const causes = new KnownCauses(CLUSTER);
    const events = [
      { kind: 'became-leader', term: 3 },
      ...appliedTerms.map((each) => ({ kind: 'applied', entry: { term: each } })),
      { kind: 'expired-leases-restarted', leaseIds: [7] },
    ];
    for (const event of events) causes.observe({ member: 'm1', atUs: 1, ...event } as MemberEvent);
    const operation = { request: { kind: 'lease-keep-alive', leaseId }, invokedUs: 2, returnedUs: 3 };
    return causes.causeOfEarlyEnd({ leaseId, operation, revocation: { member, term, atUs: 4 } } as EarlyEnd);
  };
  expect(causeOf([3, 3])).toBe(KNOWN_CAUSES.droppedChange);
  expect(causeOf([2, 3])).toBeUndefined();
  for (const other of [{ leaseId: 8 }, { member: 2 }, { term: 4 }]) expect(causeOf([3, 3], other)).toBeUndefined();
});

describe('a new leader that takes over the leases too soon', () => {
  // In the first schedule, a follower is defragmented during two transfers of leadership, the second of them to itself.
  // In the second, a lease expires before the new leader applies its own empty entry.
  const schedules = storedCases<Schedule>('lagging-leader.jsonl');
  const isExcused = (each: Schedule): boolean => runSchedule(each).known?.cause === KNOWN_CAUSES.laggingLeader;

  test.each(schedules)("is excused if an earlier term's empty entry has promoted its lessor (seed $seed)", (each) => {
    expect(runSchedule(withSeedThat(each, isExcused)).violation).toBeUndefined();
  });

  test('is not excused if a renewal promotes its lessor', () => {
    const overrides = withMethod('lessor', 'renew', (renew, { parts }) => (leaseId, nowUs) => {
      if (parts.leadership.leads) parts.lessor.promote(nowUs, 0, false);
      return renew(leaseId, nowUs);
    });
    const mutant = { ...mutantNamed('followers-renew-leases')!, name: 'promoted-by-a-renewal', overrides };
    const schedule = withSeedThat(schedules[0]!, isExcused);
    const steps = schedule.steps.filter((step) => !(step.kind === 'fault' && step.action === 'defragment'));
    const withoutLag = { ...schedule, steps };
    expect(runSchedule(withoutLag).violation).toBeUndefined();
    expect(runSchedule(withoutLag, { mutant }).violation?.text).toContain('is gone; expected a renewal');
  });

  const elected = { kind: 'became-leader', term: 4 };
  const applied = (entry: object) => ({ kind: 'applied', entry: { type: 'EntryNormal', index: 6, term: 3, ...entry } });
  const [earlier, unapplied] = [
    { index: 5, term: 2 },
    { index: 7, term: 3 },
  ];

  test.each([
    { what: 'lacks the grant', isExcused: true },
    { what: 'lacks the revocation', end: { grant: earlier, revocation: unapplied }, isExcused: true },
    { what: 'has the grant', end: { grant: earlier } },
    { what: 'revokes the lease itself', end: { revocation: { index: 9, term: 4 } } },
    { what: 'was asked about another lease', end: { leaseId: 8 } },
    { what: 'applied the empty entry as a follower', before: [applied({}), elected] },
    { what: 'applied no empty entry', before: [elected, applied({ data: {} })] },
    { what: 'was elected again since', before: [elected, applied({}), { ...elected, term: 5 }] },
  ])(
    'is excused only if every condition holds (case: the leader $what)',
    ({ before = [elected, applied({})], end, isExcused }) => {
      const causes = new KnownCauses(CLUSTER);
      for (const event of [...before, { kind: 'lease-renewed', leaseId: 7 }])
        causes.observe({ member: 'm1', atUs: 2, ...event } as MemberEvent);
      const operation = { request: { kind: 'lease-keep-alive' }, invokedUs: 1, returnedUs: 3 };
      const cause = causes.causeOfEarlyEnd({ leaseId: 7, operation, grant: unapplied, ...end } as EarlyEnd);
      expect(cause).toBe(isExcused ? KNOWN_CAUSES.laggingLeader : undefined);
    },
  );
});

test.each([
  { isCutOff: false, withinMs: [0, 150] },
  { isCutOff: true, withinMs: [1000, 1000] },
])(
  'a removed leader stops when a peer rejects it, or after one second (cut off: $isCutOff)',
  ({ isCutOff, withinMs }) => {
    const fault = { kind: 'fault', atMs: 0, target: 'leader', forMs: 0, options: {} } as const;
    const cut = { ...fault, action: 'partition', after: { step: 'configured', count: 3 } } as const;
    const steps = [{ ...fault, action: 'change-members' }, ...(isCutOff ? [cut] : [])];
    const { trace } = replaySchedule({ seed: 1, settings: PLAIN_SETTINGS, runMs: 2000, steps });
    const removal = trace.find(({ text }) => text.startsWith('changes the voters'))!;
    const end = trace
      .slice(removal.number)
      .find(({ member, look }) => member === removal.member && look !== undefined)!;
    expect(end.look).toBe('down');
    expect((end.atUs - removal.atUs) / 1000).toBeGreaterThanOrEqual(withinMs[0]!);
    expect((end.atUs - removal.atUs) / 1000).toBeLessThanOrEqual(withinMs[1]!);
  },
);
