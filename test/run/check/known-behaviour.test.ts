import { expect, test } from 'vitest';
import { mutantNamed } from '../../../src/run/check/counterexample.js';
import { runSchedule } from '../../../src/run/check/members/run.js';
import { PLAIN_SETTINGS } from '../../../src/run/check/members/schedule.js';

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
