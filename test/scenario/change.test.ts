import { expect, it } from 'vitest';
import { asSettings, changed } from '../../src/scenario/change.ts';
import { applySettings } from '../../src/scenario/settings.ts';

const DOCUMENT = {
  cluster: { members: [{ name: 'm1', disk: { fsync: '1ms', sync: '2ms' } }, 'm2'], disk: 'ssd' },
  faults: [{ at: '1s' }],
};

it('changed() edits a copy of the scenario and removes keys that are set to undefined', () => {
  const before = structuredClone(DOCUMENT);
  const changes = {
    faults: undefined,
    'cluster.members[0].disk.fsync': undefined,
    'cluster.members[1]': undefined,
    'cluster.raft.pre-vote': true,
    'network.hosts.m1': undefined,
  };
  expect(changed(DOCUMENT, changes)).toEqual({
    cluster: { members: [{ name: 'm1', disk: { sync: '2ms' } }], disk: 'ssd', raft: { 'pre-vote': true } },
  });
  expect(Object.keys(changed(DOCUMENT, changes))).toEqual(['cluster']);
  expect(DOCUMENT).toEqual(before);
});

it('changed() throws if a path descends into a scalar value', () => {
  expect(() => changed(DOCUMENT, { 'cluster.disk.fsync': '1ms' })).toThrow(/a change must fit the scenario/);
});

it.each([
  { 'stop.after': '20s', faults: [], sweep: {} },
  { 'cluster.leader': 'null', name: '12', description: 'a: b # c' },
  { 'workload.count': 0, 'stop.when-done': false, 'cluster.members[0].name': 'true' },
  { faults: [{ at: '4s', action: 'egress-delay', target: 'm1', delay: '30ms' }], 'workload.rate': '1e2' },
])('applying asSettings() gives the same document as changed(): %j', (changes) => {
  expect(applySettings(DOCUMENT, asSettings(changes))).toMatchObject({ data: changed(DOCUMENT, changes), errors: [] });
});

it('asSettings() writes values without unnecessary quotes', () => {
  expect(asSettings({ 'stop.after': '20s', faults: [], 'cluster.leader': 'm1' })).toEqual([
    { path: 'stop.after', value: '20s' },
    { path: 'faults', value: '[]' },
    { path: 'cluster.leader', value: 'm1' },
  ]);
});
