import { describe, expect, test } from 'vitest';
import { MemberLatency } from '../../../src/model/forecast/member-latency.js';
import { TransferRule } from '../../../src/model/forecast/transfer-rule.js';

const MIN_GAIN_US = 25_000;

/** The rounds with a transfer, if the other members have a latency of 5 ms and every round has an alarm. */
function transferRounds(rounds: number, leaderMs: (round: number) => number): number[] {
  const rule = new TransferRule(MIN_GAIN_US);
  const transfers: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    const measured = { round, latencyUs: leaderMs(round) * 1000 };
    rule.observe(measured);
    if (rule.isBackingOff(measured) || !rule.isMeasurablyLower(5000, { thanUs: measured.latencyUs })) continue;
    rule.recordTransfer(measured);
    transfers.push(round);
  }
  return transfers;
}

test.each([
  [5, 305, true],
  [100, 200, true],
  [101, 200, false],
  [1, 26, true],
  [1, 25, false],
  [Number.POSITIVE_INFINITY, 305, false],
])('%s ms is measurably lower than %s ms: %s', (ms, thanMs, expected) => {
  expect(new TransferRule(MIN_GAIN_US).isMeasurablyLower(ms * 1000, { thanUs: thanMs * 1000 })).toBe(expected);
});

describe('the back-off', () => {
  test('doubles after each transfer that does not help, up to 64 rounds', () => {
    expect(transferRounds(260, () => 80)).toEqual([1, 3, 7, 15, 31, 63, 127, 191, 255]);
  });

  test('does not hold up a problem that is measurably worse', () => {
    expect(transferRounds(20, (round) => (round < 20 ? 80 : 380))).toEqual([1, 3, 7, 15, 20]);
  });

  test('ends after three good rounds in a row, but not after two', () => {
    expect(transferRounds(21, (round) => (round >= 16 && round <= 18 ? 5 : 80))).toEqual([1, 3, 7, 15, 19, 21]);
    expect(transferRounds(21, (round) => ([16, 17, 19].includes(round) ? 5 : 80))).toEqual([1, 3, 7, 15]);
  });
});

describe("a member's latency", () => {
  const fsyncs = (count: number, seconds: number) =>
    new Map([
      ['etcd_disk_wal_fsync_duration_seconds_count', count],
      ['etcd_disk_wal_fsync_duration_seconds_sum', seconds],
    ]);

  test("is the round's fastest scrape plus the mean fsync since the previous round", () => {
    const latency = new MemberLatency();
    latency.recordRtt(1, 5000);
    latency.recordCounters(1, fsyncs(100, 1));
    latency.recordRtt(2, 4000);
    latency.recordRtt(2, 200_000);
    latency.recordCounters(2, fsyncs(104, 1.5));
    expect(latency.inRoundUs(2)).toBe(4000 + 125_000);
    expect(latency.inRoundUs(3)).toBe(Number.POSITIVE_INFINITY);
  });

  test('is not lowered by counters that began again after a restart', () => {
    const latency = new MemberLatency();
    latency.recordRtt(1, 5000);
    latency.recordCounters(1, fsyncs(10, 1));
    latency.recordRtt(2, 5000);
    latency.recordCounters(2, fsyncs(20, 0.1));
    expect(latency.inRoundUs(2)).toBe(105_000);
  });

  test('counts against it for three rounds', () => {
    const latency = new MemberLatency();
    const worstUs = [300_000, 5000, 5000, 5000].map((rttUs, round) => {
      latency.recordRtt(round, rttUs);
      return latency.recentWorstUs;
    });
    expect(worstUs).toEqual([300_000, 300_000, 300_000, 5000]);
  });
});
