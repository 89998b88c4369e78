/* Tests that a verdict says what happened to the requests, and how its counts relate to the metrics. */

import { describe, expect, test } from 'vitest';
import { isDated, wholeRunDamage } from '../../../src/analysis/judging/experiments/damage.ts';
import { keyMetricsOf } from '../../../src/explain/verdict/key-metrics.ts';
import { verdictOf } from '../../../src/explain/verdict/verdict.ts';
import { explainRun, parseScenario } from '../../../src/index.ts';
import { isElectionDueToLastFault } from '../../../src/run/recording/fault-spans.ts';
import { recorded } from '../../page/recorded.ts';

type Settings = Readonly<Record<string, string>>;

const PUTS = `
name: puts
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: open-loop, operations: put, rate: 15/s }
stop: { after: 4s }
`;

function observed(set: Settings): string {
  const { answer, reason } = verdictOf(recorded(PUTS, set));
  return `${answer} ${reason}`;
}

test.each([
  [true, '{ at: 1s, action: crash, target: m1 }'],
  [true, '{ at: 500ms, action: slow-disk, target: m1 }, { at: 1s, action: crash, target: m1 }'],
  [false, '{ at: 500ms, action: crash, target: m1 }, { at: 1s, action: slow-disk, target: m2 }'],
  [false, '{ at: 500ms, action: partition, target: m1 }, { at: 1s, action: crash, target: m1 }'],
])('whether the key metrics time the election from the last fault: %s with %s', (isShown, faults) => {
  const { result, recording } = recorded(PUTS, { faults: `[${faults}]` });
  const isElectionTimed = isElectionDueToLastFault(recording.moments);
  const labels = keyMetricsOf(result, undefined, { isElectionTimed }).map(({ label }) => label);
  expect(result.metrics['leader_changes']!.value).toBe(1);
  expect(labels.includes('new leader after')).toBe(isShown);
});

test.each([
  ['1s', 'successful requests'],
  ['5s', 'successful or open requests'],
])('beside failures and a delay for %s, the verdict counts the slow %s', { tags: 'long' }, (length, noun) => {
  const faults = `[{ at: 500ms, action: crash, target: m2, for: 1s },
    { at: 2500ms, action: egress-delay, target: m1, delay: 200ms, for: ${length} }]`;
  const set = { faults, 'stop.after': '5s', 'workload.rate': '60/s', 'client.request-timeout': '2s' };
  const { answer, reason, cause } = explainRun(parseScenario(PUTS, { set }), { cache: false }).verdict;
  expect(`${answer} ${reason}`).toMatch(new RegExp(`\\d ${noun} took over`));
  expect(cause).toContain(`no ${noun.slice(0, -1)} takes over`);
});

test('a damage without a time of its own has none after it was copied from a worker', () => {
  const damage = wholeRunDamage(recorded(PUTS, {}).summary, 'not-ready');
  expect(isDated(structuredClone(damage))).toBe(false);
});

test.each([
  ['benchmark-txn-mixed, consistency: s', 'transaction'],
  ['benchmark-txn-put', 'write'],
])('the verdict calls a request of %s a %s, and gives the mean of all of them', (kind, noun) => {
  const set = { workload: `{ kind: ${kind}, total: 20, conns: 3, clients: 3 }` };
  const text = observed(set);
  const meanMs = recorded(PUTS, set).result.metrics['wait_mean']!.value;
  expect(text).toContain(`A ${noun} takes ${meanMs.toPrecision(2)} ms`);
  expect(text.includes('write')).toBe(noun === 'write');
});

describe('if requests fail without a fault', () => {
  const DUPLICATE_KEYS = { workload: '{ kind: benchmark-txn-put, total: 10, txn-ops: 4 }' };
  const QUOTE = 'The most frequent error is "etcdserver: duplicate key given in txn request".';

  test('the verdict quotes the most frequent error', () => {
    expect(observed(DUPLICATE_KEYS)).toContain(QUOTE);
  });

  test('the verdict also quotes it beside a fault that is not the cause', () => {
    const set = { ...DUPLICATE_KEYS, faults: '[{ at: 0s, action: clock-drift, target: m2 }]' };
    expect(explainRun(parseScenario(PUTS, { set }), { cache: false }).verdict.cause).toContain(QUOTE);
  });

  test('a known reason takes the place of the error', () => {
    const text = observed({ 'client.request-timeout': '20ms' });
    expect(text).toContain('The request timeout of 20 ms is below');
    expect(text).not.toContain('most frequent error');
  });
});

describe('operations that are still queued at the end', () => {
  const jobs = (rate: string): Settings => ({
    workload: `{ kind: mixed, streams: { jobs: { operation: put, rate: ${rate}, callers: 1, to: m2 } } }`,
  });

  test('have waited for a caller, and did not go unanswered', () => {
    const run = recorded(PUTS, jobs('100/s'));
    const { answer, reason } = verdictOf(run);
    expect(answer).toBe(`${run.result.metrics['unanswered']!.value} operations were never sent.`);
    expect(reason).toContain('They waited for a free caller.');
    expect(reason).not.toContain('no response');
    expect(keyMetricsOf(run.result, undefined)[0]!.label).toBe('operations never sent');
  });

  test('are counted apart from the request behind which they wait', () => {
    const text = observed({ ...jobs('10/s'), faults: '[{ at: 1s, action: pause, target: m2 }]' });
    expect(text).toContain('One request got no response.');
    expect(text).toMatch(/\d+ operations were never sent/);
  });
});

describe('the note that counts include the warm-up', () => {
  const hang = (at: string, length: string): string => `[{ at: ${at}, action: pause, target: m1, for: ${length} }]`;
  const DEADLINE = { 'client.request-timeout': '300ms' };
  const SLOW_START = '[{ at: 0.5s, action: egress-delay, target: m1, delay: 90ms, for: 1.5s }]';

  test.each<[string, boolean, Settings]>([
    ['requests fail in the warm-up', true, { ...DEADLINE, faults: hang('1s', '600ms') }],
    ['requests fail later, since their total differs', true, { ...DEADLINE, faults: hang('3.1s', '600ms') }],
    ['requests are slow in the warm-up', true, { faults: SLOW_START }],
    ['the verdict only gives the length of an outage', false, { faults: hang('3.1s', '600ms') }],
    ['nothing happens', false, {}],
  ])('if %s, is given: %s', (_, isGiven, set) => {
    expect(observed({ ...set, 'warm-up': '3s' }).includes('include the warm-up')).toBe(isGiven);
  });

  test('is not given without a warm-up', () => {
    expect(observed({ ...DEADLINE, faults: hang('1s', '600ms') })).not.toContain('warm-up');
  });
});

describe('a calm verdict', () => {
  test('gives the medians by route in a whole sentence', () => {
    expect(observed({})).toMatch(/ The median is \d+ ms through the leader and \d+ ms through a follower\.$/);
  });

  test('says that every request goes to the leader only if that holds for every kind of request', () => {
    const withReadsTo = (member: string): string =>
      observed({
        workload: `{ kind: mixed, streams: { w: { operation: put, rate: 15/s, to: m1 }, r: { operation: get, rate: 2/s, to: ${member} } } }`,
      });
    expect(withReadsTo('m1')).toContain('Every request goes to the leader.');
    expect(withReadsTo('m2')).toMatch(/The median write takes \d+ ms through the leader\./);
  });
});

test('late watch events come before slow requests, as in the classes of harm', () => {
  const text = observed({
    workload: `{ kind: mixed, streams: {
      bulk: { operation: put, rate: 30/s }, caches: { operation: watch, prefix: /bulk/, to: m2 }
    } }`,
    faults: '[{ at: 2s, action: pause, target: m2, for: 2s }]',
    'stop.after': '8s',
  });
  expect(text).toMatch(/watch events came over 1 s late.* requests took over/);
});

test('a crash that destroys a backup is not called harmless', () => {
  const set = {
    'cluster.prefill': '{ size: 50MB, keys: 5000 }',
    'network.members.line-rate': '100Mbit',
    'client.endpoints': '[m1]',
    faults: '[{ at: 1s, action: save-snapshot, target: m2 }, { at: 2s, action: crash, target: m2, for: 2s }]',
    'stop.after': '12s',
  };
  const { cause } = explainRun(parseScenario(PUTS, { set }), { cache: false }).verdict;
  expect(cause).toContain("m2's crash (2 to 4 s) shows no harm in the experiments, but an admin operation failed");
});

test("what remains without a repeating fault in its own time leaves out another fault's failures", () => {
  const set = {
    network: '{}',
    workload: '{ kind: open-loop, operations: put, rate: 20/s, timeout: 500ms }',
    faults:
      '[{ at: 2s, action: pause, target: leader, for: 2s, every: 8s }, { at: 7s, action: crash, target: leader, for: 1s }]',
    'stop.after': '45s',
  };
  const { cause } = explainRun(parseScenario(PUTS, { set }), { cache: false }).verdict;
  expect(cause).toContain('no request fails in that time');
  expect(cause).not.toMatch(/\d requests fail in that time/);
});
