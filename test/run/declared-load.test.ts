/* A run lasts until its declared load has finished, and reports any part of that load that never began. */
import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/library.ts';
import { notInjectedText } from '../../src/run/measuring/not-injected.ts';

function run(workload: object, more: object = {}) {
  const text = JSON.stringify({ name: 'load', cluster: { leader: 'm1' }, workload, stop: { after: '10s' }, ...more });
  const scenario = parseScenario(text);
  const { result, startUs, endUs } = runScenario(scenario);
  const missed = notInjectedText(result.notInjected ?? []);
  return { lengthSec: (endUs - startUs) / 1e6, metrics: result.metrics, missed, warnings: scenario.warnings };
}

const mixed = (streams: object) => ({ kind: 'mixed', streams });
const JOB = { operation: 'put', count: 10 };
const STEADY = { operation: 'put', rate: '5/s' };

describe('a mixed workload', () => {
  test.each([
    ['ends when its counted stream finishes, even if another stream is endless', { job: JOB, steady: STEADY }, 0],
    ['waits for a stream that has a duration', { job: JOB, peak: { ...STEADY, at: '2s', for: '3s' } }, 5],
    ['never runs past stop.after', { job: JOB, peak: { ...STEADY, for: '1m' } }, 10],
    ['runs until stop.after if no stream has a count', { peak: { ...STEADY, for: '3s' } }, 10],
  ])('%s', (_, streams, lengthSec) => {
    expect(run(mixed(streams))).toMatchObject({ lengthSec: expect.closeTo(lengthSec, 1), missed: '' });
  });

  test.each([
    [{}, 10],
    [{ lifetime: '8s' }, 8],
    [{ for: '7s' }, 7],
  ])('is not shortened by the loss of a lease with %j', (options, lengthSec) => {
    const lock = { operation: 'lease', ttl: '2s', count: 1, to: 'm2', ...options };
    const found = run(mixed({ lock }), { faults: [{ at: '1s', action: 'pause', target: 'm2' }] });
    expect([found.metrics['leases_lost_lock']?.value, found.lengthSec]).toEqual([1, expect.closeTo(lengthSec, 1)]);
  });
});

describe('load that never began', () => {
  const suggestion = expect.stringContaining('stop.when-done: false');

  test('is reported with a hint to set stop.when-done: false if that would let it begin', () => {
    const streams = mixed({ job: JOB, late: { ...STEADY, at: '5s' } });
    expect(run(streams).missed).toEqual(suggestion);
    expect(run(streams, { stop: { after: '10s', 'when-done': false } }).missed).toBe('');
  });

  test.each([
    [mixed({ job: JOB, late: { ...STEADY, at: '30s' } }), 'the stream late (at 30 s) never began'],
    [mixed({ late: { ...STEADY, at: '10s' } }), 'the stream late (at 10 s) never began'],
    [{ kind: 'kubernetes', nodes: 1, deployments: 1, 'roll-out-at': '30s' }, 'the rollout (at 30 s) never began'],
  ])('is reported if it is scheduled after the run ends: %j', (workload, missed) => {
    expect(run(workload)).toMatchObject({ missed, warnings: [expect.stringContaining('after the end of the run')] });
  });
});

test('a benchmark with target-leader gives the same metrics as one with the leader as its endpoint', () => {
  const network = { members: { egress: { delay: '30ms' } }, clients: { egress: { delay: '30ms' } } };
  const tool = { kind: 'benchmark-put', conns: 2, clients: 4, total: 12 };
  const [flag, address] = [{ 'target-leader': true }, { endpoints: ['m2'] }].map(
    (flags) => run({ ...tool, ...flags }, { cluster: { leader: 'm2' }, network }).metrics,
  );
  expect(flag).toEqual(address);
});
