import { describe, expect, it } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { readPrecision } from '../../../src/analysis/sweep/precision.ts';
import { FIRST_REPLICATIONS, replicationsWanted, shortfalls } from '../../../src/analysis/sweep/replicate-until.ts';
import { type Stream, Streams } from '../../../src/engine/index.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { confidenceInterval } from '../../../src/run/index.ts';
import { PUTS } from '../../run/scenarios.ts';

function result(replication: number, value: number, unit = 's'): CellResult {
  return { index: replication, cell: {}, replication, metrics: { total: { value, unit } } };
}

/** Replicates a cell with a random metric until the mean is known to within 4 %. */
function replicate(draw: () => number, most = 1000): readonly CellResult[] {
  const results: CellResult[] = [];
  for (;;) {
    const wanted = replicationsWanted(results, [readPrecision('total: 4%')], most);
    if (wanted === results.length) return results;
    while (results.length < wanted) results.push(result(results.length, draw()));
  }
}

describe('replicating until a target precision', () => {
  /** The true mean is 10 and the standard deviation is 10 %, so a precision of 4 % takes about 25 replications. */
  function coverage(draw: (stream: Stream) => number, cells = 4000) {
    const stream = new Streams('coverage').stream('draws');
    let covered = 0;
    let runs = 0;
    for (let i = 0; i < cells; i++) {
      const results = replicate(() => draw(stream));
      const { ciLow, ciHigh } = confidenceInterval(results.map(({ metrics }) => metrics['total']!.value));
      if (ciLow <= 10 && ciHigh >= 10) covered++;
      runs += results.length;
    }
    return { covered: covered / cells, runs: runs / cells };
  }

  it('gives confidence intervals with close to 95 % coverage', () => {
    const { covered, runs } = coverage((stream) => 10 + stream.normal());
    expect(covered).toBeGreaterThan(0.935);
    expect(covered).toBeLessThan(0.96);
    expect(runs).toBeGreaterThan(24);
    expect(runs).toBeLessThan(34);
  });

  it('stops when the interval is narrow enough or the replication limit is reached', () => {
    const stream = new Streams('limits').stream('draws');
    const exact = replicate(() => 10);
    expect(exact).toHaveLength(FIRST_REPLICATIONS);
    expect(shortfalls(exact, [readPrecision('total: 4%')])).toEqual([]);
    const vague = replicate(() => 10 + 5 * stream.normal(), 100);
    expect(vague).toHaveLength(100);
    const [missed] = shortfalls(vague, [readPrecision('total: 4%')]);
    expect(missed).toMatchObject({ metric: 'total', within: '4%', unit: 's' });
    // (1.96 * 5 / 0.4)^2 = 600.
    expect(missed!.replications).toBeGreaterThan(400);
    expect(missed!.replications).toBeLessThan(900);
  });

  it('can reach an absolute precision for a mean of 0, but not a relative one', () => {
    const results = Array.from({ length: 20 }, (_, i) => result(i, i % 2 === 0 ? 1 : -1));
    expect(shortfalls(results, [readPrecision('total: 1%')])[0]!.replications).toBeUndefined();
    expect(shortfalls(results, [readPrecision('total: 600ms')])).toEqual([]);
    expect(shortfalls(results, [readPrecision('total: 100ms')])[0]!.replications).toBeGreaterThan(100);
  });

  it.each([
    ['total', /expected a metric and its precision/],
    ['total: 5', /expected a percentage, or a duration[\s\S]*did you mean 5ms/],
    ['total: 0%', /more than 0/],
    ['put_latency: 1MB', /put_latency_mean: 1MB: expected a percentage, or a duration/],
  ])('rejects the invalid target %s', (text, message) => {
    expect(() => readPrecision(text)).toThrow(message);
  });
});

describe('a sweep with --until', () => {
  const until = [readPrecision('wait: 0.3%')];
  // A cold start makes one cell vary more than the other.
  const text = PUTS.replace('count: 60', 'count: 60, dial-first: true');
  const options = { text, fileName: 'puts.yaml', jobs: 1, version: 'test', until, replications: 40 };

  it('replicates each cell only as needed, with identical results in parallel or after resuming', {
    tags: 'long',
  }, async () => {
    const whole = await runSweep(options);
    const replications = whole.rows.filter(({ metric }) => metric === 'wait_mean').map(({ n }) => n);
    expect(replications).toHaveLength(2);
    expect(new Set(replications).size).toBe(2);
    // The steadier cell stops at the first count that is enough.
    const steadier = whole.cells.slice(replications[0]);
    const enough = (count: number): number => {
      const wanted = replicationsWanted(steadier.slice(0, count), until, 40);
      return wanted === count || wanted > steadier.length ? wanted : enough(wanted);
    };
    expect(replications[1]).toBe(enough(FIRST_REPLICATIONS));
    expect(shortfalls(steadier, until)).toEqual([]);
    expect(whole.cells.map(({ index }) => index)).toEqual([
      ...Array.from({ length: replications[0]! }, (_, i) => i),
      ...Array.from({ length: replications[1]! }, (_, i) => 40 + i),
    ]);
    expect(JSON.stringify(await runSweep({ ...options, jobs: 2 }))).toBe(JSON.stringify(whole));
    const completed = whole.cells.filter((_, i) => i % 3 !== 0);
    expect(JSON.stringify(await runSweep({ ...options, completed }))).toBe(JSON.stringify(whole));
  });

  it('assigns all replications of a cell to the same shard', { tags: 'long' }, async () => {
    const whole = await runSweep(options);
    const parts = [1, 2].map((index) => runSweep({ ...options, shard: { index, of: 2 } }));
    const [first, second] = await Promise.all(parts);
    expect([...first!.cells, ...second!.cells]).toEqual(whole.cells);
    expect(new Set(first!.cells.map(({ cell }) => JSON.stringify(cell))).size).toBe(1);
  });
});
