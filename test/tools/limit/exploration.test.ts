/* Checks which values `limit` gives more seeds to, with a formula in place of the simulations. */

import { expect, test } from 'vitest';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import type { Study, StudyCase } from '../../../src/host/jobs/study.ts';
import type { Document } from '../../../src/scenario/change.ts';
import { InvalidScenario, parseScenario } from '../../../src/scenario/index.ts';
import { Exploration } from '../../../src/tools/limit/exploration.ts';
import { endsOf } from '../../../src/tools/limit/limit.ts';
import { SearchRange } from '../../../src/tools/limit/range.ts';
import { bracketsOf } from '../../../src/tools/limit/search.ts';

const PATH = 'network.members.egress.delay';
const TEXT = 'name: made-up\nworkload: { kind: closed-loop, operations: put, clients: 1, count: 1 }';
const MAX_SEEDS = 30;

/** Searches for the delay, from 1 to 200 ms, up to which the latency is below 100 ms. @param latencyMs the result of one run */
async function searched(latencyMs: (delayMs: number, replication: number) => number) {
  const parsed = parseScenario(TEXT, 'made-up.yaml');
  if (!parsed.ok) throw new InvalidScenario(parsed.errors);
  const study = {
    prefetch: () => () => {},
    run: async (cases: readonly StudyCase[], { replications }: { replications: readonly number[] }) =>
      cases.map(({ set }) => ({
        runs: replications.map((replication) => {
          const value = latencyMs(Number.parseFloat(set[0]!.value), replication);
          return { replication, metrics: { wait_mean: { value, unit: 'ms' } } };
        }),
      })),
  };
  const range = new SearchRange({ path: PATH, from: '1ms', to: '200ms', own: undefined, isWhole: false });
  const exploration = new Exploration(study as unknown as Study, {
    variant: { text: TEXT, fileName: 'made-up.yaml', set: [], plugIns: [] },
    assertions: [readAssertion('wait_mean < 100ms', { failures: [] }) as Assertion],
    replications: 3,
    maxSeeds: MAX_SEEDS,
    addsSeeds: true,
    range,
    precision: 0.1,
    isLoad: false,
    setAt: ({ text }) => [{ path: PATH, value: text, flag: '--vary' }],
    read: () => ({ scenario: parsed.scenario, document: parsed.document as Document }),
    printStderr: () => {},
  });
  await exploration.run();
  const { tried } = exploration;
  return { tried, ...endsOf({ tried, range }) };
}

test.each([12, 20, 31, 47, 80])('of the passing values, only the limit near %i ms gets all seeds', async (limitMs) => {
  // The first seed is the luckiest, and the sixth the worst.
  const chance = (replication: number): number => (replication === 5 ? 1 : 0.7 + 0.05 * (replication % 4));
  const { tried, passes, fails } = await searched((ms, replication) => (100 * ms * chance(replication)) / limitMs);
  expect([passes!.value < 1000 * limitMs, fails!.value >= 1000 * limitMs]).toEqual([true, true]);
  expect(fails!.value).toBeLessThanOrEqual(1.101 * passes!.value);
  expect(tried.filter(({ runs }) => runs.length > 10)).toEqual([passes]);
  expect(passes!.runs).toHaveLength(MAX_SEEDS);
});

test('after an outlier, the search does not move past a value that fails with a late seed', async () => {
  // Outliers are common from 40 ms on. Below that, one late seed has an outlier, at a value that the scan tries.
  const { tried } = await searched((ms, replication) => (ms >= 40 && replication === 1 ? 150 : 30));
  const scanned = tried.findLast(({ value }) => value < 30_000)!.value;
  const { fails } = await searched((ms, replication) => {
    const isOutlier = ms >= 40 ? replication === 1 : Math.round(1000 * ms) === scanned && replication === 25;
    return isOutlier ? 150 : 30;
  });
  expect(fails!.value).toBe(scanned);
});

test('a value that passes beyond a failing one with its first seeds only does not make the outcome non-monotonic', async () => {
  const isLucky = (ms: number, replication: number): boolean => ms > 150 && replication !== 12;
  const { tried } = await searched((ms, replication) => (ms < 20 || isLucky(ms, replication) ? 50 : 150));
  expect(bracketsOf(tried)).toHaveLength(1);
});

test.each([
  ['at the end of the range', (ms: number) => ms < 20 || ms > 150],
  ['inside the range', (ms: number) => ms < 5 || (ms > 50 && ms < 100)],
])('a second stretch of passing values %s stands once one of them has passed all seeds', async (_, passesAt) => {
  const { tried, fails } = await searched((ms) => (passesAt(ms) ? 50 : 150));
  const beyond = tried.filter(({ passes, value }) => passes && value > fails!.value);
  expect(beyond.filter(({ runs }) => runs.length === MAX_SEEDS)).toEqual([beyond.at(-1)]);
});
