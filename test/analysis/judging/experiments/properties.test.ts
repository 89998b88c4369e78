// @module-tag long
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { amountOf, exceeds } from '../../../../src/analysis/judging/experiments/damage.ts';
import {
  ALL_SEEDS,
  CHANCE_SEEDS,
  runInvestigation,
  type Subset,
  withFaults,
} from '../../../../src/analysis/judging/experiments/experiment-runner.ts';
import { type CompleteFindings, causesIn, investigate } from '../../../../src/analysis/judging/experiments/findings.ts';
import { parseScenario } from '../../../../src/index.ts';
import { runScenario } from '../../../../src/run/run.ts';
import type { RunSummary } from '../../../../src/run/summary/summary.ts';
import { SEEDS } from '../../../seeds.ts';

const RUNS = Number(process.env['ETCDSIM_TEST_RUNS'] ?? 3);

const ACTIONS = [
  'crash',
  'pause',
  'partition',
  'partition, from: clients',
  'slow-disk, extra: 300ms',
  'egress-delay, delay: 150ms',
  'packet-loss, ratio: 0.2',
  'message-duplication',
];

/** The actions whose damage depends on the timing of single requests. */
const BY_CHANCE = /packet-loss|slow-disk/;

/** One to four faults at distinct times. */
const faultLines = fc
  .uniqueArray(
    fc.record({
      tenths: fc.integer({ min: 10, max: 50 }),
      action: fc.constantFrom(...ACTIONS),
      target: fc.constantFrom('leader', 'follower', 'm1', 'm2', 'm3'),
      seconds: fc.integer({ min: 1, max: 3 }),
    }),
    { minLength: 1, maxLength: 4, selector: ({ tenths }) => tenths },
  )
  .map((faults) =>
    faults.map(
      (each) => `{ at: ${each.tenths * 100}ms, target: ${each.target}, for: ${each.seconds}s, action: ${each.action} }`,
    ),
  );

const NOTHING = '{ at: 2350ms, action: slow-disk, target: m2, factor: 1, for: 1s }';

function investigated(lines: readonly string[], seed: number) {
  const { settings } = parseScenario(`
name: generated
seed: ${seed}
cluster: { leader: m1, raft: { heartbeat-interval: 200ms } }
client: { request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 15/s }
stop: { after: 9s }
faults: [${lines.join()}]`);
  const run = (faults: Subset, replication: number): RunSummary =>
    runScenario(withFaults(settings, faults), { replication, document: null, version: '', summary: {} }).summary!;
  const investigation = investigate(settings, run([...lines.keys()], 0), {
    replication: 0,
    budget: Number.POSITIVE_INFINITY,
  });
  const findings = runInvestigation(investigation, ({ faults, replication }) =>
    run(faults, replication),
  ) as CompleteFindings;
  return { findings, run, effects: causesIn(findings).map(({ effect }) => effect) };
}

test.each(SEEDS)(
  'the causes found reproduce the damage, regardless of fault order or an added no-op fault (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    await fc.assert(
      fc.property(faultLines, fc.nat(99), (lines, own) => {
        const { findings, run, effects } = investigated(lines, own);
        expect(investigated([...lines].reverse(), own).effects.reverse()).toEqual(effects);
        expect(investigated([NOTHING, ...lines], own).effects).toEqual(['none', ...effects]);

        const all = [...lines.keys()];
        const blamed = all.filter((fault) => effects[fault] !== 'none');
        const runs = ALL_SEEDS.map((each) => [[], blamed, all].map((subset) => run(subset, each)));
        for (const { damage, subsets } of findings.explanations.filter(({ source }) => source === 'faults')) {
          const amounts = runs.map((three) => three.map((each) => amountOf(each, damage)) as [number, number, number]);
          const reached = amounts
            .filter(([none, , whole]) => whole > none)
            .map(([none, some, whole]) => some - none >= (whole - none) / 2);
          // As in the search, two seeds that agree are enough.
          const isReproduced = (reached[0] && reached[1]) || 2 * reached.filter(Boolean).length > reached.length;
          if (isReproduced) continue;

          // Beside a cause that works by chance, the others may shift the random numbers. They must not add to the damage reliably.
          const where = `${damage.kind} at ${damage.fromUs}`;
          expect(
            subsets
              .flat()
              .map((fault) => lines[fault])
              .join(),
            where,
          ).toMatch(BY_CHANCE);
          const worse = CHANCE_SEEDS.filter((each) =>
            exceeds(damage.kind, amountOf(run(all, each), damage), amountOf(run(blamed, each), damage)),
          );
          expect(worse.length, where).toBeLessThan(9);
        }
      }),
      { seed, numRuns: RUNS, endOnFailure: true },
    );
  },
);

test.each([
  {
    name: 'a crash that triples the failures beside a slow disk',
    seed: 5,
    lines: [
      '{ at: 3200ms, target: m1, for: 3s, action: slow-disk, extra: 300ms }',
      '{ at: 4400ms, target: follower, for: 3s, action: crash }',
    ],
  },
  {
    name: 'the earlier of two packet losses that each add about half of the latency',
    seed: 11,
    lines: [
      '{ at: 4500ms, target: follower, for: 1s, action: packet-loss, ratio: 0.2 }',
      '{ at: 1400ms, target: m2, for: 2s, action: packet-loss, ratio: 0.2 }',
    ],
  },
  {
    name: 'a partition that doubles the slow requests of a packet loss, beside a crash that adds less',
    seed: 84,
    lines: [
      '{ at: 4800ms, target: follower, for: 2s, action: packet-loss, ratio: 0.2 }',
      '{ at: 4600ms, target: m3, for: 3s, action: partition }',
      '{ at: 4000ms, target: m2, for: 1s, action: egress-delay, delay: 150ms }',
      '{ at: 4500ms, target: m3, for: 1s, action: crash }',
    ],
  },
])('$name is not acquitted', ({ lines, seed }) => {
  expect(investigated(lines, seed).effects[1]).toBeOneOf(['joint', 'cause']);
});
