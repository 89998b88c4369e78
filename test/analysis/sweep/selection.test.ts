import { describe, expect, it } from 'vitest';
import { type SelectionOptions, selectLowest, type WantedObservation } from '../../../src/analysis/sweep/selection.ts';
import { Streams } from '../../../src/engine/index.ts';

/** Builds alternatives with the given means. Each value has noise shared across its replication, plus independent noise. */
function noisy(means: readonly number[], { seed = '1', shared = 10, own = 1 } = {}) {
  const streams = new Streams(seed);
  const draws = new Map<string, number>();
  const normal = (name: string): number => {
    if (!draws.has(name)) draws.set(name, streams.stream(name).normal());
    return draws.get(name)!;
  };
  const asked: WantedObservation[] = [];
  const observe: SelectionOptions['observe'] = async (wanted) => {
    asked.push(...wanted);
    return wanted.map(
      ({ alternative, replication }) =>
        means[alternative]! + shared * normal(`${replication}`) + own * normal(`${replication}/${alternative}`),
    );
  };
  return { observe, asked, alternatives: means.length };
}

describe('selectLowest()', () => {
  it('finds the best alternative in at least 95 % of cases, even with noise ten times the difference', async () => {
    let right = 0;
    for (let seed = 0; seed < 200; seed++) {
      const { best } = await selectLowest({
        ...noisy([6, 5, 6, 6], { seed: `${seed}` }),
        indifference: 1,
        maxReplications: 400,
      });
      if (best === 1) right++;
    }
    expect(right).toBeGreaterThanOrEqual(190);
  });

  it('spends extra replications only on close contenders', async () => {
    const { values, left, isDecided } = await selectLowest({
      ...noisy([5, 6, 50, 80]),
      indifference: 0.5,
      maxReplications: 400,
    });
    expect(values[2]!.length).toBe(5);
    expect(values[3]!.length).toBe(5);
    expect(values[0]!.length).toBeGreaterThan(5);
    expect({ left, isDecided }).toEqual({ left: [0], isDecided: true });
  });

  it('needs far fewer runs with common random numbers', async () => {
    const runs = async (shared: number, own: number): Promise<number> => {
      const { asked, ...options } = noisy([5, 6, 6], { shared, own });
      await selectLowest({ ...options, indifference: 1, maxReplications: 1000 });
      return asked.length;
    };
    expect(await runs(10, 1)).toBeLessThan((await runs(0, 10)) / 5);
  });

  it('reports the remaining candidates if it cannot decide', async () => {
    const { left, isDecided, values } = await selectLowest({
      ...noisy([5, 5, 50]),
      indifference: 0.1,
      maxReplications: 9,
    });
    expect({ left, isDecided }).toEqual({ left: [0, 1], isDecided: false });
    expect(values.map(({ length }) => length)).toEqual([9, 9, 5]);
  });

  it('stops after the minimum number of runs if the alternatives are identical or there is only one', async () => {
    const { asked, ...options } = noisy([5, 5], { own: 0 });
    const { best, isDecided } = await selectLowest({ ...options, indifference: 1 });
    expect({ best, isDecided, runs: asked.length }).toEqual({ best: 0, isDecided: true, runs: 10 });
    const single = noisy([7]);
    expect((await selectLowest({ ...single, indifference: 1 })).best).toBe(0);
    expect(single.asked.length).toBe(1);
  });
});
