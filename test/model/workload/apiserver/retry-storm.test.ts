import { describe, expect, it } from 'vitest';
import { RetryStorm } from '../../../../src/model/workload/apiserver/retry-storm.ts';

/** Rejects a watch repeatedly, each time `eachUs` after it was sent. */
function refuse(storm: RetryStorm, { fromUs = 0, forUs, eachUs }: { fromUs?: number; forUs: number; eachUs: number }) {
  const steps: { readonly ageUs: number; readonly retries: number; readonly pauseUs: number }[] = [];
  for (let nowUs = fromUs; nowUs < fromUs + forUs;) {
    const { retries, notBeforeUs } = storm.refused(nowUs);
    steps.push({ ageUs: nowUs - fromUs, retries, pauseUs: notBeforeUs - nowUs });
    nowUs = notBeforeUs + eachUs;
  }
  return steps;
}

describe('a retry storm', () => {
  it.each([300, 2000, 30_000, 200_000])('counts all retries of %i µs each, but simulates fewer than 500', (eachUs) => {
    const steps = refuse(new RetryStorm(), { forUs: 30e6, eachUs });
    const counted = steps.reduce((total, { retries }) => total + retries, 0);
    expect(counted / (30e6 / eachUs)).toBeCloseTo(1, 2);
    expect(steps.length).toBeLessThan(500);
    for (const { ageUs, pauseUs } of steps) expect(pauseUs).toBeLessThanOrEqual(Math.min(0.05 * ageUs, 100_000));
  });

  it('simulates its first 40 retries individually, and starts over after a watch is accepted', () => {
    const storm = new RetryStorm();
    for (const fromUs of [0, 1e6]) {
      const steps = refuse(storm, { fromUs, forUs: 1e6, eachUs: 1000 });
      expect(steps.findIndex(({ retries }) => retries > 1)).toBe(40);
      storm.end();
    }
  });
});
