/* The members and clients of `check` are those of a scenario. */

import { expect, test } from 'vitest';
import { clientRelease } from '../../src/model/client/release.ts';
import { Observations } from '../../src/model/observations.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { checkScenario } from '../../src/search/members/scenario.ts';
import { type FaultStep, PLAIN_SETTINGS } from '../../src/search/members/schedule.ts';

test('clients have the release of the cluster', () => {
  expect(checkScenario({ ...PLAIN_SETTINGS, release: '3.7' }).client.release).toEqual(clientRelease('3.7'));
});

test('a second voter that is down when it is added starts late, and the cluster recovers', () => {
  const fault = { kind: 'fault', forMs: 0, options: {} } as const;
  const steps: FaultStep[] = [
    { ...fault, atMs: 0, action: 'crash', target: 'm2' },
    { ...fault, atMs: 50, action: 'change-members', target: 'leader', options: { change: 'add' } },
  ];
  const observations = new Observations();
  const late: string[] = [];
  observations.subscribe('roles', ({ kind, member }) => void (kind === 'start-delayed' && late.push(member)));
  const settings = { ...PLAIN_SETTINGS, voters: 1, spares: 1 };
  const { violation, coverage } = runSchedule({ seed: 1, settings, runMs: 1000, steps }, { observations });
  expect([late, violation, coverage.counts.recoveries]).toEqual([['m2'], undefined, 1]);
});
