import { describe, expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { NETEM_OFF, type NetemConfig } from '../../../src/model/network/index.ts';
import { LOST, Netem } from '../../../src/model/network/netem.ts';
import { correlation, draw, moments, quantiles } from '../../engine/moments.ts';
import { SEEDS } from '../../seeds.ts';

const COUNT = 60_000;
/** Packets are sent far enough apart that none waits for another. */
const APART_US = 1_000_000;

function discipline(config: Partial<NetemConfig>, seed: number | string = 1): Netem {
  return new Netem({ ...NETEM_OFF, ...config }, { name: 'network/m1/egress', streams: new Streams(String(seed)) });
}

/** Returns the delay of each packet in a sequence, or LOST if the packet was dropped. */
function delays(config: Partial<NetemConfig>, seed: number, count = COUNT): Float64Array {
  const netem = discipline(config, seed);
  let nowUs = 0;
  return draw(count, () => {
    nowUs += APART_US;
    const leavesUs = netem.enter(nowUs, 100);
    return leavesUs === LOST ? LOST : leavesUs - nowUs;
  });
}

function share(values: Float64Array, holds: (value: number) => boolean): number {
  return values.filter(holds).length / values.length;
}

/** 5 standard errors of a share. */
function shareError(of: number, count = COUNT): number {
  return 5 * Math.sqrt((of * (1 - of)) / count);
}

describe.each(SEEDS)('netem delay and jitter with seed %i', (seed) => {
  const base = { delayUs: 50_000, jitterUs: 10_000 };

  test('uniform delays are spread evenly over delay ± jitter', () => {
    const values = delays({ ...base, distribution: 'uniform' }, seed);
    const { mean, sd, meanError } = moments(values);
    expect(Math.abs(mean - 50_000)).toBeLessThan(5 * meanError);
    expect(Math.abs(sd / (10_000 / Math.sqrt(3)) - 1)).toBeLessThan(0.02);
    expect(values.every((value) => value >= 40_000 && value <= 60_000)).toBe(true);
  });

  test('normal delays use the jitter as their standard deviation and are clamped at 4 times the jitter', () => {
    const values = delays({ ...base, distribution: 'normal' }, seed);
    const { mean, sd, meanError } = moments(values);
    expect(Math.abs(mean - 50_000)).toBeLessThan(5 * meanError + 20);
    expect(Math.abs(sd / 10_000 - 1)).toBeLessThan(0.02);
    const [low, middle, high] = quantiles(values, [0.025, 0.5, 0.975]);
    expect(Math.abs(low! - (50_000 - 19_600))).toBeLessThan(400);
    expect(Math.abs(middle! - 50_000)).toBeLessThan(300);
    expect(Math.abs(high! - (50_000 + 19_600))).toBeLessThan(400);
    expect(values.every((value) => value >= 10_000 && value <= 90_000)).toBe(true);
  });

  test('pareto delays follow a centred Pareto distribution with shape 3, clamped at 4 times the jitter', () => {
    const values = delays({ ...base, distribution: 'pareto' }, seed);
    // X = 4/3 (U^(-1/3) - 3/2) is clamped at c = 32767/8192. The clamped share is u0 = (3/2 + 3c/4)^-3.
    const c = 32767 / 8192;
    const u0 = (1.5 + 0.75 * c) ** -3;
    const expected = (4 / 3) * (1.5 * (1 - u0 ** (2 / 3)) - 1.5 * (1 - u0)) + c * u0;
    const squares = (16 / 9) * (3 * (1 - u0 ** (1 / 3)) - 3 * 1.5 * (1 - u0 ** (2 / 3)) + 2.25 * (1 - u0)) + c * c * u0;
    const { mean, sd, meanError } = moments(values);
    expect(Math.abs(mean - (50_000 + 10_000 * expected))).toBeLessThan(5 * meanError + 20);
    expect(Math.abs(sd / (10_000 * Math.sqrt(squares - expected ** 2)) - 1)).toBeLessThan(0.03);
    const [low, middle] = quantiles(values, [0.001, 0.5]);
    expect(Math.abs(low! - (50_000 - 20_000 / 3))).toBeLessThan(30);
    expect(Math.abs(middle! - (50_000 + 10_000 * (4 / 3) * (2 ** (1 / 3) - 1.5)))).toBeLessThan(200);
  });

  test('paretonormal quantiles are one quarter normal and three quarters Pareto', () => {
    const values = delays({ ...base, distribution: 'paretonormal' }, seed);
    const [low, middle, high] = quantiles(values, [0.025, 0.5, 0.975]);
    const at = (normal: number, probability: number): number =>
      50_000 + 10_000 * (0.25 * normal + 0.75 * (4 / 3) * ((1 - probability) ** (-1 / 3) - 1.5));
    expect(Math.abs(low! - at(-1.96, 0.025))).toBeLessThan(200);
    expect(Math.abs(middle! - at(0, 0.5))).toBeLessThan(200);
    expect(Math.abs(high! - at(1.96, 0.975))).toBeLessThan(1000);
    const { mean, meanError } = moments(values);
    expect(Math.abs(mean - 50_000)).toBeLessThan(5 * meanError + 300);
  });

  test('delays are never negative, even if the jitter exceeds the delay', () => {
    const values = delays({ delayUs: 1000, jitterUs: 10_000, distribution: 'normal' }, seed, 5000);
    expect(Math.min(...values)).toBe(0);
    // Phi(-0.1)
    expect(Math.abs(share(values, (value) => value === 0) - 0.46)).toBeLessThan(shareError(0.46, 5000));
  });

  test.each([0.25, 0.5, 0.9])('a correlation of %d makes successive delays similar and reduces their spread', (rho) => {
    const values = delays({ ...base, delayCorrelation: rho }, seed);
    const spread = 5 / Math.sqrt(COUNT * (1 - rho));
    expect(Math.abs(correlation(values.subarray(1), values.subarray(0, -1)) - rho)).toBeLessThan(spread);
    expect(Math.abs(correlation(values.subarray(2), values.subarray(0, -2)) - rho * rho)).toBeLessThan(2 * spread);
    // The variance of v' = (1 - rho) u + rho v is (1 - rho) / (1 + rho) times the variance of u.
    const expected = (10_000 / Math.sqrt(3)) * Math.sqrt((1 - rho) / (1 + rho));
    expect(Math.abs(moments(values).sd / expected - 1)).toBeLessThan(0.06);
  });

  test('successive delays are uncorrelated by default', () => {
    const values = delays(base, seed);
    expect(Math.abs(correlation(values.subarray(1), values.subarray(0, -1)))).toBeLessThan(5 / Math.sqrt(COUNT));
  });
});

/** Lengths of runs of lost packets. */
function lossRuns(values: Float64Array): number[] {
  const runs: number[] = [];
  let run = 0;
  for (const value of values) {
    if (value === LOST) run++;
    else if (run > 0) {
      runs.push(run);
      run = 0;
    }
  }
  return runs;
}

describe.each(SEEDS)('netem loss with seed %i', (seed) => {
  test('independent loss has the configured ratio and the expected mean burst length', () => {
    const values = delays({ lossRatio: 0.1 }, seed);
    expect(Math.abs(share(values, (value) => value === LOST) - 0.1)).toBeLessThan(shareError(0.1));
    const { mean, meanError } = moments(lossRuns(values));
    expect(Math.abs(mean - 1 / 0.9)).toBeLessThan(5 * meanError);
  });

  test('correlated loss drops fewer packets but in longer bursts, as in sch_netem', () => {
    const plain = delays({ lossRatio: 0.3 }, seed);
    const bound = delays({ lossRatio: 0.3, lossCorrelation: 0.5 }, seed);
    const [lost, lostBound] = [plain, bound].map((values) => share(values, (value) => value === LOST));
    // A packet is lost if (u + v) / 2 < 0.3, where v is the previous such value. That is rarer than with independent
    // loss, but far from impossible.
    expect(lostBound!).toBeLessThan(lost! * 0.8);
    expect(lostBound!).toBeGreaterThan(0.05);
    expect(moments(lossRuns(bound)).mean).toBeGreaterThan(1.2 / (1 - lostBound!));
  });

  test.each([
    ['simple Gilbert', { p: 0.02, r: 0.25, lossInBad: 1, lossInGood: 0 }],
    ['Gilbert', { p: 0.05, r: 0.4, lossInBad: 0.5, lossInGood: 0 }],
    ['Gilbert-Elliott', { p: 0.01, r: 0.1, lossInBad: 0.7, lossInGood: 0.02 }],
  ])('the %s model has the expected loss rate and mean burst length', (_, gilbertElliott) => {
    const { p, r, lossInBad, lossInGood } = gilbertElliott;
    const values = delays({ gilbertElliott }, seed);
    const bad = p / (p + r);
    const rate = bad * lossInBad + (1 - bad) * lossInGood;
    // Successive states have a correlation of 1 - p - r, which reduces the effective sample size.
    const memory = (2 - p - r) / (p + r);
    expect(Math.abs(share(values, (value) => value === LOST) - rate)).toBeLessThan(
      shareError(rate) * Math.sqrt(memory),
    );
    // A burst continues with the probability that a packet is lost, given that the previous one was.
    const lossAfterBad = (1 - r) * lossInBad + r * lossInGood;
    const lossAfterGood = p * lossInBad + (1 - p) * lossInGood;
    const lossAfterLoss = (bad * lossInBad * lossAfterBad + (1 - bad) * lossInGood * lossAfterGood) / rate;
    const { mean, meanError } = moments(lossRuns(values));
    expect(Math.abs(mean - 1 / (1 - lossAfterLoss))).toBeLessThan(5 * meanError);
  });
});

describe.each(SEEDS)('netem duplication and reordering with seed %i', (seed) => {
  test('the configured share of packets is duplicated', () => {
    const netem = discipline({ duplicateRatio: 0.2, delayUs: 100 }, seed);
    let copies = 0;
    let punctual = 0;
    for (let i = 1; i <= COUNT; i++) {
      if (netem.enter(i * APART_US, 100) === i * APART_US + 100) punctual++;
      if (netem.copyUs === i * APART_US + 100) copies++;
    }
    expect(punctual).toBe(COUNT);
    expect(Math.abs(copies / COUNT - 0.2)).toBeLessThan(shareError(0.2));
  });

  test('a duplicated packet still arrives if one of its two copies is lost', () => {
    const netem = discipline({ duplicateRatio: 0.5, lossRatio: 0.5 }, seed);
    const arrivals = [0, 0, 0];
    for (let i = 1; i <= COUNT; i++) {
      const first = netem.enter(i * APART_US, 100) === LOST ? 0 : 1;
      arrivals[first + (netem.copyUs === LOST ? 0 : 1)]!++;
    }
    // Nothing arrives if the packet is lost and not duplicated. Two arrive if it is duplicated and neither is lost.
    for (const [count, expected] of [
      [arrivals[0]!, 0.25],
      [arrivals[1]!, 0.625],
      [arrivals[2]!, 0.125],
    ] as const) {
      expect(Math.abs(count / COUNT - expected)).toBeLessThan(shareError(expected));
    }
  });

  test('the configured share of packets is reordered by skipping the delay', () => {
    const values = delays({ delayUs: 10_000, reorderRatio: 0.25 }, seed);
    expect(Math.abs(share(values, (value) => value === 0) - 0.25)).toBeLessThan(shareError(0.25));
    expect(values.every((value) => value === 0 || value === 10_000)).toBe(true);
  });

  test('with a gap of n, at most every nth packet is reordered', () => {
    const certain = delays({ delayUs: 10_000, reorderRatio: 1, reorderGap: 5 }, seed, 20);
    expect([...certain].map((value, i) => (value === 0 ? i : -1)).filter((i) => i >= 0)).toEqual([4, 9, 14, 19]);
    const config = { delayUs: 10_000, reorderRatio: 0.5, reorderGap: 4 };
    const some = delays(config, seed);
    expect(Math.abs(share(some, (value) => value === 0) - 1 / (3 + 1 / 0.5))).toBeLessThan(shareError(0.2));
    expect(discipline(config).typicalDelayUs).toBeCloseTo(8000, 9);
  });
});

describe('the netem rate limit and queue', () => {
  test('full segments sent in a burst leave one serialisation time apart', () => {
    // 1514 bytes at 10 Mbit/s: 1211.2 µs
    const netem = discipline({ rateBitsPerSec: 10_000_000, delayUs: 500 });
    const leaving = Array.from({ length: 5 }, () => netem.enter(0, 1448));
    leaving.forEach((leavesUs, i) => {
      expect(leavesUs).toBeCloseTo(500 + 1211.2 * (i + 1), 6);
    });
    // After a pause, the line is free again.
    expect(netem.enter(1_000_000, 34)).toBeCloseTo(1_000_500 + 80, 6);
  });

  test('a group of packets takes as long as the same packets sent individually', () => {
    const config = { rateBitsPerSec: 1e8, limitPackets: 4 };
    const [grouped, single] = [discipline(config), discipline(config)];
    let last = 0;
    for (const bytes of [1448, 1448, 104]) last = single.enter(0, bytes);
    expect(grouped.enterGroup(0, 3000)).toBeCloseTo(last, 9);
    // The group occupies three slots in the queue.
    expect([grouped.enter(0, 100) === LOST, grouped.enter(0, 100) === LOST]).toEqual([false, true]);
  });

  test('a full queue drops new packets until some have left', () => {
    const netem = discipline({ delayUs: 1000, limitPackets: 3 });
    expect([0, 10, 20, 30].map((nowUs) => netem.enter(nowUs, 100))).toEqual([1000, 1010, 1020, LOST]);
    expect([1000, 1005, 1010, 1011].map((nowUs) => netem.enter(nowUs, 100))).toEqual([2000, LOST, 2010, LOST]);
  });

  test('a group of packets that does not fit in the queue is dropped entirely', () => {
    const netem = discipline({ delayUs: 1000, limitPackets: 3 });
    expect(netem.enterGroup(0, 1448 * 2)).toBe(1000);
    expect(netem.enterGroup(0, 1448 * 2)).toBe(LOST);
    expect(netem.enterGroup(0, 1448)).toBe(1000);
  });

  test.each(SEEDS)(
    'with jitter, the queue limit counts exactly the packets that have not left yet (seed %i)',
    (seed) => {
      const netem = discipline({ delayUs: 5000, jitterUs: 4000, limitPackets: 40 }, seed);
      let held: number[] = [];
      let dropped = 0;
      for (let i = 0; i < 3000; i++) {
        const nowUs = i * 110;
        held = held.filter((leavesUs) => leavesUs > nowUs);
        const leavesUs = netem.enter(nowUs, 100);
        expect(leavesUs === LOST).toBe(held.length >= 40);
        if (leavesUs === LOST) dropped++;
        else held.push(leavesUs);
      }
      expect(dropped).toBeGreaterThan(100);
      expect(dropped).toBeLessThan(2900);
    },
  );
});

describe('netem with all features enabled', () => {
  const all: Partial<NetemConfig> = {
    delayUs: 20_000,
    jitterUs: 5000,
    distribution: 'normal',
    lossRatio: 0.1,
    duplicateRatio: 0.1,
    reorderRatio: 0.2,
    rateBitsPerSec: 1e8,
  };

  test.each(SEEDS)('produces the expected loss ratio, reorder ratio and mean delay (seed %i)', (seed) => {
    const values = delays(all, seed);
    const lost = 0.1 * 0.9;
    expect(Math.abs(share(values, (value) => value === LOST) - lost)).toBeLessThan(shareError(lost));
    const skipped = share(values, (value) => value === 0) / (1 - lost);
    expect(Math.abs(skipped - 0.2)).toBeLessThan(shareError(0.2) * 1.5);
    const delayed = values.filter((value) => value > 0);
    // A rate limit prevents overtaking, so a packet waits for its own copy, which was queued first. On average, the
    // later of two normal delays is sd / sqrt(pi) above the mean.
    // Among the packets that arrive, this affects those that were duplicated with neither copy lost or reordered.
    const behindCopy = ((0.1 * 0.9 * 0.9) / (1 - lost)) * 0.8 * (5000 / Math.sqrt(Math.PI) + 13.28);
    expect(Math.abs(moments(delayed).mean - 20_000 - 13.28 - behindCopy)).toBeLessThan(
      5 * moments(delayed).meanError + 20,
    );
  });

  test('produces the same delays and losses for the same seed', () => {
    expect(delays(all, 9, 500)).toEqual(delays(all, 9, 500));
    expect(delays(all, 9, 500)).not.toEqual(delays(all, 10, 500));
  });

  test('loses and reorders the same packets when the jitter changes', () => {
    const [without, with_] = [delays({ ...all, lossRatio: 0 }, 9, 500), delays({ ...all, jitterUs: 0 }, 9, 500)];
    const reordered = (values: Float64Array): number[] => [...values].map((value) => (value === 0 ? 1 : 0));
    // Lost packets are not considered for reordering, so compare runs without loss.
    expect(reordered(without)).toEqual(reordered(delays({ ...all, lossRatio: 0, jitterUs: 0 }, 9, 500)));
    expect([...with_].map((value) => value === LOST)).toEqual([...delays(all, 9, 500)].map((value) => value === LOST));
  });

  test('passes packets through unchanged after being switched off', () => {
    const netem = discipline(all);
    expect([netem.idle, netem.lossless]).toEqual([false, false]);
    netem.configure(NETEM_OFF);
    expect([netem.idle, netem.lossless, netem.enter(5, 100), netem.typicalDelayUs]).toEqual([true, true, 5, 0]);
  });
});
