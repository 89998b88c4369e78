// @module-tag long

/* Holds the gate `no_writes < LIMIT` against a hidden probe, on drawn scenarios. scripts/audit/write-probe.ts explains the probe. */

import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { drawOutageCase } from '../../scripts/audit/draw-outages.ts';
import { findingsOf, runWithProbe, writesOften } from '../../scripts/audit/write-probe.ts';
import { OPERATIONS } from '../../src/model/workload/mixed/operations.ts';
import { runScenario } from '../../src/run/index.ts';
import { RequestTracker } from '../../src/run/measuring/request-tracker.ts';
import { parseScenario } from '../../src/scenario/index.ts';

const CASES = 100;
/** Twice the shares that the definition aims at, since a change to the model gives the same cases other random numbers. */
const MAX_RUNS = { 'wrong pass': 2, 'wrong failure': 2, 'needlessly not checked': 8 } as const;

test('no_writes agrees with the probe if writes are frequent, and nearly always if they are rare', {
  tags: 'slow',
}, () => {
  const judged = range(CASES).flatMap((i) => {
    const drawn = drawOutageCase(`property-${i}`);
    const { noWrites, truth } = runWithProbe({ parseScenario, runScenario, RequestTracker }, drawn);
    return noWrites === undefined ? [] : { ...drawn, truth, findings: findingsOf(noWrites, truth) };
  });

  const isWrong = (finding: string): boolean => finding !== 'needlessly not checked';
  expect(judged.filter(({ writers, findings }) => writesOften(writers) && findings.some(isWrong))).toEqual([]);
  for (const [finding, max] of Object.entries(MAX_RUNS)) {
    const names = judged.filter(({ findings }) => findings.some((each) => each === finding)).map(({ name }) => name);
    expect(names.length, `${finding}: ${names}`).toBeLessThanOrEqual(max);
  }

  // The cases must include runs with and without an outage, under both kinds of load.
  const kinds = judged.map(({ writers, truth }) => `${writesOften(writers)} ${truth.leastSec > 0}`);
  expect(new Set(kinds).size).toBe(4);
});

test('the drawn cases have a stream of every operation', () => {
  const drawn = range(CASES).map((i) => JSON.stringify(drawOutageCase(`property-${i}`).scenario));
  const missing = OPERATIONS.filter(({ name }) => !drawn.some((text) => text.includes(`"operation":"${name}"`)));
  expect(missing).toEqual([]);
});

test.each([
  [{ value: 0 }, 'wrong pass'],
  [{ value: 9 }, 'wrong failure'],
  [{ value: 4, isLowerBound: true }, 'needlessly not checked'],
] as const)('after an outage of 4 s, the metric %j is judged as: %s', (metric, finding) => {
  const truth = { leastSec: 4, mostSec: 4, isOpen: false, mayBeOpen: false };
  expect(findingsOf({ unit: 's', ...metric }, truth)).toEqual([finding]);
});
