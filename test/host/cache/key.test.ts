import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { keyOf } from '../../../src/host/cache/key.ts';
import { withTrace } from '../../../src/host/files/trace-file.ts';
import { InvalidScenario, parseScenario, SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import { emptyFolder } from '../../empty-folder.ts';

function key(text: string, asked = {}, folder = 'scenarios') {
  const parsed = parseScenario(text, 'a.yaml', { sweep: 'ignored' });
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  return keyOf({ scenario: withTrace(parsed.scenario, folder), replication: 0, collector: 'figures', ...asked });
}

const TEXT = `name: a
network: { members: { egress: { delay: 10ms } } }
client: { balancer: pick-leader }
workload: { kind: open-loop, operations: put, rate: 50/s, count: 100 }
faults: [{ at: 1s, action: slow-disk, target: m1, extra: 1s }]
`;

describe("a run's cache key", () => {
  test.each([
    ['name: a', 'name: b\ndescription: another label # and a comment'],
    ['name: a', 'name: a\nseed: 1\ncluster: { members: 3 }'],
    ['name: a', "name: a\nexpect: ['errors = 0']\nsweep: { replications: 9 }"],
    ['name: a', 'name: a\ncluster: { variant: etcd }'],
    ['10ms', '0.01s'],
    ['rate: 50/s, count: 100', 'count: 100, rate: 3000/min'],
    ['extra: 1s', 'extra: 1000ms'],
    ['balancer: pick-leader', 'balancer: { name: pick-leader, literal: false }'],
  ])('is the same if %j is written as %j', (from, to) => {
    expect(key(TEXT.replace(from, to))).toBe(key(TEXT));
  });

  test('changes with every input that affects the run', () => {
    const changes = [
      ['name: a', 'name: a\nseed: 2'],
      ['name: a', 'name: a\nstop: { after: 3s }'],
      ['name: a', 'name: a\ncluster: { version: "3.5" }'],
      ['10ms', '10.001ms'],
      ['50/s', '51/s'],
      ['extra: 1s', 'extra: 2s'],
      ['m1', 'm2'],
      ['pick-leader', 'round-robin'],
      ['balancer: pick-leader', 'balancer: { name: pick-leader, literal: true }'],
    ] as const;
    const questions = [null, Number.NaN, Number.POSITIVE_INFINITY, new Set([1]), new Set([2])];
    const keys = [
      key(TEXT),
      ...changes.map(([from, to]) => key(TEXT.replace(from, to))),
      key(TEXT, { replication: 1 }),
      ...questions.map((collector) => key(TEXT, { collector })),
    ];
    expect(new Set(keys).size).toBe(keys.length);
  });

  test("depends on the variant's name and option values", () => {
    const options = { wait: { type: 'duration', default: '1s', help: 'how long' } } as const;
    const variants = ['one', 'two'].map((name) => ({ name, summary: name, options }));
    const choices = { ...SHIPPED_CHOICES, variants };
    const [one, same, longer, two] = ['one', '{ name: one, wait: 1000ms }', '{ name: one, wait: 2s }', 'two'].map(
      (variant) => {
        const parsed = parseScenario(`${TEXT}cluster: { variant: ${variant} }`, 'a.yaml', { choices });
        if (!parsed.ok) throw new InvalidScenario(parsed.errors);
        const plugIns = { inputs: [], unknown: [], prints: false, choices };
        return keyOf({ scenario: parsed.scenario, replication: 0, collector: 'figures', plugIns });
      },
    );
    expect(same).toBe(one);
    expect(new Set([one, longer, two, key(TEXT)]).size).toBe(4);
  });

  test('is undefined if an input, such as a function, cannot be compared', () => {
    expect(key(TEXT, { collector: () => 1 })).toBeUndefined();
  });

  test('exists for every built-in scenario', () => {
    const names = readdirSync('scenarios').filter((name) => name.endsWith('.yaml'));
    expect(names.length).toBeGreaterThan(20);
    expect(names.filter((name) => key(readFileSync(join('scenarios', name), 'utf8')) === undefined)).toEqual([]);
  });

  test('depends on the contents of recording and classifier files, not on their names', () => {
    const folder = emptyFolder();
    const model = join(folder, 'model.json');
    const text = `name: a
client: { balancer: { name: pick-leader-forecast, model: ${JSON.stringify(model)} } }
workload: { kind: trace-replay, file: calls.jsonl }`;
    const keys = ['a1', 'a2', 'b2', 'a1'].map(([name, content = '']) => {
      writeFileSync(join(folder, 'calls.jsonl'), `${JSON.stringify({ t0: 0, t1: 1, c: 0, m: 'Range', key: name })}\n`);
      writeFileSync(model, content);
      return key(text, {}, folder);
    });
    expect(keys.map((each) => keys.indexOf(each))).toEqual([0, 1, 2, 0]);
    renameSync(join(folder, 'calls.jsonl'), join(folder, 'moved.jsonl'));
    renameSync(model, join(folder, 'moved.json'));
    expect(key(text.replace('calls.jsonl', 'moved.jsonl').replace('model.json', 'moved.json'), {}, folder)).toBe(
      keys[0],
    );
  });
});
