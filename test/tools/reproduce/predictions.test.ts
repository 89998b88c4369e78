import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type Prediction, questionTable, scoredPredictions } from '../../../scripts/accuracy/predictions.ts';
import { RAW_MEASUREMENTS } from '../../../src/tools/reproduce/measurements.ts';

type Score = NonNullable<Prediction['score']>[number];

const scored = (metric: string, [measured, simulated]: readonly number[], outcome: Score['outcome']): Score => ({
  metric,
  measured: measured!,
  simulated: simulated!,
  outcome,
});

function rowsOf(...trials: readonly Omit<Prediction, 'name'>[]) {
  const { rows } = questionTable(trials.map((trial, i) => ({ name: `${i}`, etcd: '3.6.14', ...trial })));
  return Object.fromEntries(rows.map(([question, ...cells]) => [question, cells]));
}

it('the accuracy table counts each trial once and skips trials in which both sides are 0', () => {
  const rows = rowsOf(
    { score: [scored('no_writes', [1, 1.1], 'agrees'), scored('time_to_leader', [1, 1.1], 'agrees')] },
    { score: [scored('no_writes', [1, 1], 'agrees'), scored('time_to_leader', [1, 2], 'disagrees')], etcd: '3.5.30' },
    { score: [scored('no_writes', [10, 12], 'cannot-tell')] },
    { score: [scored('no_writes', [0, 0], 'zero'), scored('errors', [0, 0], 'zero')] },
  );
  expect(rows['time without writes']).toEqual(['3', '1', '1', '1', '20 %', 'etcd 3.5, 3.6']);
  expect(rows['failed requests'][0]).toBe('0');
});

it('the accuracy table counts a trial with packet loss only in the packet loss row', () => {
  const score = [scored('put_latency_median', [100, 50], 'disagrees')];
  const rows = rowsOf({ score, scenario: { network: { members: { egress: { loss: '5%' } } } } });
  expect([rows['packet loss'].slice(0, 3), rows['median latency'][0]]).toEqual([['1', '0', '1'], '0']);
});

it('stored predictions have unique names and predate their trials', () => {
  const all = scoredPredictions() as readonly (Prediction & { predicted: { at?: string }; measuredAt?: string })[];
  expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  const dated = all.filter(({ measuredAt }) => measuredAt !== undefined);
  expect(dated.length).toBeGreaterThan(10);
  expect(dated.filter(({ predicted, measuredAt }) => !(predicted.at! < measuredAt!))).toEqual([]);
});

it('stored results show that verify rejects wrong election timeouts in at least 9 of 10 trials, and the right timeout in at most 1', () => {
  const rows = JSON.parse(readFileSync(`${RAW_MEASUREMENTS}verify/wrong-simulations.json`, 'utf8'));
  const ratio = (name: string): number => {
    const { verify, trials } = rows.find(({ simulation }: never) => simulation === name).standIns;
    return verify / trials;
  };
  expect(Math.min(ratio('election timeout halved'), ratio('election timeout doubled'))).toBeGreaterThanOrEqual(0.9);
  expect(ratio('right')).toBeLessThanOrEqual(0.1);
});

it('the accuracy table counts a trial under leases and watches only if a lease was lost or events were late', () => {
  const lag = scored('watch_lag_w', [0.01, 0.01], 'agrees');
  const rows = rowsOf({ score: [lag] }, { score: [lag, scored('leases_lost_s', [3, 9], 'disagrees')] });
  expect(rows['leases and watches'].slice(0, 3)).toEqual(['1', '0', '1']);
});
