import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CONTROLLER_LIMIT, RateLimitClock } from '../../../src/model/workload/rate-limit.ts';
import { SEEDS } from '../../seeds.ts';

const { burst } = CONTROLLER_LIMIT;

/** The time at which the rate limit admits each request, in µs. */
function passesOf(askedUs: readonly number[]): number[] {
  const limit = new RateLimitClock(CONTROLLER_LIMIT);
  return askedUs.map((atUs) => limit.take(atUs));
}

describe('the rate limit', () => {
  it('admits a burst immediately, and then one request every 50 ms', () => {
    const got = passesOf(Array.from({ length: 33 }, () => 7_000_000));
    expect(got.slice(0, 30)).toEqual(Array.from({ length: 30 }, () => 7_000_000));
    expect(got.slice(30)).toEqual([7_050_000, 7_100_000, 7_150_000]);
  });

  it('refills while idle, up to one burst', () => {
    const first = Array.from({ length: 31 }, () => 0);
    const later = Array.from({ length: 31 }, () => 100_000_000);
    const got = passesOf([...first, ...later]);
    expect(got.slice(31, 61)).toEqual(Array.from({ length: 30 }, () => 100_000_000));
    expect(got[61]).toBe(100_050_000);
  });

  it.each(SEEDS)('never exceeds its burst and rate, and does not delay the first burst (seed %i)', async (seed) => {
    let held = 0;
    const times = fc.array(fc.integer({ min: 0, max: 1_500_000 }), { minLength: 30, maxLength: 100, size: 'max' });
    await fc.assert(
      fc.property(times, (unsorted) => {
        const asked = unsorted.sort((a, b) => a - b);
        const got = passesOf(asked);
        return got.every((atUs, i) => {
          if (atUs > asked[i]!) held++;
          // A request waits only after a full burst, and is admitted before any later request.
          const inVain = atUs > asked[i]! && i < burst;
          const early = atUs < asked[i]! || (i > 0 && atUs < got[i - 1]!);
          return !inVain && !early && !tooMany(got.slice(0, i + 1));
        });
      }),
      { seed, numRuns: 15 },
    );
    expect(held).toBeGreaterThan(0);
  });
});

/** Whether any interval that ends at the last request contains more requests than the burst and the rate allow. */
function tooMany(got: readonly number[]): boolean {
  const last = got[got.length - 1]!;
  return got.some((first, i) => got.length - i > burst + (last - first) / 50_000 + 1e-9);
}
