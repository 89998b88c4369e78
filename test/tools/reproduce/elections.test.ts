// @module-tag long
import { describe, expect, it, test } from 'vitest';
import { type ElectionConditions, ElectionSeries } from '../../../src/tools/reproduce/election-trials.ts';
import { runSuite, shippedScenario } from '../../../src/tools/reproduce/runner.ts';
import { splitVoteProbability } from '../../../src/tools/reproduce/suites/availsim.ts';
import { raftPaper, raftPaperWith, readCurves } from '../../../src/tools/reproduce/suites/raft-paper.ts';

const reference = process.env['ETCDSIM_REFERENCE'];

function series(name: string, conditions: ElectionConditions, set: Record<string, string> = {}, seed = 'test') {
  return new ElectionSeries(shippedScenario(`reproduce/${name}`, set), conditions, seed);
}

const FRESH = { down: 1, logs: 'equal', start: 'fresh' } as const;

test('the formula for the split-vote probability matches the published examples', () => {
  expect(splitVoteProbability(5, 4, 0.01)).toBeCloseTo(0.0006, 4);
  expect(splitVoteProbability(5, 4, 0.1)).toBeCloseTo(0.052, 3);
  expect(splitVoteProbability(5, 4, 0.2)).toBeCloseTo(0.181, 3);
});

describe('a series of elections', () => {
  it('an election without a split vote takes one election timeout plus one round trip', () => {
    const elections = series('availsim', FRESH, { 'network.base-latency': '1ms' }).run(500);
    for (const { electedMs, heardMs, terms } of elections) {
      expect(terms).toBeGreaterThanOrEqual(1);
      if (terms > 1) continue;
      expect(electedMs).toBeGreaterThanOrEqual(302);
      expect(electedMs).toBeLessThan(602);
      expect(heardMs - electedMs).toBeCloseTo(1, 3);
    }
    expect(elections.filter(({ terms }) => terms === 1).length).toBeGreaterThan(450);
  });

  it('nearly equal timeouts make every election take more than one term', () => {
    const narrow = { 'network.base-latency': '100ms', 'cluster.raft.election-timeout-max': '310ms' };
    const elections = series('availsim', FRESH, narrow).run(20);
    expect(elections.every(({ terms }) => terms > 1)).toBe(true);
  });

  it('elections take over 20 % longer and split more votes with two of five members down', () => {
    const withDown = (down: number) => {
      const elections = series('availsim', { ...FRESH, down }).run(400);
      const meanMs = elections.reduce((sum, { electedMs }) => sum + electedMs, 0) / elections.length;
      return { meanMs, splits: elections.filter(({ terms }) => terms > 1).length };
    };
    const [none, two] = [withDown(0), withDown(2)];
    expect(two.meanMs).toBeGreaterThan(1.2 * none.meanMs);
    expect(two.splits).toBeGreaterThan(none.splits);
  });

  it('results are identical for the same seed and differ between seeds', () => {
    const run = (seed: string) =>
      series('raft-paper', { down: 1, logs: 'different', start: 'heartbeat' }, {}, seed).run(20);
    expect(run('a')).toEqual(run('a'));
    expect(run('a')).not.toEqual(run('b'));
  });

  it('the election timeout starts when the last heartbeat arrives', () => {
    const conditions = { down: 1, logs: 'equal', start: 'heartbeat' } as const;
    const slow = { 'network.base-latency': '40ms', 'cluster.disk.fsync': '0ms' };
    const fastest = Math.min(
      ...series('raft-paper', conditions, slow)
        .run(1000)
        .map(({ heardMs }) => heardMs),
    );
    // The sum of the heartbeat's one-way delay, the 150 ms timeout, the vote's round trip and the new leader's first message.
    // The crash happens up to 75 ms after the heartbeat.
    expect(fastest).toBeGreaterThanOrEqual(40 + 150 + 80 + 40 - 75);
    expect(fastest).toBeLessThan(40 + 150 + 80 + 40);
  });

  it('a slow disk delays an election by several consecutive fsyncs', () => {
    const conditions = { down: 1, logs: 'equal', start: 'heartbeat' } as const;
    const fastest = (fsync: string) =>
      Math.min(
        ...series('raft-paper', conditions, { 'cluster.disk.fsync': fsync, 'network.base-latency': '0ms' })
          .run(300)
          .map(({ heardMs, terms }) => (terms === 1 ? heardMs : Number.POSITIVE_INFINITY)),
      );
    // An election needs three consecutive writes: one by the candidate and two by the voters. The timeouts differ a little.
    expect(fastest('10ms') - fastest('0ms')).toBeGreaterThan(20);
  });
});

describe('the raft-paper suite', () => {
  it('is skipped if the reference data is not configured or its file is missing', async () => {
    expect((await runSuite(raftPaper)).skipped).toMatch(/raft-paper-figure-16\.csv/);
    expect((await runSuite(raftPaper, { reference: 'no-such-folder' })).skipped).toMatch(/no-such-folder/);
  });

  it.skipIf(reference === undefined)('matches every curve in the reference data', { tags: 'slow' }, async () => {
    // This uses fewer elections than the published results, which `npm run results` compares.
    const { rows, notes } = await runSuite(raftPaperWith(4000), { reference });
    expect(rows.map(({ status }) => status)).toEqual(rows.map(() => 'ok'));
    expect(rows.length).toBe(19);
    expect(notes.join('\n')).toContain('150-151 ms');
  });
});

describe('readCurves', () => {
  it('groups election times by timeout range', () => {
    const curves = readCurves('heading\n150-300,0.5,171.3\n150-300,0.6,180\n50-100,0.5,66\n', 'file.csv');
    expect([...curves]).toEqual([
      ['150-300', [171.3, 180]],
      ['50-100', [66]],
    ]);
  });

  test.each([
    'heading\nx,0.5,1',
    'heading\n300-150,0.5,1',
    'heading\n150-300,0.5,',
    'heading\n150-300,0.5,-1',
    'heading',
  ])('rejects the malformed file %j', (text) => {
    expect(() => readCurves(text, 'file.csv')).toThrow(/file\.csv/);
  });
});
