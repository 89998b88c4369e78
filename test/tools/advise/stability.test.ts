import { describe, expect, it } from 'vitest';
import { Streams } from '../../../src/engine/index.js';
import { silencesPerSec } from '../../../src/tools/advise/stability.js';

/** Gaps between heartbeats. One in `x^shape` lasts at least `x` times the heartbeat interval of 100 ms. */
function paretoSilences(seconds: number, { shape, seed }: { shape: number; seed: number }) {
  const draws = new Streams(`${seed}`).stream('silences');
  const ms = Array.from({ length: seconds * 10 }, () => 100 / (1 - draws.uniform()) ** (1 / shape));
  return { ms: ms.sort((a, b) => b - a), watchedSec: seconds, heartbeatMs: 100 };
}

describe('the rate of long gaps between heartbeats', () => {
  it('is typically extrapolated to the right order of magnitude from one minute of data', () => {
    // One gap in a million, at ten gaps per second.
    const truth = 1e-5;
    const ratios = Array.from({ length: 41 }, (_, seed) => {
      return silencesPerSec(paretoSilences(60, { shape: 6, seed }), 1000) / truth;
    }).sort((a, b) => a - b);
    expect(ratios[20]).toBeGreaterThan(1 / 3);
    expect(ratios[20]).toBeLessThan(3);
    // A single minute can mislead, but by less than a factor of 1000.
    expect(ratios[0]).toBeGreaterThan(1e-3);
    expect(ratios[40]).toBeLessThan(1e3);
  });

  it('is counted directly if enough long gaps were observed', () => {
    const silences = paretoSilences(600, { shape: 3, seed: 1 });
    expect(silencesPerSec(silences, 120) * 600).toBe(silences.ms.filter((ms) => ms >= 120).length);
  });

  it('is zero if all heartbeats are on time, and negligible if they are only slightly late', () => {
    expect(silencesPerSec({ ms: [99, 98, 40], watchedSec: 60, heartbeatMs: 100 }, 1000)).toBe(0);
    const steady = Array.from({ length: 200 }, (_, i) => 101 - i / 300);
    expect(silencesPerSec({ ms: steady, watchedSec: 60, heartbeatMs: 100 }, 500)).toBeLessThan(1e-20);
  });
});
