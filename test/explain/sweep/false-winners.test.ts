/* An A/A test: sweeps that compare two equal designs must rarely name a winner, although etcdsim chooses the headline's metric. */

import { expect, test } from 'vitest';
import { withHarmTotals } from '../../../src/analysis/judging/harm.ts';
import { comparisonTable } from '../../../src/explain/sweep/comparison-table.ts';
import { comparisonsOf, undecidedRow, winnerOf } from '../../../src/explain/sweep/sweep-comparison.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { parseScenario, runScenario } from '../../../src/library.ts';
import type { SweepAxis } from '../../../src/scenario/config.ts';
import { DISK, madeUpSweep } from './made-up-sweep.ts';

const COMMON = `name: equal
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s, timeout: 1s }`;

const withFault = (action: string): string => `${COMMON}
network: { members: { egress: { delay: 5ms } } }
faults: [{ at: 1s, action: ${action}, target: leader }]
stop: { after: 5s }`;

const LOSSY = `${COMMON}
network: { members: { egress: { delay: 5ms, loss: 2% } } }
stop: { after: 3s }`;

const SCENARIOS = [withFault('crash'), withFault('power-off'), LOSSY];

function sweepOf(text: string, { path, values }: SweepAxis, seed: number): SweptScenario {
  const runs = values.flatMap((value) => {
    const scenario = parseScenario(text, { set: { [path]: value }, seed });
    return [0, 1, 2, 3, 4].map((replication) => {
      const { metrics } = runScenario(scenario, { replication, cache: false }).result;
      return { index: 0, cell: { [path]: value }, replication, metrics };
    });
  });
  return { name: 'equal', text, set: [], axes: [{ path, values }], cells: withHarmTotals(runs) };
}

const winnerIn = (swept: SweptScenario) => winnerOf(comparisonsOf(swept)[0]!.rows[0]!);

test('at most 7 % of 300 sweeps of equal designs name a winner, and at most 10 % are undecided', {
  tags: 'slow',
}, () => {
  const axis = { path: 'cluster.leader', values: ['m1', 'm2'] };
  const sweeps = Array.from({ length: 300 }, (_, seed) => sweepOf(SCENARIOS[seed % 3]!, axis, seed));
  expect(sweeps.filter(winnerIn).length).toBeLessThanOrEqual(21);
  expect(sweeps.filter((swept) => undecidedRow(comparisonsOf(swept)[0]!)).length).toBeLessThanOrEqual(30);
});

test('after a leader crash, half the election timeout wins at least 18 of 20 sweeps', { tags: 'slow' }, () => {
  const axis = { path: 'cluster.raft.election-timeout', values: ['1s', '500ms'] };
  const winners = Array.from({ length: 20 }, (_, seed) => winnerIn(sweepOf(withFault('crash'), axis, seed)));
  expect(winners.filter((winner) => winner === 'cell').length).toBeGreaterThanOrEqual(18);
});

/** One metric differs with p = 0.03, and three others are noise. */
function borderline(metric: string): SweptScenario {
  return madeUpSweep({ [DISK]: ['ssd', 'slow'] }, ([disk], replication) => {
    const noise = disk === 'slow' ? replication - 1 : 0;
    const others = { put_latency_mean: 9 + noise, lget_latency_mean: 9 - noise, throughput: 50 + noise };
    return { ...others, [metric]: (disk === 'slow' ? 8.3 : 5) + noise };
  });
}

test.each(['wait_mean', 'errors'])(
  'a borderline difference in %s has a winner only if the user names that metric',
  (metric) => {
    expect(winnerIn(borderline(metric))).toBeUndefined();
    expect(winnerIn({ ...borderline(metric), metric })).toBe('reference');
  },
);

test("a borderline difference in the workload's goal has a winner", () => {
  expect(winnerIn(borderline('total'))).toBe('reference');
});

test('a single interval is called adjusted if etcdsim chose its metric, but not if the user did', () => {
  const notesOf = (swept: SweptScenario): string => comparisonTable(comparisonsOf(swept)[0]!).notes.join();
  expect(notesOf(borderline('wait_mean'))).toContain('adjusted');
  expect(notesOf({ ...borderline('wait_mean'), metric: 'wait_mean' })).not.toContain('adjusted');
});
