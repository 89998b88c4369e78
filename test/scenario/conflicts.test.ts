import { describe, expect, it } from 'vitest';
import { conflictsBetween, conflictsWithAxes, formatScenarioError, parseScenario } from '../../src/scenario/index.ts';

function set(...given: readonly string[]) {
  return given.map((text) => {
    const [flag, path, value] = /^(--balancer|--seed)?\s*([^=]+)=(.*)$/.exec(text)!.slice(1);
    return { path: path!, value: value!, flag };
  });
}

describe('two settings', () => {
  it.each([
    ['--balancer client.balancer=random', 'client.balancer=nearest'],
    ['--balancer client.balancer=random', 'client.balancer.name=nearest'],
    ['--balancer client.balancer={name: mine, place: 1}', 'client.balancer.place=2'],
    ['client={balancer: nearest}', '--balancer client.balancer=random'],
    ['seed=1', '--seed seed=2'],
  ])('are reported as conflicting: %s and %s', (...given) => {
    expect(conflictsBetween(set(...given))).toHaveLength(1);
  });

  it.each([
    ['--balancer client.balancer=./mine.js', 'client.balancer.place=2'],
    ['client={request-timeout: 5s}', '--balancer client.balancer=random'],
    ['--balancer client.balancer=random', 'client.balancer=random'],
    ['seed=1', 'seeds=2'],
  ])('do not conflict: %s and %s', (...given) => {
    expect(conflictsBetween(set(...given))).toEqual([]);
  });

  it('with the same path produce a warning that the second overrides the first', () => {
    const warnings = conflictsBetween(set('workload.count=1', 'workload.count=2'));
    expect(warnings.map((warning) => formatScenarioError(warning, 'warning'))).toEqual([
      'warning: --set workload.count=1: has no effect, since --set workload.count=2 overrides it',
    ]);
  });
});

describe('a setting whose path overlaps an axis', () => {
  const SWEPT =
    'name: swept\nclient: { balancer: random }\nworkload: { kind: sequential, operations: put, count: 1 }\n' +
    'sweep: { axes: { client.balancer: [random, nearest], workload.count: [1, 2] } }\n';
  const axesWith = (given: string) => {
    const parsed = parseScenario(SWEPT, 'swept.yaml', { set: set(given) });
    return parsed.ok && parsed.scenario.sweep.axes.map(({ path }) => path);
  };

  it('replaces the axis in the scenario file', () => {
    expect(axesWith('seed=2')).toEqual(['client.balancer', 'workload.count']);
    expect(axesWith('--balancer client.balancer=round-robin')).toEqual(['workload.count']);
    expect(axesWith('workload.count=7')).toEqual(['client.balancer']);
  });

  it('is reported as a conflict if the axis overrides it', () => {
    const axes = [{ path: 'client.balancer', values: ['random', './mine.js'] }];
    for (const given of ['client.balancer.place=2', 'client.balancer=random', 'client={balancer: random}']) {
      expect(conflictsWithAxes(set(given), axes)).toHaveLength(1);
    }
    expect(conflictsWithAxes(set('client.request-timeout=1s', 'client={request-timeout: 1s}'), axes)).toEqual([]);
  });

  it('gets a warning that names the overridden key if the axis overrides only part of it', () => {
    const [found] = conflictsWithAxes(set('client={balancer: random, request-timeout: 1s}'), [
      { path: 'client.balancer', values: ['random'] },
    ]);
    expect(found!.message).toMatch(/has no effect on client\.balancer, which the sweep varies/);
  });
});

describe('setting a key below a scalar value', () => {
  const TEXT =
    'name: a\ncluster: { prefill: kubernetes, disk: gp3 }\nworkload: { kind: kubernetes }\nstop: { after: 1s }';

  it.each([
    ['prefill', 'kubernetes', { size: '20MB', keys: 1000 }],
    ['disk', 'gp3', { fsync: '5ms' }],
  ])('replaces the scalar with a map and warns: %s', (key, word, map) => {
    const given = Object.entries(map).map(([inner, value]) => `cluster.${key}.${inner}=${value}`);
    const parsed = parseScenario(TEXT, 'a.yaml', { set: set(...given) });
    expect(parsed).toMatchObject({
      document: { cluster: { [key]: map } },
      warnings: [{ message: expect.stringContaining(`replaces cluster.${key}: ${word} with a map`) }],
    });
  });

  it('is rejected if the parent key does not accept a map', () => {
    const parsed = parseScenario(TEXT, 'a.yaml', { set: set('name.first=b') });
    expect(parsed).toMatchObject({ ok: false, errors: [{ place: { flag: '--set name.first' } }] });
  });
});
