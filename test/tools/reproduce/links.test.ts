// @module-tag long
import { expect, test } from 'vitest';
import { runSuite, shippedScenario } from '../../../src/tools/reproduce/runner.js';
import { erlangB, links, probe } from '../../../src/tools/reproduce/suites/links.js';

test("Erlang's B: a printed table's values", () => {
  expect(erlangB(1, 1)).toBeCloseTo(0.5, 9);
  expect(erlangB(20, 30)).toBeCloseTo(0.0085, 4);
});

test('every queueing discipline does what its closed form says', async () => {
  const { rows } = await runSuite(links);
  expect(rows.filter(({ status }) => status !== 'ok')).toEqual([]);
  expect(rows.length).toBeGreaterThan(30);
});

test('the same seed sends the same probes', () => {
  const scenario = shippedScenario('reproduce/links');
  const run = (seed: string) =>
    probe(scenario, seed, { count: 50, arrivals: 'poisson', meanGapUs: 1000, payloadBytes: 100 });
  expect(run('a')).toEqual(run('a'));
  expect(run('a')).not.toEqual(run('b'));
});
