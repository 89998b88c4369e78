// @module-tag long
import { expect, test } from 'vitest';
import { runSuite, shippedScenario } from '../../../src/tools/reproduce/runner.ts';
import { erlangB, links, probe } from '../../../src/tools/reproduce/suites/links.ts';

test('the Erlang B formula matches published values', () => {
  expect(erlangB(1, 1)).toBeCloseTo(0.5, 9);
  expect(erlangB(20, 30)).toBeCloseTo(0.0085, 4);
});

test('every queueing discipline matches its closed-form solution', { tags: 'slow' }, async () => {
  const { rows } = await runSuite(links);
  expect(rows.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(rows.length).toBeGreaterThan(30);
});

test('link probes are identical for the same seed and differ between seeds', () => {
  const scenario = shippedScenario('reproduce/links');
  const run = (seed: string) =>
    probe(scenario, seed, { count: 50, arrivals: 'poisson', meanGapUs: 1000, payloadBytes: 100 });
  expect(run('a')).toEqual(run('a'));
  expect(run('a')).not.toEqual(run('b'));
});
