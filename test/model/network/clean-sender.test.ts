import { describe, expect, test } from 'vitest';
import { BASE_US, connect, setting } from './setting.ts';

const INTERVAL_US = 100_000;

/**
 * Sends a message every 100 ms while the delay of both hosts steps from `fromUs` to `delayUs`. Returns the arrival
 * times in µs after the step.
 */
function arrivalsAfterStep(delayUs: number, fromUs = 0): number[] {
  const world = setting({ a: { delayUs: fromUs }, b: { delayUs: fromUs } });
  const { dialling, accepting } = connect(world);
  const { simulator, network } = world;
  const stepUs = simulator.nowUs + 1_050_000;
  const arrivals: number[] = [];
  accepting.onMessage = () => void arrivals.push(simulator.nowUs - stepUs);
  for (let i = 1; i <= 60; i++) {
    simulator.schedule(INTERVAL_US * i, () => dialling.send(i, 30), undefined);
  }
  simulator.scheduleAt(
    stepUs,
    () => {
      for (const host of ['a', 'b']) network.disturbEgress(host, { delayUs });
    },
    undefined,
  );
  simulator.run();
  expect(arrivals).toHaveLength(60);
  return arrivals.filter((timeUs) => timeUs > 0);
}

function longestGapUs(arrivals: readonly number[]): number {
  return Math.max(...arrivals.slice(1).map((timeUs, i) => timeUs - arrivals[i]!));
}

describe('a stream of small messages when the delay changes suddenly', () => {
  test('continues without gaps if the RTT stays below the retransmission timeout', () => {
    for (const delayUs of [10_000, 60_000, 95_000]) {
      const arrivals = arrivalsAfterStep(delayUs);
      expect(arrivals[0]).toBe(50_000 + delayUs + BASE_US);
      expect(longestGapUs(arrivals)).toBe(INTERVAL_US);
    }
  });

  test.each([300_000, 600_000, 750_000])(
    'stalls from the retransmission timeout until the first acknowledgement (one-way delay %i us)',
    (delayUs) => {
      const arrivals = arrivalsAfterStep(delayUs);
      // These messages are sent 50, 150, 250 and 350 ms after the step. The probe is sent at 158 ms, and the timeout
      // expires 200 ms plus one RTT later.
      const sentBefore = [50_000, 150_000, 250_000, 350_000].map((timeUs) => timeUs + delayUs + BASE_US);
      expect(arrivals.slice(0, 4)).toEqual(sentBefore);
      // When the first message is acknowledged, the sender resumes and sends all queued messages.
      const resumedUs = 50_000 + 2 * (delayUs + BASE_US) + delayUs + BASE_US;
      expect(arrivals[4]).toBe(resumedUs);
      expect(arrivals.filter((timeUs) => timeUs === resumedUs).length).toBe(
        Math.ceil((50_000 + 2 * delayUs + 2 * BASE_US - 450_000) / INTERVAL_US),
      );
      // From then on, the sender's RTT estimate reflects the new delay.
      const afterwards = arrivals.filter((timeUs) => timeUs > resumedUs);
      expect(afterwards.length).toBeGreaterThan(20);
      expect(longestGapUs(afterwards)).toBe(INTERVAL_US);
    },
  );

  test('does not stall if the delay falls or was already high during the handshake', () => {
    expect(longestGapUs(arrivalsAfterStep(750_000, 750_000))).toBe(INTERVAL_US);
    const fallen = arrivalsAfterStep(100_000, 400_000);
    expect(longestGapUs(fallen)).toBeLessThanOrEqual(INTERVAL_US + 300_000);
  });
});

test('a long message counts as arriving only once its first bytes have crossed the link', () => {
  const world = setting({ a: { delayUs: 40_000 }, b: { delayUs: 40_000 } });
  const { dialling, accepting } = connect(world);
  const { simulator } = world;
  const sentUs = simulator.nowUs;
  dialling.send(1, 500_000);
  simulator.run(sentUs + 30_000);
  expect(accepting.receivedUs).toBeLessThan(sentUs);
  simulator.run(sentUs + 200_000);
  expect(accepting.receivedUs).toBe(sentUs + 200_000);
});
