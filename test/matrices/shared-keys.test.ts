/* Streams that share a prefix: their order does not matter, their reads find the declared keys, and the keys have the declared sizes. */
import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario, workload } from '../../src/index.ts';
import { OPERATIONS } from '../../src/model/workload/mixed/operations.ts';

function run(streams: Record<string, object>, more = {}) {
  const text = JSON.stringify({ name: 'keys', workload: { kind: 'mixed', streams }, stop: { after: '2s' }, ...more });
  const scenario = parseScenario(text);
  const { result, history } = runScenario(scenario, { history: true });
  /** For each read of a stream, the sizes of the values that it returned. */
  const sizesRead = (stream: string) =>
    history.flatMap(({ client, outcome }) =>
      client.includes(`mixed/${stream}/`) && outcome.kind === 'range'
        ? [outcome.kvs.map(({ value }) => value.sizeBytes)]
        : [],
    );
  return { warnings: scenario.warnings, metrics: result.metrics, sizesRead };
}

const stream = (operation: string, options = {}) => ({ operation, prefix: '/app/', rate: '5/s', ...options });
const distinct = (reads: number[][]) => [...new Set(reads.map(String))];

describe.each([
  ['another count', { keys: 5, 'value-size': '20kB' }],
  ['another size', { keys: 20, 'value-size': '100B' }],
  ['the default size', { keys: 200 }],
])('two streams that share a prefix, the second with %s', { tags: 'long' }, (_, options) => {
  const sized = (name: string, wanted: object) =>
    stream(name, OPERATIONS.find((each) => each.name === name)!.keyUse ? wanted : {});
  const pairs = OPERATIONS.flatMap((first) => OPERATIONS.map((second) => [first.name, second.name] as const));
  test.each(pairs)('%s and %s read the same value sizes in either order', (first, second) => {
    const a = sized(first, { keys: 20, 'value-size': '20kB' });
    const b = sized(second, options);
    const [one, swapped] = [run({ a, b }), run({ b, a })];
    expect(swapped.warnings.length).toBe(one.warnings.length);
    for (const name of ['a', 'b']) {
      expect(swapped.sizesRead(name)).toEqual(one.sizesRead(name));
      if (![first, second].includes('delete')) expect(one.sizesRead(name)).not.toContainEqual([]);
    }
    expect(one.metrics).not.toHaveProperty('reads_without_key');
  });
});

test('an explicit value size overrides the default size of other streams with the same prefix', () => {
  const { sizesRead, warnings } = run({
    one: stream('get', { keys: 3 }),
    writes: stream('put', { keys: 3 }),
    all: stream('list', { keys: 3, 'value-size': '5kB' }),
  });
  expect([distinct(sizesRead('one')), distinct(sizesRead('all')), warnings]).toEqual([
    ['5000'],
    ['5000,5000,5000'],
    [expect.stringContaining('workload.streams.writes: has no value-size, so it writes values of 5000 bytes')],
  ]);
});

test('a list includes the hot keys of another stream, which keep their own value size', () => {
  const { sizesRead } = run({
    all: stream('list', { keys: 12 }),
    hot: stream('get', { keys: 2, 'value-size': '5kB' }),
  });
  expect([distinct(sizesRead('hot')), sizesRead('all')[0]]).toEqual([['5000'], [5000, 5000, ...Array(10).fill(256)]]);
});

test.each([
  [{}, '256', '5000,5000,256,256'],
  [{ 'value-size': '100B' }, '100', '5000,5000,100,100'],
  [{ 'value-size': '5kB' }, '5000', '5000,5000'],
])('a stream with %j keeps its value size when another stream lists a shorter prefix', (options, read, listed) => {
  const { sizesRead, warnings } = run({
    all: stream('list', { keys: 2, 'value-size': '5kB' }),
    one: stream('get', { keys: 2, prefix: '/app/pods/', ...options }),
  });
  expect([distinct(sizesRead('one')), distinct(sizesRead('all')), warnings]).toEqual([[read], [listed], []]);
});

test.each(['value-size', 'key-size'])('conflicting %s settings for the same keys cause a warning', (option) => {
  const { warnings } = run({ small: stream('get', { [option]: '20B' }), large: stream('get', { [option]: '30B' }) });
  expect(warnings).toEqual([expect.stringMatching(`workload.streams.small.${option}: .*the stream large .* 30 bytes`)]);
});

describe('with a prefill under the same prefix', () => {
  const cluster = { prefill: { size: '5MB', keys: 50, prefix: '/app/' } };

  test.each([5, 50, 200])('all %i declared keys exist, and the prefilled keys keep their values', (keys) => {
    const { sizesRead } = run(
      { one: stream('get', { keys }), all: stream('list', { keys: 1, count: 1, at: '1s' }) },
      { cluster },
    );
    const [all] = sizesRead('all');
    expect(sizesRead('one')).not.toContainEqual([]);
    expect([all!.length, all!.filter((bytes) => bytes > 50_000).length]).toEqual([Math.max(keys, 50), 50]);
  });

  test('a writer without a size keeps the size of the prefilled values', () => {
    const { sizesRead } = run({ writes: stream('put', { keys: 5 }), all: stream('list', { keys: 1 }) }, { cluster });
    expect(Math.min(...sizesRead('all').at(-1)!)).toBeGreaterThan(50_000);
  });

  test('setting a value size on a reader causes a warning', () => {
    expect(run({ one: stream('get', { 'value-size': '1kB' }) }, { cluster }).warnings).toEqual([
      expect.stringContaining('cluster.prefill'),
    ]);
  });
});

test.each([
  ['/own/007', [], undefined],
  ['/own/7', [], 1],
  ['/own/007', [{ at: '0s', action: 'delete-keys', target: 'leader', prefix: '/' }], undefined],
])('if a plug-in reads %s with the faults %j, reads_without_key is %s', (key, faults, share) => {
  const reader = workload({
    kind: 'reader',
    summary: 'reads one key',
    existingKeys: () => [{ prefix: '/own/', keys: 100, digits: 3, valueBytes: 10 }],
    start(env) {
      const client = env.programs[0].newClient('reader');
      env.simulator.schedule(100_000, () => client.request({ kind: 'range', key }, () => env.done()), undefined);
    },
  });
  const text = JSON.stringify({ name: 'own', workload: { kind: 'reader' }, faults });
  const { metrics } = runScenario(parseScenario(text, { plugIns: [reader] })).result;
  expect([metrics['reads_without_key']?.value, metrics['wait_count']?.value]).toEqual([share, 1]);
});

test('a workload plug-in receives the prefilled keys', () => {
  const told: unknown[] = [];
  const curious = workload({
    kind: 'curious',
    summary: 'looks at the prefill',
    existingKeys(_, prefilled) {
      told.push(prefilled);
      return [];
    },
    start(env) {
      told.push(env.prefilled);
      env.done();
    },
  });
  const text = JSON.stringify({
    name: 'own',
    cluster: { prefill: { size: '7kB', keys: 7 } },
    workload: { kind: 'curious' },
  });
  runScenario(parseScenario(text, { plugIns: [curious] }));
  expect(told.slice(-2)).toMatchObject([[{ keys: 7 }], [{ keys: 7 }]]);
});
