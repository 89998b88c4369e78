/*
 * "Harmless" is earned. If a verdict calls a fault harmless, no mean latency and no task may take twice as long, and 10 ms longer, as
 * in the same run without that fault.
 *
 * The seeds are fixed. A verdict rightly ignores a difference that other replications contradict, so a fresh seed could break this law.
 */

import { describe, expect, test } from 'vitest';
import { explainRun, parseScenario, runScenario } from '../../src/index.ts';
import { workloads } from '../../src/model/workload/index.ts';
import { drawScenario, type ShortScenario, WORKLOAD_NAMES, type WorkloadName } from './mild-faults.ts';

const parsed = (scenario: object) => parseScenario(JSON.stringify(scenario));
const causeOf = (scenario: object): string => explainRun(parsed(scenario), { cache: false }).verdict.cause!;

/** The sentence about the mild fault. Its times have decimal points, which do not end it. */
const CALLED_HARMLESS = /\bm2(?:[^.]|\.\d)* (?:is|are) harmless/;
const WAITING_TIME = /_mean$|^(total|rollout|benchmark_(\w+: )?(total|average))$/;

/** The latencies and durations that the scenario's first fault doubles. */
function doubledWaits(scenario: ShortScenario): readonly string[] {
  const [worse, usual] = [scenario.faults, scenario.faults.slice(1)].map(
    (faults) => runScenario(parsed({ ...scenario, faults }), { cache: false }).result.metrics,
  );
  return Object.entries(worse!).flatMap(([name, { value, unit, isSecondary }]) => {
    const other = usual![name];
    if (isSecondary || !WAITING_TIME.test(name) || other === undefined || !['s', 'ms'].includes(unit)) return [];
    const [ms, usualMs] = [value, other.value].map((each) => (unit === 's' ? 1000 * each : each)) as [number, number];
    return ms >= 2 * usualMs && ms >= usualMs + 10 ? `${name} is ${ms} ms instead of ${usualMs} ms` : [];
  });
}

function expectLaw(names: readonly WorkloadName[], seeds: readonly number[]): void {
  const scenarios = names.flatMap((name) => seeds.map((seed) => drawScenario(name, `harmless ${seed}`)));
  const harmless = scenarios.filter((scenario) => CALLED_HARMLESS.test(causeOf(scenario)));
  const violations = harmless.flatMap((scenario) =>
    doubledWaits(scenario).map((wait) => `${wait} in ${JSON.stringify(scenario)}`),
  );
  expect(violations).toEqual([]);
  // A verdict that called nothing harmless would obey the law too.
  expect(harmless.length).toBeGreaterThan(0);
}

test('the scenarios cover every built-in workload', () => {
  const covered = new Set(WORKLOAD_NAMES.map((name) => drawScenario(name, '').workload.kind));
  expect([...covered].sort()).toEqual(workloads.map(({ kind }) => kind).sort());
});

describe('a fault that is called harmless doubles no latency and no duration', () => {
  test('in a quick sample', () => expectLaw(['watches'], [6, 7]));

  test('with any workload', { tags: 'slow' }, () => expectLaw(WORKLOAD_NAMES, [10, 11]));
});

describe('a fault that harms only one party', () => {
  const DELAY = { at: '1s', action: 'egress-delay', target: 'm2', delay: '200ms' };
  const base = { name: 'party', cluster: { leader: 'm1' }, faults: [DELAY], stop: { after: '5s' } };
  const withParty = (party: object) => ({
    ...base,
    workload: { kind: 'mixed', streams: { config: { operation: 'put', rate: '10/s', to: 'leader' }, party } },
  });
  const watching = (to: string) => withParty({ operation: 'watch', prefix: '/config/', to });
  const SLOW_WATCH = /not harmless: with it.*, the mean watch event latency of "party" is \d+ ms instead of [\d.]+ ms/;

  test('is not harmless if it delays watch events, and the verdict names them in words', () => {
    expect(causeOf(watching('m2'))).toMatch(SLOW_WATCH);
  });

  test('stays harmless if the watch is on another member', () => {
    expect(causeOf(watching('m3'))).toMatch(CALLED_HARMLESS);
  });

  test('stays harmless if it triples a latency, but adds less than 10 ms', () => {
    expect(causeOf({ ...watching('m2'), faults: [{ ...DELAY, delay: '8ms' }] })).toMatch(CALLED_HARMLESS);
  });

  test('is not harmless beside a second fault that causes an outage', { tags: 'long' }, () => {
    const hang = { at: '4s', action: 'pause', target: 'm1', for: '600ms' };
    const cause = causeOf({ ...watching('m2'), faults: [DELAY, hang] });
    expect(cause).toMatch(/m1's hang .* caused the outage/);
    expect(cause).toMatch(SLOW_WATCH);
  });

  test('is not harmless if it keeps a benchmark from finishing', { tags: 'long' }, () => {
    const workload = { kind: 'benchmark-watch-latency', conns: 3, clients: 3, total: 40, 'put-rate': 10 };
    const faults = [{ at: '1s', action: 'pause', target: 'm2' }];
    expect(causeOf({ ...base, workload, faults, stop: { after: '20s' } })).toMatch(
      /not harmless: with it, the benchmark duration is over 20 s instead of [\d.]+ s/,
    );
  });

  test.each([
    ['put', 'it ends in the warm-up, which most metrics leave out'],
    ['lget', 'there are no writes, so an outage would go unnoticed'],
  ])('is not called harmless if it ends in the warm-up of %s requests', (operations, reason) => {
    const cause = causeOf({
      ...base,
      client: { endpoints: ['m1'] },
      workload: { kind: 'open-loop', operations, rate: '10/s' },
      'warm-up': '3s',
      faults: [{ ...DELAY, for: '1s' }],
    });
    expect(cause).toContain(`shows no harm in the experiments, but ${reason}`);
  });
});

test.each([
  ['ends just after', { for: '2010ms' }],
  ['repeats only within', { for: '1500ms', every: '20s' }],
])('a delay that %s the warm-up is still blamed, and the mean says that it includes the warm-up', (_, timing) => {
  const cause = causeOf({
    name: 'warm-up',
    cluster: { leader: 'm1' },
    'warm-up': '3s',
    workload: { kind: 'open-loop', operations: 'put', rate: '20/s' },
    faults: [{ at: '1s', action: 'egress-delay', target: 'm1', delay: '40ms', ...timing }],
    stop: { after: '6s' },
  });
  expect(cause).toMatch(/caused a higher latency\. Without it, the mean latency including the warm-up is/);
});

test('a fault that slows benchmark txn-mixed by half is not harmless', { tags: 'long' }, () => {
  const cause = causeOf({
    name: 'txn-mixed',
    cluster: { leader: 'm1' },
    workload: { kind: 'benchmark-txn-mixed', conns: 3, clients: 3, total: 1500 },
    faults: [{ at: '10ms', action: 'egress-delay', target: 'm1', delay: '400us' }],
  });
  expect(cause).toMatch(/not harmless: with it, the benchmark duration is 1 s instead of 6\d\d ms/);
});
