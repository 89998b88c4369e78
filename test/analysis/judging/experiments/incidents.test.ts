import { expect, test } from 'vitest';
import { incidentsOf } from '../../../../src/analysis/judging/experiments/incidents.ts';
import { parseScenario } from '../../../../src/index.ts';
import { runScenario } from '../../../../src/run/run.ts';

const slowDisk = (target: string, rest = 'at: 100ms, extra: 2s, for: 200ms'): string =>
  `{ action: slow-disk, target: ${target}, ${rest} }`;
const TWO_DISKS = [slowDisk('m2'), slowDisk('m3')];

test.each<[string, string[], number[][]]>([
  ['the same fault on every member is an incident', [...TWO_DISKS, slowDisk('m1')], [[0, 1, 2]]],
  ['a role counts as the member that it hit', [...TWO_DISKS, slowDisk('leader')], [[0, 1, 2]]],
  [
    'the spelling of an option does not matter',
    [...TWO_DISKS, slowDisk('m1', 'at: 0.1s, for: 0.2s, extra: 2000ms')],
    [[0, 1, 2]],
  ],
  [
    'another kind of fault stays outside the incident',
    [...TWO_DISKS, '{ at: 100ms, action: clock-jump, target: m1 }', slowDisk('m1')],
    [[0, 1, 3]],
  ],
  ['faults that spare one member are no incident', [...TWO_DISKS, slowDisk('follower')], []],
  ['faults at different times are no incident', [...TWO_DISKS, slowDisk('m1', 'at: 101ms, extra: 2s, for: 200ms')], []],
  [
    'faults with different options are no incident',
    [...TWO_DISKS, slowDisk('m1', 'at: 100ms, extra: 1s, for: 200ms')],
    [],
  ],
  [
    'faults of different lengths are no incident',
    [...TWO_DISKS, slowDisk('m1', 'at: 100ms, extra: 2s, for: 300ms')],
    [],
  ],
])('%s', (_, faults, incidents) => {
  const { settings, document } = parseScenario(
    `{ name: s, cluster: { leader: m1 }, workload: { kind: idle }, stop: { after: 1s }, faults: [${faults.join()}] }`,
  );
  const { summary } = runScenario(settings, { replication: 0, document, version: 'test', summary: {} });
  expect(incidentsOf(settings, summary!)).toEqual(incidents);
});
