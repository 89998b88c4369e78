// @module-tag long
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { withoutValue, withWritten } from '../../../src/explain/sentence/splice.ts';
import { formatPath, type KeyPath, parsePath, valueAt, withValueAt } from '../../../src/scenario/path.ts';
import { SHIPPED } from './shipped.ts';

const FILE = `name: test # what it is called

cluster: # of etcd
  members: 3 # m1 to m3
  disk: ssd

network:
  members:
    egress: { delay: 10ms } # as with tc

client:
  balancer: round-robin # the default

faults: # two of them
  - at: 3s # early
    action: crash
    target: leader
  - { at: 5s, action: pause, target: m2 }

stop:
  after: 1m
`;

function path(text: string): KeyPath {
  return parsePath(text)!;
}

describe('a YAML value is written', () => {
  test.each([
    ['in place of another, beside its comment', 'cluster.members', 5, 'members: 3 # m1', 'members: 5 # m1'],
    ['into a map in braces', 'network.members.egress.loss', '1%', '{ delay: 10ms }', '{ delay: 10ms, loss: 1% }'],
    ['at the end of a map', 'cluster.leader', 'm1', 'disk: ssd\n', 'disk: ssd\n  leader: m1\n'],
    [
      'as a map that replaces a plain name',
      'client.balancer',
      { name: 'fixed', to: 'm1' },
      'round-robin #',
      '{ name: fixed, to: m1 } #',
    ],
    ['at the end of a list', 'faults[2]', { at: '6s' }, 'target: m2 }\n', 'target: m2 }\n  - { at: 6s }\n'],
    ['in a section of its own', 'workload', { kind: 'idle' }, '\nfaults:', '\nworkload: { kind: idle }\n\nfaults:'],
    [
      'in place of a block',
      'faults',
      [],
      '# two of them\n  - at: 3s # early\n    action: crash\n    target: leader\n  - { at: 5s, action: pause, target: m2 }\n',
      '[] # two of them\n',
    ],
  ])('%s', (_, at, value, before, after) => {
    expect(FILE).toContain(before);
    const changed = withWritten(FILE, path(at), value);
    expect(changed).toBe(FILE.replace(before, after));
    expect(valueAt(parse(changed), path(at))).toEqual(value);
  });
});

describe('a YAML value is removed', () => {
  test.each([
    ['with its line', 'cluster.disk', '  disk: ssd\n', ''],
    [
      'together with parent maps that become empty',
      'network.members.egress.delay',
      'network:\n  members:\n    egress: { delay: 10ms } # as with tc\n\n',
      '',
    ],
    ['beside a dash', 'faults[0].at', 'at: 3s # early\n    action', 'action'],
    ['from a map in braces', 'faults[1].at', '{ at: 5s, ', '{ '],
    ['from a list', 'faults[1]', '  - { at: 5s, action: pause, target: m2 }\n', ''],
  ])('%s', (_, at, before, after) => {
    expect(FILE).toContain(before);
    expect(withoutValue(FILE, path(at))).toBe(FILE.replace(before, after));
  });

  test('from a one-item list, leaving an empty list', () => {
    const one = withoutValue(FILE, path('faults[1]'));
    expect(parse(withoutValue(one, path('faults[0]'))).faults).toEqual([]);
  });
});

test.each([...SHIPPED])('any value in %s can be replaced or removed without affecting other sections', (_, text) => {
  const data: unknown = parse(text);
  for (const at of leaves(data).filter(([section]) => section !== 'sweep')) {
    const changed = withValueAt(data, at, 'other') as { data: unknown };
    expect(parse(withWritten(text, at, 'other')), formatPath(at)).toEqual(changed.data);
    const without = parse(withoutValue(text, at)) as unknown;
    expect(JSON.stringify(without).length, formatPath(at)).toBeLessThan(JSON.stringify(data).length);
    const otherSections = (all: unknown) => Object.entries(all as object).filter(([section]) => section !== at[0]);
    expect(otherSections(without), formatPath(at)).toEqual(otherSections(data));
  }
});

function leaves(value: unknown, at: KeyPath = []): readonly KeyPath[] {
  if (typeof value !== 'object' || value === null) return [at];
  const inner = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return inner.flatMap(([key, each]) => leaves(each, [...at, key]));
}
