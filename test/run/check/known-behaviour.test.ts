import { expect, test } from 'vitest';
import type { EarlyEnd } from '../../../src/checking/replay/leases.js';
import type { MemberEvent } from '../../../src/model/etcd/index.js';
import { mutantNamed, replaySchedule } from '../../../src/run/check/counterexample.js';
import { KNOWN_CAUSES, KnownCauses } from '../../../src/run/check/members/known-behaviour.js';
import { runSchedule } from '../../../src/run/check/members/run.js';
import { PLAIN_SETTINGS, type Schedule } from '../../../src/run/check/members/schedule.js';
import { storedCases } from './stored-cases.js';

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

test('a leader that wakes and revokes a healthy lease is known behaviour only if it has the guard of etcd', () => {
  expect(outcomes({})).toEqual(new Set());
  expect(outcomes({ release: '3.6' })).toEqual(new Set(['known']));
  expect(outcomes({ release: '3.6' }, 'stale-leader-revokes-leases')).toEqual(new Set(['Lease Lives Its Time']));
});

const CASES = storedCases<{ cause: keyof typeof KNOWN_CAUSES; mutant: string; schedule: Schedule }>(
  'known-behaviour.jsonl',
);

test.each(CASES)(
  '$cause is excused, but not $mutant with the same symptom in the same schedule',
  ({ cause, mutant, schedule }) => {
    const { violation, known } = runSchedule(schedule);
    expect([violation, known?.cause]).toEqual([undefined, KNOWN_CAUSES[cause]]);
    expect(runSchedule(schedule, { mutant: mutantNamed(mutant) }).violation?.property).toBe(known!.property);
  },
);

test('an expired lease that is restarted is excused only in the middle of a term, and only for that revocation', () => {
  const causeOf = (appliedTerms: number[], { leaseId = 7, member = 1, term = 3 } = {}) => {
    const causes = new KnownCauses(['m1', 'm2']);
    const events = [
      { kind: 'became-leader', term: 3 },
      ...appliedTerms.map((each) => ({ kind: 'applied', entry: { term: each } })),
      { kind: 'expired-leases-restarted', leaseIds: [7] },
    ];
    for (const event of events) causes.observe({ member: 'm1', atUs: 1, ...event } as MemberEvent);
    const operation = { request: { kind: 'lease-keep-alive', leaseId }, invokedUs: 2, returnedUs: 3 };
    return causes.ofEarlyEnd({ leaseId, operation, revocation: { member, term, atUs: 4 } } as EarlyEnd);
  };
  expect(causeOf([3, 3])).toBe(KNOWN_CAUSES.droppedChange);
  expect(causeOf([2, 3])).toBeUndefined();
  for (const other of [{ leaseId: 8 }, { member: 2 }, { term: 4 }]) expect(causeOf([3, 3], other)).toBeUndefined();
});

test.each([
  { isCutOff: false, withinMs: [0, 150] },
  { isCutOff: true, withinMs: [1000, 1000] },
])('a removed leader leads until it is refused, or for a second (cut off: $isCutOff)', ({ isCutOff, withinMs }) => {
  const fault = { kind: 'fault', atMs: 0, target: 'leader', forMs: 0, options: {} } as const;
  const cut = { ...fault, action: 'partition', after: { step: 'configured', count: 3 } } as const;
  const steps = [{ ...fault, action: 'change-members' }, ...(isCutOff ? [cut] : [])];
  const { trace } = replaySchedule({ seed: 1, settings: PLAIN_SETTINGS, runMs: 2000, steps });
  const removal = trace.find(({ text }) => text.startsWith('changes the voters'))!;
  const end = trace.slice(removal.number).find(({ member, look }) => member === removal.member && look !== undefined)!;
  expect(end.look).toBe('down');
  expect((end.atUs - removal.atUs) / 1000).toBeGreaterThanOrEqual(withinMs[0]!);
  expect((end.atUs - removal.atUs) / 1000).toBeLessThanOrEqual(withinMs[1]!);
});
