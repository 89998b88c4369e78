// @module-tag long
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Observations } from '../../src/model/observations.ts';
import { runScenario } from '../../src/run/run.ts';
import { goldenResult, OPTIONS, resolved } from './scenarios.ts';

const TEXT = readFileSync(new URL('../../scenarios/full-database.yaml', import.meta.url), 'utf8');
const NO_SPACE = 'etcdserver: mvcc: database space exceeded';
/** By `CURED_S` the last remedy has finished, and at `END_S` the run ends. Both are in seconds. */
const [CURED_S, END_S] = [110, 120];

/** An eighth of the keys, of the quota and of the requests. The database fills just as fast. */
const SMALLER = {
  'cluster.raft.quota-backend-bytes': '32MiB',
  'cluster.prefill.size': '33.1MB',
  'cluster.prefill.keys': '23750',
  'workload.rate': '25/s',
};

/** Runs the scenario. Returns a function that summarises the writes or reads between two times, given in seconds. */
function run(faults: string | undefined) {
  const scenario = resolved(TEXT, faults === undefined ? SMALLER : { ...SMALLER, faults });
  const calls: { readonly atUs: number; readonly kind: string; readonly error: string | undefined }[] = [];
  const observations = new Observations();
  observations.subscribe('clients', (event) => {
    if (event.kind !== 'operation-ended') return;
    const { request, outcome, invokedUs: atUs } = event.operation;
    calls.push({ atUs, kind: request.kind, error: outcome.kind === 'error' ? outcome.text : undefined });
  });
  const { startUs } = runScenario(scenario, { ...OPTIONS, observations });
  return (kind: string, fromS: number, toS: number) => {
    const chosen = calls.filter(
      (call) => call.kind === kind && call.atUs >= startUs + fromS * 1e6 && call.atUs < startUs + toS * 1e6,
    );
    expect(chosen.length).toBeGreaterThan(100);
    return {
      failed: chosen.filter(({ error }) => error !== undefined).length / chosen.length,
      errors: [...new Set(chosen.flatMap(({ error }) => error ?? []))],
    };
  };
}

test('full-database: writes fail but reads succeed until events are deleted and the space is reclaimed', {
  tags: 'slow',
}, () => {
  const between = run(undefined);
  expect(between('put', 0, 10).failed).toBe(0);
  expect(between('put', 45, 60)).toEqual({ failed: 1, errors: [NO_SPACE] });
  expect(between('range', 30, 60).failed).toBe(0);
  expect(between('put', CURED_S, END_S).failed).toBe(0);
});

test('full-database: at full scale, the error count matches the writes sent while the database is full', () => {
  const { metrics, timeline } = goldenResult('full-database');
  const timesS = (pattern: RegExp) =>
    timeline.filter(({ text }) => pattern.test(text)).map(({ timeMs }) => timeMs / 1000);
  const [full, [cured]] = [timesS(/is full/), timesS(/^end of disarm/)];
  expect(full).toHaveLength(3);
  expect(Math.max(...full)).toBeLessThan(45);
  const errors = metrics['errors']!.value;
  expect(metrics[`errors: ${NO_SPACE}`]!.value).toBe(errors);
  const writesPerSec = 150;
  expect(errors / (cured! - full[0]!) / writesPerSec).toBeCloseTo(1, 1);
});

test.each([
  ['waiting', '[]'],
  ['disarming the alarm', '[{at: 60s, action: disarm, target: m1}]'],
  [
    'compacting without deleting keys',
    '[{at: 60s, action: compact, target: m1}, {at: 70s, action: defragment-all, target: m1}, {at: 80s, action: disarm, target: m1}]',
  ],
  [
    'defragmenting only one member',
    '[{at: 60s, action: delete-keys, target: m1}, {at: 70s, action: compact, target: m1}, {at: 80s, action: defragment, target: m1}, {at: 90s, action: disarm, target: m1}]',
  ],
])('full-database: %s does not restore writes', (_what, faults) => {
  expect(run(faults)('put', CURED_S, END_S)).toEqual({ failed: 1, errors: [NO_SPACE] });
});

test('full-database: restarting with a larger quota and disarming the alarm restores writes', () => {
  const faults =
    '[{at: 60s, action: rolling-restart, target: m1, quota-backend-bytes: 2GiB}, {at: 90s, action: disarm, target: m1}]';
  expect(run(faults)('put', CURED_S, END_S).failed).toBe(0);
});
