/* Follows the hints for unknown keys as a user would, and checks where they lead. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { yamlLine } from '../../src/scenario/examples.ts';
import { parseScenario, type ScenarioError } from '../../src/scenario/index.ts';
import { isMap, type KeyPath, parsePath, valueAt, withValueAt } from '../../src/scenario/path.ts';
import { SEEDS, Sometimes } from '../seeds.ts';

function errorsOf(data: unknown): readonly ScenarioError[] {
  const parsed = parseScenario(JSON.stringify(data), 'a.yaml');
  return parsed.ok ? [] : parsed.errors;
}

const isUnknownKey = ({ message }: ScenarioError): boolean => message.startsWith('unknown key');

function merged(old: unknown, added: unknown): unknown {
  if (!isMap(old) || !isMap(added)) return added;
  return { ...old, ...Object.fromEntries(Object.entries(added).map(([key, value]) => [key, merged(old[key], value)])) };
}

function changed(data: unknown, path: KeyPath, change: (old: unknown) => unknown): unknown {
  return (withValueAt(data, path, change(valueAt(data, path))) as { data: unknown }).data;
}

/** Removes the unknown key, and pastes the lines where the hint says. Without a line, it renames the key as the hint says. */
function followed(data: unknown, error: ScenarioError, lines = error.examples ?? []): unknown {
  const path = parsePath(error.path)!;
  const parent = path.slice(0, -1);
  const hint = error.hint!;
  const names = /^did you mean (.*)\?/.exec(hint)?.[1]?.split(' or ') ?? [];
  let result = changed(data, parent, (map) =>
    Object.fromEntries(Object.entries(map!).filter(([key]) => key !== path.at(-1))),
  );
  if (lines.length === 0 && names.length > 0)
    return changed(result, [...(/top.level/.test(hint) ? [] : parent), ...parsePath(names[0]!)!], () =>
      valueAt(data, path),
    );

  for (const line of lines) {
    const pasted = parse(line);
    const key = Object.keys(pasted)[0]!;
    const isBeside = error.message.split(/one of |, /).includes(key) && !/top.level/.test(hint);
    // A line for an item of a list has only the keys within that item.
    const item = names.map((name) => /^(.*\])\.([^.]+)/.exec(name)).find((match) => match?.[2] === key)?.[1];
    const place = item === undefined ? (isBeside ? parent : []) : parsePath(item)!;
    const replaces = valueAt(pasted, ['workload', 'kind']) !== undefined;
    result = changed(result, place, (old) => (replaces ? { ...Object(old), ...pasted } : merged(old, pasted)));
  }
  return result;
}

/** The scenario after following one hint after another, until no unknown key is left. */
function corrected(text: string): unknown {
  let data: unknown = { name: 'a', stop: { after: '60s' }, ...parse(text) };
  for (let step = 0; step < 6; step++) {
    const error = errorsOf(data).find(isUnknownKey);
    if (error === undefined) break;
    data = followed(data, error);
  }
  expect(errorsOf(data).map(({ path, message }) => `${path}: ${message}`)).toEqual([]);
  return data;
}

const LOAD = '{ kind: open-loop, rate: 200/s, operations: put }';
const WORKLOAD = `workload: ${LOAD}\n`;
const CRASH = '{ at: 5s, action: crash, target: m1 }';

describe('following the hints gives the intended scenario', () => {
  test.each([
    ...['events', 'failures', 'chaos', 'steps', 'nemesis', 'timeline', 'actions'].map((key) => `${key}: [${CRASH}]`),
    `fault: ${CRASH}`,
    `cluster: { incidents: [${CRASH}] }`,
    'crashes: [{ at: 5s, node: m1 }]',
    'failures: [{ time: 5s, type: crash, node: m1 }]',
    'faults: [{ time: 5s, action: crash, target: m1 }]',
    'faults: [{ at: 5s, action: crash, node: m1 }]',
    'faults: [{ when: 5s, kind: crash, member: m1 }]',
    'faults: [{ at: 5s, crash: m1 }]',
    'faults: [{ at: 5s, name: crash, target: m1 }]',
    'faults: [{ name: first, at: 5s, action: crash, target: m1 }]',
  ])('for the fault in %s', (text) => {
    expect(valueAt(corrected(WORKLOAD + text), ['faults'])).toEqual([parse(CRASH)]);
  });

  test.each([
    `load: ${LOAD}`,
    `workloads: [${LOAD}]`,
    'traffic: { qps: 200/s }',
    'workload: { type: open-loop, qps: 200/s, ops: put }',
  ])('for the workload in %s', (text) => {
    expect(valueAt(corrected(text), ['workload'])).toEqual(parse(LOAD));
  });

  test.each([
    'operations: { write: 30, read: 70 }',
    'mix: { reads: 70, writes: 30 }',
    'operations: put, readRatio: 0.7',
    'operations: put, reads: 70%',
    'write_percent: 30',
  ])('for the share of reads in %s', (keys) => {
    const data = corrected(`workload: { kind: open-loop, rate: 200/s, ${keys} }`);
    expect(valueAt(data, ['workload', 'operations'])).toEqual({ lget: 70, put: 30 });
  });

  test.each([
    ['network: { members: { egress: { corrupt: 5% } } }', 'network.members.egress', '{ loss: 5% }'],
    ['network: { members: { egress: { loss: 10%, corrupt: 5% } } }', 'network.members.egress', '{ loss: 14.5% }'],
    ['network: { corrupt: 5% }', 'network.members.egress', '{ loss: 5% }'],
    ['network: { rtt: 30ms }', 'network.members.egress', '{ delay: 15ms }'],
    ['network: { links: [{ src: m1, dst: m2, rtt: 30ms }] }', 'network.links', '[{ from: m1, to: m2, delay: 15ms }]'],
    ['links: [{ from: m1, to: m2, delay: 5ms }]', 'network.links', '[{ from: m1, to: m2, delay: 5ms }]'],
    ['latencies: [{ from: m1, to: m2, delay: 5ms }]', 'network.links', '[{ from: m1, to: m2, delay: 5ms }]'],
    ['faults: [{ start: 5s, end: 9s, action: crash, target: m1 }]', 'faults[0].for', '4s'],
    ['cluster: { size: 2GB }', 'cluster.prefill', '{ size: 2GB, keys: 100000 }'],
    ['etcd: { members: 5 }', 'cluster', '{ members: 5 }'],
    ['cluster: { size: 5 }', 'cluster', '{ members: 5 }'],
    ['cluster: { disk: { latency: 5ms } }', 'cluster.disk', '{ fsync: 5ms }'],
    [
      'workload: { kind: mixed, streams: { a: { op: put, qps: 5/s } } }',
      'workload.streams.a',
      '{ operation: put, rate: 5/s }',
    ],
  ])('for %s', (text, path, value) => {
    const data = corrected(text.startsWith('workload') ? text : WORKLOAD + text);
    expect(valueAt(data, parsePath(path)!)).toEqual(parse(value));
  });
});

test.each([
  ['{ at: 5s, action: crash, colour: red }', ['target', 'colour']],
  ['{ at: 5s, target: m1, colour: red }', ['action', 'colour']],
  ['{ at: 5s, target: m1, ratio: 5% }', ['action']],
  ['{ at: 5s, action: mine, target: m1, colour: red }', ['action']],
])('the errors for the fault %s name the keys %j', (fault, keys) => {
  const errors = errorsOf(parse(`name: a\nstop: { after: 9s }\n${WORKLOAD}faults: [${fault}]`));
  expect(errors.map(({ path }) => path.split('.').at(-1))).toEqual(keys);
});

test.each([
  ['stop: { after: 9s }\nduration: 30s', 'did you mean stop.after? Merge it into your top-level stop section.'],
  ['cluster: { warmup: 5s }', 'did you mean warm-up? It belongs at the top level.'],
  ['electionTimeout: 5000', 'did you mean cluster.raft.election-timeout? Put in your own value.'],
  ['cluster: {}\nsweep: { axes: { quota: [1GB, 2GB] } }', 'did you mean cluster.raft.quota-backend-bytes?'],
])('the hint for %j says what to do with its line', (text, hint) => {
  const errors = errorsOf({ name: 'a', stop: { after: '9s' }, ...parse(WORKLOAD + text) });
  expect(errors.map((error) => error.hint)).toEqual([hint]);
});

/** The error for the unknown key in a scenario that has these keys, and an open-loop workload unless they name another. */
function unknownKeyError(text: string): ScenarioError {
  return errorsOf({ name: 'a', stop: { after: '9s' }, workload: parse(LOAD), ...parse(text) }).find(isUnknownKey)!;
}

test.each([
  ['network: { egress: { delay: 5ms } }', 'network.members.egress'],
  ['netem: { delay: 5ms }', 'network.members.egress'],
  ['latency: { delay: 5ms }', 'network.members.egress'],
  ['egress: { rate: 10Mbit }', 'network.members.egress'],
  ['nodes: { count: 5 }', 'cluster.members'],
  ['members: { count: 5 }', 'cluster.members'],
  ['retries: { count: 3 }', 'retr'],
  ['netwrok: { delay: 5ms }', 'network'],
  ['stop: { after: 9s, limit: 2GB }', 'cluster.memory-limit'],
  ['stop: { after: 9s, limit: 2Gi }', 'cluster.memory-limit'],
  ['cluster: { size: 2Gi }', 'cluster.prefill.size'],
])("the hint for %s follows the key's name, not the value's shape", (text, setting) => {
  const { hint } = unknownKeyError(text);
  expect(hint).toContain(setting);
  expect(hint).not.toMatch(/hedging|workload\?/);
});

test.each([
  'requests: { kind: open-loop, rate: 5/s }',
  'clients: { kind: closed-loop, clients: 4 }',
  'clients: { type: closed-loop, clients: 4 }',
])('a workload that names its kind is recognised under any key: %s', (text) =>
  expect(unknownKeyError(text).hint).toContain('did you mean workload?'),
);

test.each([
  ['kind: benchmark-put, connections: 2', 'did you mean conns?'],
  ['kind: open-loop, rate: 5/s, type: 1GB', 'kind, which is already set'],
  ['kind: closed-loop, conns: 2', 'did you mean connections?'],
  ['kind: open-loop, rate: 5/s, distribution: poisson', 'did you mean arrivals?'],
  ['kind: open-loop, rate: 5/s, keyDistribution: exponential', 'lower key-space'],
  ['kind: open-loop, rate: 5/s, distribution: zipfian', 'lower key-space'],
])('the hint for the workload { %s } says %j', (keys, words) => {
  expect(unknownKeyError(`workload: { ${keys} }`).hint).toContain(words);
});

test.each([
  ['{ put: 3, lget: 7 }', ['operations: { put: 3, sget: 7 }']],
  ['{ sget: 1, put: 3, lget: 7 }', ['operations: { sget: 8, put: 3 }']],
  ['lget', ['operations: sget']],
  ['put', []],
])('the hint for serializable reads changes only the reads in %s', (operations, lines) => {
  const text = `workload: { kind: open-loop, rate: 5/s, operations: ${operations}, consistency: serializable }`;
  expect(unknownKeyError(text).examples ?? []).toEqual(lines);
});

test.each(['corruptCheck: true', 'corrupt-check-time: 0', 'corrupt: m1'])(
  'the hint for %s is not about packets',
  (text) => {
    expect(unknownKeyError(text).hint).not.toContain('packet');
  },
);

test.each([
  ['readRatio', '0.1,0.9', 'workload.operations={ lget: 10, put: 90 },{ lget: 90, put: 10 }'],
  ['ping', '10ms,30ms', 'network.members.egress.delay=5ms,15ms'],
])('the hint for --vary %s=%s converts every value', (path, values, axis) => {
  const vary = [{ path, values: values.split(',') }];
  const parsed = parseScenario(`name: a\nstop: { after: 9s }\n${WORKLOAD}`, 'a.yaml', { vary });
  expect(parsed).toMatchObject({ errors: [{ examples: [expect.stringContaining(axis)] }] });
});

const VALID = parse(`
name: a
cluster: { members: [m1, { name: m2 }, m3], raft: {}, disk: { fsync: 1ms }, cpu: {} }
network: { members: { egress: { delay: 1ms } }, hosts: { m1: {} }, links: [{ from: m1, to: m2 }] }
client: {}
workload: { kind: open-loop, rate: 200/s, operations: { put: 1 } }
faults: [${CRASH}, { at: 9s, action: slow-disk, target: m2, extra: 5ms, for: 1s }]
stop: { after: 60s }`);

const MAPS = `cluster cluster.members[1] cluster.raft cluster.disk cluster.cpu network network.members network.members.egress
  network.hosts.m1 network.links[0] client workload workload.operations faults[0] faults[1] stop`;
const GUESSES = `read write scan readRatio mix events chaos load time when until node type name version timeout duration latency rtt
  corrupt drop bandwidth size count region zone clients threads qps keys quota retries balancer delay loss for at after target
  members links faults workload kind rate fsync cores seed dealy membres electionTimeout heartbeat crash partition foo`;
const VALUES = ['5s', '5%', '1GB', '100/s', 3, 0.7, true, 'm1', ['m1'], [parse(CRASH)], parse(LOAD), { members: 5 }];

test.for(SEEDS)('a suggested line that is pasted in has no unknown key (seed %i)', { tags: 'slow' }, async (seed) => {
  expect(errorsOf(VALID)).toEqual([]);
  const sometimes = new Sometimes('a line', 'a new name', 'a valid scenario');
  const guesses = fc.record({
    parent: fc.constantFrom<KeyPath>([], ...MAPS.split(/\s+/).map((path) => parsePath(path)!)),
    key: fc.constantFrom(...GUESSES.split(/\s+/)),
    value: fc.constantFrom<unknown>(...VALUES),
  });
  const property = fc.property(guesses, ({ parent, key, value }) => {
    const data = changed(VALID, [...parent, key], () => value);
    const error = errorsOf(data).find(
      (each) => isUnknownKey(each) && parsePath(each.path)!.length === parent.length + 1,
    );
    if (error === undefined) return;
    const said = `${error.path}: ${yamlLine(value)} => ${[error.hint, ...(error.examples ?? [])].join(' | ')}`;
    expect(error.hint!.split(/mean | or |\?/), said).not.toContain(parent.length > 0 ? error.path : key);

    // The lines are alternatives. What is inside the user's own value may need further hints.
    const lines = error.examples ?? [];
    for (const choice of lines.length === 0 ? [[]] : lines.map((line) => [line])) {
      const errors = errorsOf(followed(data, error, choice));
      const unknownKeys = errors.filter(isUnknownKey).map(({ path }) => path);
      expect(unknownKeys, said).not.toContain(error.path);
      if (typeof value !== 'object') expect(unknownKeys, said).toEqual([]);
      sometimes.saw(choice.length > 0 ? 'a line' : 'a new name', error.hint!.startsWith('did you mean'));
      sometimes.saw('a valid scenario', choice.length > 0 && errors.length === 0);
    }
  });
  await fc.assert(property, { seed, numRuns: 300 });
  expect(sometimes.missing()).toEqual([]);
});

test.each(['watchers', 'watches'])(
  'the error for %s in a Kubernetes scenario says why there is no such setting',
  (key) => {
    expect(errorsOf({ name: 'a', workload: { kind: 'kubernetes', [key]: 500 }, stop: { after: '1s' } })).toMatchObject([
      { hint: expect.stringContaining('one etcd watch per resource'), examples: [] },
    ]);
  },
);

test.each([
  [{ target: 'm1', peer: 'm2' }, 'only egress-delay, packet-loss and cut-link'],
  [{ peer: 'm2' }, 'did you mean target?'],
])('the error for message loss with %j hints at %s', (hosts, hint) => {
  const faults = [{ at: '1s', action: 'message-loss', ratio: '5%', ...hosts }];
  const errors = errorsOf({ name: 'a', workload: { kind: 'sequential', count: 1 }, faults });
  expect(errors.filter(isUnknownKey)).toMatchObject([{ hint: expect.stringContaining(hint) }]);
});

test.each([
  [{ action: 'egress-delay', target: 'm1', delay: '80ms', loss: '3%' }, 'a second fault for the same time'],
  [{ action: 'packet-loss', target: 'm1', ratio: '3%', delay: '80ms' }, 'action: egress-delay'],
  [{ action: 'packet-loss', target: 'm1', loss: '3%' }, 'did you mean ratio?'],
  [{ action: 'egress-delay', target: 'm1', latency: '80ms' }, 'did you mean delay?'],
  [{ action: 'egress-delay', target: 'm1', to: 'm2' }, 'did you mean peer?'],
  [{ action: 'restart-apiserver', target: 'apiserver1' }, 'as in apiserver: 1'],
  [{ action: 'crash', target: 'apiserver1' }, 'action: restart-apiserver'],
])('the error for the fault %j hints at %s', (fault, hint) => {
  const faults = [{ at: '1s', ...fault }];
  const errors = errorsOf({ name: 'a', workload: { kind: 'kubernetes' }, faults, stop: { after: '9s' } });
  expect(errors).toMatchObject([{ hint: expect.stringContaining(hint) }]);
});
